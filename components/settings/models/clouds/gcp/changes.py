"""What changes of Google Cloud's resources mean."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from warren.components.settings.models.clouds.changes import (
    NODES_REPLACED,
    Change,
    Effect,
    Inputs,
    TypeFacts,
)


def _describe_key_user_change(change: Change) -> Iterator[Effect]:
    """Google's service agents, which encrypt with the keys, are named by the project's number."""
    if change.changes_matching("member$"):
        yield Effect(
            f"{change.old['member']} can no longer use the key. Unless project_number is now the "
            "project's own, nodes, volumes and Secrets can't be decrypted.",
            is_dangerous=True,
        )


def _describe_pool_change(change: Change) -> Iterator[Effect]:
    if change.kind != "changed":
        return
    if change.changes_matching("nodeLocations"):
        yield Effect("Its nodes are replaced by nodes in another zone, without volumes.")
    elif change.changes_matching("(?!tags|labels|nodeCount)"):
        yield NODES_REPLACED


def _read_api_ranges(inputs: Inputs) -> list[Any] | None:
    networks: Inputs = inputs.get("masterAuthorizedNetworksConfig") or {}
    blocks = networks.get("cidrBlocks")
    return None if blocks is None else [item.get("cidrBlock") for item in blocks]


TYPES: Mapping[str, TypeFacts] = {
    "pulumi:providers:gcp": TypeFacts(owners={"project": "project"}),
    "gcp:logging/projectBucketConfig:ProjectBucketConfig": TypeFacts("logs"),
    "gcp:compute/network:Network": TypeFacts("network"),
    # Google only widens a subnetwork's range.
    "gcp:compute/subnetwork:Subnetwork": TypeFacts(
        "network", ranges="ipCidrRange$|secondaryIpRanges"
    ),
    "gcp:container/cluster:Cluster": TypeFacts(
        subnets=("(sub)?network$", "GKE needs a new cluster for that"),
        zones="nodeLocations",
        version="minMasterVersion$",
        read_api_ranges=_read_api_ranges,
    ),
    "gcp:container/nodePool:NodePool": TypeFacts(
        "nodes", version="version$", describe_change=_describe_pool_change
    ),
    "gcp:kms/cryptoKeyIAMMember:CryptoKeyIAMMember": TypeFacts(
        describe_change=_describe_key_user_change
    ),
    "gcp:dns/recordSet:RecordSet": TypeFacts(read_dns_name=lambda inputs: inputs.get("name")),
}
