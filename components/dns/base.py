"""What `aws.Dns`, `azure.Dns`, `gcp.Dns` and `coredns.Dns` do: a name for each cluster, and a global one.

Each cloud's records are in `components/clouds/<cloud>/dns_zone.py`.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import Any, ClassVar, cast

import pulumi

from warren.components.clouds import build_naming
from warren.components.clouds.clusters.keywords import build_cluster_context, look_up_argument
from warren.components.clouds.clusters.lookups import ANSWERS, Lookups
from warren.components.clouds.dns import (
    HttpsAddress,
    NamingArgs,
    PrimaryEndpoint,
    PrimaryFollowing,
    RegionAddress,
    RegionCluster,
    health_checker_ranges,
    order_regions,
    record_type,
)
from warren.components.failover.failover import Failover, describe_stand_in
from warren.components.guards.objects import build_object_options
from warren.components.guards.protection import allow_renewals
from warren.components.guards.sample_values import check_sample_values
from warren.components.rabbitmq_cluster import EstateRegion, RabbitMQCluster
from warren.components.settings import Settings
from warren.components.settings.keywords.as_stack_file import (
    DEFAULT_DOMAIN,
    StackArguments,
    describe_clusters,
)
from warren.components.settings.keywords.providers import refuse_provider_outputs
from warren.components.settings.keywords.validation import refuse_arguments
from warren.components.settings.models.naming import NamingBase
from warren.components.settings.models.peer_record import PeerRecord
from warren.components.settings.rules.dns_names import (
    list_name_server_warnings,
    validate_name_server_load_balancers,
)
from warren.components.settings.rules.private_names import list_private_name_warnings
from warren.components.settings.validation.model import Finding, Loc, Model
from warren.components.settings.validation.open_ranges import list_uncovered_ranges
from warren.components.shared.argument_names import use_wording
from warren.components.shared.context import Context
from warren.components.shared.inputs import apply_inputs
from warren.components.shared.providers import find_provider_in_options
from warren.components.state.claims import get_declarations

ProviderLookup = Callable[[pulumi.InvokeOutputOptions], pulumi.Output[Any]]
"""Asks the provider of these options for the value of an argument."""


class DnsBase(pulumi.ComponentResource):
    """A record for each cluster, and the global name `amqp.<domain>`.

    Attributes:
        name: the global name.
        name_servers: the name servers to delegate the domain to; empty for an existing zone.
    """

    ARGUMENTS: ClassVar[type[Model]]
    CLOUD: ClassVar[str]
    _PACKAGE: ClassVar[str] = "kubernetes"

    name: pulumi.Output[str]
    name_servers: pulumi.Output[Sequence[str]]

    def _create(
        self,
        name: str,
        targets: tuple[Sequence[RabbitMQCluster], Failover | None],
        arguments: Mapping[str, Any],
        opts: pulumi.ResourceOptions | None,
        **lookups: ProviderLookup,
    ) -> None:
        """Registers the component. `lookups` ask the provider for arguments that are left out."""
        component, (clusters, failover) = f"{self.CLOUD}.Dns", targets
        refuse_provider_outputs(component, name, opts)
        refuse_arguments(component, name, _validate_failover(failover, clusters))
        clusters = _add_members(clusters, failover)
        refuse_arguments(component, name, _validate_clusters(clusters, failover))
        by_name = {cluster.region: cluster for cluster in clusters}
        token = f"warren:{self.CLOUD}:Dns"
        context = _build_context(token, name, clusters, failover)
        regions = {
            **(failover.describe_regions() if failover else {}),
            **{key: cluster.settings.regions[key] for key, cluster in by_name.items()},
        }
        asking = pulumi.InvokeOutputOptions(provider=find_provider_in_options(opts, self._PACKAGE))
        kept = Lookups(token, name)
        looked_up = {
            key: look_up_argument(
                component, name, key, partial(kept.ask, key, partial(lookup, asking))
            )
            for key, lookup in lookups.items()
            if arguments.get(key) is None
        }
        first, *rest = regions
        others = {
            **describe_clusters(regions),
            "domain": context.domain,
            "dr": failover.dr if failover else {"primary": first, "standby": rest},
            "naming": {"cloud": self.CLOUD},
        }
        places: dict[str, Loc] = {key: ("naming", key) for key in self.ARGUMENTS.model_fields}
        parser = StackArguments(
            component, name, self.ARGUMENTS, places, others, ("naming",), names={"naming.": ""}
        )
        settings = parser.parse({**arguments, **looked_up})
        check_sample_values(component, name, arguments)
        naming = cast("NamingBase", settings.naming)
        if naming.health_check.kind == "https" and failover is None:
            text = "only the members of a Failover have the page that https requests; write tcp"
            parser.refuse([(("health_check", "kind"), text)])
        if naming.can_be_queried_directly() and not clusters:
            parser.refuse([("failover", "has no member in this program to run the name servers")])
        if naming.can_be_queried_directly():
            parser.refuse(_validate_server_labels(context, by_name))
        super().__init__(token, name, None, build_object_options(allow_renewals(opts)))
        peers = {
            key: peer
            for key, peer in (failover.peers if failover else {}).items()
            if key not in by_name
        }
        args = NamingArgs(
            context=context,
            regions={
                **{key: cluster.address(naming) for key, cluster in by_name.items()},
                **{
                    key: RegionAddress(peer.host, record_type(regions[key], peer.host))
                    for key, peer in peers.items()
                },
            },
            order=order_regions(naming, settings.dr),
            protect=any(region.protect for region in regions.values()),
            clusters={key: _describe_cluster(cluster) for key, cluster in by_name.items()},
            following=_build_following(failover, by_name, context)
            if failover and clusters
            else None,
        )
        get_declarations().zones.append(naming)
        zone = build_naming(name, naming, args, pulumi.ResourceOptions(parent=self))
        if len(regions) > 1:
            self._admit_checks(health_checker_ranges(naming), clusters, peers)
        with use_wording(parser.wording):
            self._warn_of_name_servers(settings, clusters)
            for text in list_private_name_warnings(settings):
                pulumi.log.warn(text, self)
        self.name, self.name_servers = pulumi.Output.from_input(zone.global_name), zone.name_servers
        self.register_outputs(
            {"name": self.name, "name_servers": self.name_servers, ANSWERS: kept.answers}
        )

    def _admit_checks(
        self,
        checkers: Sequence[str],
        clusters: Sequence[RabbitMQCluster],
        peers: Mapping[str, PeerRecord],
    ) -> None:
        """Lets the health checks in, or warns of the clusters that would keep them out."""

        def warn(region: str, wanted: Sequence[str], allowed: Sequence[str]) -> None:
            if blocked := list_uncovered_ranges(wanted, allowed):
                pulumi.log.warn(
                    f"{region} does not let the health checks in, so the global name can't follow "
                    f"an outage. Add these to its allowed_sources: {blocked}",
                    self,
                )

        for cluster in clusters:
            firewall = cluster.additions.firewall
            if not (firewall and firewall.admit_ranges(checkers)):
                apply_inputs(
                    warn, cluster.region, [*checkers], cluster.facts.broker.service.allowed_sources
                )
        for name, peer in peers.items():
            apply_inputs(
                warn, f"By its record in peers, {name}", [*checkers], peer.allowed_sources or []
            )

    def _warn_of_name_servers(
        self, settings: Settings, clusters: Sequence[RabbitMQCluster]
    ) -> None:
        """Warns of name servers that a cloud's cluster may not serve. With `kubernetes=`, more is refused."""
        clouds = {
            one.region: one.additions.cloud_region or settings.regions[one.region]
            for one in clusters
        }
        settings = settings.model_copy(update={"regions": clouds})
        obstacles = (text for _, text in validate_name_server_load_balancers(settings))
        for text in (*obstacles, *list_name_server_warnings(settings)):
            pulumi.log.warn(text, self)


