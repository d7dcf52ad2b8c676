"""`warren:clouds:AzureNodePools`: a pool of nodes in each zone, and one system node.

The pool that is declared inside the cluster resource can't be resized. So it is a single small node
without brokers, and the zones' pools are separate resources. They have mode System too, so that AKS' own
pods spread over them and survive the loss of any zone.

Spot pools can't be of mode System, have no surge nodes, and get evicted nodes back only from the cluster
autoscaler (AKS, "Add an Azure Spot node pool"). Its minimum is its maximum, so it never removes a node.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

import pulumi
from pulumi_azure_native import containerservice as aks

from warren.components.clouds.azure.network import ZONES
from warren.components.settings.models.clouds.azure.region import SPOT_KEY, AzureNodes

UP_TO_ON_DEMAND = -1
"""The maximum price of spot nodes that are never evicted for their price."""

DRAIN_MINUTES = 60
"""How long AKS waits for a node to drain before an upgrade continues."""


@dataclass(frozen=True)
class AzureNodePoolsArgs:
    """Arguments of the nodes.

    Attributes:
        version: Kubernetes minor version.
        subnets: the nodes' subnets, one for each zone.
        keeps_version: whether existing nodes keep their Kubernetes version.
        node_labels: Kubernetes labels of the nodes, which have stricter rules; `tags` by default.
    """

    cluster: aks.ManagedCluster
    resource_group: pulumi.Input[str]
    version: str
    subnets: Sequence[pulumi.Input[str]]
    nodes: AzureNodes
    tags: Mapping[str, pulumi.Input[str]]
    keeps_version: bool = False
    node_labels: Mapping[str, str] | None = None


class AzureNodePools(pulumi.ComponentResource):
    """The node pools of a region, one for each zone."""

    pools: list[aks.AgentPool]

    def __init__(
        self, name: str, args: AzureNodePoolsArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("warren:clouds:AzureNodePools", name, None, opts)
        spot = args.nodes.spot
        labels = {**(args.node_labels or args.tags), **({SPOT_KEY: "spot"} if spot else {})}
        self.pools = []
        for zone, subnet in zip(ZONES, args.subnets, strict=True):
            pool = aks.AgentPool(
                f"{name}-{zone}",
                # AKS can't change a pool's priority; another name replaces the pool.
                agent_pool_name=f"spot{zone}" if spot else f"zone{zone}",
                resource_group_name=args.resource_group,
                resource_name_=args.cluster.name,
                mode=aks.AgentPoolMode.USER if spot else aks.AgentPoolMode.SYSTEM,
                type=aks.AgentPoolType.VIRTUAL_MACHINE_SCALE_SETS,
                orchestrator_version=args.version,
                availability_zones=[zone],
                vnet_subnet_id=subnet,
                vm_size=args.nodes.machine_type,
                count=args.nodes.per_zone,
                enable_auto_scaling=spot,
                min_count=args.nodes.per_zone if spot else None,
                max_count=args.nodes.per_zone if spot else None,
                scale_set_priority=aks.ScaleSetPriority.SPOT if spot else None,
                scale_set_eviction_policy=aks.ScaleSetEvictionPolicy.DELETE if spot else None,
                spot_max_price=UP_TO_ON_DEMAND if spot else None,
                node_taints=[f"{SPOT_KEY}=spot:NoSchedule"] if spot else None,
                os_type=aks.OSType.LINUX,
                os_sku=aks.OSSKU.AZURE_LINUX,
                os_disk_type=aks.OSDiskType.MANAGED,
                os_disk_size_gb=args.nodes.disk_gb,
                enable_encryption_at_host=True,
                enable_node_public_ip=False,
                security_profile=_node_security_profile(),
                upgrade_settings=None if spot else _upgrade_settings(),
                node_labels=labels,
                tags=dict(args.tags),
                # The name is fixed (12 characters), so the old pool is deleted first. The other zones'
                # brokers serve the region meanwhile.
                opts=pulumi.ResourceOptions(
                    parent=self,
                    delete_before_replace=True,
                    # One pool at a time, since AKS may refuse an operation while another runs.
                    depends_on=self.pools[-1:],
                    ignore_changes=["orchestratorVersion"] if args.keeps_version else None,
                ),
            )
            self.pools.append(pool)
        self.register_outputs({"pools": [pool.name for pool in self.pools]})


def system_pool_profile(
    nodes: AzureNodes, subnet: pulumi.Input[str], tags: Mapping[str, pulumi.Input[str]]
) -> aks.ManagedClusterAgentPoolProfileArgs:
    """Returns the pool of the node that stays while the zones' pools are replaced. It runs only AKS' own
    pods.
    """
    return aks.ManagedClusterAgentPoolProfileArgs(
        name="system",
        mode=aks.AgentPoolMode.SYSTEM,
        type=aks.AgentPoolType.VIRTUAL_MACHINE_SCALE_SETS,
        count=1,
        availability_zones=[ZONES[0]],
        vnet_subnet_id=subnet,
        vm_size=nodes.system_machine_type,
        os_type=aks.OSType.LINUX,
        os_sku=aks.OSSKU.AZURE_LINUX,
        os_disk_type=aks.OSDiskType.MANAGED,
        os_disk_size_gb=nodes.disk_gb,
        enable_encryption_at_host=True,
        enable_node_public_ip=False,
        node_taints=["CriticalAddonsOnly=true:NoSchedule"],
        security_profile=_node_security_profile(),
        upgrade_settings=_upgrade_settings(),
        tags=dict(tags),
    )


def _node_security_profile() -> aks.AgentPoolSecurityProfileArgs:
    return aks.AgentPoolSecurityProfileArgs(
        enable_secure_boot=True, enable_vtpm=True, ssh_access=aks.AgentPoolSSHAccess.DISABLED
    )


def _upgrade_settings() -> aks.AgentPoolUpgradeSettingsArgs:
    return aks.AgentPoolUpgradeSettingsArgs(
        max_surge="1",
        max_unavailable="0",
        drain_timeout_in_minutes=DRAIN_MINUTES,
        undrainable_node_behavior=aks.UndrainableNodeBehavior.SCHEDULE,
    )
