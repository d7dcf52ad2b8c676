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
from warren.components.dns.targets import Targets, parse_targets
from warren.components.failover.failover import Failover
from warren.components.failover.group import FailoverGroup, describe_dummy_region
from warren.components.guards.objects import build_object_options
from warren.components.guards.protection import allow_renewals
from warren.components.guards.sample_values import check_sample_values
from warren.components.hold.outputs import hold_output
from warren.components.rabbitmq_cluster import RabbitMQCluster
from warren.components.regions.region import RegionResources
from warren.components.settings import Settings
from warren.components.settings.keywords.as_stack_file import (
    StackArguments,
    describe_clusters,
)
from warren.components.settings.keywords.providers import refuse_provider_outputs
from warren.components.settings.models.naming import NamingBase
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
    """A record for each cluster, and the global name `amqp.<domain>`."""

    _ARGUMENTS: ClassVar[type[Model]]
    _CLOUD: ClassVar[str]
    _PACKAGE: ClassVar[str] = "kubernetes"

    name: pulumi.Output[str]
    """The global name, `amqp.<domain>`."""
    name_servers: pulumi.Output[Sequence[str]]
    """The name servers to delegate the domain to; empty for an existing zone."""

    def _create(
        self,
        name: str,
        clusters: Sequence[RabbitMQCluster],
        failover: Failover | None,
        arguments: Mapping[str, Any],
        opts: pulumi.ResourceOptions | None,
        **lookups: ProviderLookup,
    ) -> None:
        """Registers the component. `lookups` ask the provider for arguments that are left out."""
        component = f"{self._CLOUD}.Dns"
        token = f"warren:{self._CLOUD}:Dns"
        refuse_provider_outputs(component, name, opts)
        targets = parse_targets(component, name, clusters, failover)
        context = _build_context(token, name, targets)
        asking = pulumi.InvokeOutputOptions(provider=find_provider_in_options(opts, self._PACKAGE))
        kept = Lookups(token, name)
        looked_up = {
            key: look_up_argument(
                component, name, key, partial(kept.ask, key, partial(lookup, asking))
            )
            for key, lookup in lookups.items()
            if arguments.get(key) is None
        }
        parser = self._describe_arguments(component, name, targets, context)
        settings = parser.parse({**arguments, **looked_up})
        check_sample_values(component, name, arguments)
        naming = cast("NamingBase", settings.naming)
        parser.refuse(_validate_zone(naming, targets, context))

        super().__init__(token, name, None, build_object_options(allow_renewals(opts)))
        args = _build_naming_args(naming, settings, targets, context)
        get_declarations().zones.append(naming)
        zone = build_naming(name, naming, args, pulumi.ResourceOptions(parent=self))
        if len(targets.regions) > 1:
            self._admit_checks(health_checker_ranges(naming), targets)
        with use_wording(parser.wording):
            self._warn_of_name_servers(settings, targets)
            for text in list_private_name_warnings(settings):
                pulumi.log.warn(text, self)
        self.name = hold_output(self, "name", zone.global_name)
        self.name_servers = hold_output(self, "name_servers", zone.name_servers)
        self.register_outputs(
            {"name": self.name, "name_servers": self.name_servers, ANSWERS: kept.answers}
        )

    def _describe_arguments(
        self, component: str, name: str, targets: Targets, context: Context
    ) -> StackArguments:
        first, *rest = targets.regions
        unfenced = {"primary": first, "standby": rest, "shape": "none"}
        others = {
            **describe_clusters(targets.regions),
            "domain": context.domain,
            "dr": targets.failover.dr if targets.failover else unfenced,
            "naming": {"cloud": self._CLOUD},
        }
        places: dict[str, Loc] = {key: ("naming", key) for key in self._ARGUMENTS.model_fields}
        return StackArguments(
            component, name, self._ARGUMENTS, places, others, ("naming",), names={"naming.": ""}
        )

    def _admit_checks(self, checkers: Sequence[str], targets: Targets) -> None:
        """Lets the health checks in, or warns of the clusters that would keep them out."""

        def warn(region: str, wanted: Sequence[str], allowed: Sequence[str]) -> None:
            if blocked := list_uncovered_ranges(wanted, allowed):
                pulumi.log.warn(
                    f"{region} does not let the health checks in, so the global name can't follow "
                    f"an outage. Add these to its allowed_sources: {blocked}",
                    self,
                )

        for cluster in targets.clusters.values():
            firewall = cluster.additions.firewall
            if not (firewall and firewall.admit_ranges(checkers)):
                apply_inputs(
                    warn, cluster.region, [*checkers], cluster.facts.broker.service.allowed_sources
                )
        for name, peer in targets.peers.items():
            apply_inputs(
                warn, f"By its record in peers, {name}", [*checkers], peer.allowed_sources or []
            )

    def _warn_of_name_servers(self, settings: Settings, targets: Targets) -> None:
        """Warns of name servers that a cloud's cluster may not serve. With `kubernetes=`, more is refused."""
        clouds = {
            name: cluster.additions.cloud_region or settings.regions[name]
            for name, cluster in targets.clusters.items()
        }
        settings = settings.model_copy(update={"regions": clouds})
        obstacles = (text for _, text in validate_name_server_load_balancers(settings))
        for text in (*obstacles, *list_name_server_warnings(settings)):
            pulumi.log.warn(text, self)


