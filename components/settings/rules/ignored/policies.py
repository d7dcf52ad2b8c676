"""Policies that RabbitMQ skips, hides behind another one, or picks by chance (`rabbit_policy:match/3`)."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from typing import Any

from warren.components.settings.models.topology.deployed_policies import (
    compute_queue_settings,
    list_safe_policies,
)
from warren.components.settings.models.topology.exchanges import exchanges_in_use
from warren.components.settings.models.topology.routing import find_alternate_exchange
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.settings.rabbitmq.policy_selection import (
    EXCHANGE,
    UNUSED_KEYS,
    Keys,
    Policies,
    is_read_by,
    list_applicable_policies,
    list_unsupported_keys,
)
from warren.components.settings.rabbitmq.safe_policies import SafePolicy
from warren.components.settings.rules.ignored.finding import Ignored


def find_ignored_policies(vhost: Vhost) -> Iterator[Ignored]:
    """Yields the findings about a vhost's policies and operator policies in one region."""
    objects = [(queue.type, name) for name, queue in vhost.queues.items()]
    objects += [(EXCHANGE, name) for name in exchanges_in_use(vhost)]
    sections: dict[str, Policies] = {
        "policies": vhost.policies,
        "operator_policies": vhost.operator_policies,
    }
    for (section, declared), safe in zip(sections.items(), list_safe_policies(vhost), strict=True):
        for name, policy in declared.items():
            for key in sorted(policy.definition.keys() & UNUSED_KEYS):
                text = "has no effect in RabbitMQ 4; remove it"
                yield Ignored((section, name, "definition", key), text, "unused")
        for kind, name in objects if declared else ():
            ranked = [safe[key] for key in list_applicable_policies(safe, kind, name)]
            if len(rivals := [policy for policy in ranked if policy.origin]) > 1:
                in_effect = _list_keys_in_effect(vhost, kind, name)
                yield from _find_skipped(section, declared, rivals, (kind, name), in_effect)
                yield from _find_rivals(section, rivals, (kind, name), in_effect)


def _list_keys_in_effect(vhost: Vhost, kind: str, name: str) -> Collection[str]:
    """Returns the keys for which an object has a value, from whichever source."""
    if kind != EXCHANGE:
        return compute_queue_settings(vhost, name).keys()
    return ["alternate-exchange"] if find_alternate_exchange(vhost, name) else []


def _find_skipped(
    section: str,
    declared: Policies,
    ranked: Sequence[SafePolicy],
    subject: tuple[str, str],
    in_effect: Collection[str],
) -> Iterator[Ignored]:
    """Yields the policies that have a key for a queue, and leave it to a lower policy for another key's sake.

    Args:
        ranked: the deployed policies that fit the object, the highest priority first.
        subject: the object's kind and name.
    """
    first = str(ranked[0].origin)
    for policy in ranked[1:]:
        own = declared[str(policy.origin)]
        lost = [
            key for key in _select_read_keys(policy.declared, subject[0]) if key not in in_effect
        ]
        if lost and own.priority > declared[first].priority:
            unsupported = list_unsupported_keys(own.definition, subject[0])
            yield Ignored(
                (section, str(policy.origin), "definition"),
                f"{_describe_object(*subject)} does not support {unsupported[0]}, so it gets '{first}' in "
                f"place of this policy, and no {lost[0]}; write the apply_to that this policy is for, and "
                f"add {lost[0]} to '{first}' if it needs that",
                "skipped",
                is_unsafe=True,
            )


def _find_rivals(
    section: str, ranked: Sequence[SafePolicy], subject: tuple[str, str], in_effect: Collection[str]
) -> Iterator[Ignored]:
    """Yields a tie, or a policy without a key for an object that keeps another one from it."""
    offers = {str(one.origin): _select_read_keys(one.declared, subject[0]) for one in ranked}
    winners = sorted(str(one.origin) for one in ranked if one.priority == ranked[0].priority)
    if any(offers[key] != offers[winners[0]] for key in winners):
        yield Ignored(
            (section, winners[0], "priority"),
            f"{', '.join(winners)} all match {_describe_object(*subject)} at the same priority, and only "
            "one of them applies; merge them, or write different priorities",
            "tie",
            is_unsafe=True,
        )
    elif not offers[winners[0]]:
        for hidden in [key for key, keys in offers.items() if keys.keys() - in_effect][:1]:
            yield Ignored(
                (section, winners[0], "apply_to"),
                f"has no key for {_describe_object(*subject)}, and keeps '{hidden}' from it, since only "
                "one policy applies; write the apply_to that its keys are for",
                "hiding",
                is_unsafe=True,
            )


def _select_read_keys(definition: Keys, kind: str) -> dict[str, Any]:
    return {key: value for key, value in definition.items() if is_read_by(key, kind)}


def _describe_object(kind: str, name: str) -> str:
    return f"the {kind} '{name}'" if kind in (EXCHANGE, "stream") else f"the {kind} queue '{name}'"
