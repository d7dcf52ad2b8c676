"""What `aws.Dns`, `azure.Dns`, `gcp.Dns` and `coredns.Dns` do: a name for each cluster, and a global one.

Each cloud's records are in `components/clouds/<cloud>/dns_zone.py`.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from typing import Any, ClassVar, cast

import pulumi

from warren.components.clouds import build_naming
from warren.components.clouds.clusters.keywords import build_cluster_context, look_up_argument
from warren.components.clouds.dns import NamingArgs, health_checker_ranges, order_regions
from warren.components.guards.protection import allow_renewals
from warren.components.rabbitmq_cluster import RabbitMQCluster
from warren.components.settings.keywords.as_stack_file import (
    DEFAULT_DOMAIN,
    StackArguments,
    describe_clusters,
)
from warren.components.settings.keywords.providers import refuse_provider_outputs
from warren.components.settings.keywords.validation import refuse_arguments
from warren.components.settings.models.naming import NamingBase
from warren.components.settings.validation.model import Finding, Loc, Model
from warren.components.settings.validation.open_ranges import list_uncovered_ranges
from warren.components.shared.inputs import as_input_list
from warren.components.shared.providers import find_provider_in_options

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
        clusters: Sequence[RabbitMQCluster],
        arguments: Mapping[str, Any],
        opts: pulumi.ResourceOptions | None,
        **lookups: ProviderLookup,
    ) -> None:
        """Registers the component. `lookups` ask the provider for arguments that are left out."""
        component = f"{self.CLOUD}.Dns"
        refuse_provider_outputs(component, name, opts)
        refuse_arguments(component, name, _validate_clusters(clusters))
        by_name = {cluster.region: cluster for cluster in clusters}
        labels = build_cluster_context()
        context = replace(
            clusters[0].context,
            project=labels.project,
            stack=labels.stack,
            prefix=f"{name}-",
            has_own_providers=False,
        )
        asking = pulumi.InvokeOutputOptions(provider=find_provider_in_options(opts, self._PACKAGE))
        looked_up = {
            key: look_up_argument(component, name, key, partial(lookup, asking))
            for key, lookup in lookups.items()
            if arguments.get(key) is None
        }
        others = {
            **describe_clusters({key: one.settings.regions[key] for key, one in by_name.items()}),
            "domain": context.domain,
            "dr": {"primary": clusters[0].region, "standby": list(by_name)[1:]},
            "naming": {"cloud": self.CLOUD},
        }
        places: dict[str, Loc] = {key: ("naming", key) for key in self.ARGUMENTS.model_fields}
        parser = StackArguments(component, name, self.ARGUMENTS, places, others, ("naming",))
        settings = parser.parse({**arguments, **looked_up})
        naming = cast("NamingBase", settings.naming)
        if naming.health_check.kind == "https":
            text = "only the regions of an Estate have the page that https requests; write tcp"
            parser.refuse([(("health_check", "kind"), text)])
        super().__init__(f"warren:{self.CLOUD}:Dns", name, None, allow_renewals(opts))
        args = NamingArgs(
            context=context,
            regions={key: cluster.address(naming) for key, cluster in by_name.items()},
            order=order_regions(naming, settings.dr),
            protect=False,
            clusters={key: cluster.cluster() for key, cluster in by_name.items()},
        )
        zone = build_naming(name, naming, args, pulumi.ResourceOptions(parent=self))
        for cluster in clusters if len(clusters) > 1 else ():
            self._warn_of_blocked_checks(cluster, health_checker_ranges(naming))
        self.name, self.name_servers = pulumi.Output.from_input(zone.global_name), zone.name_servers
        self.register_outputs({"name": self.name, "name_servers": self.name_servers})

    def _warn_of_blocked_checks(self, cluster: RabbitMQCluster, checkers: Sequence[str]) -> None:
        def warn(ranges: Sequence[Sequence[str]]) -> None:
            if blocked := list_uncovered_ranges(*ranges):
                pulumi.log.warn(
                    f"{cluster.region} does not let the health checks in, so the global name can't follow "
                    f"an outage. Add these to its allowed_sources: {blocked}",
                    self,
                )

        allowed = cluster.facts.broker.service.allowed_sources
        pulumi.Output.all(as_input_list(checkers), as_input_list(allowed)).apply(warn)


def _validate_clusters(clusters: object) -> Iterator[Finding]:
    if not isinstance(clusters, list | tuple) or not clusters:
        yield "clusters", "has no cluster; write a list of RabbitMQCluster, the preferred one first"
        return
    seen: list[RabbitMQCluster] = []
    for number, cluster in enumerate(cast("Sequence[object]", clusters)):
        loc = ("clusters", number)
        if not isinstance(cluster, RabbitMQCluster):
            yield loc, "should be a RabbitMQCluster of this program"
        elif cluster.is_in_estate:
            yield loc, f"{cluster.region} is a region of an Estate; write the estate's `naming`"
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
