"""`warren:monitoring:OwnMonitoring`: a region's own Prometheus and Alertmanager.

They need neither another region nor the Kubernetes API. Each has one pod, which comes back with its
volume after the loss of its node. Receivers notice the gap, since the Watchdog alert stops arriving.
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Mapping

import pulumi
from pulumi_kubernetes import apps, core, meta

from warren.components.prometheus import alertmanager, remote_write
from warren.components.prometheus import configuration as prometheus
from warren.components.prometheus.cardinality import MAX_SERIES_INPUT, estimate_max_series
from warren.components.prometheus.contract import MonitoringArgs
from warren.components.prometheus.held_rules import HeldRules
from warren.components.prometheus.rules import render_rule_file
from warren.components.prometheus.server import MonitoringServer, build_stateful_set_spec
from warren.components.rabbitmq.broker.names import AGENT_PORT, BROKER, METRICS_PORT
from warren.components.rabbitmq.certificates import Certificate, CertificateArgs
from warren.components.settings.models.monitoring import Alertmanager, Prometheus
from warren.components.settings.values import duration_seconds, parse_quantity
from warren.components.shared.inputs import apply_nested, as_input_map, drop_dependencies
from warren.components.shared.kubernetes import (
    NetworkPolicyArgs,
    Workload,
    await_annotations,
    create_network_policy,
    encode_secret_data,
)
from warren.components.shared.kubernetes.network_rules import (
    EVERYWHERE,
    METADATA_SERVICE,
    METRICS_NAMESPACE,
    allow_dns,
    allow_from,
    allow_to,
    select_ip_blocks,
    select_namespaces,
    select_pods,
    select_ports,
)

PROMETHEUS = Workload("prometheus", "monitoring")
ALERTMANAGER = Workload("alertmanager", "monitoring")

_MAX_VOLUME_USAGE = 0.8
"""The fraction of its volume that Prometheus may fill; the rest is for writes before the next cleanup."""


class OwnMonitoring(pulumi.ComponentResource):
    """Both servers, with their configuration, certificates and network policies."""

    def __init__(
        self, name: str, args: MonitoringArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__(
            "warren:monitoring:OwnMonitoring",
            name,
            {MAX_SERIES_INPUT: estimate_max_series(args.scope)},
            opts,
        )
        self._base, self._region, self._args = name, args.scope.region, args
        self._remote_writes = args.settings.list_remote_writes(self._region)
        self._rules = HeldRules(self, args.scope)
        for server in (self._describe_alertmanager(), self._describe_prometheus()):
            self._create_server(server)
        self._create_network_policies()
        self.register_outputs(self._rules.outputs)

    def _describe_prometheus(self) -> MonitoringServer:
        server_settings = self._args.settings.prometheus or Prometheus()
        scope = self._args.scope
        files = prometheus.render_prometheus_files(scope, self._remote_writes)
        retention_bytes = int(parse_quantity(server_settings.storage) * _MAX_VOLUME_USAGE)
        return MonitoringServer(
            name=prometheus.PROMETHEUS,
            workload=PROMETHEUS,
            image=server_settings.image,
            command=[
                "prometheus",
                f"--config.file={prometheus.CONFIG_DIRECTORY}/prometheus.yaml",
                # Changes of the topology change targets and rules, and should not need a restart.
                "--enable-feature=auto-reload-config",
                f"--web.config.file={prometheus.CONFIG_DIRECTORY}/web.yaml",
                f"--web.listen-address=:{prometheus.PORT}",
                f"--storage.tsdb.path={prometheus.DATA_DIRECTORY}",
                f"--storage.tsdb.retention.time={duration_seconds(server_settings.retention)}s",
                f"--storage.tsdb.retention.size={retention_bytes}B",
            ],
            port=prometheus.PORT,
            files={
                prometheus.CONFIG_DIRECTORY: files,
                prometheus.RULES_DIRECTORY: {"rules.yaml": render_rule_file(scope)},
            },
            reloads=True,
            logins=remote_write.list_login_secrets(self._remote_writes),
            identity=self._args.writer,
            storage=server_settings.storage,
            resources=server_settings.resources,
        )

    def _describe_alertmanager(self) -> MonitoringServer:
        settings = self._args.settings
        server_settings = settings.alertmanager or Alertmanager()
        return MonitoringServer(
            name=prometheus.ALERTMANAGER,
            workload=ALERTMANAGER,
            image=server_settings.image,
            command=[
                "alertmanager",
                f"--config.file={alertmanager.CONFIG_DIRECTORY}/alertmanager.yaml",
                f"--web.config.file={alertmanager.CONFIG_DIRECTORY}/web.yaml",
                f"--web.listen-address=:{prometheus.ALERTMANAGER_PORT}",
                f"--storage.path={prometheus.DATA_DIRECTORY}",
                # A single pod needs no gossip.
                "--cluster.listen-address=",
            ],
            port=prometheus.ALERTMANAGER_PORT,
            files={
                alertmanager.CONFIG_DIRECTORY: alertmanager.render_alertmanager_files(
                    settings.receivers
                )
            },
            secrets=settings.secrets,
            storage=server_settings.storage,
            resources=server_settings.resources,
        )

    def _build_metadata(
        self,
        server: MonitoringServer,
        suffix: str = "",
        annotations: Mapping[str, pulumi.Input[str]] | None = None,
    ) -> meta.v1.ObjectMetaArgs:
        return meta.v1.ObjectMetaArgs(
            name=f"{server.name}{suffix}",
            annotations=annotations,
            namespace=self._args.scope.namespace,
            labels=server.workload.labels(self._args.context, self._region),
        )

    def _create_server(self, server: MonitoringServer) -> None:
        args, child = self._args, pulumi.ResourceOptions(parent=self)
        base = f"{self._base}-{server.workload.name}"
        dependencies: list[pulumi.Resource] = [
            core.v1.Secret(
                f"{base}-tls",
                metadata=self._build_metadata(server, "-tls"),
                type="kubernetes.io/tls",
                string_data=self._create_certificate(base, server),
                opts=child,
            )
        ]
        for number, (directory, files) in enumerate(server.files.items()):
            dependencies.append(
                core.v1.ConfigMap(
                    f"{base}-{number}",
                    metadata=self._build_metadata(server, f"-{number}"),
                    data=dict(files),
                    opts=self._rules.options if directory == prometheus.RULES_DIRECTORY else child,
                )
            )
        if server.secrets:
            dependencies.append(
                core.v1.Secret(
                    f"{base}-receivers",
                    metadata=self._build_metadata(server, "-receivers"),
                    data=encode_secret_data({item: args.secrets[item] for item in server.secrets}),
                    opts=child,
                )
            )
        if server.identity is not None:
            dependencies.append(
                core.v1.ServiceAccount(
                    base,
                    metadata=self._build_metadata(
                        server, annotations=as_input_map(server.identity.annotations) or None
                    ),
                    automount_service_account_token=False,
                    opts=pulumi.ResourceOptions(parent=self, depends_on=server.identity.ready),
                )
            )
        service = core.v1.Service(
            base,
            metadata=self._build_metadata(server, annotations=await_annotations()),
            spec=core.v1.ServiceSpecArgs(
                selector=server.workload.selector(),
                ports=[
                    core.v1.ServicePortArgs(name="https", port=server.port, target_port="https")
                ],
            ),
            opts=child,
        )
        apps.v1.StatefulSet(
            base,
            metadata=self._build_metadata(server),
            spec=build_stateful_set_spec(
                server,
                args,
                server.workload.labels(args.context, self._region),
                _compute_config_checksum(server),
            ),
            opts=pulumi.ResourceOptions.merge(
                child,
                pulumi.ResourceOptions(depends_on=[*dependencies, service, *args.volumes_after]),
            ),
        )

    def _create_certificate(
        self, base: str, server: MonitoringServer
    ) -> dict[str, pulumi.Input[str]]:
        args = self._args
        name = prometheus.service_host(server.name, args.scope.namespace)
        certificate = Certificate(
            base,
            CertificateArgs(
                authority=args.authority,
                # No user's name has a space, so this certificate can't log in to a broker.
                common_name=f"{server.workload.name} of {self._region}",
                uses=["server_auth"],
                validity_hours=duration_seconds(args.tls.certificate_validity) // 3600,
                renewal_hours=duration_seconds(args.tls.renew_before) // 3600,
                generation=args.tls.server_generations.get(self._region, 1),
                dns_names=[name, f"{name}.{args.scope.cluster_domain}", "localhost"],
            ),
            pulumi.ResourceOptions(parent=self),
        )
        return {
            "ca.crt": args.authority.certificate,
            "tls.crt": certificate.certificate,
            "tls.key": certificate.private_key,
        }

    def _create_network_policies(self) -> None:
        """Lets Prometheus reach the brokers, Alertmanager and its `remote_write`, and Alertmanager the
        receivers. Namespaces that may scrape the brokers may also query Prometheus, but not Alertmanager:
        its API has no login, and silences alerts.
        """
        args = self._args
        if not args.network_policies:
            return
        receiver_ports = alertmanager.list_receiver_ports(args.settings.receivers)
        rules = {
            PROMETHEUS: (
                [
                    allow_from(
                        [select_namespaces({METRICS_NAMESPACE: "true"})],
                        select_ports(prometheus.PORT),
                    )
                ],
                [
                    allow_to(
                        [select_pods(BROKER.selector())], select_ports(METRICS_PORT, AGENT_PORT)
                    ),
                    allow_to(
                        [select_pods(ALERTMANAGER.selector())],
                        select_ports(prometheus.ALERTMANAGER_PORT),
                    ),
                    allow_dns(),
                    *remote_write.list_egress_rules(self._remote_writes),
                ],
            ),
            ALERTMANAGER: (
                [
                    allow_from(
                        [select_pods(PROMETHEUS.selector())],
                        select_ports(prometheus.ALERTMANAGER_PORT),
                    )
                ],
                [
                    allow_dns(),
                    *(
                        [
                            allow_to(
                                select_ip_blocks([EVERYWHERE], without=[METADATA_SERVICE]),
                                select_ports(*receiver_ports),
                            )
                        ]
                        if receiver_ports
                        else []
                    ),
                ],
            ),
        }
        for workload, (ingress, egress) in rules.items():
            create_network_policy(
                f"{self._base}-{workload.name}",
                NetworkPolicyArgs(
                    f"warren-{workload.name}",
                    args.scope.namespace,
                    workload.labels(args.context, self._region),
                    meta.v1.LabelSelectorArgs(match_labels=workload.selector()),
                    ingress,
                    egress,
                ),
                pulumi.ResourceOptions(parent=self),
            )


def _compute_config_checksum(server: MonitoringServer) -> pulumi.Input[str]:
    """Returns a digest of the command line and of the files that a running server does not reload."""
    files = {} if server.reloads else {key: dict(item) for key, item in server.files.items()}
    # A pod gets its identity when it is created. The client ID that a cloud makes is not known yet.
    annotations = server.identity.annotations.values() if server.identity else ()
    parts = [server.command, files, *(item for item in annotations if isinstance(item, str))]
    digest = apply_nested(
        lambda known: hashlib.sha256(json.dumps(known).encode()).hexdigest()[:16], parts
    )
    return drop_dependencies(digest)
