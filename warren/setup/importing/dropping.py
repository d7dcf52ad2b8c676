"""Keeps imported length limits dropping the oldest messages, which warren does only if asked."""

from __future__ import annotations

from warren.components.settings.rabbitmq.policy_selection import (
    convert_arguments,
    list_unsupported_keys,
)
from warren.components.settings.rabbitmq.safe_policies import has_length_limit
from warren.components.settings.validation.model import Loc
from warren.components.shared.json_types import JsonObject
from warren.setup.importing.notes import Notes
from warren.setup.importing.policies import find_matching_names

_KEPT = (
    "overflow drop-head, as before; remove that to have a full queue refuse new messages instead"
)
_CHANGED = (
    "a full queue now refuses new messages; to drop its oldest as before, write overflow: drop-head where "
    "that overrides no other overflow"
)


def keep_drop_head(vhost: JsonObject, loc: Loc, notes: Notes) -> None:
    """Writes RabbitMQ's default overflow into the limits of a vhost's settings that have none."""
    queues: dict[str, JsonObject] = vhost.get("queues", {})
    policies = {key: vhost.get(key, {}) for key in ("policies", "operator_policies")}
    definitions = [one for section in policies.values() for one in section.values()]
    with_overflow = [one["pattern"] for one in definitions if "overflow" in one["definition"]]
    settled = {name for pattern in with_overflow for name in find_matching_names(pattern, queues)}
    settled |= {name for name, one in queues.items() if "x-overflow" in one.get("arguments", ())}
    for name, queue in queues.items():
        is_limited = has_length_limit(convert_arguments(queue.get("arguments", {})))
        if is_limited and queue["type"] != "stream" and name not in settled:
            queue["overflow"] = "drop-head"
            notes.add_change((*loc, "queues", name), _KEPT)
    for section, named in policies.items():
        for name, policy in named.items():
            definition = policy["definition"]
            is_for_queues = policy["apply_to"] != "streams"
            if "overflow" in definition or not (is_for_queues and has_length_limit(definition)):
                continue
            would_override = section == "operator_policies" and (with_overflow or settled)
            if would_override or _may_limit_streams(policy):
                notes.add_change((*loc, section, name), _CHANGED)
            else:
                definition["overflow"] = "drop-head"
                notes.add_change((*loc, section, name), _KEPT)


def _may_limit_streams(policy: JsonObject) -> bool:
    """RabbitMQ would skip such a policy for streams once it has `overflow`."""
    return policy["apply_to"] in ("queues", "all") and not list_unsupported_keys(
        policy["definition"], "stream"
    )
