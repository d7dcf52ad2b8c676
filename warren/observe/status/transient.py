"""Declared queues and exchanges that RabbitMQ deletes by itself, so their absence is no drift.

An auto-delete queue goes with its last consumer, an auto-delete exchange with its last binding, and a queue
with `expires` (a policy's key) or `x-expires` once it was unused for that time. Their bindings go with them.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from warren.clients.stack.region import RESERVED_PREFIXES
from warren.components.shared.json_types import JsonMapping

Key = tuple[str, str, str]
"""Section, vhost and name."""

_TYPES = {"quorum": "quorum_queues", "classic": "classic_queues", "stream": "streams"}


def find_absent_transients(declared: Mapping[str, Any], live: Mapping[str, Any]) -> set[Key]:
    """Returns the transient queues and exchanges that do not exist now.

    Args:
        declared: the region's declared definitions.
        live: the exported ones.
    """
    there = {
        key for section in ("exchanges", "queues") for key, _ in _list_keyed_items(live, section)
    }
    found = {
        key for key, item in _list_keyed_items(declared, "exchanges") if item.get("auto_delete")
    }
    expiring = _list_expiring_policies(declared)
    found |= {
        key
        for key, item in _list_keyed_items(declared, "queues")
        if not key[2].startswith(RESERVED_PREFIXES)
        and (
            item.get("auto_delete")
            or "x-expires" in (item.get("arguments") or {})
            or (key not in there and _can_expire(item, expiring))
        )
    }
    return found - there


def is_part_of_absent(section: str, item: JsonMapping, absent: set[Key]) -> bool:
    """Returns whether an object is one of the absent ones, or a binding of one."""
    if not absent:
        return False
    vhost = str(item.get("vhost"))
    if section != "bindings":
        return (section, vhost, str(item.get("name"))) in absent
    to = (f"{item['destination_type']}s", vhost, str(item["destination"]))
    return to in absent or ("exchanges", vhost, str(item["source"])) in absent


def _list_keyed_items(
    document: Mapping[str, Any], section: str
) -> Iterator[tuple[Key, JsonMapping]]:
    for item in document.get(section) or ():
        yield (section, str(item["vhost"]), str(item["name"])), item


def _list_expiring_policies(declared: Mapping[str, Any]) -> Sequence[Sequence[JsonMapping]]:
    """Returns the policies and the operator policies as two lists, if any has `expires`. One of each list
    applies to a queue."""
    own = list(declared.get("policies") or ())
    operators = [
        {**item["value"], "vhost": item["vhost"]}
        for item in declared.get("parameters") or ()
        if item["component"] == "operator_policy"
    ]
    return [
        kind for kind in (own, operators) if any("expires" in item["definition"] for item in kind)
    ]


def _can_expire(queue: JsonMapping, policies: Sequence[Sequence[JsonMapping]]) -> bool:
    """Returns whether a policy that applies to the queue lets it expire."""
    if not policies:
        return False
    # Imported late: loading the settings takes half a second.
    from warren.components.settings.rabbitmq.patterns import matches_pattern

    kind = _TYPES.get(str((queue.get("arguments") or {}).get("x-queue-type")))
    for own in policies:
        applying = [
            item
            for item in own
            if item["vhost"] == queue["vhost"]
            and item["apply-to"] in ("all", "queues", kind)
            and matches_pattern(item["pattern"], queue["name"])
        ]
        highest = max((item["priority"] for item in applying), default=0)
        if any("expires" in item["definition"] for item in applying if item["priority"] == highest):
            return True
    return False
