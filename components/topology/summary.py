"""Says in words what an update does to queues and users: Pulumi prints the definitions as `[secret]`."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping

from warren.components.settings.models.topology.topology import Topology, topology_in_region
from warren.components.topology.revision import RESERVED, Document

type _Queue = tuple[str, str]
"""A vhost, and a name."""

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
    added: dict[_Queue, set[str]] = defaultdict(set)
    removed: dict[_Queue, set[str]] = defaultdict(set)
    before: set[_Queue] = set()
    declared_users: set[str] = set()
    for region, document in documents.items():
        regional = topology_in_region(topology, region)
        new = _list_queues(regional)
        old = {(item["vhost"], item["name"]) for item in document.get("queues", ())}
        before |= old
        for queue in old ^ new:
            if not queue[1].startswith(RESERVED):
                (added if queue in new else removed)[queue].add(region)
        declared_users |= regional.users.keys()
    if names := declared_users - users:
        yield f"Adds {_list_names('user', names)}."
    for (vhost, where), names in _group_queues(added, before):
        yield f"Adds {_list_names('queue', names)} to the vhost {vhost!r}{where}."
    for (vhost, where), names in _group_queues(removed, _list_queues(topology)):
        yield (
            f"No longer declares {_list_names('queue', names)} of the vhost {vhost!r}{where}. A queue "
            "with messages or consumers is kept: `warren status` counts them, and says how to delete it."
        )


def _list_queues(topology: Topology) -> set[_Queue]:
    return {(name, queue) for name, vhost in topology.vhosts.items() for queue in vhost.queues}


def _group_queues(
    regions: Mapping[_Queue, set[str]], elsewhere: Collection[_Queue]
) -> list[tuple[tuple[str, str], set[str]]]:
    """Returns the names by vhost, and for those that exist elsewhere by a text such as " in west"."""
    groups: dict[tuple[str, str], set[str]] = defaultdict(set)
    for (vhost, name), changed in regions.items():
        where = f" in {', '.join(sorted(changed))}" if (vhost, name) in elsewhere else ""
        groups[vhost, where].add(name)
    return sorted(groups.items())


def _list_names(noun: str, names: Collection[str]) -> str:
    rest = f" and {len(names) - _NAMED:,} more" if len(names) > _NAMED else ""
    return (
        f"the {noun}{'s' * (len(names) > 1)} {', '.join(map(repr, sorted(names)[:_NAMED]))}{rest}"
    )
