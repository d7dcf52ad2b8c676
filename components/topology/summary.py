"""Says in words what an update does to queues and users: Pulumi prints the definitions as `[secret]`."""

from __future__ import annotations

import shlex
from collections.abc import Collection, Iterator, Sequence

from warren.components.settings.models.topology.topology import Topology
from warren.components.topology.revision import RESERVED, Document

_NAMED = 10
"""The most names in one sentence."""


def describe_changes(topology: Topology, deployed: Sequence[Document]) -> Iterator[str]:
    """Yields a sentence for the new queues, the new users, and each vhost with queues that are removed.

    Args:
        deployed: the documents of the topology's regions; an empty one for a new region.
    """
    if not any(deployed):
        return
    queues = {
        (item["vhost"], item["name"])
        for document in deployed
        for item in document.get("queues", ())
        if not item["name"].startswith(RESERVED)
    }
    users = {
        item[key]
        for document in deployed
        for section, key in (("users", "name"), ("permissions", "user"))
        for item in document.get(section, ())
    }
    if added := topology.users.keys() - users:
        yield f"Adds {_list_names('user', added)}."
    for vhost in sorted({*topology.vhosts, *(vhost for vhost, _ in queues)}):
        old = {name for place, name in queues if place == vhost}
        new = {*topology.vhosts[vhost].queues} if vhost in topology.vhosts else set[str]()
        if added := new - old:
            yield f"Adds {_list_names('queue', added)} to the vhost {vhost!r}."
        if removed := old - new:
            command = shlex.join(["rabbitmqctl", "--vhost", vhost, "delete_queue", min(removed)])
            yield (
                f"No longer declares {_list_names('queue', removed)} of the vhost {vhost!r}. A queue with "
                f"messages or consumers is kept: `warren queues` counts them, and `{command}` deletes it."
            )


def _list_names(noun: str, names: Collection[str]) -> str:
    rest = f" and {len(names) - _NAMED:,} more" if len(names) > _NAMED else ""
    return (
        f"the {noun}{'s' * (len(names) > 1)} {', '.join(map(repr, sorted(names)[:_NAMED]))}{rest}"
    )
