"""Keeps on each imported queue the policy that it had, and notes what is not in effect.

The import drops keys from policies, and changes the types of queues. Both change which policy RabbitMQ
applies: a quorum queue got no policy with `ha-mode`, and a classic queue none with `delivery-limit`. So a
policy's pattern leaves out the queues that the policy would now reach for the first time.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from warren.components.settings import Settings
from warren.components.settings.rabbitmq.document_policies import (
    DocumentPolicy,
    read_policy,
    read_queue_type,
)
from warren.components.settings.rabbitmq.names import build_name_pattern
from warren.components.settings.rabbitmq.patterns import find_pattern_error, validate_match_time
from warren.components.settings.rabbitmq.policy_selection import (
    UNUSED_KEYS,
    Keys,
    Policies,
    is_read_by,
    list_matching_policies,
    list_unsupported_keys,
    list_winning_policies,
    select_definition,
)
from warren.components.settings.rules.ignored import find_ignored
from warren.components.settings.validation.model import Loc
from warren.components.shared.json_types import JsonObject
from warren.setup.importing.notes import Notes
from warren.setup.importing.policies import (
    NO_DELIVERY_LIMIT_POLICY,
    list_operator_policies,
    name_quorum_copy,
)

_Sections = Mapping[str, Sequence[JsonObject]]


@dataclass(frozen=True)
class _Queue:
    """An imported queue.

    Attributes:
        kind: its type in the settings.
        had: the keys that applied to it, by the name of their policy; of several, RabbitMQ chose any.
    """

    name: str
    kind: str
    had: Mapping[str, Keys]


def keep_effective_policies(
    exported: _Sections, vhost: JsonObject, loc: Loc, notes: Notes, *, is_from_3: bool
) -> None:
    """Narrows the patterns in a vhost's settings, and notes each queue whose keys differ nevertheless.

    Args:
        exported: the vhost's `queues`, `policies` and `parameters`.
        is_from_3: whether RabbitMQ 3 has exported them.
    """
    names = list(vhost.get("queues", ()))
    for section, items in (
        ("policies", exported["policies"]),
        ("operator_policies", list_operator_policies(exported["parameters"])),
    ):
        before = _select_usable({item["name"]: read_policy(item) for item in items}, names)
        if not before:
            continue
        queues = [
            _read_queue(item, vhost, before, is_from_3=is_from_3) for item in exported["queues"]
        ]
        policies: dict[str, JsonObject] = vhost.get(section, {})
        for name, strangers in _find_strangers(_read_settings(policies, names), queues).items():
            if pattern := _exclude_names(policies[name]["pattern"], strangers):
                policies[name]["pattern"] = pattern
                text = "a narrower pattern, without the queues to which RabbitMQ did not apply the policy"
                notes.add_change((*loc, section, name), text)
        after = _read_settings(policies, names)
        for queue in queues:
            if changes := ", ".join(_describe_changes(queue, after)):
                text = f"its {section.replace('_', ' ')} now give it {changes}"
                notes.add_change((*loc, "queues", queue.name), text)


def _select_usable(policies: Mapping[str, DocumentPolicy], queues: Sequence[str]) -> Policies:
    """Leaves out the policies whose patterns the settings' rules will refuse."""
    return {
        name: policy
        for name, policy in policies.items()
        if find_pattern_error(policy.pattern) is None
        and not any(validate_match_time((), policy.pattern, queues))
    }


def _read_settings(policies: Mapping[str, JsonObject], queues: Sequence[str]) -> Policies:
    return _select_usable({name: DocumentPolicy(**one) for name, one in policies.items()}, queues)


def _read_queue(
    item: JsonObject, vhost: JsonObject, before: Policies, *, is_from_3: bool
) -> _Queue:
    name, kind = item["name"], str(read_queue_type(item)).replace("undefined", "classic")
    if is_from_3 and kind == "classic":  # which got this key in 4.0
        before = {
            key: one for key, one in before.items() if "queue-leader-locator" not in one.definition
        }
    had = {
        key: _select_read_keys(before[key].definition, kind)
        for key in list_winning_policies(before, kind, name)
    }
    return _Queue(name, str(vhost["queues"][name]["type"]), had)


def _find_strangers(policies: Policies, queues: Sequence[_Queue]) -> dict[str, list[str]]:
    """Returns by policy the queues for which it now comes before the policy that they had.

    That includes a policy that RabbitMQ still skips for a queue, since warren would give the queue its keys.
    """
    strangers = defaultdict[str, list[str]](list)
    for queue in queues:
        heirs = {NO_DELIVERY_LIMIT_POLICY, *queue.had, *map(name_quorum_copy, queue.had)}
        for name in list_matching_policies(policies, queue.kind, queue.name):
            definition = policies[name].definition
            is_skipped = bool(list_unsupported_keys(definition, queue.kind))
            if name in heirs and not is_skipped:
                break
            if not is_skipped or _select_read_keys(definition, queue.kind):
                strangers[name].append(queue.name)
    return strangers


def _exclude_names(pattern: str, names: Sequence[str]) -> str | None:
    """Returns a pattern that matches the same but these names; None if RabbitMQ would not take it."""
    rest = "" if pattern in (".*", "^.*", "^.*$") else f"(?=.*(?:{pattern}))"
    narrower = f"^(?!({build_name_pattern(names)})$){rest}"
    return narrower if find_pattern_error(narrower) is None else None


def _describe_changes(queue: _Queue, policies: Policies) -> Iterator[str]:
    now = _select_read_keys(select_definition(policies, queue.kind, queue.name), queue.kind)
    candidates = list(queue.had.values()) or [{}]
    if now.get("delivery-limit") == -1 and all("delivery-limit" not in one for one in candidates):
        del now["delivery-limit"]  # the policies' own note says so
    if now not in candidates:
        had = candidates[0]
        for key in sorted({*had, *now}):
            if had.get(key) != now.get(key):
                yield f"{key} {now[key]}" if key in now else f"no {key}"


def _select_read_keys(definition: Keys, kind: str) -> dict[str, Any]:
    return {
        key: value
        for key, value in definition.items()
        if is_read_by(key, kind) and key not in (*UNUSED_KEYS, "queue-version")
    }


def note_ignored_declarations(settings: Settings, notes: Notes) -> None:
    """Notes what the imported brokers have ignored too, and `up` refuses."""
    for name, vhost in settings.topology.vhosts.items():
        for finding in find_ignored(vhost, settings.dr.primary):
            if finding.is_unsafe:
                loc = ("topology", "vhosts", name, *finding.loc)
                notes.add_change(loc, f"`up` refuses this until you change it: {finding.text}")
