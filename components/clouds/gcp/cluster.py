"""`warren:gcp:Cluster`: a GKE cluster with its network, keys, service account, logs and nodes."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import partial
from typing import Any, ClassVar, NamedTuple, Unpack, cast

import pulumi
import pulumi_kubernetes as kubernetes
from pulumi_gcp import container, organizations

from warren.components.clouds.clusters.cluster_base import ManagedCluster, join_ranges
from warren.components.clouds.clusters.given_provider import (
    read_provider_setting,
    read_provider_settings,
)
from warren.components.clouds.clusters.keywords import (
    build_cluster_context,
    inherit_protection,
    parse_cluster_arguments,
)
from warren.components.clouds.clusters.lookups import Ask, Lookups
from warren.components.clouds.clusters.readers import Readers
from warren.components.clouds.gcp.control_plane import GcpControlPlane, GcpControlPlaneArgs
from warren.components.clouds.gcp.existing_network import GcpExistingVpc, GcpExistingVpcArgs
from warren.components.clouds.gcp.identity import ACCOUNT_LIMIT, GcpIdentity, GcpIdentityArgs
from warren.components.clouds.gcp.keys import GcpKeys, GcpKeysArgs
from warren.components.clouds.gcp.load_balancer import service_annotations
from warren.components.clouds.gcp.logs import GcpLogs, GcpLogsArgs
from warren.components.clouds.gcp.network import GcpNetwork, GcpNetworkArgs
from warren.components.clouds.gcp.node_pools import GcpNodePools, GcpNodePoolsArgs
from warren.components.clouds.gcp.provider import PACKAGE, use_callers_provider
from warren.components.guards.objects import build_object_options
from warren.components.settings.keywords.providers import refuse_provider_outputs
from warren.components.settings.models.clouds.base import ZONES, Api
from warren.components.settings.models.clouds.gcp.arguments import (
    GcpClusterArguments,
    parse_network_id,
)
from warren.components.settings.models.clouds.gcp.existing_network import GcpExistingNetwork
from warren.components.settings.models.clouds.gcp.facts import default_zone_names
from warren.components.settings.models.clouds.gcp.region import GkeSettings
from warren.components.settings.models.clouds.gcp.sign_in import CLUSTER_NAME_LIMIT
from warren.components.settings.validation.model import Model
from warren.components.shared.context import Context
from warren.components.shared.inputs import (
    apply_inputs,
    as_input,
    as_input_map,
    derive_setting,
)
from warren.components.shared.providers import find_provider_in_options
from warren.components.types import GcpClusterKeywords

BUCKET_LIMIT = 90
"""The longest name of a log bucket (100), less room for a suffix."""


class GkeParts(NamedTuple):
    """What the brokers' resources in Google Cloud refer to."""

    cluster: container.Cluster
    volume_key: pulumi.Output[str]


