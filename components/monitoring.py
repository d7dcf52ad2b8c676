"""`Monitoring`: alerts, scrape targets, dashboards and receivers for one cluster."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, ClassVar, Unpack

import pulumi

from warren.components.guards.objects import build_object_options
from warren.components.guards.protection import allow_renewals
from warren.components.guards.sample_values import check_sample_values
from warren.components.hold.outputs import hold_output
from warren.components.link import Link, get_watched_links
from warren.components.prometheus import configuration as prometheus
from warren.components.prometheus.build import build_monitoring
from warren.components.prometheus.contract import build_monitoring_args
from warren.components.rabbitmq_cluster import RabbitMQCluster
from warren.components.regions.region import RegionResources
from warren.components.settings.keywords.as_stack_file import StackArguments, describe_clusters
from warren.components.settings.keywords.providers import refuse_provider_outputs
from warren.components.settings.keywords.validation import refuse_arguments, validate_secret_names
from warren.components.settings.models.arguments import MonitoringArguments
from warren.components.settings.models.monitoring import Monitoring as MonitoringSettings
from warren.components.settings.models.topology.topology import Topology
from warren.components.settings.validation.model import Finding, Loc, Model
from warren.components.shared.internals import get_internals
from warren.components.shared.link_monitoring import WatchedLink
from warren.components.state.claims import get_declarations
from warren.components.types import Input, MonitoringKeywords
from warren.components.virtual_host import VirtualHost


class Monitoring(pulumi.ComponentResource):
    """Alert rules, scrape targets, dashboards and receivers, in the cluster's namespace.

    Create it after the cluster's vhosts and links: the rules alert on a queue or link that is missing. A
    member of a `Failover` also gets the alerts of the replication and the roles.

        Monitoring(
            "east",
            cluster=east,
            receivers=[{"name": "team", "kind": "slack", "channel": "#rabbitmq"}],
            receiver_secrets={"team": config.require_secret("slackUrl")},
        )

    Raises:
        ArgumentError: the arguments are wrong; nothing is registered.
    """

    _ARGUMENTS: ClassVar[type[Model]] = MonitoringArguments

    prometheus: pulumi.Output[str]
    """Prometheus' URL inside the Kubernetes cluster; empty with the kind `operator`."""
    alertmanager: pulumi.Output[str]
    """Alertmanager's URL there, for pods that your NetworkPolicy admits; empty with the kind `operator`."""

    def __init__(
        self,
        name: str,
        *,
        cluster: RabbitMQCluster,
        vhosts: Sequence[VirtualHost] | None = None,
        links: Sequence[Link] | None = None,
        receiver_secrets: Mapping[str, Input[str]] | None = None,
        opts: pulumi.ResourceOptions | None = None,
        **arguments: Unpack[MonitoringKeywords],
    ) -> None:
        """Creates the monitoring.

        Args:
            cluster: the cluster to watch.
            vhosts: the vhosts whose queues get rules; by default all that the cluster has so far.
            links: the links that get rules; by default all that the cluster has so far.
            receiver_secrets: the password or URL of each receiver that needs one, by its name.
        """
        refuse_provider_outputs("Monitoring", name, opts)
        refuse_arguments("Monitoring", name, _validate_cluster(cluster))
        region = get_internals(cluster)
        secrets = receiver_secrets or {}
        monitoring = _parse_settings(name, region, arguments, secrets)

        super().__init__(
            "warren:index:Monitoring", name, None, build_object_options(allow_renewals(opts))
        )
        region.additions.monitoring = name
        remote_writes = list(monitoring.list_remote_writes(region.region))
        get_declarations().remote_writes[region.region] = remote_writes
        topology = _select_vhosts(region, vhosts)
        args = build_monitoring_args(
            region.region,
            region.context,
            region.settings.model_copy(update={"monitoring": monitoring, "topology": topology}),
            _select_links(region, links),
            region.cloud,
            region.authority,
            {key: pulumi.Output.secret(value) for key, value in secrets.items()},
        )
        build_monitoring(name, args, region.as_reference.build_options(self))
        self._publish_outputs(monitoring, region.context.namespace)

    def _publish_outputs(self, monitoring: MonitoringSettings, namespace: str) -> None:
        def locate(output: str, service: str, port: int) -> pulumi.Output[str]:
            host = prometheus.service_host(service, namespace)
            return hold_output(
                self, output, f"https://{host}:{port}" if monitoring.kind == "own" else ""
            )

        self.prometheus = locate("prometheus", prometheus.PROMETHEUS, prometheus.PORT)
        self.alertmanager = locate(
            "alertmanager", prometheus.ALERTMANAGER, prometheus.ALERTMANAGER_PORT
        )
        self.register_outputs({"prometheus": self.prometheus, "alertmanager": self.alertmanager})


def _parse_settings(
    name: str, region: RegionResources, arguments: Mapping[str, Any], secrets: Mapping[str, object]
) -> MonitoringSettings:
    places: dict[str, Loc] = {key: ("monitoring", key) for key in MonitoringArguments.model_fields}
    others = {
        **describe_clusters({region.region: region.settings.regions[region.region]}),
        "tls": region.settings.tls.model_copy(update={"link_generations": {}}),
        "monitoring": {"kind": "own"},
    }
    parser = StackArguments(
        "Monitoring", name, MonitoringArguments, places, others, ("monitoring",)
    )
    monitoring = parser.parse(arguments).monitoring
    check_sample_values("Monitoring", name, arguments)
    needed = dict.fromkeys(monitoring.secrets, "this receiver needs a secret")
    parser.refuse(validate_secret_names("receiver_secrets", secrets, needed))
    return monitoring


def _select_vhosts(region: RegionResources, vhosts: Sequence[VirtualHost] | None) -> Topology:
    added = region.additions.vhosts
    names = added.keys() if vhosts is None else {get_internals(vhost).vhost for vhost in vhosts}
    selected = {name: added[name] for name in sorted(added) if name in names}
    return region.settings.topology.model_copy(update={"vhosts": selected})


def _select_links(region: RegionResources, links: Sequence[Link] | None) -> list[WatchedLink]:
    added = region.additions.links
    if links is not None:
        added = [watched for link in links for watched in get_watched_links(link)]
    return sorted([*region.stack.watched_links, *added], key=lambda link: link.name)


def _validate_cluster(cluster: object) -> Iterator[Finding]:
    if not isinstance(cluster, RabbitMQCluster):
        yield "cluster", "should be a RabbitMQCluster of this program"
        return
    region = get_internals(cluster)
    if region.is_in_estate:
        yield (
            "cluster",
            f"{region.region} is a region of an Estate; write the estate's `monitoring`",
        )
    elif (other := region.additions.monitoring) is not None:
        yield (
            "cluster",
            f"{region.region} already has Monitoring({other!r}); add receivers to that one",
        )
