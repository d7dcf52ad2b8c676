"""Declared queues and exchanges that RabbitMQ deletes by itself, so their absence is no drift.

An auto-delete queue goes with its last consumer, an auto-delete exchange with its last binding, and a queue
with `expires` (a policy's key) or `x-expires` once it was unused for that time. Their bindings go with them.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from warren.clients.stack.region import RESERVED_PREFIXES
from warren.components.shared.json_types import JsonMapping

Key = tuple[str, str, str]
"""Section, vhost and name."""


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
    absent = {
        key: item
        for key, item in _list_keyed_items(declared, "queues")
        if key not in there and not key[2].startswith(RESERVED_PREFIXES)
    }
    return (found - there) | _select_transient_queues(absent, declared)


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


def _select_transient_queues(
    queues: Mapping[Key, JsonMapping], declared: Mapping[str, Any]
) -> set[Key]:
    if not queues:
        return set()
    # Imported late: loading the settings takes half a second.
    from warren.components.settings.rabbitmq.document_policies import index_policies

    policies = index_policies([declared])
    return {
        key
        for key, queue in queues.items()
        if queue.get("auto_delete") or "expires" in policies[key[1]].compute_settings(queue)
    }
