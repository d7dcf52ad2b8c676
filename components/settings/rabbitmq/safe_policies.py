"""Turns declared policies into those that are deployed: one for each queue type, with safe defaults.

RabbitMQ's own defaults drop confirmed messages: after 20 deliveries, at a length limit, and as dead letters
without a route. Only one policy applies to a queue, and RabbitMQ skips a policy with a key of another queue
type. So this policy for all `queues`:

    limit            queues          max-length: 10

is deployed as these two:

    limit [classic]  classic_queues  max-length: 10, overflow: reject-publish
    limit [quorum]   quorum_queues   max-length: 10, overflow: reject-publish, delivery-limit: -1

`limit` itself is not deployed below them. An import sets one policy at a time, and a queue that had only
`limit` for a moment would drop its excess at once.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any

from warren.components.settings.rabbitmq.arguments import (
    APPLY_TO_EXCHANGES,
    POLICY_KEYS,
    QUEUE_TYPES_BY_APPLY_TO,
)
from warren.components.settings.rabbitmq.document_policies import DEFAULT_PRIORITY, DocumentPolicy
from warren.components.settings.rabbitmq.policy_selection import (
    EXCHANGE,
    UNUSED_KEYS,
    Keys,
    Policies,
    PolicyLike,
    is_read_by,
    list_unsupported_keys,
)

DEFAULT_POLICY = "warren-default"
"""Name of the policy for the quorum queues to which no other one applies, such as applications' own."""

NSERVICEBUS_DEFAULT_POLICY = f"nsb.{DEFAULT_POLICY}.delivery-limit"
"""Its name where applications may set policies. NServiceBus gives each of its queues a policy, and refuses to
start if one applies whose name has another form (`BrokerVerifier` of NServiceBus.RabbitMQ)."""

_FALLBACK = -100
"""Added to a priority, from 0 to 99, to put a policy below all declared ones."""

_APPLY_TO = {
    "classic": "classic_queues",
    "quorum": "quorum_queues",
    "stream": "streams",
    EXCHANGE: "exchanges",
}


@dataclass(frozen=True)
class SafePolicy(DocumentPolicy):
    """A policy as it is deployed.

    Attributes:
        origin: the name of the declared policy that it stands for; None for `DEFAULT_POLICY`.
        declared: those of its keys that are no defaults.
    """

    origin: str | None
    declared: Keys


def has_length_limit(keys: Keys) -> bool:
    return "max-length" in keys or "max-length-bytes" in keys


def choose_safe_keys(kind: str, declared: Keys) -> dict[str, Any]:
    """Returns the keys that a queue needs besides the declared ones, so that it drops no message unasked.

    At-least-once dead lettering needs `reject-publish`, even without a length limit (`rabbit_quorum_queue`,
    dlh). A queue with a dead-letter exchange keeps RabbitMQ's delivery limit, which loses nothing there.
    """
    safe = _choose_overflow(kind, declared)
    if kind == "quorum" and "dead-letter-exchange" not in declared:
        safe["delivery-limit"] = -1
    elif kind == "quorum":
        at_least_once = {"overflow": "reject-publish", "dead-letter-strategy": "at-least-once"}
        if all(declared.get(key, value) == value for key, value in at_least_once.items()):
            safe |= at_least_once
    return {key: value for key, value in safe.items() if key not in declared}


def _choose_overflow(kind: str, declared: Keys) -> dict[str, Any]:
    is_needed = kind in ("classic", "quorum") and has_length_limit(declared)
    return {"overflow": "reject-publish"} if is_needed and "overflow" not in declared else {}


def build_safe_policies(policies: Policies) -> Mapping[str, SafePolicy]:
    """Returns the policies to deploy for a vhost's declared ones, by name."""
    safe = choose_safe_keys("quorum", {})
    default = SafePolicy(".*", _APPLY_TO["quorum"], DEFAULT_PRIORITY, safe, None, {})
    return {DEFAULT_POLICY: default, **_split_policies(policies, choose_safe_keys)}


def build_safe_operator_policies(policies: Policies) -> Mapping[str, SafePolicy]:
    """Returns the same for operator policies. A limit and its overflow have to come and go together."""
    return _split_policies(policies, _choose_overflow)


def _split_policies(
    policies: Policies, choose_defaults: Callable[[str, Keys], Keys]
) -> dict[str, SafePolicy]:
    deployed: dict[str, SafePolicy] = {}
    for name, policy in policies.items():
        kinds = [*QUEUE_TYPES_BY_APPLY_TO[policy.apply_to]]
        kinds += [EXCHANGE] if policy.apply_to in APPLY_TO_EXCHANGES else []
        parts = {
            kind: SafePolicy(
                policy.pattern,
                _APPLY_TO[kind],
                policy.priority + (_FALLBACK if _is_skipped(policy, kind) else 0),
                {**keys, **choose_defaults(kind, keys)},
                name,
                keys,
            )
            for kind in kinds
            if (keys := _select_keys(policy, kind))
        }
        unchanged = {kind: policy.definition for kind in kinds if not _is_skipped(policy, kind)}
        if {kind: part.definition for kind, part in parts.items()} == unchanged:
            keys = policy.definition
            deployed[name] = SafePolicy(
                policy.pattern, policy.apply_to, policy.priority, keys, name, keys
            )
            continue
        for kind, part in parts.items():
            deployed[name if len(kinds) == 1 else _name_part(name, kind, policies)] = part
    return deployed


def _name_part(name: str, kind: str, declared: Policies) -> str:
    part = f"{name} [{kind}]"
    return _name_part(part, kind, declared) if part in declared else part


def name_origin(deployed: str) -> str:
    """Returns the name of the declared policy that a deployed one stands for."""
    return re.sub(rf"( \[({'|'.join(_APPLY_TO)})\])+$", "", deployed)


def _is_skipped(policy: PolicyLike, kind: str) -> bool:
    return bool(list_unsupported_keys(policy.definition, kind))


def _select_keys(policy: PolicyLike, kind: str) -> Keys:
    """Returns the keys that a policy has for one kind of object; none if it is not meant for that kind."""
    keys = dict(policy.definition)
    if kind == "quorum" and keys.get("overflow") == "reject-publish-dlx":
        keys["overflow"] = "reject-publish"  # a quorum queue would take it for drop-head
    if kind != EXCHANGE and not _is_skipped(policy, kind):
        return keys
    read = {key: keys[key] for key in keys if is_read_by(key, kind) and key not in UNUSED_KEYS}
    if kind == EXCHANGE:
        return keys if read else {}
    # A stream drops its oldest messages at the `max-length-bytes` at which a queue refuses new ones.
    if kind == "stream" and not any(POLICY_KEYS[key].types == ("stream",) for key in read):
        return {}
    return read
