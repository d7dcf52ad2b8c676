"""Consequences of changes to cloud resources."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from warren.comparison.consequences.access import RangeReader, describe_access_change, ranges_at
from warren.comparison.consequences.azure_disks import CLUSTER_DELETED
from warren.comparison.consequences.model import Consequence, ResourceChange
from warren.components.settings.models.clouds import registry
from warren.components.settings.models.clouds.registry import Holds

_LOSS_BY_CONTENT: Mapping[Holds, str] = {
    "cluster": "The Kubernetes cluster is deleted with all its brokers. Messages are lost, except on "
    "volumes with reclaim policy Retain, whose disks stay.",
    "key": "All data that it encrypted becomes unreadable, including volumes.",
    "names": "The stack's DNS names no longer resolve. A new zone has different name servers.",
    "group": "Everything in the resource group is deleted, also disks with reclaim policy Retain.",
}
"""What is lost with a resource, by what its cloud's facts say that its type holds."""

_LOSS_BY_TYPE = (
    (
        r":(NodeGroup|NodePool|AgentPool)$",
        "Its nodes are deleted, and the broker in its zone is down until there are new ones. "
        "Volumes stay. If all zones are affected, the whole region is down.",
        True,
    ),
    (
        r":(Eip|PublicIPAddress|Address)$",
        "This static address is released. Replace it in allow lists elsewhere.",
        False,
    ),
    (
        r":(LogGroup|Workspace|StorageAccount|Bucket|ProjectBucketConfig)$",
        "Its logs are lost.",
        True,
    ),
)
_NETWORKS = r":(Vpc|VirtualNetwork|Network|Subnet|Subnetwork)$"
_RECORDS = r":(Record|RecordSet|Profile|Endpoint)$"
_RANGES = r"addressSpace\.addressPrefixes|addressPrefix(es)?$|ipCidrRange$|secondaryIpRanges"
_MACHINES = (":LaunchTemplate", ":NodePool")


def describe_cloud_change(change: ResourceChange) -> Iterator[Consequence]:
    """Yields the consequences of a change to a cloud resource of any type."""
    yield from _warn_of_lost_dns_name(change)
    yield from _warn_of_subnet_move(change)
    yield from _warn_of_other_owner(change)
    yield from _warn_of_left_zones(change)
    yield from _warn_of_other_key_user(change)
    if change.is_deleted:
        content = registry.data_holding_types().get(change.type)
        if change.type.endswith(":ManagedCluster"):
            yield Consequence(CLUSTER_DELETED, is_dangerous=True)
        elif content is not None and content in _LOSS_BY_CONTENT:
            yield Consequence(_LOSS_BY_CONTENT[content], is_dangerous=True)
        for pattern, text, loses in _LOSS_BY_TYPE:
            if re.search(pattern, change.type):
                yield Consequence(text, loses)
                break
        if change.kind == "replaced" and re.search(_NETWORKS, change.type):
            yield Consequence(
                "Nodes and load balancers in it can't move to the new one.", is_dangerous=True
            )
    elif change.kind == "changed":
        if ranges := _API_RANGES.get(change.type.rpartition(":")[2]):
            yield from describe_access_change(change, ranges, "the Kubernetes API")
        yield from _warn_of_range_in_use(change)
        yield from _warn_of_aks_limits(change)
        yield from _warn_of_version_change(change)
        for item in change.changes_matching(r"deletionProtection"):
            if item.old is True:
                yield Consequence(
                    "The cloud's deletion protection is turned off.", is_dangerous=True
                )
        if change.type.endswith(":NodePool") and change.changes_matching("nodeLocations"):
            yield Consequence("Its nodes are replaced by nodes in another zone, without volumes.")
        elif change.changes_matching("releaseVersion$") or (
            change.type.endswith(_MACHINES) and _has_changes_beyond_labels(change)
        ):
            yield Consequence(
                "Its nodes are replaced one by one. Each broker restarts on a new node with its "
                "volume."
            )


_MOVES = {
    "aws:eks/cluster:Cluster": (
        r"vpcConfig\.subnetIds.",
        "EKS accepts only subnets of the same VPC and zones, and otherwise `up` fails",
    ),
    "azure-native:containerservice:ManagedCluster": (
        r"agentPoolProfiles\[.+\]\.vnetSubnetID",
        "AKS refuses that, and `up` fails",
    ),
    "azure-native:containerservice:AgentPool": (
        r"vnetSubnetID",
        "AKS refuses that, and `up` fails",
    ),
    "gcp:container/cluster:Cluster": (r"(sub)?network$", "GKE needs a new cluster for that"),
}
"""The property with a type's subnets, and what the cloud does about a change."""