def _validate_server_labels(context: Context, regions: Iterable[str]) -> Iterator[Finding]:
    label = context.cluster_name(max(regions, key=len))
    if not re.fullmatch(r"[-.\w]{1,63}", label, re.ASCII):
        yield (
            "name",
            f"it is part of the Kubernetes label '{label}', which may have up to 63 letters, digits, '-', "
            "'_' and '.'; write another name",
        )


def _add_members(
    clusters: Sequence[RabbitMQCluster], failover: Failover | None
) -> Sequence[RabbitMQCluster]:
    if failover is None or not isinstance(clusters, list | tuple):
        return clusters
    members = cast("Iterable[RabbitMQCluster]", failover.clusters.values())
    return [*(member for member in members if member not in clusters), *clusters]


def _build_context(
    token: str, name: str, clusters: Sequence[RabbitMQCluster], failover: Failover | None
) -> Context:
    labels = build_cluster_context(token, name)
    if clusters:
        base = clusters[0].context
    else:
        peers = failover.peers.values() if failover else ()
        base = replace(labels, domain=next(peer.domain for peer in peers if peer.domain))
    return replace(
        base,
        project=labels.project,
        stack=labels.stack,
        prefix=f"{name}-",
        lost=tuple(failover.dr.lost) if failover else (),
        has_own_providers=False,
    )


