"""`warren:azure:Cluster`: an AKS cluster with its resource group, network, keys, identities and nodes."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import ClassVar, Unpack

import pulumi
import pulumi_kubernetes as kubernetes
from pulumi_azure_native import containerservice, resources

from warren.components.clouds.azure.cluster_arguments import parse_azure_arguments
from warren.components.clouds.azure.control_plane import AzureControlPlane, AzureControlPlaneArgs
from warren.components.clouds.azure.existing_network import AzureExistingVnet, AzureExistingVnetArgs
from warren.components.clouds.azure.identity import AzureIdentity, AzureIdentityArgs
from warren.components.clouds.azure.keys import AzureKeys, AzureKeysArgs
from warren.components.clouds.azure.load_balancer import service_annotations
from warren.components.clouds.azure.names import (
    VIRTUAL_MACHINE_CONTRIBUTOR,
    kubelogin_environment,
)
from warren.components.clouds.azure.network import AzureNetwork, AzureNetworkArgs
from warren.components.clouds.azure.node_pools import AzureNodePools, AzureNodePoolsArgs
from warren.components.clouds.azure.parts import AksParts
from warren.components.clouds.azure.provider import PACKAGE, use_callers_provider
from warren.components.clouds.clusters.cluster_base import ManagedCluster, join_ranges
from warren.components.clouds.clusters.given_provider import (
    read_provider_settings,
)
from warren.components.clouds.clusters.keywords import (
    build_cluster_context,
    inherit_protection,
)
from warren.components.clouds.clusters.lookups import Lookups
from warren.components.clouds.clusters.readers import Readers
from warren.components.guards.objects import build_object_options
from warren.components.settings.keywords.providers import refuse_provider_outputs
from warren.components.settings.models.clouds.azure.arguments import (
    AzureClusterArguments,
    parse_subnet_id,
)
from warren.components.settings.models.clouds.azure.existing_network import AzureExistingNetwork
from warren.components.settings.models.clouds.azure.region import AksSettings
from warren.components.settings.models.clouds.azure.sign_in import CLUSTER_NAME_LIMIT
from warren.components.settings.models.clouds.base import Api
from warren.components.settings.models.clouds.values import is_private
from warren.components.settings.validation.model import Model
from warren.components.shared.context import Context
from warren.components.shared.inputs import (
    apply_inputs,
    as_input,
    as_input_map,
    derive_list_setting,
    derive_setting,
    format_input,
)
from warren.components.shared.pending import is_plans_dummy
from warren.components.shared.providers import find_provider_in_options
from warren.components.state.claims import get_declarations
from warren.components.state.later_lines import GrowingList
from warren.components.types import AzureClusterKeywords


class Cluster(ManagedCluster):
    """An AKS cluster in three zones, with private nodes, the disk driver and keys of its own.

    It is in a new virtual network, or with `subnet_ids` in yours. A new network lets the internet reach load
    balancers only at `network.public_ports`, and at the ports of a `RabbitMQCluster` with `kubernetes=`.
    Subscription, tenant and location are those of the Azure provider, unless you name them. The machine that
    deploys needs `kubelogin` on its PATH.

    Example:
        cluster = azure.Cluster(
            "west",
            admin_groups=[operators.object_id],
            subnet_ids=[subnet.id],
            opts=pulumi.ResourceOptions(providers=[provider]),
        )

    Raises:
        ArgumentError: the name or an argument is wrong.
    """

    _ARGUMENTS: ClassVar[type[Model]] = AzureClusterArguments
    _CLASS_NAME = "azure.Cluster"
    _NETWORK_ARGUMENTS: ClassVar[Mapping[str, str]] = {
        "virtual_network": "subnet_ids",
        "subnets": "subnet_ids",
    }
    _PORTS_RULE: ClassVar[tuple[str, str]] = ("load-balancers", "Public ports")

    provider: kubernetes.Provider
    """The Kubernetes provider of the cluster. Its objects wait until the nodes are ready."""
    kubeconfig: pulumi.Output[str]
    """A kubeconfig without credentials, which signs in as the provider in `opts`; secret."""
    cluster_name: str
    """The cluster's name in the cloud, and that of the kubeconfig's only context."""
    egress: pulumi.Output[Sequence[str]]
    """The address ranges (CIDR) of outgoing connections."""
    pods: pulumi.Output[Sequence[str]]
    """The address ranges that only the cluster uses: those of Services and pods."""
    volume_key: pulumi.Output[str]
    """The ID of the disk encryption set that the cluster may use, for a StorageClass' `key`."""
    load_balancer_annotations: Mapping[str, pulumi.Input[str]]
    """The annotations of a Service whose load balancer passes TCP through."""
    resource_group: pulumi.Output[str]
    """The name of the cluster's resource group, in which disks outlive the cluster."""
    node_resource_group: pulumi.Output[str]
    """The name of the resource group in which AKS keeps nodes and load balancers."""
    virtual_network_id: pulumi.Output[str]
    """The ID of the virtual network."""
    virtual_network_name: pulumi.Output[str]
    """The name of the virtual network. A new one is in `resource_group`."""
    subnet_ids: pulumi.Output[Sequence[str]]
    """The ID of the nodes' subnet in each zone."""
    cluster_principal_id: pulumi.Output[str]
    """The principal of the control plane's identity, which manages disks and load balancers."""
    kubelet_principal_id: pulumi.Output[str]
    """The principal of the nodes' identity, which needs AcrPull on your registry."""
    cluster_id: pulumi.Output[str]
    """The cluster's resource ID, as the scope of a role."""
    oidc_issuer: pulumi.Output[str]
    """The URL of the cluster's OIDC issuer, for a federated credential of a workload identity."""
    aks_cluster: containerservice.ManagedCluster
    """The AKS cluster."""

    def __init__(
        self,
        name: str,
        *,
        opts: pulumi.ResourceOptions | None = None,
        **arguments: Unpack[AzureClusterKeywords],
    ) -> None:
        refuse_provider_outputs(self._CLASS_NAME, name, opts)
        given = find_provider_in_options(opts, PACKAGE)
        self._lookups = Lookups("warren:azure:Cluster", name)
        parsed = parse_azure_arguments(name, arguments, given, self._ask)
        parsed = inherit_protection(parsed, opts)
        super().__init__("warren:azure:Cluster", name, None, build_object_options(opts))
        api = parsed.api or Api.model_construct(public=False, authorized=[])
        settings: AksSettings = parsed.model_copy(update={"api": api})
        self._inside = use_callers_provider(self, settings, ask=self._ask)
        self._broker_ports = None if parsed.subnet_ids else GrowingList()
        egress = self._create(
            build_cluster_context(self.pulumi_resource_type, name),
            settings,
            _describe_network(parsed),
            given,
        )
        self.egress = join_ranges(egress)
        self.pods = join_ranges([settings.network.services, settings.network.pods])
        self.load_balancer_annotations = service_annotations(self._tags, None)
        cluster = self._cluster.cluster
        self.aks_cluster = cluster
        self._offer_hosting(settings, _describe_network(parsed), given, self._parts, egress)
        self._register_attributes(
            resource_group=self.resource_group,
            node_resource_group=cluster.node_resource_group,
            virtual_network_id=self._network.network_id,
            virtual_network_name=self._network.network_name,
            subnet_ids=self._subnets,
            cluster_principal_id=self._parts.identity.cluster.principal_id,
            kubelet_principal_id=cluster.identity_profile.apply(
                lambda found: getattr((found or {}).get("kubeletidentity"), "object_id", None)
            ),
            cluster_id=cluster.id,
            oidc_issuer=cluster.oidc_issuer_profile.apply(lambda found: found and found.issuer_url),
        )

    def _reserve_addresses(self, identity: AzureIdentity) -> Sequence[pulumi.Resource]:
        """Registers addresses that have to outlive the cluster; a cluster by itself has none."""
        del identity
        return ()

    def _create(
        self,
        context: Context,
        settings: AksSettings,
        existing: AzureExistingNetwork | None,
        given: pulumi.ProviderResource | None,
    ) -> Sequence[pulumi.Input[str]]:
        """Registers all resources, and returns the ranges of outgoing connections.

        Args:
            given: the caller's provider, as which the kubeconfig signs in unless the settings have `login`.
        """
        name = self.pulumi_resource_name
        inside = self._inside
        subscription = as_input(settings.subscription)
        tenant = as_input(settings.tenant)
        location = as_input(settings.location)
        own_tags = context.tags(name)
        tags = {**as_input_map(settings.tags), **own_tags}
        self._tags = tags
        cluster_name = context.physical_name(name, CLUSTER_NAME_LIMIT)
        self.cluster_name = cluster_name
        owner = (subscription, context.project, context.stack, name)
        group = resources.ResourceGroup(
            name,
            location=location,
            tags=tags,
            # Azure deletes all that is in a group with it, the retained vaults and disks too.
            opts=pulumi.ResourceOptions.merge(
                inside,
                pulumi.ResourceOptions(
                    protect=settings.protect or None, retain_on_delete=settings.protect or None
                ),
            ),
        )
        identity = AzureIdentity(
            name,
            AzureIdentityArgs(
                subscription=subscription,
                resource_group=group.name,
                tags=tags,
                flow_logs=not existing,
                protect=settings.protect,
            ),
            inside,
        )
        keys = AzureKeys(
            name,
            AzureKeysArgs(
                resource_group=group.name,
                tenant=tenant,
                owner=owner,
                identity=identity,
                key_tags=own_tags,
                group=group,
                protect=settings.protect,
                tags=tags,
            ),
            inside,
        )
        if existing:
            network = AzureExistingVnet(
                name,
                AzureExistingVnetArgs(
                    settings=existing,
                    subscription=subscription,
                    location=location,
                    identity=identity,
                    private_api=not settings.api.public,
                    own_tags=own_tags,
                    refuse=self._refuse_network,
                    lost=name in context.lost,
                    ask=self._ask,
                ),
                inside,
            )
            subnets = network.subnets
            egress = list(existing.egress)
        else:
            watcher = settings.network.network_watcher or format_input(
                "NetworkWatcher_{}", location
            )
            network = AzureNetwork(
                name,
                AzureNetworkArgs(
                    resource_group=group.name,
                    location=location,
                    cidr=settings.network.cidr,
                    public_ports=settings.network.public_ports,
                    ports_rule=self._PORTS_RULE,
                    broker_ports=self._broker_ports,
                    identity=identity,
                    owner=owner,
                    watcher_group=as_input(settings.network.network_watcher_group),
                    watcher=as_input(watcher),
                    private_api=not settings.api.public,
                    log_retention_days=settings.log_retention_days,
                    tags=tags,
                ),
                inside,
            )
            subnets = [subnet.id for subnet in network.subnets]
            egress = list(network.egress)
        addresses = self._reserve_addresses(identity)
        # The disk driver uses the control plane's identity, which by default has roles only in the nodes'
        # group.
        disks_grant = identity.assign_role(
            f"{name}-disks-group", identity.cluster, VIRTUAL_MACHINE_CONTRIBUTOR, group.id, identity
        )
        cluster = AzureControlPlane(
            name,
            AzureControlPlaneArgs(
                cluster_name=cluster_name,
                resource_group=group.name,
                nodes_group=context.physical_name(f"{name}-nodes", 80),
                tenant=tenant,
                version=settings.kubernetes,
                upgrade_channel=settings.upgrade_channel,
                maintenance=settings.maintenance,
                identity=identity,
                keys=keys,
                ready=[
                    *keys.ready,
                    disks_grant,
                    *network.ready,
                    # Deleted after the cluster, whose load balancer may use it until then.
                    *addresses,
                ],
                subnet=subnets[0],
                pods=settings.network.pods,
                services=settings.network.services,
                authorized=settings.api.authorized,
                egress=derive_list_setting(_list_public_ranges, existing.egress)
                if existing
                else egress,
                outbound_type=existing.outbound_type if existing else "userAssignedNATGateway",
                public=settings.api.public,
                admin_groups=settings.admin_groups,
                readers=[*settings.readers, *settings.previewers],
                subscription=subscription,
                is_any_region_lost=bool(context.lost) or get_declarations().has_lost_region,
                login=settings.login,
                provider=read_provider_settings(
                    None if "login" in settings.model_fields_set else given
                ),
                lost=name in context.lost,
                ask=self._ask,
                environment=apply_inputs(kubelogin_environment, location),
                nodes=settings.nodes,
                log_retention_days=settings.log_retention_days,
                protect=settings.protect,
                tags=tags,
                keeps_version=not settings.has_pinned_kubernetes_version(),
            ),
            inside,
        )
        nodes = AzureNodePools(
            name,
            AzureNodePoolsArgs(
                cluster=cluster.cluster,
                resource_group=group.name,
                version=settings.kubernetes,
                subnets=subnets,
                node_labels=own_tags,
                nodes=settings.nodes,
                tags=tags,
                keeps_version=not settings.has_pinned_kubernetes_version(),
            ),
            inside,
        )
        self._network = network
        self._subnets = subnets
        self._parts = AksParts(cluster.cluster, identity, group.name, keys.disks.id)
        self._cluster = cluster
        self.volume_key = keys.disks.id
        self.resource_group = group.name
        self._connect_cluster(
            context,
            cluster.kubeconfig,
            nodes.pools,
            Readers("Group", settings.readers, settings.previewers),
        )
        return egress


def _describe_network(arguments: AzureClusterArguments) -> AzureExistingNetwork | None:
    """Returns the caller's virtual network as a stack file has it; None for a new one."""
    if not (ids := arguments.subnet_ids):
        return None
    return AzureExistingNetwork.model_construct(
        cidr="",
        egress=arguments.egress or [],
        resource_group=derive_setting(lambda known: parse_subnet_id(known).resource_group, ids[0]),
        virtual_network=derive_setting(
            lambda known: parse_subnet_id(known).virtual_network, ids[0]
        ),
        subnets=[derive_setting(lambda known: parse_subnet_id(known).subnet, item) for item in ids],
        outbound_type=arguments.outbound_type or "userAssignedNATGateway",
    )


def _list_public_ranges(ranges: list[str]) -> list[str]:
    """Returns the ranges that AKS accepts as authorized ranges of its API."""
    return [cidr for cidr in ranges if is_plans_dummy(cidr) or not is_private(cidr)]
