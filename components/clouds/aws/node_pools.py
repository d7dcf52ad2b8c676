"""`warren:clouds:AwsNodePools`: EKS' add-ons and a managed node group in each zone.

One group for each zone, so that a lost node is replaced in the zone of its broker's volume. There is no
cluster autoscaler, which could remove members of quorum queues.
"""

from __future__ import annotations

import json
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import partial

import pulumi
import pulumi_random as random
from pulumi_aws import ec2, eks

from warren.components.clouds.clusters.lookups import Ask, ask_cloud
from warren.components.state.deployed import read_state_once

_ADDONS = ("eks-pod-identity-agent", "kube-proxy", "vpc-cni", "coredns", "aws-ebs-csi-driver")


@dataclass(frozen=True)
class AwsNodePoolsArgs:
    """Arguments of the nodes.

    Attributes:
        role: ARN of the nodes' role.
        version: Kubernetes minor version of a new cluster.
        role_ready: the resources that must exist before the roles are used.
        network_ready: the nodes' routes to the internet. They are deleted after the nodes and add-ons, so
            that the volume driver can still detach volumes.
        network_driver_role: ARN of the VPC CNI's role.
        volume_driver_role: ARN of the EBS CSI driver's role.
        subnets: private subnets, one a zone.
        disk_gb: root volume in GiB.
        disk_key: ARN of the key that encrypts the root volume.
        tags: the tags of all resources, including instances and volumes.
        keeps_version: whether existing nodes keep their Kubernetes version.
        release_version: the release of the nodes' image; without it, existing nodes keep theirs.
        node_labels: Kubernetes labels of the nodes, which have stricter rules; `tags` by default.
        keeps_addons: whether existing add-ons keep their versions, which are not looked up then.
    """

    cluster: eks.Cluster
    region: pulumi.Input[str]
    role: pulumi.Input[str]
    version: str
    role_ready: Sequence[pulumi.Resource]
    network_ready: Sequence[pulumi.Resource]
    network_driver_role: pulumi.Input[str]
    volume_driver_role: pulumi.Input[str]
    subnets: Sequence[pulumi.Input[str]]
    machine_type: str
    per_zone: int
    disk_gb: int
    disk_key: pulumi.Input[str]
    tags: Mapping[str, pulumi.Input[str]]
    keeps_version: bool = False
    spot: bool = False
    release_version: str | None = None
    node_labels: Mapping[str, str] | None = None
    keeps_addons: bool = False
    ask: Ask = ask_cloud