def _validate_zone(naming: NamingBase, targets: Targets, context: Context) -> Iterator[Finding]:
    if naming.health_check.kind == "https" and targets.failover is None:
        text = "only the members of a Failover have the page that https requests; write tcp"
        yield ("health_check", "kind"), text
    elif naming.can_be_queried_directly() and not targets.clusters:
        yield "failover", "has no member in this program to run the name servers"
    elif naming.can_be_queried_directly():
        yield from _validate_server_labels(context, targets.clusters)


def _validate_server_labels(context: Context, regions: Iterable[str]) -> Iterator[Finding]:
    label = context.cluster_name(max(regions, key=len))
    if not re.fullmatch(r"[-.\w]{1,63}", label, re.ASCII):
        yield (
            "name",
            f"it is part of the Kubernetes label '{label}', which may have up to 63 letters, digits, '-', "
            "'_' and '.'; write another name",
        )


def _build_naming_args(
    naming: NamingBase, settings: Settings, targets: Targets, context: Context
) -> NamingArgs:
    addresses = {name: cluster.address(naming) for name, cluster in targets.clusters.items()}
    for name, peer in targets.peers.items():
        addresses[name] = RegionAddress(peer.host, record_type(targets.regions[name], peer.host))
    following = None
    if targets.failover and targets.clusters:
        following = _build_following(targets.failover, targets.clusters, context)
    return NamingArgs(
        context=context,
        regions=addresses,
        order=order_regions(naming, settings.dr),
        by_role=(settings.dr.primary, *settings.dr.standby),
        protect=any(region.protect for region in targets.regions.values()),
        clusters={name: _describe_cluster(cluster) for name, cluster in targets.clusters.items()},
        following=following,
        has_roles=targets.failover is not None,
    )


def _build_context(token: str, name: str, targets: Targets) -> Context:
    labels = build_cluster_context(token, name)
    if targets.clusters:
        base = next(iter(targets.clusters.values())).context
    else:
        peers = targets.peers.values()
        base = replace(labels, domain=next(peer.domain for peer in peers if peer.domain))
    return replace(
        base,
        project=labels.project,
        stack=labels.stack,
        prefix=f"{name}-",
        lost=tuple(targets.failover.dr.lost) if targets.failover else (),
        has_own_providers=False,
    )


def _describe_cluster(cluster: RegionResources) -> RegionCluster:
    described = cluster.cluster()
    return replace(described, inside=cluster.added_options.merge(described.inside))


def _build_following(
    failover: FailoverGroup, clusters: Mapping[str, RegionResources], context: Context
) -> PrimaryFollowing:
    def locate(name: str) -> PrimaryEndpoint:
        if name in clusters:
            return clusters[name].primary_endpoint
        peer = failover.peers[name]
        address = HttpsAddress(peer.host, peer.primary_port, context.host(name))
        range_, _ = describe_dummy_region(name, peer=peer).ingress_range_and_port
        return PrimaryEndpoint(address, address, [range_])

    pages = {name: locate(name) for name in failover.dr.candidates}
    authority = next(iter(clusters.values())).authority
    return PrimaryFollowing(failover.dr.primary, pages, authority.certificate)
