"""The steps in which a region's namespace, brokers and services are created.

The regions of an estate need one another's addresses, so each step runs for all regions before the next:

1. `_create_namespace`, in a cluster whose outgoing addresses are known.
2. `start_brokers`, which allow the addresses of linked regions. Afterwards the region's own address is known.
3. `add_services`: everything that needs the addresses of the regions that this one connects to.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

import pulumi
from pulumi_kubernetes import core, meta

from warren.components.clouds import Cloud, build_cloud
from warren.components.clouds.dns import (
    HttpsAddress,
    PrimaryEndpoint,
    RegionAddress,
    RegionCluster,
    location_on_zone_cloud,
    record_type,
)
from warren.components.clouds.existing.given import GivenCluster
from warren.components.failover.agent import Agent, AgentArgs
from warren.components.failover.replication_plugin import replication_plugin
from warren.components.rabbitmq.broker import Broker, BrokerArgs
from warren.components.rabbitmq.broker.names import PRIMARY_PORT, BrokerNames
from warren.components.rabbitmq.certificates import Certificate, CertificateAuthority
from warren.components.rabbitmq.mesh import mesh_namespace_labels
from warren.components.regions.services import RegionServices, RegionServicesArgs
from warren.components.settings.models.broker.broker import enabled_protocol_ports as protocol_ports
from warren.components.settings.models.clouds.existing import ExistingRegion
from warren.components.settings.models.external import External
from warren.components.settings.models.mesh import Mesh
from warren.components.settings.models.naming import NamingBase
from warren.components.settings.models.region import AMQPS_PORT, RegionBase
from warren.components.settings.models.stack import Tls
from warren.components.shared.client_settings import Endpoint
from warren.components.shared.context import Context
from warren.components.shared.kubernetes import Workload
from warren.components.shared.stack_outputs import (
    OUTPUTS_COMPONENT,
    OUTPUTS_KEY,
    OUTPUTS_SECRET,
    RegionOutputs,
)


@dataclass(frozen=True)
class RegionArgs:
    context: Context
    settings: RegionBase
    mesh: Mesh = field(default_factory=Mesh)


@dataclass(frozen=True)
class BrokersArgs:
    """Arguments of a region's brokers.

    Attributes:
        authority: the stack's CA.
        boot_definitions: RabbitMQ definitions that a new cluster imports (JSON, secret).
        links: certificates of the links that this region runs, by file name.
        peers: address ranges of the other regions, allowed in addition to those of clients.
        upstreams: address ranges of the regions that this one's links connect to.
        upstream_ports: AMQPS ports of the regions that this one's links connect to.
        warden_orders: configuration of the region's agents.
        logins: secrets of `broker.authentication`, by their keys in rabbitmq.conf.
        external: clusters outside the stack that the brokers connect to, by name.
        external_certificates: client certificates with their keys (PEM), by external cluster.
        fenced: whether brokers refuse connections until their agent has applied the region's role.
        classic_queues: whether the region's topology may have any; they are then spread over the brokers.
        replicated: whether the brokers run the plugin that replicates queues.
        watchdog: whether that plugin also has the fence that holds for every client, and ends with a lease.
    """

    authority: CertificateAuthority
    tls: Tls
    boot_definitions: pulumi.Output[str]
    links: Mapping[str, Certificate] = field(default_factory=dict)
    peers: Sequence[pulumi.Input[str]] = ()
    upstreams: Sequence[pulumi.Input[str]] = ()
    upstream_ports: Sequence[int] = ()
    warden_orders: Mapping[str, Any] = field(default_factory=dict[str, Any])
    fenced: bool = False
    logins: Mapping[str, pulumi.Input[str]] = field(default_factory=dict[str, pulumi.Input[str]])
    external: Mapping[str, External] = field(default_factory=dict[str, External])
    classic_queues: bool = True
    replicated: bool = False
    watchdog: bool = False
    external_certificates: Mapping[str, pulumi.Input[str]] = field(
        default_factory=dict[str, pulumi.Input[str]]
    )


def build_region_cloud(
    region: str,
    context: Context,
    settings: RegionBase,
    provider: pulumi.ProviderResource | None,
    parent: pulumi.Resource,
) -> Cloud:
    """Returns the cluster of an estate's region, which is created unless it exists.

    Args:
        provider: the caller's provider for this region, of Kubernetes or of its cloud.
        parent: the estate. The region as the parent would change the URNs of deployed resources.
    """
    if isinstance(settings, ExistingRegion) and provider is not None:
        return GivenCluster(settings, provider)
    opts = pulumi.ResourceOptions(parent=parent, providers=[provider] if provider else None)
    return build_cloud(context.resource_name(region), context.for_clouds(), settings, opts)


class RegionSteps(pulumi.ComponentResource):
    """The base of a component with one region's brokers.

    Attributes:
        cloud: its cluster.
        inside: options for further resources of this region: parent and provider.
        agent: its agents, after `start_brokers`.
        broker: its RabbitMQ cluster, after `start_brokers`.
        services: its other services, after `add_services`.
    """

    cloud: Cloud
    inside: pulumi.ResourceOptions
    agent: Agent
    broker: Broker
    services: RegionServices

    def _create_namespace(self, region: str, args: RegionArgs, cloud: Cloud) -> None:
        self.cloud, self._region, self._args = cloud, region, args
        self._resource = args.context.resource_name(region)
        # A mapping, since it also applies to children of components.
        providers = {} if cloud.provider is None else {"kubernetes": cloud.provider}
        self.inside = pulumi.ResourceOptions(parent=self, providers=providers)
        self._namespace = core.v1.Namespace(
            self._resource,
            metadata=meta.v1.ObjectMetaArgs(
                name=args.context.namespace,
                labels={
                    **Workload("rabbitmq", "namespace").labels(args.context, region),
                    **mesh_namespace_labels(args.mesh),
                    **{
                        f"pod-security.kubernetes.io/{mode}": "restricted"
                        for mode in ("enforce", "audit", "warn")
                    },
                },
            ),
            opts=pulumi.ResourceOptions(parent=self, provider=self.cloud.provider),
        )
        # Children of a component wait for its dependencies too.
        self._in_namespace = pulumi.ResourceOptions.merge(
            self.inside, pulumi.ResourceOptions(depends_on=[self._namespace])
        )

    def start_brokers(self, args: BrokersArgs) -> None:
        """Creates the brokers, which accept connections from `args.peers` and connect to `args.upstreams`."""
        settings, in_namespace = self._args.settings, self._in_namespace
        plugin = replication_plugin(watchdog=args.watchdog) if args.replicated else None
        self.agent = Agent(
            self._resource,
            AgentArgs(
                context=self._args.context,
                region=self._region,
                settings=settings.broker,
                names=BrokerNames(self._args.context.namespace),
                orders=args.warden_orders,
                fenced=args.fenced,
                plugin=plugin,
            ),
            in_namespace,
        )
        self.broker = Broker(
            self._resource,
            BrokerArgs(
                context=self._args.context,
                region=self._region,
                settings=settings.broker,
                authority=args.authority,
                tls=args.tls,
                boot_definitions=args.boot_definitions,
                links=args.links,
                storage_class=self.cloud.storage_class,
                volumes_after=self.cloud.volumes_after,
                addresses=self.cloud.addresses,
                service_annotations=self.cloud.service_annotations,
                fixed_annotations=self.cloud.fixed_annotations,
                allowed_sources=[*settings.broker.service.allowed_sources, *args.peers],
                pods=[*settings.cluster_internal_ranges().values(), *self.cloud.pods],
                upstreams=args.upstreams,
                upstream_ports=args.upstream_ports,
                advertise=settings.advertise,
                management=settings.management,
                protect=settings.protect,
                companions=[self.agent.sidecar],
                logins=args.logins,
                external=args.external,
                external_certificates=args.external_certificates,
                fenced=args.fenced,
                classic_queues=args.classic_queues,
                plugin=plugin,
            ),
            in_namespace,
        )

    def add_services(self, args: RegionServicesArgs) -> None:
        self.services = RegionServices(
            self._region, self._args.context, self.broker, args, self._in_namespace
        )

    def store_outputs_copy(self, outputs_copy: pulumi.Input[str]) -> None:
        """Stores a copy of the outputs in the region, for when the stack's state is not available.

        Args:
            outputs_copy: the result of `warren.components.shared.stack_outputs.encode_outputs_copy`.
        """
        core.v1.Secret(
            f"{self._resource}-estate",
            metadata=meta.v1.ObjectMetaArgs(
                name=OUTPUTS_SECRET,
                namespace=self._args.context.namespace,
                labels=Workload("rabbitmq", OUTPUTS_COMPONENT).labels(
                    self._args.context, self._region
                ),
            ),
            string_data={OUTPUTS_KEY: outputs_copy},
            opts=self._in_namespace,
        )

    @property
    def load_balancer_ranges(self) -> tuple[Sequence[pulumi.Input[str]], int]:
        """Returns the address ranges and the port at which other regions reach this one, as far as they
        are known before its brokers exist.
        """
        reserved = self.cloud.addresses
        if self._args.settings.advertise is None and reserved:
            return [pulumi.Output.concat(address, "/32") for address in reserved], AMQPS_PORT
        range_, port = self._args.settings.ingress_range_and_port
        return [range_], port

    @property
    def endpoint(self) -> Endpoint[pulumi.Input[str]]:
        """Returns the endpoint for clients, after `start_brokers`."""
        broker, settings = self.broker, self._args.settings.broker
        return Endpoint(
            broker.host,
            broker.port,
            broker.server_name,
            settings.configuration.heartbeat,
            protocol_ports(settings) or None,
        )

    def address(self, naming: NamingBase) -> RegionAddress:
        """Returns the region's address, for the DNS zone."""
        settings, host = self._args.settings, self.broker.host
        return RegionAddress(
            host=host,
            type=record_type(settings, host),
            addresses=self.cloud.addresses if settings.advertise is None else (),
            location=location_on_zone_cloud(naming, settings),
        )

    def cluster(self) -> RegionCluster:
        """Returns the region's cluster, for a DNS zone with name servers there."""
        broker = self._args.settings.broker
        return RegionCluster(
            inside=pulumi.ResourceOptions(
                provider=self.cloud.provider, depends_on=[self._namespace]
            ),
            allowed_sources=broker.service.allowed_sources,
            network_policies=broker.network_policies,
            image=broker.image,
            image_pull_policy=broker.image_pull_policy,
            image_pull_secrets=broker.image_pull_secrets,
            tolerations=broker.placement.tolerations,
            pods=broker.pods,
            namespace=self._args.context.namespace,
        )

    @property
    def primary_endpoint(self) -> PrimaryEndpoint:
        """Returns the addresses of the endpoint `/primary`, after `start_brokers`."""
        broker = self.broker
        inside = f"{broker.names.client_service}.{self._args.context.namespace}.svc"
        return PrimaryEndpoint(
            external=HttpsAddress(
                broker.host, broker.primary_port or PRIMARY_PORT, broker.server_name
            ),
            internal=HttpsAddress(inside, PRIMARY_PORT, inside),
            ranges=self.load_balancer_ranges[0],
        )

    def outputs(self, role: str) -> RegionOutputs[pulumi.Input[str]]:
        """Returns the region's outputs; `role` is primary, standby or active."""
        context, settings, broker = self._args.context, self._args.settings, self.broker
        return RegionOutputs(
            cloud=settings.cloud,
            role=role,
            context=self.cloud.kube_context,
            kubeconfig=self.cloud.kubeconfig,
            cluster_name=context.cluster_name(self._region),
            replicas=settings.broker.replicas,
            host=broker.host,
            port=broker.port,
            server_name=broker.server_name,
            amqps=pulumi.Output.concat("amqps://", broker.host, ":", str(broker.port)),
            management=f"https://{broker.names.client_service}.{context.namespace}.svc:15671",
        )
