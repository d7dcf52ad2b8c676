"""`warren:broker:Broker`: the RabbitMQ cluster of one region, as a StatefulSet.

It needs no operator, so in a disaster the region's Kubernetes API is enough.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

import pulumi
from pulumi_kubernetes import apps, batch, core, meta, policy

from warren.components.rabbitmq.broker import configuration
from warren.components.rabbitmq.broker.arguments import BrokerArgs
from warren.components.rabbitmq.broker.autoscaler import FORCED, create_autoscaler
from warren.components.rabbitmq.broker.distribution import Distribution, DistributionArgs
from warren.components.rabbitmq.broker.ingress import ManagementIngress, ManagementIngressArgs
from warren.components.rabbitmq.broker.maintenance import MaintenanceJobs
from warren.components.rabbitmq.broker.names import AMQPS_PORT, BROKER, PRIMARY_PORT, BrokerNames
from warren.components.rabbitmq.broker.network_policy import NetworkPolicies, NetworkPoliciesArgs
from warren.components.rabbitmq.broker.own_certificate import create_own_certificate
from warren.components.rabbitmq.broker.pod_settings import allow_openshift_dns
from warren.components.rabbitmq.broker.private_address import warn_of_other_address
from warren.components.rabbitmq.broker.rollout import create_rollout_job
from warren.components.rabbitmq.broker.secrets import (
    SecretsArgs,
    create_broker_secrets,
)
from warren.components.rabbitmq.broker.server_certificate import build_server_certificate_args
from warren.components.rabbitmq.broker.service_account import create_service_account
from warren.components.rabbitmq.broker.services import (
    create_client_service,
    create_load_balancer_service,
    create_nodes_service,
    load_balancer_host,
)
from warren.components.rabbitmq.broker.source_plugin import lasting_copy_name
from warren.components.rabbitmq.broker.stateful_set import create_stateful_set
from warren.components.rabbitmq.certificates import Certificate
from warren.components.settings.models.broker.broker import client_ports
from warren.components.shared.inputs import as_input
from warren.components.shared.kubernetes.network_rules import EVERYWHERE


class Broker(pulumi.ComponentResource):
    """A RabbitMQ cluster.

    Attributes:
        host: address under which clients reach it (IP or DNS name).
        hosts: addresses at which other regions reach it: the reserved ones of its load balancer, or `host`.
            Any of them works.
        port: AMQPS port at that address.
        primary_port: port of the page /primary at that address; None without fencing.
        server_name: DNS name in its certificate, for TLS verification whatever the address.
        certificate: the server certificate.
        cluster: the StatefulSet.
        rollout: the Job that restarts the brokers; None with `update_strategy: OnDelete`.
        ready: what to depend on to wait until the brokers are up to date and ready.
        links_secret: the Secret with the links' keys, which running brokers see change.
    """

    names: BrokerNames
    host: pulumi.Output[str]
    hosts: pulumi.Output[Sequence[str]]
    port: int
    primary_port: int | None
    server_name: str
    certificate: Certificate
    cluster: apps.v1.StatefulSet
    rollout: batch.v1.Job | None = None
    ready: Sequence[pulumi.Resource]
    links_secret: core.v1.Secret

    def __init__(
        self, name: str, args: BrokerArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("warren:broker:Broker", name, None, opts)
        self._args = args
        self.names = names = BrokerNames(args.context.namespace, args.settings.cluster_domain)
        labels = BROKER.labels(args.context, args.region)
        child = pulumi.ResourceOptions(parent=self)

        access = create_service_account(name, args.settings, names, labels, child)
        headless = create_nodes_service(name, names, labels, child)
        create_client_service(name, args.settings, names, labels, args.fenced, child)
        load_balancer = create_load_balancer_service(name, args, names, labels, child)
        self._create_network_policies(name, labels, child)
        self._create_management_ingress(name, labels, child)
        self.server_name = args.context.host(args.region)
        self._resolve_address(load_balancer)
        warn_of_other_address(name, load_balancer, self.host if args.advertise else None)
        self.certificate = self._create_server_certificate(name)
        certificate_checks = create_own_certificate(
            name, args.context, args.region, args.settings, child
        )
        mounted = self._create_secrets(name)
        self.links_secret = mounted[0]
        policy.v1.PodDisruptionBudget(
            name,
            metadata=self._build_metadata(names.name),
            spec=policy.v1.PodDisruptionBudgetSpecArgs(
                max_unavailable=1, selector=meta.v1.LabelSelectorArgs(match_labels=labels)
            ),
            opts=child,
        )
        needed = [
            *access,
            headless,
            *mounted,
            *self._create_plugin_config_map(name),
            *args.volumes_after,
            *(item for companion in args.companions for item in companion.dependencies),
        ]
        jobs = MaintenanceJobs(name, args, child) if args.maintenance else None
        prepared = [jobs.create_job("prepare", needed)] if jobs else []
        config, checked = self._create_config_map(name, [*certificate_checks, *prepared])
        self.cluster = create_stateful_set(name, args, config, [*needed, *checked], self)
        if args.settings.update_strategy == "RollingUpdate":
            self.rollout = create_rollout_job(
                name, args.context, args.region, args.settings, self.cluster, child
            )
        self.ready = [self.cluster, *([self.rollout] if self.rollout else [])]
        if jobs:
            jobs.create_job("grow", self.ready, *prepared)
        create_autoscaler(
            name, args.settings, self._build_metadata(names.name, FORCED), self.cluster, child
        )
        self.register_outputs(
            {"host": self.host, "port": self.port, "server_name": self.server_name}
        )

    def _build_metadata(
        self, name: str, annotations: Mapping[str, str] | None = None
    ) -> meta.v1.ObjectMetaArgs:
        return meta.v1.ObjectMetaArgs(
            name=name,
            annotations=annotations,
            namespace=self.names.namespace,
            labels=BROKER.labels(self._args.context, self._args.region),
        )

    def _create_network_policies(
        self, name: str, labels: Mapping[str, str], child: pulumi.ResourceOptions
    ) -> None:
        args = self._args
        if not args.settings.network_policies:
            return
        if args.settings.pods.security_context != "image":
            allow_openshift_dns(name, self.names.namespace, labels, child)
        logins = args.settings.authentication
        keeps_addresses = args.settings.service.external_traffic_policy == "Local"
        NetworkPolicies(
            name,
            NetworkPoliciesArgs(
                namespace=self.names.namespace,
                labels=labels,
                # If nodes rewrite client addresses, only the load balancer can check them.
                allowed_sources=args.allowed_sources if keeps_addresses else [EVERYWHERE],
                pods=list(dict.fromkeys([*args.settings.service.pods, *args.pods])),
                upstreams=args.upstreams,
                upstream_ports=args.upstream_ports,
                ingress_namespace=(
                    args.management.controller_namespace if args.management else None
                ),
                has_acme_solver=args.management is not None and args.management.uses_cert_manager,
                kubernetes_api=not args.settings.is_at_least(4, 1),
                fenced=args.fenced,
                protocols=client_ports(args.settings),
                logins=None if logins is None else (logins.servers, logins.ports),
                external=tuple(args.external.values()),
                management_for_clients=args.settings.service.management_api,
                resolvers=args.settings.resolvers,
                owns_namespace=args.owns_namespace,
            ),
            child,
        )

    def _create_management_ingress(
        self, name: str, labels: Mapping[str, str], child: pulumi.ResourceOptions
    ) -> None:
        args = self._args
        if args.management is None:
            return
        authority = f"{self.names.name}-ca"
        core.v1.Secret(
            f"{name}-ca",
            metadata=self._build_metadata(authority),
            string_data={"ca.crt": args.authority.certificate},
            opts=child,
        )
        ManagementIngress(
            name,
            ManagementIngressArgs(
                names=self.names,
                labels=labels,
                settings=args.management,
                certificate_authority=f"{self.names.namespace}/{authority}",
            ),
            child,
        )

    def _resolve_address(self, load_balancer: core.v1.Service) -> None:
        advertise = self._args.advertise
        port = PRIMARY_PORT if advertise is None else advertise.primary_port
        self.primary_port = port if self._args.fenced else None
        if advertise is not None:
            self.host, self.port = (
                pulumi.Output.from_input(as_input(advertise.host)),
                advertise.port,
            )
            self.hosts = self.host.apply(lambda host: [host])
            return
        in_cluster_host = self.names.qualify_service(self.names.load_balancer_service)
        self.port = AMQPS_PORT
        if self._args.settings.service.type == "LoadBalancer":
            self.host = load_balancer_host(load_balancer, in_cluster_host)
        else:
            self.host = pulumi.Output.from_input(in_cluster_host)
        reserved = self._args.addresses
        self.hosts = (
            pulumi.Output.all(*reserved) if reserved else self.host.apply(lambda host: [host])
        )

    def _create_server_certificate(self, name: str) -> Certificate:
        args = self._args
        stable = [
            self.server_name,
            args.context.global_name,
            *self.names.certificate_names(),
        ]
        external_hosts = pulumi.Output.all(self.host, self.hosts).apply(
            lambda resolved: list(dict.fromkeys([resolved[0], *resolved[1]]))
        )
        return Certificate(
            f"{name}-server",
            build_server_certificate_args(
                args.region, args.authority, args.tls, stable, external_hosts
            ),
            pulumi.ResourceOptions(parent=self),
        )

    def _create_config_map(
        self, name: str, checks: Sequence[pulumi.Resource]
    ) -> tuple[Mapping[str, str], list[pulumi.Resource]]:
        """Creates the ConfigMap after `checks`. Returns its files, and what the brokers wait for."""
        args = self._args
        own_settings = args.settings.certificate
        files = configuration.render_config_files(
            args.settings,
            self.names,
            args.context.cluster_name(args.region),
            fenced=args.fenced,
            hosts=own_settings.host_names(args.context.global_name) if own_settings else (),
            classic_queues=args.classic_queues,
            own_plugins=[args.plugin.name] if args.plugin else (),
        )
        config = core.v1.ConfigMap(
            f"{name}-config",
            metadata=self._build_metadata(f"{self.names.name}-config"),
            data=files,
            # A broker that restarts during the check must not read the new files yet.
            opts=pulumi.ResourceOptions(parent=self, depends_on=checks),
        )
        return files, [config] if checks else []

    def _create_plugin_config_map(self, name: str) -> list[pulumi.Resource]:
        """Creates the copy of the source for pods that outlive an update (`source_plugin.py`)."""
        settings, plugin = self._args.settings, self._args.plugin
        if plugin is None or settings.update_strategy != "OnDelete":
            return []
        # A broker that restarts must not compile a source that the image check refuses.
        checks = [item for companion in self._args.companions for item in companion.dependencies]
        source = core.v1.ConfigMap(
            f"{name}-plugin",
            metadata=self._build_metadata(lasting_copy_name(self.names)),
            data=plugin.files,
            opts=pulumi.ResourceOptions(parent=self, depends_on=checks),
        )
        return [source]

    def _create_secrets(self, name: str) -> list[core.v1.Secret]:
        args = self._args
        distribution = Distribution(
            name,
            DistributionArgs(args.context, args.region, self.names, args.tls),
            pulumi.ResourceOptions(parent=self),
        )
        return create_broker_secrets(
            name,
            SecretsArgs(
                names=self.names,
                metadata=self._build_metadata,
                boot_definitions=args.boot_definitions,
                logins=args.logins,
                authority=args.authority.certificate,
                certificate=self.certificate,
                distribution=distribution.files(),
                distribution_certificate=distribution.certificate,
                links=args.links,
                external_cas={key: item.ca for key, item in args.external.items() if item.ca},
                external_certificates=args.external_certificates,
                cookie_generation=args.settings.cookie_generation,
            ),
            self,
        )
