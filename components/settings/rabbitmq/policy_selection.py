"""Which policy RabbitMQ applies to which object, and which value of a key is then in effect.

Of the policies whose `apply-to` and pattern match an object, RabbitMQ skips those with a key that the queue's
type does not support, and applies the one of the highest priority (`rabbit_policy:matches/3`). It selects an
operator policy likewise, and merges both with the queue's arguments. Keys are named as in policies, so the
argument `x-max-length` is `max-length`.

`tests/brokers/changes/test_in_effect.py` compares all of this with a broker.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Any, Protocol

from warren.components.settings.rabbitmq.arguments import (
    APPLY_TO_EXCHANGES,
    POLICY_KEYS,
    QUEUE_TYPES_BY_APPLY_TO,
)
from warren.components.settings.rabbitmq.patterns import matches_pattern

EXCHANGE = "exchange"
"""The kind of an exchange. The kind of a queue is its type."""

DEFAULT_DELIVERY_LIMIT = 20
"""RabbitMQ's delivery limit for a quorum queue that gets none from an argument or a policy."""

Keys = Mapping[str, Any]
"""A policy's definition, or a queue's arguments."""

_MIRRORING = (
    "ha-mode", "ha-params", "ha-sync-mode", "ha-promote-on-shutdown", "ha-promote-on-failure",
)  # fmt: skip
_OF_CLASSIC = ("max-priority", "queue-mode", "queue-master-locator", *_MIRRORING)
_OF_QUORUM = (
    "delivery-limit", "dead-letter-strategy", "max-in-memory-length", "max-in-memory-bytes",
    "target-group-size",
)  # fmt: skip
_OF_STREAMS = ("max-age", "stream-max-segment-size-bytes", "initial-cluster-size")
_OF_QUEUES = (
    "expires", "message-ttl", "dead-letter-exchange", "dead-letter-routing-key", "max-length",
    "overflow",
)  # fmt: skip
_OF_JMS = ("selector-fields", "selector-field-max-bytes")

UNSUPPORTED_KEYS: Mapping[str, frozenset[str]] = {
    "classic": frozenset((*_OF_QUORUM, *_OF_STREAMS, *_OF_JMS)),
    "quorum": frozenset((*_OF_CLASSIC, *_OF_STREAMS, *_OF_JMS)),
    "stream": frozenset((*_OF_CLASSIC, *_OF_QUORUM, *_OF_QUEUES, *_OF_JMS)),
}
"""Keys for which RabbitMQ skips a whole policy, by queue type (`capabilities/0`)."""

UNUSED_KEYS = frozenset(("queue-mode", "max-in-memory-length", "max-in-memory-bytes"))
"""Keys that RabbitMQ 4 accepts, and no longer reads."""


class PolicyLike(Protocol):
    """A policy or an operator policy, of the settings or of a definitions document."""

    @property
    def pattern(self) -> str: ...
    @property
    def apply_to(self) -> str: ...
    @property
    def priority(self) -> int: ...
    @property
    def definition(self) -> Keys: ...


Policies = Mapping[str, PolicyLike]
"""The policies or the operator policies of a vhost, by name."""


def list_unsupported_keys(definition: Keys, kind: str) -> list[str]:
    """Returns the keys for which RabbitMQ does not apply a policy to objects of this kind."""
    return [key for key in definition if key in UNSUPPORTED_KEYS.get(kind, ())]


def is_read_by(key: str, kind: str) -> bool:
    """Returns whether a key of a policy means something to objects of this kind."""
    if key.startswith("federation-"):
        return kind != "stream"
    return key in POLICY_KEYS and kind in (POLICY_KEYS[key].types or (EXCHANGE,))


def list_matching_policies(policies: Policies, kind: str, name: str) -> list[str]:
    """Returns the policies whose `apply-to` and pattern match an object, the highest priority first."""
    matching = [
        (policy.priority, key)
        for key, policy in policies.items()
        if is_for_kind(policy.apply_to, kind) and matches_pattern(policy.pattern, name)
    ]
    return [key for _, key in sorted(matching, reverse=True)]