def _warn_of_subnet_move(change: ResourceChange) -> Iterator[Consequence]:
    """Warns if a running region is switched to, from or between existing networks."""
    if change.type not in _MOVES:
        return
    path, outcome = _MOVES[change.type]
    if change.changes_matching(path):
        yield Consequence(
            f"It moves to other subnets: {outcome}. Add a region in the other network instead, and "
            "switch over (docs/clouds.md#your-own-network).",
            is_dangerous=True,
        )


_OWNERS = {
    "pulumi:providers:aws": {"allowedAccountIds": "account", "region": "region"},
    "pulumi:providers:azure-native": {"subscriptionId": "subscription", "tenantId": "tenant"},
    "pulumi:providers:gcp": {"project": "project"},
}
"""A provider's settings that say where its resources are, and their keys in the stack file."""


def _warn_of_other_owner(change: ResourceChange) -> Iterator[Consequence]:
    """A resource keeps the place that its state has, unless its own inputs name another."""
    for path, key in _OWNERS.get(change.type, {}).items():
        for item in change.changes_matching(rf"{path}($|\[)"):
            if not (item.old and item.new):
                continue  # the provider of a lost region names no account
            yield Consequence(
                f"Resources can't move to another {key}, {item.old} -> {item.new}: clusters, keys "
                "and zones stay where they are, and `up` fails or replaces only some resources. To "
                "move brokers, add a region with another name there, and switch over.",
                is_dangerous=True,
            )


_ZONES = {
    "aws:ec2/subnet:Subnet": "availabilityZoneId",
    "gcp:container/cluster:Cluster": "nodeLocations",
}
"""The property with the zones of a region's nodes."""


def _warn_of_left_zones(change: ResourceChange) -> Iterator[Consequence]:
    """A disk belongs to one zone, and only nodes there can attach it."""
    key = _ZONES.get(change.type)
    if key is None or not change.changes_matching(key) or change.changes_matching("location$"):
        return
    old, new = (side.get(key, ()) for side in (change.old, change.new))
    was, now = ({zones} if isinstance(zones, str) else set(zones) for zones in (old, new))
    if left := sorted(was - now):
        yield Consequence(
            f"Volumes stay in {', '.join(left)}: without a node there, their brokers can't start, "
            "and queues lose those members. Add a region in the other zones instead, and switch over.",
            is_dangerous=True,
        )


def _warn_of_other_key_user(change: ResourceChange) -> Iterator[Consequence]:
    """Google's service agents, which encrypt with the keys, are named by the project's number."""
    if change.type.endswith(":CryptoKeyIAMMember") and change.changes_matching("member$"):
        yield Consequence(
            f"{change.old['member']} can no longer use the key. Unless project_number is now the "
            "project's own, nodes, volumes and Secrets can't be decrypted.",
            is_dangerous=True,
        )


def _warn_of_lost_dns_name(change: ResourceChange) -> Iterator[Consequence]:
    """Warns if a public DNS name is removed or changed."""
    if not re.search(_RECORDS, change.type) or not change.is_deleted:
        return
    old, new = (_dns_name(side) for side in (change.old, change.new))
    if not old or old == new:
        return
    now = f"becomes {new}" if new else "is removed"
    yield Consequence(
        f"The DNS name {old} {now}: clients can no longer resolve it once its TTL has passed.",
        is_dangerous=True,
    )


def _dns_name(inputs: Mapping[str, Any]) -> str:
    keys = ("name", "relativeRecordSetName", "relativeName")
    name = next((inputs[key] for key in keys if isinstance(inputs.get(key), str)), None)
    return str(name or (inputs.get("dnsConfig") or {}).get("relativeName") or "")


def _warn_of_range_in_use(change: ResourceChange) -> Iterator[Consequence]:
    """Warns if a network's address range is removed while it is in use.

    Azure refuses to remove a prefix that a subnet uses, or a subnet's that machines use
    (InUsePrefixCannotBeDeleted, "Add, change, or delete a virtual network subnet"); Google only
    widens a subnetwork's range.
    """
    if not re.search(_NETWORKS, change.type):
        return
    removed = [
        f"{item.old} -> {item.new or 'none'}"
        for item in change.changes_matching(_RANGES)
        if isinstance(item.old, str) and not _is_subnet_of(item.old, item.new)
    ]
    if removed:
        yield Consequence(
            f"A network's range can't be changed while it is in use ({', '.join(removed)}): the "
            "cloud refuses, and `up` fails half way. Add a region with the new range, link it, and "
            "move there.",
            is_dangerous=True,
        )


