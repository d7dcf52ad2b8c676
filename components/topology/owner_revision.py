"""The revision of one vhost or link, by which a region that lacks it is not promoted.

`revision.py` does the same for a region's own document. The brokers compare these revisions in
`warren_replication_owner_revisions.erl`.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

from warren.components.settings.models.dr import Dr
from warren.components.settings.models.links.federation import UNFETCHED_POLICY
from warren.components.shared.context import Context
from warren.components.state.deployed import get_known_state, read_region_documents
from warren.components.state.fence import read_fence
from warren.components.topology.revision import (
    Document,
    add_serial,
    build_revision,
    compute_json_digest,
    has_local_objects,
)


def build_vhost_revision(
    group: str, documents: Mapping[str, Document], excluded: Collection[str]
) -> dict[str, Any]:
    """Returns a vhost's revision.

    Args:
        group: tells the vhost from the other owners in these regions.
        documents: those of its regions that can become primary.
        excluded: the vhosts that are not replicated.
    """
    comparable = {
        region: {
            **one,
            "policies": [item for item in one["policies"] if item["name"] != UNFETCHED_POLICY],
        }
        for region, one in documents.items()
    }
    whole = build_revision(min(documents), comparable, excluded)
    regions = {
        name: one if has_local_objects(one) else "" for name, one in whole["regions"].items()
    }
    return _add_group_serial(group, whole["digest"], regions)


def build_link_revision(group: str, documents: Mapping[str, Document]) -> dict[str, Any]:
    """Returns a link's revision, likewise. No region can copy its part of a link from another."""
    regions = {name: compute_json_digest(document) for name, document in documents.items()}
    return _add_group_serial(group, compute_json_digest(regions), regions)


def _add_group_serial(group: str, digest: str, regions: Mapping[str, str]) -> dict[str, Any]:
    revisions = (owner.get("revision", {}) for _, owner in get_known_state().owners)
    deployed = [
        one
        for one in revisions
        if one.get("group") == group and one["regions"].keys() & regions.keys()
    ]
    return add_serial({"group": group, "digest": digest, "regions": regions, "serial": 0}, deployed)


def must_await_owners(region: str, context: Context, dr: Dr) -> bool:
    """Returns whether the update promotes a region that has missed a change of a vhost or a link.

    The region may never have heard of that change. The answer stays the same throughout the epoch, so that
    the next preview is empty.
    """
    if region != dr.primary or dr.epoch == 1:
        return False
    own = context.cluster_name(region)
    for document in read_region_documents({own}):
        fence = read_fence(document)
        if fence.get("epoch", 0) >= dr.epoch:
            return "awaits_owners" in fence
    serials = _read_serials(region, own)
    return any(
        serial > serials.get(group, -1)
        for other in dr.standby
        for group, serial in _read_serials(region, context.cluster_name(other)).items()
    )


def _read_serials(region: str, instance: str) -> dict[str, int]:
    """Returns the serials that one cluster was given, of the owners that concern a region."""
    revisions = (
        owner.get("revision") for label, owner in get_known_state().owners if label == instance
    )
    return {one["group"]: one["serial"] for one in revisions if one and region in one["regions"]}
