"""Chooses the type of imported queues.

Durable classic queues become quorum queues, which RabbitMQ 4 replicates in place of mirrored ones, unless
their applications would notice. With the replication's plugin, which converts queues, few would.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from warren.components.settings.rabbitmq.arguments import (
    QUEUE_ARGUMENTS,
)
from warren.components.settings.validation.model import Loc
from warren.components.shared.converted_queues import (
    CONVERTED,
    CONVERTED_MAX_PRIORITY,
    drop_conversion_arguments,
)
from warren.components.shared.json_types import JsonObject
from warren.setup.importing.notes import Notes
from warren.setup.importing.policies import find_classic_policy_keys

RELAXED_REDECLARATION_KEY = "quorum_queue.property_equivalence.relaxed_checks_on_redeclaration"
"""Key of rabbitmq.conf: applications may go on to declare a quorum queue as a classic one."""

MASTER_LOCATOR = "x-queue-master-locator"

_MIRRORING = ("x-ha-policy", "x-ha-nodes")
"""Arguments that RabbitMQ 4 neither has nor compares (`rabbit_amqqueue`, assert_args_equivalence)."""


def convert_queues(
    sections: Mapping[str, Sequence[JsonObject]], loc: Loc, notes: Notes, *, has_plugin: bool
) -> tuple[dict[str, JsonObject], list[str]]:
    """Returns the settings of a vhost's queues, and the names of those that are no longer classic.

    Args:
        sections: the vhost's definitions.
        loc: the path of its queues in the settings.
    """
    queues = {
        item["name"]: _read_queue(item, (*loc, item["name"]), notes) for item in sections["queues"]
    }
    policies = find_classic_policy_keys(sections["policies"], sections["parameters"], queues)
    local = {item["name"] for item in sections["exchanges"] if item.get("type") == "x-local-random"}
    bound = {item["destination"] for item in sections["bindings"] if item["source"] in local}
    converted: list[str] = []
    for name, queue in queues.items():
        arguments = queue.pop("arguments")
        if queue == {"type": "classic"}:
            obstacle = (
                "a local-random exchange takes no quorum queue"
                if name in bound
                else _find_obstacle(arguments, policies.get(name, {}), has_plugin=has_plugin)
            )
            if obstacle:
                notes.add_change(
                    (*loc, name), f"stays a classic queue, which is not replicated: {obstacle}"
                )
            else:
                converted.append(name)
                _make_quorum_queue(queue, arguments, has_plugin=has_plugin)
        for key in _list_unused_arguments(queue):
            if arguments.pop(key, None) is not None:
                notes.add_change((*loc, name), f"without {key}, which only classic queues have")
        if arguments:
            queue["arguments"] = arguments
    if converted:
        notes.add_change(
            loc,
            "classic queues become quorum queues, which are replicated; applications may go on to declare "
            "them as before",
        )
    return queues, converted


def choose_queue_defaults(
    default_type: object, queues: Sequence[JsonObject], loc: Loc, notes: Notes, *, has_plugin: bool
) -> JsonObject:
    """Returns a vhost's settings for the queues that applications declare, given its exported ones."""
    was_converting = any(CONVERTED in item.get("arguments", ()) for item in queues)
    is_kept = default_type == "stream" or (default_type == "quorum" and not was_converting)
    settings: JsonObject = {"default_queue_type": default_type} if is_kept else {}
    if has_plugin:
        notes.add_change(
            loc,
            "durable queues that applications declare become replicated quorum queues, even if they ask "
            "for classic (docs/converted-queues.md)",
        )
    elif not is_kept:
        settings["default_queue_type"] = "classic"
        notes.add_change(
            (*loc, "default_queue_type"),
            "new queues without a type are classic, each on one broker: without a standby, quorum queues "
            "refuse x-max-priority (docs/converted-queues.md)",
        )
    return settings


def _read_queue(item: JsonObject, loc: Loc, notes: Notes) -> JsonObject:
    """Returns the settings of an exported queue, as its applications declare it."""
    exported = item.get("arguments") or {}
    arguments = drop_conversion_arguments(exported, {})
    kind = arguments.pop("x-queue-type", None) or item.get("type") or "classic"
    if item.get("type", kind) != kind and kind != "undefined":
        notes.add_change(
            loc, f"a {kind} queue, as x-queue-type says, and not of type {item['type']}"
        )
    # RabbitMQ 3.13 exports "undefined" for a vhost without a default type.
    if kind == "undefined" or exported.get(CONVERTED) is True:
        kind = "classic"
    if CONVERTED_MAX_PRIORITY in exported:
        arguments["x-max-priority"] = exported[CONVERTED_MAX_PRIORITY]
    for name in _MIRRORING:
        if arguments.pop(name, None) is not None:
            notes.add_change(loc, f"without {name}, which RabbitMQ 4 does not have")
    settings: JsonObject = {"type": kind, "arguments": arguments}
    if item.get("durable") is False:
        settings["durable"] = False
    if item.get("auto_delete"):
        settings["auto_delete"] = True
    return settings


def _find_obstacle(arguments: JsonObject, policy: JsonObject, *, has_plugin: bool) -> str | None:
    """Returns why a durable classic queue can't be a quorum queue, or None."""
    if arguments.get("x-overflow", policy.get("overflow")) == "reject-publish-dlx":
        return "quorum queues have no overflow reject-publish-dlx"
    if has_plugin:
        return None
    unless = "unless the stack replicates queues to a standby (docs/replication.md)"
    if "x-expires" in arguments or "expires" in policy:
        return f"a quorum queue expires although it is declared again, {unless}"
    for name in arguments:
        if name in QUEUE_ARGUMENTS and "quorum" not in QUEUE_ARGUMENTS[name].types:
            return f"quorum queues refuse {name}, {unless}"
    return None


def _make_quorum_queue(queue: JsonObject, arguments: JsonObject, *, has_plugin: bool) -> None:
    queue["type"] = "quorum"
    if has_plugin:
        queue["converted"] = True
        # The validation reports any other value.
        if QUEUE_ARGUMENTS["x-max-priority"].check(arguments.get("x-max-priority")) is None:
            queue["max_priority"] = max(arguments.pop("x-max-priority"), 1)


def _list_unused_arguments(queue: JsonObject) -> tuple[str, ...]:
    if "converted" in queue:
        return MASTER_LOCATOR, "x-queue-mode", "x-queue-version"
    return () if queue["type"] == "classic" else (MASTER_LOCATOR,)