def _describe_cluster(cluster: RabbitMQCluster) -> RegionCluster:
    described = cluster.cluster()
    return replace(described, inside=cluster.added_options.merge(described.inside))


def _build_following(
    failover: Failover, clusters: Mapping[str, RabbitMQCluster], context: Context
) -> PrimaryFollowing:
    def locate(name: str) -> PrimaryEndpoint:
        if name in clusters:
            return clusters[name].primary_endpoint
        peer = failover.peers[name]
        address = HttpsAddress(peer.host, peer.primary_port, context.host(name))
        range_, _ = describe_stand_in(name, peer=peer).ingress_range_and_port
        return PrimaryEndpoint(address, address, [range_])

    pages = {name: locate(name) for name in failover.dr.candidates}
    return PrimaryFollowing(failover.dr.primary, pages, next(iter(clusters.values())).ca)


def _validate_failover(failover: object, clusters: object) -> Iterator[Finding]:
    if failover is None:
        return
    if not isinstance(failover, Failover):
        yield "failover", "should be the Failover of the clusters"
    elif failover.missing:
        yield "failover", f"lacks {' and '.join(failover.missing)} so far; create the members first"
    elif not (clusters or failover.clusters) and not any(
        peer.domain not in (None, DEFAULT_DOMAIN) for peer in failover.peers.values()
    ):
        yield (
            "failover",
            "its peers have no domain; give the members the zone's, and export them again",
        )


def _validate_clusters(clusters: object, failover: Failover | None) -> Iterator[Finding]:
    if not isinstance(clusters, list | tuple) or not (clusters or failover):
        yield "clusters", "has no cluster; write a list of RabbitMQCluster, the preferred one first"
        return
    seen: list[RabbitMQCluster] = []
    for number, cluster in enumerate(cast("Sequence[object]", clusters)):
        loc = ("clusters", number)
        if not isinstance(cluster, RabbitMQCluster):
            yield loc, "should be a RabbitMQCluster of this program"
        elif isinstance(cluster, EstateRegion):
            yield loc, f"{cluster.region} is a region of an Estate; write the estate's `naming`"
        elif cluster.failover is not None and failover is None:
            yield (
                loc,
                f"{cluster.region} has a Failover, and the global name would not follow the primary; pass "
                "that as `failover`",
            )
        elif cluster in seen:
            yield loc, f"{cluster.region} is listed twice; remove one"
        elif cluster.context.domain == DEFAULT_DOMAIN:
            yield (
                loc,
                (
                    f"the certificate of {cluster.region} would not have the names; give "
                    f'RabbitMQCluster({cluster.region!r}) the zone\'s domain, such as domain="mq.example.com"'
                ),
            )
        elif seen and seen[0].context.domain != cluster.context.domain:
            yield (
                loc,
                f"{cluster.region} needs the domain of {seen[0].region}, {seen[0].context.domain}",
            )
        else:
            seen.append(cluster)