def is_for_kind(apply_to: str, kind: str) -> bool:
    if kind == EXCHANGE:
        return apply_to in APPLY_TO_EXCHANGES
    return kind in QUEUE_TYPES_BY_APPLY_TO.get(apply_to, ())


def list_applicable_policies(policies: Policies, kind: str, name: str) -> list[str]:
    """Returns the matching policies that RabbitMQ does not skip, the highest priority first."""
    return [
        key
        for key in list_matching_policies(policies, kind, name)
        if not list_unsupported_keys(policies[key].definition, kind)
    ]


def list_winning_policies(policies: Policies, kind: str, name: str) -> list[str]:
    """Returns the applicable policies of the highest priority. Of several, RabbitMQ applies any one."""
    ranked = list_applicable_policies(policies, kind, name)
    return [key for key in ranked if policies[key].priority == policies[ranked[0]].priority]


def select_policy(policies: Policies, kind: str, name: str) -> str | None:
    """Returns the policy that applies to an object, if any does."""
    return next(iter(list_applicable_policies(policies, kind, name)), None)


def select_definition(policies: Policies, kind: str, name: str) -> Keys:
    """Returns the keys of the policy that applies to an object; none without one."""
    selected = select_policy(policies, kind, name)
    return {} if selected is None else policies[selected].definition


_Merge = Callable[[Any, Any], Any]


def _take_first(first: Any, _second: Any) -> Any:
    return first


def _take_second(_first: Any, second: Any) -> Any:
    return second


def _take_stricter_limit(first: int, second: int) -> int:
    """Returns the lower of two delivery limits, of which a negative one is no limit."""
    return max(first, second) if min(first, second) < 0 else min(first, second)


_POLICY_WITH_OPERATOR: Mapping[str, _Merge] = {
    "delivery-limit": _take_stricter_limit,
    "overflow": _take_second,
    "queue-version": _take_second,
    "delayed-retry-type": _take_second,
    "delayed-retry-min": max,
    "member-placement-tag": _take_second,
    "target-group-size": max,
}
"""Keys for which the lower value does not simply win (`merge_policy_value/3`)."""

_POLICY_WITH_ARGUMENT: Mapping[str, _Merge] = {
    "delivery-limit": _take_stricter_limit,
    "dead-letter-exchange": _take_second,
    "dead-letter-routing-key": _take_second,
    "dead-letter-strategy": _take_second,
    "overflow": _take_first,
    "delayed-retry-type": _take_first,
    "member-placement-tag": _take_first,
    "queue-leader-locator": _take_first,
    "queue-mode": _take_first,
}
"""The same between a policy and a quorum queue's argument (the callers of `args_policy_lookup/3`)."""


def merge_operator_policy(definition: Keys, operator: Keys) -> dict[str, Any]:
    """Returns what RabbitMQ reports as a queue's `effective_policy_definition`."""
    return _merge_keys(definition, operator, lambda key: _POLICY_WITH_OPERATOR.get(key, min))


def merge_arguments(kind: str, definition: Keys, arguments: Keys) -> dict[str, Any]:
    """Returns the values in effect on a queue, given its effective policy definition and its arguments."""

    def choose_merge(key: str) -> _Merge:
        if kind == "stream":
            return _take_first
        if (kind, key) == ("classic", "overflow"):
            return _take_second
        return _POLICY_WITH_ARGUMENT.get(key, min)

    merged = _merge_keys(definition, convert_arguments(arguments), choose_merge)
    return {key: value for key, value in merged.items() if is_read_by(key, kind)}


def convert_arguments(arguments: Keys) -> dict[str, Any]:
    """Returns those arguments of a queue that a policy can set too, by the policy's keys."""
    return {
        name[2:]: value
        for name, value in arguments.items()
        if name.startswith("x-") and name[2:] in POLICY_KEYS
    }


def _merge_keys(first: Keys, second: Keys, choose_merge: Callable[[str], _Merge]) -> dict[str, Any]:
    both = {key: choose_merge(key)(first[key], second[key]) for key in first if key in second}
    return {**first, **second, **both}
