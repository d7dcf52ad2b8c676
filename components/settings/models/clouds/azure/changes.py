"""What changes of Azure's resources mean."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from warren.components.settings.models.clouds.changes import (
    Change,
    Effect,
    Inputs,
    TypeFacts,
    list_version_steps,
)

_CLUSTER_DELETED = (
    "The Kubernetes cluster is deleted with all its brokers, and with every disk in its node resource "
    "group, even with reclaim policy Retain. Only disks in the region's resource group stay, while that "
    "group does. docs/clouds.md#disks-on-azure shows where yours are."
)

_GROUP = "resourceGroup"
_VERSION = "kubernetesVersion$"


def describe_disk_groups(before: Sequence[Inputs], after: Sequence[Inputs]) -> Iterator[Effect]:
    """Tells what `storage.resource_group` does to existing storage classes.

    Without the key a class keeps its group, so the inputs of two versions don't show every change.
    """
    classes = {
        item["urn"]: item
        for item in before
        if item["inputs"].get("provisioner") == "disk.csi.azure.com"
    }
    for new in after:
        if (old := classes.get(new["urn"])) is None:
            continue
        had, has = (_GROUP in side["inputs"]["parameters"] for side in (old, new))
        was_kept, is_kept = (
            f"parameters.{_GROUP}" in side.get("ignored", ()) for side in (old, new)
        )
        name = new["name"]
        if is_kept and not had and not was_kept:
            yield Effect(
                f"{name}: its disks stay in AKS' node resource group, and are deleted with the cluster "
                "even with reclaim policy Retain. After this update, write storage.resource_group: region "
                "for new disks (docs/clouds.md#disks-on-azure)."
            )
        elif not is_kept and has and (was_kept or not had):
            yield Effect(
                f"{name}: new disks go to the region's resource group; a storage class that has another "
                "is replaced. Existing disks stay where they are, and those in AKS' node resource group "
                "are still deleted with the cluster."
            )
        elif not is_kept and had and not has:
            yield Effect(
                f"{name}: new disks go to AKS' node resource group, and are deleted with the cluster even "
                "with reclaim policy Retain. Existing disks stay where they are.",
                is_dangerous=True,
            )


def _describe_cluster_change(change: Change) -> Iterator[Effect]:
    """Warns of changes that AKS does not make to an existing cluster.

    Sources: AKS, "API Server VNet Integration" and "Create node pools".
    """
    if change.kind != "changed":
        return
    for item in change.changes_matching(r"apiServerAccessProfile\.enablePrivateCluster$"):
        if item.new is True:
            yield Effect(
                "AKS can't make an existing cluster private, and `up` fails: leave api.public true.",
                is_dangerous=True,
            )
    for item in change.changes_matching(r"agentPoolProfiles\[.+\]\.vmSize$"):
        yield Effect(
            f"AKS can't change the VM size of the system node pool, {item.old} -> {item.new}, and "
            "`up` fails: remove nodes.system_machine_type.",
            is_dangerous=True,
        )
    if change.changes_matching(_VERSION):
        yield Effect(
            "The system node pool keeps its version. Upgrade it afterwards with `az aks nodepool "
            "upgrade --name system` (docs/clouds.md#upgrades-on-azure)."
        )
    for item, step in list_version_steps(change, _VERSION):
        if step == 1 and _has_auto_upgrade(change.old):
            yield Effect(
                f"Kubernetes {item.old} -> {item.new}: AKS refuses this while auto-upgrade is on. "
                "First run an `up` with upgrade_channel: none (docs/clouds.md#upgrades-on-azure)."
            )


def _has_auto_upgrade(inputs: Inputs) -> bool:
    """With auto-upgrade, AKS can't upgrade only the control plane ("Automatically upgrade a cluster")."""
    profile: Inputs = inputs.get("autoUpgradeProfile") or {}
    return profile.get("upgradeChannel") not in (None, "none")


def _read_api_ranges(inputs: Inputs) -> list[Any] | None:
    profile: Inputs = inputs.get("apiServerAccessProfile") or {}
    if profile.get("enablePrivateCluster"):
        return []
    return profile.get("authorizedIPRanges") or None


def _read_profile_name(inputs: Inputs) -> Any:
    dns: Inputs = inputs.get("dnsConfig") or {}
    return dns.get("relativeName")


_REFUSED = "AKS refuses that, and `up` fails"

_IDENTITY = ("identity",)
"""Azure takes a list of `userAssignedIdentities` there, and answers with a mapping."""

TYPES: Mapping[str, TypeFacts] = {
    "pulumi:providers:azure-native": TypeFacts(
        owners={"subscriptionId": "subscription", "tenantId": "tenant"}
    ),
    "azure-native:operationalinsights:Workspace": TypeFacts("logs"),
    "azure-native:storage:StorageAccount": TypeFacts("logs"),
    # Azure refuses to remove a prefix that a subnet uses, or a subnet's that machines use
    # (InUsePrefixCannotBeDeleted, "Add, change, or delete a virtual network subnet").
    "azure-native:network:VirtualNetwork": TypeFacts(
        "network", ranges=r"addressSpace\.addressPrefixes"
    ),
    "azure-native:network:Subnet": TypeFacts("network", ranges="addressPrefix(es)?$"),
    "azure-native:containerservice:ManagedCluster": TypeFacts(
        deletion=_CLUSTER_DELETED,
        subnets=(r"agentPoolProfiles\[.+\]\.vnetSubnetID", _REFUSED),
        version=_VERSION,
        read_api_ranges=_read_api_ranges,
        describe_change=_describe_cluster_change,
        reshaped=_IDENTITY,
    ),
    "azure-native:compute:DiskEncryptionSet": TypeFacts(reshaped=_IDENTITY),
    "azure-native:network:FlowLog": TypeFacts(reshaped=_IDENTITY),
    "azure-native:containerservice:AgentPool": TypeFacts(
        "nodes", subnets=("vnetSubnetID", _REFUSED), version="orchestratorVersion$"
    ),
    "azure-native:dns:RecordSet": TypeFacts(
        read_dns_name=lambda inputs: inputs.get("relativeRecordSetName")
    ),
    "azure-native:trafficmanager:Profile": TypeFacts(read_dns_name=_read_profile_name),
}