def _is_subnet_of(old: str, new: object) -> bool:
    """Returns whether the old range is part of the new one."""
    try:
        before, after = ipaddress.ip_network(old), ipaddress.ip_network(str(new))
    except ValueError:
        return False
    if isinstance(before, ipaddress.IPv4Network) and isinstance(after, ipaddress.IPv4Network):
        return before.subnet_of(after)
    return False


_VERSIONS = r"version$|kubernetesVersion$|orchestratorVersion$|minMasterVersion$"


def _warn_of_version_change(change: ResourceChange) -> Iterator[Consequence]:
    """Warns of Kubernetes downgrades, of skipped minor versions, and of upgrades that AKS refuses."""
    if not re.search(r":(Cluster|ManagedCluster|NodeGroup|AgentPool|NodePool)$", change.type):
        return
    for item in change.changes_matching(_VERSIONS):
        was, now = (
            [int(x) for x in re.findall(r"\d+", str(side))[:2]] for side in (item.old, item.new)
        )
        if len(was) == len(now) == 2 and now < was:
            yield Consequence(
                f"Kubernetes is downgraded, {item.old} -> {item.new}: no cloud supports that, and "
                "`up` fails.",
                is_dangerous=True,
            )
        elif len(was) == len(now) == 2 and now[1] > was[1] + 1:
            yield Consequence(
                f"Kubernetes skips a minor version, {item.old} -> {item.new}: upgrade one at a "
                "time, or `up` fails.",
                is_dangerous=True,
            )
        elif len(was) == len(now) == 2 and now > was and _has_auto_upgrade(change.old):
            yield Consequence(
                f"Kubernetes {item.old} -> {item.new}: AKS refuses this while auto-upgrade is on. "
                "First run an `up` with upgrade_channel: none (docs/clouds.md#upgrades-on-azure)."
            )


def _warn_of_aks_limits(change: ResourceChange) -> Iterator[Consequence]:
    """Warns of changes that AKS does not make to an existing cluster.

    Sources: AKS, "API Server VNet Integration" and "Create node pools".
    """
    if not change.type.endswith(":ManagedCluster"):
        return
    for item in change.changes_matching(r"apiServerAccessProfile\.enablePrivateCluster$"):
        if item.new is True:
            yield Consequence(
                "AKS can't make an existing cluster private, and `up` fails: leave api.public true.",
                is_dangerous=True,
            )
    for item in change.changes_matching(r"agentPoolProfiles\[.+\]\.vmSize$"):
        yield Consequence(
            f"AKS can't change the VM size of the system node pool, {item.old} -> {item.new}, and "
            "`up` fails: remove nodes.system_machine_type.",
            is_dangerous=True,
        )
    if change.changes_matching(r"kubernetesVersion$"):
        yield Consequence(
            "The system node pool keeps its version. Upgrade it afterwards with `az aks nodepool "
            "upgrade --name system` (docs/clouds.md#upgrades-on-azure)."
        )


def _has_auto_upgrade(inputs: Mapping[str, Any]) -> bool:
    """With auto-upgrade, AKS can't upgrade only the control plane ("Automatically upgrade a cluster")."""
    channel = (inputs.get("autoUpgradeProfile") or {}).get("upgradeChannel")
    return channel not in (None, "none")


def _eks_api_ranges(inputs: Mapping[str, Any]) -> Iterable[Any] | None:
    """On AWS a public endpoint without ranges is open to the world."""
    if not (inputs.get("vpcConfig") or {}).get("endpointPublicAccess"):
        return []
    return ranges_at("vpcConfig.publicAccessCidrs")(inputs)


def _aks_api_ranges(inputs: Mapping[str, Any]) -> list[Any] | None:
    profile = inputs.get("apiServerAccessProfile") or {}
    if profile.get("enablePrivateCluster"):
        return []
    return profile.get("authorizedIPRanges") or None


def _gke_api_ranges(inputs: Mapping[str, Any]) -> list[Any] | None:
    blocks = (inputs.get("masterAuthorizedNetworksConfig") or {}).get("cidrBlocks")
    return None if blocks is None else [item.get("cidrBlock") for item in blocks]


def _eks_or_gke_api_ranges(inputs: Mapping[str, Any]) -> Iterable[Any] | None:
    return _eks_api_ranges(inputs) if "vpcConfig" in inputs else _gke_api_ranges(inputs)


_API_RANGES: Mapping[str, RangeReader] = {
    "Cluster": _eks_or_gke_api_ranges,
    "ManagedCluster": _aks_api_ranges,
}


def _has_changes_beyond_labels(change: ResourceChange) -> bool:
    """The tags of instances (`tagSpecifications`) count: they make a new version of a launch template."""
    return any(not re.match(r"tags|labels|nodeCount", item.path) for item in change.properties)
