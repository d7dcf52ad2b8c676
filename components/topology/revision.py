"""The revision of what a stack declares, by which regions tell which of them has missed an update.

The documents of all regions that can become primary have it under the key `revision`, and the topology Job
records it (`warren_topology_revision.erl`). An object is *shared* if all these regions declare it alike, and
the plugin can copy it from the primary (`warren_replication_declared.erl`). All other objects are *local*: a
region gets them only from its own Job.
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from warren.components.shared.json_types import Definition

Document = Mapping[str, Sequence[Definition]]
_Objects = set[tuple[str, str]]
"""Each object's section, and its JSON."""

RESERVED = ("warren.", "warren-load-", "federation: ")
"""How the names of the objects of warren and of links begin."""
_QUEUE_POLICY = "warren.queue."
_COMPONENTS = ("operator_policy", "vhost-limits")
_IDENTITY = ("vhost", "component", "name", "user", "exchange")


def build_revision(
    region: str,
    documents: Mapping[str, Document],
    excluded: Collection[str],
    local_settings: object = None,
) -> dict[str, Any]:
    """Returns the revision for the document of one region.

    Args:
        documents: those of all regions that can become primary, without what changes with the roles.
        excluded: the vhosts that are not replicated.
        local_settings: what else a region has to get from its Job before it opens, as JSON.

    Returns:
        `digest`, the same in all regions; `regions`, with the digest of each region's local objects;
        `region`; and `local`, a document that names this region's local objects that look like shared ones.
    """
    objects = {name: _index_objects(document) for name, document in documents.items()}
    copyable = {
        name: _index_objects(_select_copyable(document, excluded))
        for name, document in documents.items()
    }
    shared = copyable[region].intersection(*copyable.values())
    shared -= _index_objects(_select_transient(documents[region]))
    regions = {
        name: compute_json_digest([sorted(own - shared), local_settings])
        for name, own in objects.items()
    }
    local: dict[str, list[Definition]] = {}
    for section, text in sorted(copyable[region] - shared):
        item = json.loads(text)
        identity = {key: item[key] for key in _IDENTITY if key in item}
        local.setdefault(section, []).append(item if section == "bindings" else identity)
    digest = compute_json_digest([sorted(shared), regions])
    return {"digest": digest, "regions": regions, "region": region, "local": local}


def has_local_objects(digest: str) -> bool:
    """Returns whether an entry of a revision's `regions` stands for any object or setting."""
    return digest != compute_json_digest([[], None])


def add_serial(revision: dict[str, Any], deployed: Sequence[Mapping[str, Any]]) -> dict[str, Any]:
    """Returns the revision with `serial`, which counts the stack's revisions without a clock. 0 is left out.

    Args:
        deployed: the revisions in the stack's state. A lost region has an earlier one than the others.
    """
    last = max((one.get("serial", 0) for one in deployed), default=0)
    digests = {one["digest"] for one in deployed if one.get("serial", 0) == last}
    serial = last if digests <= {revision["digest"]} else last + 1
    return {**revision, "serial": serial} if serial else revision


def _index_objects(document: Document) -> _Objects:
    return {
        (section, json.dumps(item, sort_keys=True))
        for section, items in document.items()
        for item in items
    }


def compute_json_digest(value: object) -> str:
    return hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()[:16]


def _select_copyable(document: Document, excluded: Collection[str]) -> Document:
    return {
        section: [item for item in items if _is_followed(section, item, excluded)]
        for section, items in document.items()
    }


def _is_followed(section: str, item: Definition, excluded: Collection[str]) -> bool:
    """Mirrors `warren_replication_definitions:is_followed/2`."""
    user = item["name"] if section == "users" else item.get("user", "")
    vhost = item["name"] if section == "vhosts" else item.get("vhost", "")
    names = [str(item.get(key, "")) for key in ("name", "source", "destination")]
    if section in ("policies", "parameters"):
        names = [item["name"].removeprefix(_QUEUE_POLICY)]
    return not (
        vhost in excluded
        or user.startswith("link:")
        or any(name.startswith(RESERVED) for name in (user, vhost, *names))
        or (section == "parameters" and item["component"] not in _COMPONENTS)
    )


def _select_transient(document: Document) -> Document:
    """Returns the queues that end with their clients or their broker, and their bindings."""
    queues = [item for item in document["queues"] if item["auto_delete"] or not item["durable"]]
    names = {(item["vhost"], "queue", item["name"]) for item in queues}
    bindings = [
        item
        for item in document["bindings"]
        if (item["vhost"], item["destination_type"], item["destination"]) in names
    ]
    return {"queues": queues, "bindings": bindings}