class Cluster(ManagedCluster):
    """A regional GKE cluster in three zones, with private nodes, the disk driver and keys of its own.

    It is in a new VPC network, or with `vpc_id`, `subnet_id` and `pods_range` in yours. Project and region
    are those of the Google Cloud provider, unless you name them. The machine that deploys needs
    `gke-gcloud-auth-plugin` on its PATH.

    Example:
        cluster = gcp.Cluster(
            "asia",
            vpc_id=network.id,
            subnet_id=subnet.id,
            pods_range="pods",
            api={"authorized": ["203.0.113.0/26"]},
            opts=pulumi.ResourceOptions(providers=[provider]),
        )

    Raises:
        ArgumentError: the name or an argument is wrong.
    """

    _ARGUMENTS: ClassVar[type[Model]] = GcpClusterArguments
    _CLASS_NAME = "gcp.Cluster"
    _NETWORK_ARGUMENTS: ClassVar[Mapping[str, str]] = {"vpc": "vpc_id"}

    provider: kubernetes.Provider
    """The Kubernetes provider of the cluster. Its objects wait until the nodes are ready."""
    kubeconfig: pulumi.Output[str]
    """A kubeconfig without credentials, which signs in as the provider in `opts`; secret."""
    cluster_name: str
    """The cluster's name in the cloud, and that of the kubeconfig's only context."""
    egress: pulumi.Output[Sequence[str]]
    """The address ranges (CIDR) of outgoing connections."""
    pods: pulumi.Output[Sequence[str]]
    """The address ranges that only the cluster uses: that of pods."""
    volume_key: pulumi.Output[str]
    """The ID of the Cloud KMS key that disks may use, for a StorageClass' `key`."""
    load_balancer_annotations: Mapping[str, pulumi.Input[str]]
    """The annotations of a Service whose load balancer passes TCP through."""
    vpc_id: pulumi.Output[str]
    """The ID of the VPC network."""
    subnet_id: pulumi.Output[str]
    """The ID of the nodes' subnet."""
    node_tag: pulumi.Output[str]
    """The nodes' network tag, as the target of a firewall rule."""
    node_service_account: pulumi.Output[str]
    """The email address of the nodes' service account, which pulls the images."""
    workload_pool: pulumi.Output[str]
    """The pool of Workload Identity, as in the member `serviceAccount:POOL[NAMESPACE/NAME]`."""
    cluster_id: pulumi.Output[str]
    """The cluster's ID."""
    gke_cluster: container.Cluster
    """The GKE cluster."""

    def __init__(
        self,
        name: str,
        *,
        opts: pulumi.ResourceOptions | None = None,
        **arguments: Unpack[GcpClusterKeywords],
    ) -> None:
        refuse_provider_outputs(self._CLASS_NAME, name, opts)
        given = find_provider_in_options(opts, PACKAGE)
        self._lookups = Lookups("warren:gcp:Cluster", name)
        parsed = _parse_arguments(name, arguments, given, self._ask)
        parsed = inherit_protection(parsed, opts)
        super().__init__("warren:gcp:Cluster", name, None, build_object_options(opts))
        # GKE always lets the nodes' subnet connect to the private endpoint.
        api = parsed.api or Api.model_construct(public=False, authorized=[])
        settings = cast("GkeSettings", parsed.model_copy(update={"api": api}))
        self._inside = use_callers_provider(self, settings.project)
        egress, pods = self._create(
            build_cluster_context(self.pulumi_resource_type, name),
            settings,
            _describe_network(parsed),
            given,
        )
        self.egress = join_ranges(egress)
        self.pods = join_ranges([pods])
        self.load_balancer_annotations = service_annotations(None)
        cluster = self._cluster.cluster
        self.gke_cluster = cluster
        self._offer_hosting(settings, _describe_network(parsed), given, self._parts, egress, [pods])
        self._register_attributes(
            vpc_id=self._attachment.network,
            subnet_id=self._attachment.subnet,
            node_tag=self.cluster_name,
            node_service_account=self._node_account,
            workload_pool=cluster.workload_identity_config.workload_pool,
            cluster_id=cluster.id,
        )

    def _reserve_addresses(self) -> Sequence[pulumi.Resource]:
        """Registers addresses that have to outlive the cluster; a cluster by itself has none."""
        return ()

    def _create(
        self,
        context: Context,
        settings: GkeSettings,
        existing: GcpExistingNetwork | None,
        given: pulumi.ProviderResource | None,
    ) -> tuple[Sequence[pulumi.Input[str]], str]:
        """Registers all resources, and returns the ranges of outgoing connections and the pods' range.

        Args:
            given: the caller's provider, as which the kubeconfig signs in.
        """
        name = self.pulumi_resource_name
        inside = self._inside
        project = as_input(settings.project)
        region = as_input(settings.region)
        zones = _list_zones(settings)
        own_labels = context.tags(name)
        labels = {**as_input_map(settings.tags), **own_labels}
        self._tags = labels
        cluster_name = context.physical_name(name, CLUSTER_NAME_LIMIT)
        self.cluster_name = cluster_name
        keys = GcpKeys(
            name,
            GcpKeysArgs(
                project=project,
                project_number=as_input(settings.project_number),
                region=region,
                protect=settings.protect,
                labels=labels,
            ),
            inside,
        )
        identity = GcpIdentity(
            name,
            GcpIdentityArgs(
                project=project,
                account_id=context.physical_name(name, ACCOUNT_LIMIT),
                workload=self._WORKLOAD,
            ),
            inside,
        )
        if existing:
            created = None
            network = GcpExistingVpc(
                name,
                GcpExistingVpcArgs(
                    existing, project, region, self._refuse_network, name in context.lost, self._ask
                ),
                inside,
            )
            egress = list(existing.egress)
        else:
            network = GcpNetwork(
                name,
                GcpNetworkArgs(
                    region=region,
                    cidr=settings.network.cidr,
                    nat_addresses=settings.network.nat_addresses,
                    labels=labels,
                ),
                inside,
            )
            created = network
            egress = list(created.egress)
        GcpLogs(
            name,
            GcpLogsArgs(
                project=project,
                region=region,
                bucket=context.physical_name(name, BUCKET_LIMIT),
                cluster_name=cluster_name,
                subnet=created.subnet.name if created else None,
                nat=created.nat.name if created else None,
                days=settings.log_retention_days,
                workload=self._WORKLOAD,
            ),
            inside,
        )
        addresses = self._reserve_addresses()
        cluster = GcpControlPlane(
            name,
            GcpControlPlaneArgs(
                cluster_name=cluster_name,
                project=project,
                region=region,
                zones=zones,
                network=network,
                release_channel=settings.release_channel,
                maintenance=settings.maintenance,
                authorized=settings.api.authorized,
                public=settings.api.public,
                secrets_key=keys.cluster.id,
                disk_key=keys.volumes.id,
                node_account=identity.nodes.email,
                ready=[
                    *keys.ready,
                    *identity.ready,
                    *(created.ready if created else []),
                    # Deleted after the cluster, whose load balancer may use it until then.
                    *addresses,
                ],
                protect=settings.protect,
                labels=labels,
                waits=keys.grants.wait_hook,
                provider=read_provider_settings(given),
            ),
            inside,
        )
        nodes = GcpNodePools(
            name,
            GcpNodePoolsArgs(
                cluster=cluster.cluster,
                region=region,
                zones=zones,
                account=identity.nodes.email,
                machine_type=settings.nodes.machine_type,
                per_zone=settings.nodes.per_zone,
                disk_gb=settings.nodes.disk_gb,
                disk_key=keys.volumes.id,
                tag=cluster_name,
                spot=settings.nodes.spot,
                node_labels=own_labels,
                labels=labels,
            ),
            inside,
        )
        self._attachment = network.attachment
        self._node_account = identity.nodes.email
        self._cluster = cluster
        self.volume_key = keys.volumes.id
        self._parts = GkeParts(cluster.cluster, self.volume_key)
        self._connect_cluster(
            context,
            cluster.kubeconfig,
            nodes.pools,
            Readers("User", settings.readers, settings.previewers),
        )
        return egress, network.pods


