"""`warren:clouds:AzureCloud`: all resources of a region on Azure."""

from __future__ import annotations

from dataclasses import dataclass
from functools import partial

import pulumi
from pulumi_azure_native import Provider, resources

from warren.components.clouds.azure.backup_bucket import AzureBackupBucket, AzureBackupBucketArgs
from warren.components.clouds.azure.cluster import AzureCluster, AzureClusterArgs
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
from warren.components.clouds.azure.reserved_addresses import AzureEntry, AzureEntryArgs
from warren.components.clouds.azure.storage_class import list_ignored_parameters, storage_class_spec
from warren.components.clouds.managed import ManagedCloud
from warren.components.context import Context
from warren.components.settings.models.backup import PlannedBucket
from warren.components.settings.models.clouds.azure import AzureRegion
from warren.components.settings.models.clouds.azure.facts import azure_environment
from warren.components.settings.models.clouds.load_balancer import needs_reserved_address

NAME_LIMIT = 63


@dataclass(frozen=True)
class AzureCloudArgs:
    context: Context
    settings: AzureRegion


class AzureCloud(ManagedCloud):
    """Resource group, network, keys, identities, AKS cluster, nodes, storage class."""

    def __init__(
        self, name: str, args: AzureCloudArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("warren:clouds:AzureCloud", name, None, opts)
        settings = args.settings
        existing = settings.network.existing
        own_tags = args.context.tags(name)
        tags = {**settings.tags, **own_tags}
        cluster_name = args.context.physical_name(name, NAME_LIMIT)
        owner = (settings.subscription, args.context.project, args.context.stack, name)
        azure = Provider(
            name,
            subscription_id=settings.subscription,
            tenant_id=settings.tenant,
            location=settings.location,
            environment=azure_environment(settings.location),
            opts=pulumi.ResourceOptions(parent=self),
        )
        inside = pulumi.ResourceOptions(parent=self, providers={"azure-native": azure})
        group = resources.ResourceGroup(
            name,
            location=settings.location,
            tags=tags,
            # Azure deletes all that is in a group with it, the retained vaults and disks too.
            opts=pulumi.ResourceOptions(
                parent=self,
                provider=azure,
                protect=settings.protect,
                retain_on_delete=settings.protect,
            ),
        )
        identity = AzureIdentity(
            name,
            AzureIdentityArgs(
                subscription=settings.subscription,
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
                tenant=settings.tenant,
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
                    subscription=settings.subscription,
                    location=settings.location,
                    identity=identity,
                    private_api=not settings.api.public,
                    own_tags=own_tags,
                    lost=name in args.context.lost,
                ),
                inside,
            )
            subnets, self.egress = network.subnets, list(existing.egress)
        else:
            watcher = settings.network.network_watcher or f"NetworkWatcher_{settings.location}"
            network = AzureNetwork(
                name,
                AzureNetworkArgs(
                    resource_group=group.name,
                    location=settings.location,
                    cidr=settings.network.cidr,
                    public_ports=settings.network.public_ports,
                    identity=identity,
                    owner=owner,
                    watcher_group=settings.network.network_watcher_group,
                    watcher=watcher,
                    private_api=not settings.api.public,
                    log_retention_days=settings.log_retention_days,
                    tags=tags,
                ),
                inside,
            )
            subnets, self.egress = [subnet.id for subnet in network.subnets], list(network.egress)
        reserved_address = (
            AzureEntry(
                name,
                AzureEntryArgs(
                    location=settings.location,
                    identity=identity,
                    protect=settings.protect,
                    tags=tags,
                ),
                inside,
            )
            if needs_reserved_address(settings.broker.service)
            else None
        )
        # The disk driver uses the control plane's identity, which by default has roles only in the nodes'
        # group.
        disks_grant = identity.assign_role(
            f"{name}-disks-group", identity.cluster, VIRTUAL_MACHINE_CONTRIBUTOR, group.id, identity
        )
        cluster = AzureCluster(
            name,
            AzureClusterArgs(
                cluster_name=cluster_name,
                resource_group=group.name,
                nodes_group=args.context.physical_name(f"{name}-nodes", 80),
                tenant=settings.tenant,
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
                    *(
                        [reserved_address.ready, reserved_address.resource]
                        if reserved_address
                        else []
                    ),
                ],
                subnet=subnets[0],
                pods=settings.network.pods,
                services=settings.network.services,
                authorized=settings.api.authorized,
                egress=existing.public_egress() if existing else self.egress,
                outbound_type=existing.outbound_type if existing else "userAssignedNATGateway",
                public=settings.api.public,
                admin_groups=settings.admin_groups,
                login=settings.login,
                lost=name in args.context.lost,
                environment=kubelogin_environment(settings.location),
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
        self._connect_cluster(
            name,
            args.context,
            cluster_name,
            cluster.kubeconfig,
            after=nodes.pools,
            storage=storage_class_spec(settings.storage, keys.disks.id, tags, group.name),
            ignored_parameters=list_ignored_parameters(settings),
        )
        self.addresses = [reserved_address.ip] if reserved_address else []
        self.service_annotations = service_annotations(
            tags, (reserved_address.group, reserved_address.address) if reserved_address else None
        )
        self._region, self._inside = name, inside
        self._bucket_args = partial(
            AzureBackupBucketArgs,
            subscription=settings.subscription,
            resource_group=group.name,
            cluster=cluster.cluster,
            namespace=args.context.namespace,
            protect=settings.protect,
            tags=tags,
        )

    def create_bucket(self, bucket: PlannedBucket) -> AzureBackupBucket:
        """Registers the bucket and the identity of the region's backups; implements `BucketHost`."""
        return AzureBackupBucket(self._region, self._bucket_args(bucket), self._inside)
