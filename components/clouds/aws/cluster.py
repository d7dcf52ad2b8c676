"""`warren:aws:Cluster`: an EKS cluster with its network, keys, roles and nodes."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import ClassVar, NamedTuple, Unpack

import pulumi
import pulumi_kubernetes as kubernetes
from pulumi_aws import ec2, eks

from warren.components.clouds.aws.cluster_arguments import parse_aws_arguments
from warren.components.clouds.aws.control_plane import AwsControlPlane, AwsControlPlaneArgs
from warren.components.clouds.aws.existing_network import AwsExistingVpc, AwsExistingVpcArgs
from warren.components.clouds.aws.identity import AwsIdentity, AwsIdentityArgs
from warren.components.clouds.aws.keys import AwsKeys, AwsKeysArgs
from warren.components.clouds.aws.load_balancer import service_annotations
from warren.components.clouds.aws.network import AwsNetwork, AwsNetworkArgs
from warren.components.clouds.aws.node_pools import AwsNodePools, AwsNodePoolsArgs
from warren.components.clouds.aws.provider import PACKAGE, use_callers_provider
from warren.components.clouds.clusters.cluster_base import ManagedCluster, join_ranges
from warren.components.clouds.clusters.given_provider import (
    read_provider_settings,
)
from warren.components.clouds.clusters.keywords import (
    build_cluster_context,
    inherit_protection,
)
from warren.components.clouds.clusters.lookups import Lookups
from warren.components.clouds.clusters.readers import PREVIEWERS, READERS, Readers
from warren.components.guards.objects import build_object_options
from warren.components.settings.keywords.providers import refuse_provider_outputs
from warren.components.settings.models.clouds.aws.arguments import AwsClusterArguments
from warren.components.settings.models.clouds.aws.existing_network import AwsExistingNetwork
from warren.components.settings.models.clouds.aws.facts import arn_partition as partition_of
from warren.components.settings.models.clouds.aws.facts import default_zone_ids
from warren.components.settings.models.clouds.aws.region import EksSettings
from warren.components.settings.models.clouds.aws.sign_in import CLUSTER_NAME_LIMIT
from warren.components.settings.models.clouds.base import ZONES, Api
from warren.components.settings.validation.model import Model
from warren.components.shared.context import Context
from warren.components.shared.inputs import (
    apply_inputs,
    as_input,
    as_input_list,
    as_input_map,
    format_input,
)
from warren.components.shared.pending import Pending
from warren.components.shared.providers import find_provider_in_options
from warren.components.types import AwsClusterKeywords


class EksParts(NamedTuple):
    """What the brokers' resources in AWS refer to."""

    cluster: eks.Cluster
    arn: pulumi.Input[str]
    volume_key: pulumi.Output[str]