def _parse_arguments(
    name: str, arguments: Mapping[str, Any], given: pulumi.ProviderResource | None, ask: Ask
) -> GcpClusterArguments:
    def look_up_project() -> pulumi.Output[organizations.GetProjectResult]:
        return organizations.get_project_output(
            project_id=arguments.get("project"), opts=pulumi.InvokeOutputOptions(provider=given)
        )

    lookups = {
        "project": lambda: look_up_project().project_id,
        "project_number": lambda: look_up_project().number,
        "region": partial(read_provider_setting, given, "region") if given else None,
    }
    return parse_cluster_arguments(
        "gcp.Cluster", name, GcpClusterArguments, arguments, lookups, ask
    )


def _describe_network(arguments: GcpClusterArguments) -> GcpExistingNetwork | None:
    """Returns the caller's VPC network as a stack file has it; None for a new one."""
    if arguments.vpc_id is None or arguments.subnet_id is None:
        return None
    return GcpExistingNetwork.model_construct(
        cidr="",
        egress=arguments.egress or [],
        host_project=derive_setting(
            lambda known: parse_network_id(known).project, arguments.subnet_id
        ),
        vpc=derive_setting(lambda known: parse_network_id(known).name, arguments.vpc_id),
        subnet=derive_setting(lambda known: parse_network_id(known).name, arguments.subnet_id),
        pods_range=arguments.pods_range,
        pods_cidr="",
        services_range=arguments.services_range,
        control_plane=arguments.control_plane,
    )


def _list_zones(settings: GkeSettings) -> Sequence[pulumi.Input[str]]:
    return settings.zones or [
        apply_inputs(lambda region, zone: default_zone_names(region)[zone], settings.region, zone)
        for zone in range(ZONES)
    ]
