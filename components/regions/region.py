"""The steps that create a region: its namespace, its brokers, and its services."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

import pulumi

from warren.components.clouds import Cloud, build_cloud
from warren.components.clouds.dns import (
    HttpsAddress,
    PrimaryEndpoint,
    RegionAddress,
    RegionCluster,
    health_checker_ranges,
    location_on_zone_cloud,
    record_type,
)
from warren.components.clouds.existing.given import GivenCluster
from warren.components.clouds.region_base import CloudSite
from warren.components.guards.lost_regions import Place
from warren.components.guards.maintenance import count_brokers, needs_maintenance
from warren.components.guards.objects import build_object_options
from warren.components.guards.resource_options import ApplicationOptions
from warren.components.guards.stand_in_provider import choose_provider
from warren.components.hold.outage import get_outage
from warren.components.hold.purposes import Purpose, add_purpose
from warren.components.link_definitions import (
    list_linked_regions,
)
from warren.components.rabbitmq.broker import Broker, BrokerArgs
from warren.components.rabbitmq.broker.names import BROKER, PRIMARY_PORT, BrokerNames
from warren.components.rabbitmq.certificates import CertificateAuthority
from warren.components.rabbitmq.cluster_reference import ClusterFacts, ClusterHandle
from warren.components.regions.namespace import create_namespace_or_marker
from warren.components.regions.peer import Peer, describe_peer, list_ports, list_private_sources
from warren.components.regions.services import RegionServices, create_services
from warren.components.regions.shared_parts import SharedParts
from warren.components.regions.vhosts_and_links import Additions
from warren.components.roles.agent import (
    Agent,
    AgentArgs,
)
from warren.components.roles.promotion import Promotion, needs_promotion
from warren.components.roles.replication_plugin import replication_plugin
from warren.components.roles.switchover import check_switchover
from warren.components.settings import Settings
from warren.components.settings.models.clouds.existing import ExistingRegion
from warren.components.settings.models.fence import (
    fenced_regions,
    has_watchdog,
)
from warren.components.settings.models.mesh import Mesh
from warren.components.settings.models.naming import NamingBase
from warren.components.settings.models.region import RegionBase
from warren.components.settings.models.topology.topology import (
    has_classic_queues,
)
from warren.components.settings.rules.ranges import can_allow_own_sources
from warren.components.shared.client_settings import Endpoint
from warren.components.shared.context import Context
from warren.components.shared.inputs import as_input_map
from warren.components.shared.internals import HasInternals
from warren.components.shared.stack_outputs import (
    RegionOutputs,
)
from warren.components.state.claims import get_claims
from warren.components.state.deployed import get_known_state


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
        name = context.resource_name(region)
        is_lost = region in context.lost
        return GivenCluster(settings, *choose_provider(name, provider, parent, is_lost=is_lost))
    opts = pulumi.ResourceOptions(parent=parent, providers=[provider] if provider else None)
    return build_cloud(context.resource_name(region), context.for_clouds(), settings, opts)


class RegionResources:
    """The resources of one region: first its namespace, then its brokers, then its services.

    Attributes:
        component: their parent.
        region: its name in the stack.
        cloud: its Kubernetes cluster.
        inside: options for further resources of this region: parent and provider.
        agent: its agents.
        broker: its RabbitMQ cluster.
        as_peer: what other regions need to know of it.
        admitted: the address ranges that may connect to its brokers.
        services: its other services.
        stack: what it shares with the other regions.
        settings: those of its stack, which has the other members of a `Failover` as regions.
        authority: the CA of its certificates.
        facts: what a vhost needs to know of it.
        as_reference: the same, with its provider and addresses.
        application_options: the options for the user's own objects in its Kubernetes cluster.
        additions: the vhosts and links that the program has added.
        is_in_estate: whether an `Estate` has created it.
        is_deployed: whether the stack's state has it as a `RabbitMQCluster`.
        is_left_out: whether it is new, and this update is a failover.
    """

    agent: Agent
    broker: Broker
    as_peer: Peer
    admitted: Sequence[pulumi.Input[str]]
    services: RegionServices
    settings: Settings
    authority: CertificateAuthority
    facts: ClusterFacts
    as_reference: ClusterHandle
    stack: SharedParts
    is_in_estate = False
    is_deployed = False

    def __init__(
        self,
        component: pulumi.ComponentResource,
        region: str,
        context: Context,
        spec: RegionBase,
        mesh: Mesh,
        cloud: Cloud,
    ) -> None:
        self.component = component
        self.region = region
        self.context = context
        self._spec = spec
        self.cloud = cloud
        self.additions = Additions()
        # A mapping, since it also applies to children of components.
        providers = {} if cloud.provider is None else {"kubernetes": cloud.provider}
        is_new = context.cluster_name(region) not in get_known_state().instances
        self.is_left_out = is_new and get_outage().is_failover
        self._purpose = Purpose.NEW_CLUSTER if self.is_left_out else Purpose.NONE
        self.inside = add_purpose(
            pulumi.ResourceOptions(parent=component, providers=providers), self._purpose
        )
        after = list(cloud.after) if isinstance(cloud, GivenCluster | CloudSite) else []
        own = pulumi.ResourceOptions(
            parent=component, provider=cloud.provider, depends_on=after or None
        )
        place = Place(context.resource_name(region), context.cluster_name(region), cloud.provider)
        self.application_options = ApplicationOptions(place, after, is_left_out=self.is_left_out)
        self._namespace = create_namespace_or_marker(region, context, spec, mesh, own)
        # Children of a component wait for its dependencies too.
        self._in_namespace = pulumi.ResourceOptions.merge(
            self.inside, pulumi.ResourceOptions(depends_on=[self._namespace])
        )

    def create_brokers(self, stack: SharedParts, peers: Mapping[str, Peer]) -> None:
        """Creates the brokers and their agents, whose firewalls admit the linked ones of `peers`."""
        self.stack = stack
        self.settings = stack.settings
        self.authority = stack.authority
        region = self.region
        context = self.context
        spec = self._spec
        cloud = self.cloud
        settings = stack.settings.narrow_to_region(region)
        name = context.resource_name(region)
        linked = [peers[other] for other in list_linked_regions(region, settings.links)]
        fenced = region in fenced_regions(settings.dr)
        if settings.dr.standby and region in settings.dr.voters:
            self.application_options.warn_of_unprepared()
        plugin = None
        if settings.dr.replicates_queues and region in settings.dr.candidates:
            plugin = replication_plugin(watchdog=has_watchdog(settings.dr, region, spec.broker))
        self.admitted = self._list_admitted_ranges(settings, linked)
        maintenance = needs_maintenance(
            region, context, settings.dr, spec.broker, cloud.storage_class
        )
        self.agent = Agent(
            name,
            AgentArgs(
                context=context,
                region=region,
                settings=spec.broker,
                names=BrokerNames(context.namespace, spec.broker.cluster_domain),
                configuration=stack.build_agent_configuration(region),
                fenced=fenced,
                plugin=plugin,
            ),
            self._in_namespace,
        )
        broker = Broker(
            name,
            BrokerArgs(
                context=context,
                region=region,
                settings=spec.broker,
                authority=stack.authority,
                tls=settings.tls,
                boot_definitions=stack.users.boot_definitions[region],
                links=stack.select_certificates(region),
                storage_class=cloud.storage_class,
                volumes_after=cloud.volumes_after,
                addresses=cloud.addresses,
                service_annotations=cloud.service_annotations,
                cloud=spec.cloud,
                fixed_annotations=cloud.fixed_annotations,
                load_balancer_ip=cloud.load_balancer_ip,
                allowed_sources=self.admitted,
                pods=[*spec.cluster_internal_ranges().values(), *cloud.pods],
                upstreams=list(
                    dict.fromkeys(range_ for peer in linked for range_ in peer.load_balancer_ranges)
                ),
                upstream_ports=list_ports(linked),
                advertise=spec.advertise,
                management=spec.management,
                protect=spec.protect,
                owns_namespace=not spec.has_existing_namespace(),
                companions=[self.agent.sidecar],
                logins={key: stack.logins[key] for key in spec.broker.login_secrets},
                external=settings.external,
                external_certificates={
                    key: stack.external_certificates[key]
                    for key, cluster in settings.external.items()
                    if cluster.client_certificate
                },
                fenced=fenced,
                classic_queues=has_classic_queues(settings.topology, region),
                plugin=plugin,
                maintenance=maintenance,
                accepts_broker_loss=f"brokers/{name}" in get_claims().accepted,
            ),
            self._in_namespace,
        )
        self.broker = broker
        self.as_peer = describe_peer(broker.server_name, spec, cloud, broker.host, broker.hosts)

    def _list_admitted_ranges(
        self, settings: Settings, linked: Sequence[Peer]
    ) -> list[pulumi.Input[str]]:
        ranges: list[pulumi.Input[str]] = [
            *self._spec.broker.service.allowed_sources,
            *(range_ for peer in linked for range_ in peer.egress),
            *list_private_sources(self._spec, [cidr for peer in linked for cidr in peer.network]),
            *health_checker_ranges(settings.naming),
        ]
        if firewall := self.additions.firewall:
            ranges.append(firewall.sources)
        elif can_allow_own_sources(settings, self.region):
            ranges.extend(self.cloud.egress)
        return ranges

    def create_services(self, stack: SharedParts, peers: Mapping[str, Peer]) -> None:
        self.services = create_services(
            self.region, stack, peers, self.cloud, self.broker, self._in_namespace
        )
        if needs_promotion(self.region, stack.settings.dr):
            check_switchover(self.context, stack.settings, self._promotion_options)
            get_claims().create_last(lambda: self._create_promotion(stack.settings))

    def _create_promotion(self, settings: Settings) -> None:
        name = self.context.resource_name(self.region)
        outage = get_outage()
        after: list[pulumi.Resource] = []
        if not outage.is_failover or name in outage.outdated:
            after = [self.services.topology.job, *self.broker.ready, *self.additions.jobs]
        elif self.broker.certificate.is_ending:
            # That Job is tried again until the brokers have read their new certificate.
            after = [self.services.topology.job]
        Promotion(name, self.context, settings, after, self._promotion_options)

    @property
    def _promotion_options(self) -> pulumi.ResourceOptions:
        # As a ConfigMap's child it is not among the cluster's resources that `depends_on` waits for. A vhost
        # may wait for those, and this may wait for the vhosts. That ConfigMap waits only for the namespace.
        return self.added_options.merge(pulumi.ResourceOptions(parent=self.agent.configuration))

    @property
    def endpoint(self) -> Endpoint[pulumi.Input[str]]:
        """Returns the endpoint for clients."""
        return self.as_peer.endpoint

    @property
    def added_options(self) -> pulumi.ResourceOptions:
        """The options that another component's objects need in this region."""
        return add_purpose(build_object_options(), self._purpose)

    def address(self, naming: NamingBase) -> RegionAddress:
        """Returns the region's address, for the DNS zone."""
        settings = self._spec
        host = self.broker.host
        return RegionAddress(
            host=host,
            type=record_type(settings, host),
            addresses=self.cloud.addresses if settings.advertise is None else (),
            location=location_on_zone_cloud(naming, settings),
        )

    def cluster(self) -> RegionCluster:
        """Returns the region's cluster, for a DNS zone with name servers there."""
        broker = self._spec.broker
        annotations = {**self.cloud.service_annotations, **as_input_map(broker.service.annotations)}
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
            service=broker.service,
            address_annotations={} if self._spec.advertise else annotations,
            broker_labels=BROKER.labels(self.context, self.region),
            namespace=self.context.namespace,
        )

    @property
    def primary_endpoint(self) -> PrimaryEndpoint:
        """Returns the addresses of the endpoint `/primary`."""
        broker = self.broker
        inside = f"{broker.names.client_service}.{self.context.namespace}.svc"
        return PrimaryEndpoint(
            external=HttpsAddress(
                broker.host, broker.primary_port or PRIMARY_PORT, broker.server_name
            ),
            internal=HttpsAddress(inside, PRIMARY_PORT, inside),
            ranges=self.as_peer.load_balancer_ranges,
        )

    def outputs(self, role: str) -> RegionOutputs[pulumi.Input[str]]:
        """Returns the region's outputs; `role` is primary, standby or active."""
        context = self.context
        settings = self._spec
        broker = self.broker
        return RegionOutputs(
            cloud=settings.cloud,
            role=role,
            context=self.cloud.kube_context,
            kubeconfig=self.cloud.kubeconfig,
            cluster_name=context.cluster_name(self.region),
            replicas=count_brokers(context.resource_name(self.region), settings.broker),
            host=broker.host,
            port=broker.port,
            server_name=broker.server_name,
            amqps=pulumi.Output.concat("amqps://", broker.host, ":", str(broker.port)),
            management=f"https://{broker.names.client_service}.{context.namespace}.svc:15671",
        )


class RegionComponent(pulumi.ComponentResource, HasInternals[RegionResources]):
    """The base of a component with one region's brokers."""
