"""`warren:clouds:GcpNodePools`: a pool of nodes in each zone.

One pool for each zone, so that a lost node is replaced in the zone of its broker's disk. There is no
cluster autoscaler, which could remove members of quorum queues.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

import pulumi
from pulumi_gcp import container

from warren.components.settings.models.clouds.gcp.machines import parse_machine_type


@dataclass(frozen=True)
class GcpNodePoolsArgs:
    """Arguments of the nodes.

    Attributes:
        zones: the region's three zones.
        account: email of the nodes' account.
        disk_gb: boot disk in GiB.
        tag: network tag of every node.
        spot: whether they are Spot VMs, which GKE does not taint in pools like these.
        node_labels: Kubernetes labels of the nodes, which have stricter rules; `labels` by default.
    """

    cluster: container.Cluster
    region: pulumi.Input[str]
    zones: Sequence[pulumi.Input[str]]
    account: pulumi.Input[str]
    machine_type: str
    per_zone: int
    disk_gb: int
    disk_key: pulumi.Input[str]
    tag: str
    labels: Mapping[str, pulumi.Input[str]]
    spot: bool = False
    node_labels: Mapping[str, str] | None = None


class GcpNodePools(pulumi.ComponentResource):
    """The node pools of a region, one for each zone."""

    pools: list[container.NodePool]

    def __init__(
        self, name: str, args: GcpNodePoolsArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("warren:clouds:GcpNodePools", name, None, opts)
        self.pools = [
            container.NodePool(
                f"{name}-{number + 1}",
                cluster=args.cluster.id,
                location=args.region,
                node_locations=[zone],
                node_count=args.per_zone,
                management=container.NodePoolManagementArgs(auto_repair=True, auto_upgrade=True),
                upgrade_settings=container.NodePoolUpgradeSettingsArgs(
                    strategy="SURGE", max_surge=1, max_unavailable=0
                ),
                network_config=container.NodePoolNetworkConfigArgs(enable_private_nodes=True),
                node_config=self._build_node_config(args),
                opts=pulumi.ResourceOptions(parent=self),
            )
            for number, zone in enumerate(args.zones)
        ]
        self.register_outputs({"pools": [pool.name for pool in self.pools]})

    @staticmethod
    def _build_node_config(args: GcpNodePoolsArgs) -> container.NodePoolNodeConfigArgs:
        return container.NodePoolNodeConfigArgs(
            machine_type=args.machine_type,
            spot=args.spot or None,
            image_type="COS_CONTAINERD",
            disk_size_gb=args.disk_gb,
            disk_type=boot_disk_type(args.machine_type),
            boot_disk_kms_key=args.disk_key,
            service_account=args.account,
            # What the account may do is decided by its roles alone.
            oauth_scopes=["https://www.googleapis.com/auth/cloud-platform"],
            shielded_instance_config=container.NodePoolNodeConfigShieldedInstanceConfigArgs(
                enable_secure_boot=True, enable_integrity_monitoring=True
            ),
            workload_metadata_config=container.NodePoolNodeConfigWorkloadMetadataConfigArgs(
                mode="GKE_METADATA"
            ),
            metadata={"disable-legacy-endpoints": "true"},
            taint_config=_build_taint_config(args.machine_type),
            kubelet_config=container.NodePoolNodeConfigKubeletConfigArgs(
                insecure_kubelet_readonly_port_enabled="FALSE"
            ),
            tags=[args.tag],
            labels=dict(args.node_labels or args.labels),
            resource_labels=dict(args.labels),
        )


def _build_taint_config(machine_type: str) -> container.NodePoolNodeConfigTaintConfigArgs | None:
    """Turns off GKE's default taint of Arm nodes, which warren's pods do not tolerate (GKE, "Configure
    the default Arm architecture taint"). All nodes of a region have one architecture.
    """
    machine_facts = parse_machine_type(machine_type)
    if machine_facts is None or not machine_facts.arm:
        return None
    return container.NodePoolNodeConfigTaintConfigArgs(architecture_taint_behavior="NONE")


def boot_disk_type(machine_type: str) -> str:
    """Returns the boot disk type for a machine type; fourth-generation machines support only Hyperdisk."""
    family = machine_type.split("-", maxsplit=1)[0]
    return "hyperdisk-balanced" if family[:2] in ("c4", "n4") else "pd-balanced"
