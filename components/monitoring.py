"""`Monitoring`: alerts, scrape targets, dashboards and receivers for one cluster."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import ClassVar, Unpack

import pulumi

from warren.components.guards.objects import build_object_options
from warren.components.guards.protection import allow_renewals
from warren.components.guards.sample_values import check_sample_values
from warren.components.link import Link
from warren.components.prometheus import configuration as prometheus
from warren.components.prometheus.build import build_monitoring
from warren.components.prometheus.contract import build_monitoring_args
from warren.components.rabbitmq_cluster import EstateRegion, RabbitMQCluster
from warren.components.settings.keywords.as_stack_file import StackArguments, describe_clusters
from warren.components.settings.keywords.providers import refuse_provider_outputs
from warren.components.settings.keywords.validation import refuse_arguments, validate_secret_names
from warren.components.settings.models.arguments import MonitoringArguments
from warren.components.settings.validation.model import Finding, Loc, Model
from warren.components.state.claims import get_declarations
from warren.components.types import MonitoringKeywords
from warren.components.virtual_host import VirtualHost


class Monitoring(pulumi.ComponentResource):
    """Alert rules, scrape targets, dashboards and receivers, in the cluster's namespace.

    Create it after the cluster's vhosts and links: the rules alert on a queue or link that is missing. A
    member of a `Failover` also gets the alerts of the replication and the roles.

        team = {"name": "team", "kind": "slack", "channel": "#rabbitmq"}
        secrets = {"team": config.require_secret("slackUrl")}
        Monitoring("east", cluster=east, receivers=[team], receiver_secrets=secrets)

    Attributes:
        prometheus: Prometheus' URL inside the Kubernetes cluster; empty with the kind `operator`.
        alertmanager: Alertmanager's URL there; empty with the kind `operator`.

    Raises:
        ArgumentError: the arguments are wrong; nothing is registered.
    """

    ARGUMENTS: ClassVar[type[Model]] = MonitoringArguments

    prometheus: pulumi.Output[str]
    alertmanager: pulumi.Output[str]

    def __init__(
        self,
        name: str,
        *,
        cluster: RabbitMQCluster,
        vhosts: Sequence[VirtualHost] | None = None,
        links: Sequence[Link] | None = None,
        receiver_secrets: Mapping[str, pulumi.Input[str]] | None = None,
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
        places: dict[str, Loc] = {key: ("monitoring", key) for key in self.ARGUMENTS.model_fields}
        refuse_provider_outputs("Monitoring", name, opts)
        refuse_arguments("Monitoring", name, _validate_cluster(cluster))
        region, own = cluster.region, cluster.settings
        others = {
            **describe_clusters({region: own.regions[region]}),
            "tls": own.tls.model_copy(update={"link_generations": {}}),
            "monitoring": {"kind": "own"},
        }
        parser = StackArguments("Monitoring", name, self.ARGUMENTS, places, others, ("monitoring",))
        monitoring = parser.parse(arguments).monitoring
        check_sample_values("Monitoring", name, arguments)
        needed = dict.fromkeys(monitoring.secrets, "this receiver needs a secret")
        parser.refuse(validate_secret_names("receiver_secrets", receiver_secrets or {}, needed))
        super().__init__(
            "warren:index:Monitoring", name, None, build_object_options(allow_renewals(opts))
        )
        additions = cluster.additions
        additions.monitoring = name
        get_declarations().remote_writes[region] = list(monitoring.list_remote_writes(region))
        chosen = additions.vhosts.keys() if vhosts is None else {vhost.vhost for vhost in vhosts}
        declared = {key: vhost for key, vhost in sorted(additions.vhosts.items()) if key in chosen}
        topology = own.topology.model_copy(update={"vhosts": declared})
        added = (
            additions.links if links is None else [one for link in links for one in link.watched]
        )
        args = build_monitoring_args(
            region,
            cluster.context,
            own.model_copy(update={"monitoring": monitoring, "topology": topology}),
            sorted([*cluster.watched_links, *added], key=lambda link: link.name),
            cluster.cloud,
            cluster.authority,
            {key: pulumi.Output.secret(value) for key, value in (receiver_secrets or {}).items()},
        )
        build_monitoring(name, args, cluster.as_reference.build_options(self))

        def locate(service: str, port: int) -> pulumi.Output[str]:
            host = prometheus.service_host(service, cluster.context.namespace)
            return pulumi.Output.from_input(
                f"https://{host}:{port}" if monitoring.kind == "own" else ""
            )

        self.prometheus = locate(prometheus.PROMETHEUS, prometheus.PORT)
        self.alertmanager = locate(prometheus.ALERTMANAGER, prometheus.ALERTMANAGER_PORT)
        self.register_outputs({"prometheus": self.prometheus, "alertmanager": self.alertmanager})


def _validate_cluster(cluster: object) -> Iterator[Finding]:
    if not isinstance(cluster, RabbitMQCluster):
        yield "cluster", "should be a RabbitMQCluster of this program"
    elif isinstance(cluster, EstateRegion):
        yield (
            "cluster",
            f"{cluster.region} is a region of an Estate; write the estate's `monitoring`",
        )
    elif (other := cluster.additions.monitoring) is not None:
        yield (
            "cluster",
            f"{cluster.region} already has Monitoring({other!r}); add receivers to that one",
        )