class AwsNodePools(pulumi.ComponentResource):
    """Nodes of a region.

    Attributes:
        groups: node groups, one a zone.
        ready: the resources that must exist before a broker's volume is created.
    """

    groups: list[eks.NodeGroup]
    ready: list[pulumi.Resource]

    def __init__(
        self, name: str, args: AwsNodePoolsArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("warren:clouds:AwsNodePools", name, None, opts)
        self._args = args
        self._addon_versions = self._pin_addon_versions(name)
        # Nodes need the network and identity add-ons to become ready; DNS and volumes need nodes first.
        early = [
            self._create_addon(name, "eks-pod-identity-agent"),
            self._create_addon(name, "kube-proxy"),
            self._create_addon(
                name,
                "vpc-cni",
                settings={"enableNetworkPolicy": "true"},
                identity=("aws-node", args.network_driver_role),
            ),
        ]
        template = self._create_launch_template(name)
        self.groups = []
        for number, subnet in enumerate(args.subnets, 1):
            # One after another: EKS gives a node 15 minutes to drain, also while the brokers' disruption
            # budget makes it wait for another group's node.
            after = [*early, *self.groups[-1:]]
            self.groups.append(self._create_node_group(f"{name}-{number}", subnet, template, after))
        self.ready = [
            *self.groups,
            self._create_addon(name, "coredns", after=self.groups),
            self._create_addon(
                name,
                "aws-ebs-csi-driver",
                identity=("ebs-csi-controller-sa", args.volume_driver_role),
                after=self.groups,
            ),
        ]
        self.register_outputs({"groups": [group.node_group_name for group in self.groups]})

    def _create_addon(
        self,
        name: str,
        addon: str,
        *,
        settings: Mapping[str, str] | None = None,
        identity: tuple[str, pulumi.Input[str]] | None = None,
        after: Sequence[pulumi.Resource] = (),
    ) -> eks.Addon:
        associations = (
            [eks.AddonPodIdentityAssociationArgs(service_account=identity[0], role_arn=identity[1])]
            if identity
            else None
        )
        return eks.Addon(
            f"{name}-{addon}",
            addon_name=addon,
            addon_version=None
            if self._args.keeps_addons
            else self._addon_versions.apply(lambda pinned: (pinned or {}).get(addon)),
            cluster_name=self._args.cluster.name,
            configuration_values=json.dumps(settings) if settings else None,
            pod_identity_associations=associations,
            resolve_conflicts_on_create="OVERWRITE",
            resolve_conflicts_on_update="OVERWRITE",
            tags=dict(self._args.tags),
            opts=pulumi.ResourceOptions(
                parent=self,
                depends_on=[*self._args.role_ready, *self._args.network_ready, *after],
                ignore_changes=["addonVersion"] if self._args.keeps_addons else None,
            ),
        )

    def _pin_addon_versions(self, name: str) -> pulumi.Output[Mapping[str, str] | None]:
        """Returns the add-ons' versions that were EKS' defaults when the Kubernetes version or the nodes'
        release last changed. The defaults move by themselves, so the state keeps the first answer.
        """
        args = self._args
        pin = f"{name}-addons-{args.release_version or args.version}"
        if args.keeps_addons and _is_new_pin(pin):
            # It would keep its empty answer for good. The first update without a lost region creates it.
            return pulumi.Output.from_input(dict[str, str]())
        addons = () if args.keeps_addons else _ADDONS
        return random.RandomString(
            pin,
            length=1,
            keepers={
                addon: args.ask(f"{pin}-{addon}", partial(self._look_up_addon_version, addon))
                for addon in addons
            },
            opts=pulumi.ResourceOptions(parent=self, ignore_changes=["keepers"]),
        ).keepers

    def _look_up_addon_version(self, addon: str) -> pulumi.Output[str]:
        """Returns the add-on's default version for the cluster's Kubernetes version. Otherwise an add-on
        would keep its first version through every upgrade (EKS, "Update an Amazon EKS add-on").
        """
        return eks.get_addon_version_output(
            addon_name=addon,
            kubernetes_version=self._args.cluster.version,
            region=self._args.region,
            opts=pulumi.InvokeOutputOptions(parent=self),
        ).version

    def _create_launch_template(self, name: str) -> ec2.LaunchTemplate:
        args = self._args
        return ec2.LaunchTemplate(
            name,
            instance_type=args.machine_type,
            update_default_version=True,
            metadata_options=ec2.LaunchTemplateMetadataOptionsArgs(
                http_endpoint="enabled",
                http_tokens="required",
                # With one hop, pods can't use the node's role.
                http_put_response_hop_limit=1,
                instance_metadata_tags="disabled",
            ),
            block_device_mappings=[
                ec2.LaunchTemplateBlockDeviceMappingArgs(
                    device_name="/dev/xvda",
                    ebs=ec2.LaunchTemplateBlockDeviceMappingEbsArgs(
                        volume_size=args.disk_gb,
                        volume_type="gp3",
                        encrypted="true",
                        kms_key_id=args.disk_key,
                        delete_on_termination="true",
                    ),
                )
            ],
            monitoring=ec2.LaunchTemplateMonitoringArgs(enabled=True),
            tag_specifications=[
                ec2.LaunchTemplateTagSpecificationArgs(
                    resource_type=kind, tags={**args.tags, "Name": name}
                )
                for kind in ("instance", "volume", "network-interface")
            ],
            tags=dict(args.tags),
            opts=pulumi.ResourceOptions(parent=self),
        )

    def _create_node_group(
        self,
        name: str,
        subnet: pulumi.Input[str],
        template: ec2.LaunchTemplate,
        after: Sequence[pulumi.Resource],
    ) -> eks.NodeGroup:
        args = self._args
        return eks.NodeGroup(
            name,
            cluster_name=args.cluster.name,
            node_role_arn=args.role,
            subnet_ids=[subnet],
            ami_type=ami_type(args.machine_type),
            capacity_type="SPOT" if args.spot else "ON_DEMAND",
            version=args.cluster.version,
            release_version=args.release_version,
            launch_template=eks.NodeGroupLaunchTemplateArgs(
                id=template.id, version=template.latest_version.apply(str)
            ),
            scaling_config=eks.NodeGroupScalingConfigArgs(
                desired_size=args.per_zone, min_size=args.per_zone, max_size=args.per_zone + 1
            ),
            update_config=eks.NodeGroupUpdateConfigArgs(max_unavailable=1),
            node_repair_config=eks.NodeGroupNodeRepairConfigArgs(enabled=True),
            labels=dict(args.node_labels or args.tags),
            tags=dict(args.tags),
            opts=pulumi.ResourceOptions(
                parent=self,
                depends_on=[*args.role_ready, *args.network_ready, *after],
                ignore_changes=["version"] if args.keeps_version else None,
            ),
        )


def _is_new_pin(name: str) -> bool:
    """Returns whether the state is known to lack this RandomString."""
    state = read_state_once()
    return state is not None and not any(
        urn.endswith(f"RandomString::{name}") for urn in state.outputs
    )


def ami_type(machine_type: str) -> str:
    """Returns the EKS image for an instance type: Amazon Linux 2023, for Graviton or for x86."""
    family = machine_type.split(".", maxsplit=1)[0]
    graviton = re.match(r"^[a-z]+\d+g", family) is not None
    return f"AL2023_{'ARM_64' if graviton else 'x86_64'}_STANDARD"
