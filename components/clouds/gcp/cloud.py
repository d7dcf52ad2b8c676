"""`warren:clouds:GcpCloud`: all resources of a region on Google Cloud."""

from __future__ import annotations

from dataclasses import dataclass
from functools import partial

import pulumi
from pulumi_gcp import Provider, compute

from warren.components.clouds.gcp.backup_bucket import GcpBackupBucket, GcpBackupBucketArgs
from warren.components.clouds.gcp.cluster import GcpCluster, GcpClusterArgs
from warren.components.clouds.gcp.existing_network import GcpExistingVpc, GcpExistingVpcArgs
from warren.components.clouds.gcp.identity import ACCOUNT_LIMIT, GcpIdentity, GcpIdentityArgs
from warren.components.clouds.gcp.keys import GcpKeys, GcpKeysArgs
from warren.components.clouds.gcp.load_balancer import service_annotations
from warren.components.clouds.gcp.logs import GcpLogs, GcpLogsArgs
from warren.components.clouds.gcp.network import GcpNetwork, GcpNetworkArgs
from warren.components.clouds.gcp.node_pools import GcpNodePools, GcpNodePoolsArgs
from warren.components.clouds.gcp.storage_class import TAG_PARAMETERS, storage_class_spec
from warren.components.clouds.managed import ManagedCloud
from warren.components.context import Context
from warren.components.settings.models.backup import PlannedBucket
from warren.components.settings.models.clouds.gcp import GcpRegion
from warren.components.settings.models.clouds.load_balancer import needs_reserved_address

NAME_LIMIT = 40
"""The longest name of a GKE cluster."""

BUCKET_LIMIT = 90
"""The longest name of a log bucket (100), less room for a suffix."""


@dataclass(frozen=True)
class GcpCloudArgs:
    context: Context
    settings: GcpRegion


class GcpCloud(ManagedCloud):
    """Network, keys, account, GKE cluster, nodes and storage class."""

    def __init__(
        self, name: str, args: GcpCloudArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("warren:clouds:GcpCloud", name, None, opts)
        settings = args.settings
        existing = settings.network.existing
        own_labels = args.context.tags(name)
        labels = {**settings.tags, **own_labels}
        cluster_name = args.context.physical_name(name, NAME_LIMIT)
        gcp = Provider(
            name,
            project=settings.project,
            region=settings.region,
            opts=pulumi.ResourceOptions(parent=self),
        )
        inside = pulumi.ResourceOptions(parent=self, providers={"gcp": gcp})
        keys = GcpKeys(
            name,
            GcpKeysArgs(
                project=settings.project,
                project_number=settings.project_number,
                region=settings.region,
                protect=settings.protect,
                labels=labels,
            ),
            inside,
        )
        identity = GcpIdentity(
            name,
            GcpIdentityArgs(
                project=settings.project,
                account_id=args.context.physical_name(name, ACCOUNT_LIMIT),
            ),
            inside,
        )
        if existing:
            created = None
            network = GcpExistingVpc(
                name,
                GcpExistingVpcArgs(
                    existing, settings.project, settings.region, lost=name in args.context.lost
                ),
                inside,
            )
            self.egress, self.pods = list(existing.egress), [existing.pods_cidr]
        else:
            network = created = GcpNetwork(
                name,
                GcpNetworkArgs(
                    region=settings.region,
                    cidr=settings.network.cidr,
                    nat_addresses=settings.network.nat_addresses,
                    labels=labels,
                ),
                inside,
            )
            self.egress, self.pods = list(created.egress), [created.plan.pods]
        GcpLogs(
            name,
            GcpLogsArgs(
                project=settings.project,
                region=settings.region,
                bucket=args.context.physical_name(name, BUCKET_LIMIT),
                cluster_name=cluster_name,
                subnet=created.subnet.name if created else None,
                nat=created.nat.name if created else None,
                days=settings.log_retention_days,
            ),
            inside,
        )
        reserved_address = (
            compute.Address(
                f"{name}-entry",
                region=settings.region,
                address_type="EXTERNAL",
                network_tier="PREMIUM",
                labels=labels,
                opts=pulumi.ResourceOptions(parent=self, provider=gcp, protect=settings.protect),
            )
            if needs_reserved_address(settings.broker.service)
            else None
        )
        cluster = GcpCluster(
            name,
            GcpClusterArgs(
                cluster_name=cluster_name,
                project=settings.project,
                region=settings.region,
                zones=settings.zone_names(),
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
                    *([reserved_address] if reserved_address else []),
                ],
                protect=settings.protect,
                labels=labels,
                waits=keys.grants.wait_hook,
            ),
            inside,
        )
        nodes = GcpNodePools(
            name,
            GcpNodePoolsArgs(
                cluster=cluster.cluster,
                region=settings.region,
                zones=settings.zone_names(),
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
        self._connect_cluster(
            name,
            args.context,
            cluster_name,
            cluster.kubeconfig,
            after=nodes.pools,
            storage=storage_class_spec(settings.storage, keys.volumes.id, labels),
            ignored_parameters=TAG_PARAMETERS if settings.has_tags_key() else (),
        )
        self.addresses = [reserved_address.address] if reserved_address else []
        self.service_annotations = service_annotations(
            reserved_address.name if reserved_address else None
        )
        self._region, self._inside = name, inside
        self._bucket_args = partial(
            GcpBackupBucketArgs,
            project=settings.project,
            project_number=settings.project_number,
            cluster=cluster.cluster,
            namespace=args.context.namespace,
            protect=settings.protect,
            labels=labels,
        )

    def create_bucket(self, bucket: PlannedBucket) -> GcpBackupBucket:
        """Registers the bucket and the identity of the region's backups; implements `BucketHost`."""
        return GcpBackupBucket(self._region, self._bucket_args(bucket), self._inside)