class Cluster(ManagedCluster):
    """An EKS cluster in three zones, with private nodes, the EBS CSI driver and keys of its own.

    It is in a new VPC, or with `vpc_id` and `subnet_ids` in yours. Region, account and administrator are
    those of the AWS provider, unless you name them. The machine that deploys needs `aws` on its PATH.

    Example:
        cluster = aws.Cluster(
            "east",
            vpc_id=vpc.id,
            subnet_ids=[subnet.id for subnet in subnets],
            api={"authorized": ["203.0.113.0/26"]},
            opts=pulumi.ResourceOptions(providers=[assumed]),
        )

    Raises:
        ArgumentError: the name or an argument is wrong.
    """

    _ARGUMENTS: ClassVar[type[Model]] = AwsClusterArguments
    _CLASS_NAME = "aws.Cluster"
    _NETWORK_ARGUMENTS: ClassVar[Mapping[str, str]] = {
        "vpc": "vpc_id",
        "private_subnets": "subnet_ids",
        "public_subnets": "public_subnet_ids",
    }

    provider: kubernetes.Provider
    """The Kubernetes provider of the cluster. Its objects wait until the nodes are ready."""
    kubeconfig: pulumi.Output[str]
    """A kubeconfig without credentials, which signs in as the provider in `opts`; secret."""
    cluster_name: str
    """The cluster's name in the cloud, and that of the kubeconfig's only context."""
    egress: pulumi.Output[Sequence[str]]
    """The address ranges (CIDR) of outgoing connections."""
    pods: pulumi.Output[Sequence[str]]
    """The address ranges that only the cluster uses: those of Services. Pods have the VPC's."""
    volume_key: pulumi.Output[str]
    """The ARN of the KMS key that the volume driver may use, for a StorageClass' `key`."""
    load_balancer_annotations: Mapping[str, pulumi.Input[str]]
    """The annotations of a Service whose load balancer passes TCP through."""
    vpc_id: pulumi.Output[str]
    """The ID of the VPC."""
    vpc_cidr: pulumi.Output[str]
    """The VPC's primary address range, for the routes of a peer."""
    subnet_ids: pulumi.Output[Sequence[str]]
    """The IDs of the private subnets, of nodes and pods."""
    public_subnet_ids: pulumi.Output[Sequence[str]]
    """The IDs of the public subnets; in your VPC, those that you have passed."""
    route_table_ids: pulumi.Output[Sequence[str]]
    """The IDs of the private subnets' route tables, to which you may add routes; empty in your VPC."""
    security_group_id: pulumi.Output[str]
    """The ID of the security group of the control plane and the nodes."""
    node_role_name: pulumi.Output[str]
    """The name of the nodes' IAM role, to attach a policy to."""
    node_role_arn: pulumi.Output[str]
    """The ARN of the nodes' IAM role."""
    cluster_arn: pulumi.Output[str]
    """The cluster's ARN, for the trust policy of a role for EKS Pod Identity, whose agent runs."""
    oidc_issuer: pulumi.Output[str]
    """The URL of the cluster's OIDC issuer, for IAM roles for service accounts. Those also need an
    `iam.OpenIdConnectProvider` of yours."""
    eks_cluster: eks.Cluster
    """The EKS cluster."""

    def __init__(
        self,
        name: str,
        *,
        opts: pulumi.ResourceOptions | None = None,
        **arguments: Unpack[AwsClusterKeywords],
    ) -> None:
        refuse_provider_outputs(self._CLASS_NAME, name, opts)
        given = find_provider_in_options(opts, PACKAGE)
        self._lookups = Lookups("warren:aws:Cluster", name)
        parsed = parse_aws_arguments(
            name, arguments, pulumi.InvokeOutputOptions(provider=given), self._ask
        )
        parsed = inherit_protection(parsed, opts)
        super().__init__("warren:aws:Cluster", name, None, build_object_options(opts))
        settings = self._add_default_api(parsed)
        self._inside = use_callers_provider(self, settings.account, settings.region, ask=self._ask)
        egress = self._create(
            build_cluster_context(self.pulumi_resource_type, name),
            settings,
            _describe_network(parsed),
            given,
        )
        self.egress = join_ranges(egress)
        self.pods = join_ranges([settings.network.services])
        self.load_balancer_annotations = service_annotations(
            self._tags, None, parsed.public_subnet_ids or ()
        )
        self._offer_hosting(settings, _describe_network(parsed), given, self._parts, egress)
        self._offer_resources(parsed)

    def _offer_resources(self, parsed: AwsClusterArguments) -> None:
        """Publishes what a caller needs to peer the network, or to grant a role."""
        network = self._network
        self.eks_cluster = self._cluster.cluster
        if isinstance(network, AwsNetwork):
            vpc = network.vpc.id
            cidr = network.vpc.cidr_block
            private, public, tables = (
                [resource.id for resource in resources]
                for resources in (network.private, network.public, network.route_tables)
            )
        else:
            vpc = as_input(parsed.vpc_id)
            cidr = network.cidr
            private = network.subnets
            public = as_input_list(parsed.public_subnet_ids or ())
            tables = []
        self._register_attributes(
            vpc_id=vpc,
            vpc_cidr=cidr,
            subnet_ids=private,
            public_subnet_ids=public,
            route_table_ids=tables,
            security_group_id=self.eks_cluster.vpc_config.cluster_security_group_id,
            node_role_name=self._node_role.name,
            node_role_arn=self._node_role.arn,
            cluster_arn=self.eks_cluster.arn,
            oidc_issuer=self.eks_cluster.identities.apply(
                lambda found: found[0].oidcs[0].issuer if found and found[0].oidcs else None
            ),
        )

    def _add_default_api(self, parsed: AwsClusterArguments) -> EksSettings:
        """Returns the settings with `api`; by default a private endpoint that the existing VPC reaches."""
        if parsed.api:
            return parsed
        vpc = as_input(parsed.vpc_id)
        region = as_input(parsed.region)
        opts = pulumi.InvokeOutputOptions(parent=self)
        found = self._ask(
            "api", lambda: ec2.get_vpc_output(id=vpc, region=region, opts=opts).cidr_block
        )
        # An offline plan gets no answer.
        cidr = Pending("dummy", found.apply(lambda known: known or pulumi.UNKNOWN))
        return parsed.model_copy(
            update={"api": Api.model_construct(public=False, authorized=[cidr])}
        )

    def _reserve_addresses(self) -> Sequence[pulumi.Resource]:
        """Registers addresses that have to outlive the cluster; a cluster by itself has none."""
        return ()

    def _create(
        self,
        context: Context,
        settings: EksSettings,
        existing: AwsExistingNetwork | None,
        given: pulumi.ProviderResource | None,
    ) -> Sequence[pulumi.Input[str]]:
        """Registers all resources, and returns the ranges of outgoing connections.

        Args:
            given: the caller's provider, as which the kubeconfig signs in.
        """
        name = self.pulumi_resource_name
        inside = self._inside
        account = as_input(settings.account)
        region = as_input(settings.region)
        boundary = as_input(settings.permissions_boundary)
        own_tags = context.tags(name)
        tags = {**as_input_map(settings.tags), **own_tags}
        self._tags = tags
        cluster_name = context.physical_name(name, CLUSTER_NAME_LIMIT)
        self.cluster_name = cluster_name
        partition = apply_inputs(partition_of, region)
        cluster_arn = format_input(
            "arn:{}:eks:{}:{}:cluster/{}", partition, region, account, cluster_name
        )
        keys = AwsKeys(
            name,
            AwsKeysArgs(
                partition=partition,
                account=account,
                region=region,
                protect=settings.protect,
                tags=tags,
                workload=self._WORKLOAD,
            ),
            inside,
        )
        if existing:
            network = AwsExistingVpc(
                name,
                AwsExistingVpcArgs(
                    existing,
                    region,
                    own_tags,
                    self._refuse_network,
                    name in context.lost,
                    self._ask,
                ),
                inside,
            )
            subnets = network.subnets
            egress = list(existing.egress)
            routes = []
        else:
            network = AwsNetwork(
                name,
                AwsNetworkArgs(
                    cluster_name=cluster_name,
                    cidr=settings.network.cidr,
                    zones=_list_zones(settings),
                    account=account,
                    log_key=keys.cluster.arn,
                    log_retention_days=settings.log_retention_days,
                    tags=tags,
                    leaves_default_route=isinstance(settings, AwsClusterArguments),
                    permissions_boundary=boundary,
                ),
                inside,
            )
            subnets = [subnet.id for subnet in network.private]
            egress = list(network.egress)
            routes = network.ready
        identity = AwsIdentity(
            name,
            AwsIdentityArgs(
                partition=partition,
                cluster_arn=cluster_arn,
                volumes_key=keys.volumes.arn,
                cluster_key=keys.cluster.arn,
                tags=tags,
                permissions_boundary=boundary,
            ),
            inside,
        )
        addresses = self._reserve_addresses()
        cluster = AwsControlPlane(
            name,
            AwsControlPlaneArgs(
                cluster_name=cluster_name,
                region=region,
                partition=partition,
                version=settings.kubernetes,
                role=identity.cluster.arn,
                role_ready=identity.attachments,
                subnets=subnets,
                services=settings.network.services,
                authorized=settings.api.authorized,
                public=settings.api.public,
                secrets_key=keys.cluster.arn,
                log_retention_days=settings.log_retention_days,
                admins=settings.admins,
                readers=settings.readers,
                previewers=settings.previewers,
                has_default_admin=isinstance(settings, AwsClusterArguments),
                protect=settings.protect,
                tags=tags,
                keeps_version=not settings.has_pinned_kubernetes_version(),
                outlived_by=addresses,
                vpc=existing.vpc if existing else None,
                provider=read_provider_settings(given),
            ),
            inside,
        )
        nodes = AwsNodePools(
            name,
            AwsNodePoolsArgs(
                cluster=cluster.cluster,
                region=region,
                version=settings.kubernetes,
                role=identity.nodes.arn,
                role_ready=identity.attachments,
                network_ready=routes,
                network_driver_role=identity.network_driver.arn,
                volume_driver_role=identity.volume_driver.arn,
                subnets=subnets,
                machine_type=settings.nodes.machine_type,
                per_zone=settings.nodes.per_zone,
                disk_gb=settings.nodes.disk_gb,
                disk_key=keys.volumes.arn,
                spot=settings.nodes.spot,
                release_version=settings.nodes.release_version,
                node_labels=own_tags,
                # Also in the surviving regions, whose promotion would wait for an upgrade.
                keeps_addons=bool(context.lost),
                ask=self._ask,
                tags=tags,
                keeps_version=not settings.has_pinned_kubernetes_version(),
            ),
            inside,
        )
        self._network = network
        self._node_role = identity.nodes
        self._cluster = cluster
        self.volume_key = keys.volumes.arn
        self._parts = EksParts(cluster.cluster, cluster_arn, self.volume_key)
        readers = Readers(
            "Group",
            [READERS] if settings.readers else [],
            [PREVIEWERS] if settings.previewers else [],
        )
        self._connect_cluster(context, cluster.kubeconfig, [*cluster.access, *nodes.ready], readers)
        return egress


def _describe_network(arguments: AwsClusterArguments) -> AwsExistingNetwork | None:
    """Returns the caller's VPC as a stack file has it; None for a new one."""
    if arguments.vpc_id is None:
        return None
    return AwsExistingNetwork.model_construct(
        cidr="",
        egress=arguments.egress or [],
        vpc=arguments.vpc_id,
        private_subnets=arguments.subnet_ids,
        public_subnets=arguments.public_subnet_ids,
    )


def _list_zones(settings: EksSettings) -> Sequence[pulumi.Input[str]]:
    return settings.zones or [
        apply_inputs(lambda region, zone: default_zone_ids(region)[zone], settings.region, zone)
        for zone in range(ZONES)
    ]
