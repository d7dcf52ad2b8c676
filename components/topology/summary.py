"""Says in words what an update does to queues and users: Pulumi prints the definitions as `[secret]`."""

from __future__ import annotations

import itertools
import operator
from collections.abc import Collection, Iterator, Mapping

from warren.components.settings.models.topology.topology import Topology, topology_in_region
from warren.components.topology.revision import RESERVED, Document

_NAMED = 10
"""The most names in one sentence."""


def describe_changes(topology: Topology, deployed: Mapping[str, Document]) -> Iterator[str]:
    """Yields a sentence for the new users, and for each vhost's new queues and removed ones.

    Args:
        deployed: the documents of the regions that the update changes, by name; empty for a new region.
    """
    documents = {region: document for region, document in deployed.items() if document}
    users = {
        item[key]
        for document in documents.values()
        for section, key in (("users", "name"), ("permissions", "user"))
        for item in document.get(section, ())
    }
    added: set[tuple[str, str]] = set()
    removed: set[tuple[str, str]] = set()
    declared_users: set[str] = set()
    for region, document in documents.items():
        regional = topology_in_region(topology, region)
        new = {(name, queue) for name, vhost in regional.vhosts.items() for queue in vhost.queues}
        old = {(item["vhost"], item["name"]) for item in document.get("queues", ())}
        added |= new - old
        removed |= {(vhost, name) for vhost, name in old - new if not name.startswith(RESERVED)}
        declared_users |= regional.users.keys()
    if names := declared_users - users:
        yield f"Adds {_list_names('user', names)}."
    for vhost, names in _group_by_vhost(added):
        yield f"Adds {_list_names('queue', names)} to the vhost {vhost!r}."
    for vhost, names in _group_by_vhost(removed):
        yield (
            f"No longer declares {_list_names('queue', names)} of the vhost {vhost!r}. A queue with "
            "messages or consumers is kept: `warren status` counts its messages, and says how to delete it."
        )


def _group_by_vhost(queues: Collection[tuple[str, str]]) -> Iterator[tuple[str, set[str]]]:
    for vhost, group in itertools.groupby(sorted(queues), key=operator.itemgetter(0)):
        yield vhost, {name for _, name in group}


def _list_names(noun: str, names: Collection[str]) -> str:
    rest = f" and {len(names) - _NAMED:,} more" if len(names) > _NAMED else ""
    return (
        f"the {noun}{'s' * (len(names) > 1)} {', '.join(map(repr, sorted(names)[:_NAMED]))}{rest}"
    )
