"""What a restore takes from the backup of another stack, which may still be running.

That stack's links would take messages from its partners, and its owners' records would make this stack's
next update refuse its own vhosts.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence

from warren.clients.rabbitmq import Management
from warren.clients.stack.owners import Owner
from warren.clients.stack.region import RESERVED_PREFIXES
from warren.components.settings.models.topology.users import OWN_PREFIXES
from warren.components.shared.json_types import JsonMapping
from warren.maintain.backup.contents import BackupContents
from warren.maintain.backup.definitions import OWNER_RECORD_PREFIX, index_restorable_objects
from warren.observe.status.drift import Document, index_objects

_LIMITS = ("vhost-limits", "operator_policy")
"""The components of the parameters that connect to nothing."""


def leave_out_links(contents: BackupContents, named_queues: Collection[str]) -> None:
    """Removes the links from the contents, and their backlogs unless `--queue` names them."""
    if contents.definitions is not None:
        contents.notes += [
            f"Not restored: the other stack's {item['component']} {item['name']} in vhost {item['vhost']}."
            for key, item in index_restorable_objects(contents.definitions).items()
            if key[0] == "parameters" and item["component"] not in _LIMITS
        ]
        contents.definitions = _remove_links(contents.definitions)
    for queue in list(contents.queues):
        if queue.name.startswith(RESERVED_PREFIXES) and queue.name not in named_queues:
            contents.queues.remove(queue)
            contents.counts.pop((queue.vhost, (queue.name,)), None)
            contents.notes.append(
                f"Not restored: the backlog of a link, in queue {queue.name} of vhost {queue.vhost}. "
                "--queue and --into restore it."
            )


def _remove_links(saved: Document) -> Document:
    policies = map(_remove_federation, saved.get("policies", ()))
    return {
        **saved,
        "parameters": [
            item for item in saved.get("parameters", ()) if item["component"] in _LIMITS
        ],
        "policies": [policy for policy in policies if policy["definition"]],
        "users": [
            user for user in saved.get("users", ()) if not user["name"].startswith(OWN_PREFIXES)
        ],
        "global_parameters": [
            item
            for item in saved.get("global_parameters", ())
            if not item["name"].startswith(OWNER_RECORD_PREFIX)
        ],
    }


def _remove_federation(policy: JsonMapping) -> JsonMapping:
    keys = [key for key in policy["definition"] if not key.startswith("federation-")]
    return {**policy, "definition": {key: policy["definition"][key] for key in keys}}


def merge_declarations(declared: Document, owners: Sequence[Owner]) -> Document:
    """Returns all that this stack declares, so that no user gets the other stack's password."""
    merged: dict[str, list[JsonMapping]] = {}
    for document in (declared, *(owner.document for owner in owners)):
        for key, item in index_objects(document).items():
            merged.setdefault(key[0], []).append(item)
    return merged


def list_forwarding_shovels(
    management: Management, queues: Collection[tuple[str, str]]
) -> Iterator[str]:
    """Yields a warning for each of the region's shovels that consumes a queue, given by vhost and name."""
    for item in management.get("/api/parameters") or ():
        queue = item["value"].get("src-queue") if item["component"] == "shovel" else None
        if (item["vhost"], queue) in queues:
            yield (
                f"!! This stack's shovel {item['name']} consumes a queue {queue}, and may pass the "
                "restored messages on. If it leads to a partner of the other stack, remove it first."
            )
