"""Which of a backup's definitions a restore brings back.

What the stack file declares, or declared then, is left to `warren up`: a restore must not bring back a
rotated password, a removed user or an old epoch. All else was made by applications or people, and only the
backup has it.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from itertools import groupby
from typing import Any

from warren.clients.rabbitmq import Management
from warren.clients.stack.region import RESERVED_PREFIXES
from warren.components.shared.json_types import JsonMapping
from warren.components.shared.names.link_templates import is_template, name_running_component
from warren.errors import WarrenError
from warren.observe.status.drift import Document, compare_object, index_objects
from warren.project.suggestions import suggest_command

_OF_THE_CLUSTER = ("warren_", "cluster_name", "cluster_tags", "internal_cluster_id", "imported_")
"""Beginnings of global parameters that belong to one running cluster."""

_TEMPORARY = (*RESERVED_PREFIXES, "warren-load-")
"""Beginnings of names of warren's and RabbitMQ's own objects, and of those of a load test."""

_QUEUE_POLICY = "warren.queue."
"""Beginning of the policy with a declared queue's dead-letter exchange, time to live and limits."""

OWNER_RECORD_PREFIX = "warren_owner."
"""Beginning of the record of what a component such as `VirtualHost` has declared."""

_AT_ONCE = 20
"""Objects in one import, which has to end before its request times out."""

_PARAMETER_RANKS = {
    "vhost-limits": 0,
    "operator_policy": 1,
    "federation-upstream": 1,
    "federation-upstream-set": 2,
}
_LINKS = 3
"""The rank of shovels and of the policies that federate."""


@dataclass(frozen=True)
class DefinitionChanges:
    """What a restore does with definitions.

    Attributes:
        objects: the objects to import, each with its section, in order.
        restored: their names.
        left: those that differ from the backup and stay, each with the reason.
    """

    objects: list[tuple[str, JsonMapping]]
    restored: list[str]
    left: list[str]


def export_definitions(management: Management) -> dict[str, Any]:
    """Returns a region's definitions, with the internal exchanges that an export omits."""
    found: dict[str, Any] = management.get("/api/definitions")
    exchanges = management.get("/api/exchanges?disable_stats=true")
    found["exchanges"] += [item for item in exchanges if item["internal"]]
    return found


def index_restorable_objects(document: Document) -> dict[tuple[str, ...], JsonMapping]:
    """Returns the objects by identity, without warren's and RabbitMQ's own, and what ends with a
    connection."""
    found = {
        key: item for key, item in index_objects(document).items() if _is_restorable(key[0], item)
    }
    # The open region makes these from its templates.
    copies = {
        (item["vhost"], name_running_component(item["component"]), item["name"])
        for item in document.get("parameters") or ()
        if is_template(item["component"])
    }
    found = {
        key: item
        for key, item in found.items()
        if (item.get("vhost"), item.get("component"), item.get("name")) not in copies
    }
    there = _collect_names(found)
    return {key: item for key, item in found.items() if _list_dependencies(key[0], item) <= there}


def _is_restorable(section: str, item: JsonMapping) -> bool:
    name = str(item.get("name", ""))
    if section == "global_parameters":
        return _is_vhost_record(item) or not name.startswith(_OF_THE_CLUSTER)
    if section == "policies" or item.get("component") == "operator_policy":
        name = name.removeprefix(_QUEUE_POLICY)
    return not (
        name.startswith(_TEMPORARY) or item.get("auto_delete") or item.get("durable") is False
    )


def _is_vhost_record(item: JsonMapping) -> bool:
    """Returns whether a global parameter is the record of a vhost's owner. A link is not restored, so neither
    is its record."""
    return item["name"].startswith(OWNER_RECORD_PREFIX) and "vhosts" in item["value"]["claimed"]


def _collect_names(objects: Mapping[tuple[str, ...], JsonMapping]) -> set[tuple[str, str, str]]:
    return {(key[0], item.get("vhost", ""), item.get("name", "")) for key, item in objects.items()}


def _list_dependencies(section: str, item: JsonMapping) -> set[tuple[str, str, str]]:
    """Returns the objects without which RabbitMQ refuses one."""
    found = {(f"{key}s", "", item[key]) for key in ("vhost", "user") if key in item}
    if section == "bindings":
        ends = [("exchange", item["source"]), (item["destination_type"], item["destination"])]
        found |= {
            (f"{kind}s", item["vhost"], name)
            for kind, name in ends
            if kind == "queue" or not name.startswith("amq.")
        }
    return found


def refuse_newer_series(saved: Document, live: Document) -> None:
    """Raises a `WarrenError` for definitions of a later series of RabbitMQ than the region runs."""
    then, now = (str(item["rabbitmq_version"]) for item in (saved, live))
    if [*map(int, then.split(".")[:2])] > [*map(int, now.split(".")[:2])]:
        raise WarrenError(
            f"The backup is too new: it is of RabbitMQ {then}, and the region runs {now}.",
            "Nothing was changed. Upgrade the region, or restore messages alone with --no-definitions.",
        )


def plan_changes(
    saved: Document, live: Document, *, then: Document, now: Document, replace: bool
) -> DefinitionChanges:
    """Decides which of a backup's objects to import.

    Args:
        saved: the backup's definitions.
        live: the region's.
        then: what the stack declared when the backup was taken.
        now: what it declares for the region.
        replace: also overwrite objects that differ, where RabbitMQ allows that.
    """
    present, declared, earlier = index_objects(live), index_objects(now), index_objects(then)
    there, found = _collect_names(present), DefinitionChanges([], [], [])
    for key, item in index_restorable_objects(saved).items():
        section = key[0]
        drift = compare_object(section, item, present.get(key))
        if drift is None or (key in declared and key in present):
            continue
        if key in present and section == "global_parameters" and _is_vhost_record(item):
            continue  # the owner's Job has written a later one
        if key in declared:
            why = f"the stack file declares it; run `{suggest_command('warren up')}`"
        elif key in earlier:
            why = "the stack file no longer declares it here"
        elif not _list_dependencies(section, item) <= there:
            why = "what it belongs to is missing"
        elif key in present and section in ("queues", "exchanges"):
            why = "it exists with other properties; delete it first"
        elif key in present and not replace:
            why = "it has changed since; --replace overwrites it"
        else:
            found.objects.append((section, item))
            found.restored.append(drift.name)
            there |= _collect_names({key: item})
            continue
        found.left.append(f"{drift.name}: {why}")
    return found


def import_objects(management: Management, objects: Iterable[tuple[str, JsonMapping]]) -> None:
    """Creates objects, given with their sections, so that what routes exists before what delivers.

    The order is that of `warren_topology_import.erl`, which gives the reasons.
    """
    for _, stage in groupby(sorted(objects, key=_rank_for_import), key=_rank_for_import):
        ordered = list(stage)
        for first in range(0, len(ordered), _AT_ONCE):
            document: dict[str, list[JsonMapping]] = {}
            for section, item in ordered[first : first + _AT_ONCE]:
                document.setdefault(section, []).append(item)
            management.post("/api/definitions", document)


def _rank_for_import(pair: tuple[str, JsonMapping]) -> int:
    section, item = pair
    if section == "parameters":
        return _PARAMETER_RANKS.get(name_running_component(item["component"]), _LINKS)
    if section == "policies" and any(key.startswith("federation-") for key in item["definition"]):
        return _LINKS
    return _LINKS + 1 if section == "permissions" else 0
