"""`warren:clouds:AwsCloud`: all resources of a region on AWS."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from functools import partial

import pulumi
from pulumi_aws import Provider

from warren.components.clouds.aws.backup_bucket import AwsBackupBucket, AwsBackupBucketArgs
from warren.components.clouds.aws.cluster import AwsCluster, AwsClusterArgs
from warren.components.clouds.aws.existing_network import AwsExistingVpc, AwsExistingVpcArgs
from warren.components.clouds.aws.identity import AwsIdentity, AwsIdentityArgs
from warren.components.clouds.aws.keys import AwsKeys, AwsKeysArgs
from warren.components.clouds.aws.load_balancer import ALLOCATIONS, service_annotations
from warren.components.clouds.aws.network import AwsNetwork, AwsNetworkArgs
from warren.components.clouds.aws.node_pools import AwsNodePools, AwsNodePoolsArgs
from warren.components.clouds.aws.reserved_addresses import AwsEntry, AwsEntryArgs
from warren.components.clouds.aws.storage_class import TAG_PARAMETERS, storage_class_spec
from warren.components.clouds.managed import ManagedCloud
from warren.components.context import Context
from warren.components.settings.models.backup import PlannedBucket
from warren.components.settings.models.clouds.aws import AwsRegion
from warren.components.settings.models.clouds.aws.facts import arn_partition as partition_of
from warren.components.settings.models.clouds.load_balancer import (
    AWS_SUBNETS,
    is_public_load_balancer,
    needs_reserved_address,
)

NAME_LIMIT = 63
"""EKS allows 100 characters, but the name is also used in labels and tags."""


@dataclass(frozen=True)
class AwsCloudArgs:
    context: Context
    settings: AwsRegion


class AwsCloud(ManagedCloud):
    """VPC, keys, roles, EKS cluster, nodes and storage class."""

    def __init__(
        self, name: str, args: AwsCloudArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("warren:clouds:AwsCloud", name, None, opts)
        settings = args.settings
        existing = settings.network.existing
        own_tags = args.context.tags(name)
        tags = {**settings.tags, **own_tags}
        cluster_name = args.context.physical_name(name, NAME_LIMIT)
        partition = partition_of(settings.region)
        cluster_arn = (
            f"arn:{partition}:eks:{settings.region}:{settings.account}:cluster/{cluster_name}"
        )
        aws = Provider(
            name,
            region=settings.region,
            allowed_account_ids=[settings.account],
            opts=pulumi.ResourceOptions(parent=self),
        )
        inside = pulumi.ResourceOptions(parent=self, providers={"aws": aws})
        keys = AwsKeys(
            name,
            AwsKeysArgs(
                partition=partition,
                account=settings.account,
                region=settings.region,
                protect=settings.protect,
                tags=tags,
            ),
            inside,
        )
        if existing:
            subnets = AwsExistingVpc(
                name, AwsExistingVpcArgs(existing, own_tags, lost=name in args.context.lost), inside
            ).subnets
            self.egress, routes = list(existing.egress), []
        else:
            network = AwsNetwork(
                name,
                AwsNetworkArgs(
                    cluster_name=cluster_name,
                    cidr=settings.network.cidr,
                    zones=settings.zone_ids(),
                    account=settings.account,
                    log_key=keys.cluster.arn,
                    log_retention_days=settings.log_retention_days,
                    tags=tags,
                ),
                inside,
            )
            subnets = [subnet.id for subnet in network.private]
            self.egress, routes = list(network.egress), network.ready
        identity = AwsIdentity(
            name,
            AwsIdentityArgs(
                partition=partition,
                cluster_arn=cluster_arn,
                volumes_key=keys.volumes.arn,
                cluster_key=keys.cluster.arn,
                tags=tags,
            ),
            inside,
        )
        reserved_addresses = (
            AwsEntry(
                name,
                AwsEntryArgs(zones=len(settings.zone_ids()), protect=settings.protect, tags=tags),
                inside,
            )
            if needs_reserved_address(settings.broker.service)
            else None
        )
        cluster = AwsCluster(
            name,
            AwsClusterArgs(
                cluster_name=cluster_name,
                region=settings.region,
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
                protect=settings.protect,
                tags=tags,
                keeps_version=not settings.has_pinned_kubernetes_version(),
                outlived_by=reserved_addresses.resources if reserved_addresses else (),
                vpc=existing.vpc if existing else None,
            ),
            inside,
        )
        nodes = AwsNodePools(
            name,
            AwsNodePoolsArgs(
                cluster=cluster.cluster,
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
                node_labels=own_tags,
                lost=name in args.context.lost,
                tags=tags,
                keeps_version=not settings.has_pinned_kubernetes_version(),
            ),
            inside,
        )
        self._connect_cluster(
            name,
            args.context,
            cluster_name,
            cluster.kubeconfig,
            after=[*cluster.access, *nodes.ready],
            storage=storage_class_spec(settings.storage, keys.volumes.arn, tags),
            ignored_parameters=TAG_PARAMETERS if settings.has_tags_key() else (),
        )
        self.addresses = reserved_addresses.addresses if reserved_addresses else []
        self.service_annotations = service_annotations(
            tags,
            reserved_addresses.allocations if reserved_addresses else None,
            _load_balancer_subnets(settings),
        )
        self.fixed_annotations = tuple(
            key for key in (ALLOCATIONS, AWS_SUBNETS) if key in self.service_annotations
        )
        self._region, self._inside = name, inside
        self._bucket_args = partial(
            AwsBackupBucketArgs,
            partition=partition,
            account=settings.account,
            cluster=cluster.cluster.name,
            cluster_arn=cluster_arn,
            namespace=args.context.namespace,
            protect=settings.protect,
            tags=tags,
        )

    def create_bucket(self, bucket: PlannedBucket) -> AwsBackupBucket:
        """Registers the bucket and the identity of the region's backups; implements `BucketHost`."""
        return AwsBackupBucket(self._region, self._bucket_args(bucket), self._inside)


def _load_balancer_subnets(settings: AwsRegion) -> Sequence[str]:
    """Returns the load balancer's subnets in an existing VPC, where AWS can't find them by their tags."""
    existing, service = settings.network.existing, settings.broker.service
    if existing is None or service.type != "LoadBalancer":
        return ()
    return (
        (existing.public_subnets or ())
        if is_public_load_balancer(service)
        else existing.private_subnets
    )
