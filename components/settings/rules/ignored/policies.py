"""Policies that RabbitMQ skips, hides behind another one, or picks by chance (`rabbit_policy:match/3`)."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from typing import Any

from warren.components.settings.models.topology.exchanges import exchanges_in_use
from warren.components.settings.models.topology.routing import find_alternate_exchange
from warren.components.settings.models.topology.vhost import Vhost, compute_queue_settings
from warren.components.settings.rabbitmq.arguments import QUEUE_TYPES_BY_APPLY_TO
from warren.components.settings.rabbitmq.policy_selection import (
    EXCHANGE,
    UNUSED_KEYS,
    Keys,
    Policies,
    PolicyLike,
    is_read_by,
    list_applicable_policies,
    list_matching_policies,
    list_unsupported_keys,
    list_winning_policies,
    select_policy,
)
from warren.components.settings.rules.ignored.finding import Ignored

_ONE_FOR_EACH_TYPE = "write a policy for each queue type, with apply_to and only that type's keys"


def find_ignored_policies(vhost: Vhost) -> Iterator[Ignored]:
    """Yields the findings about a vhost's policies and operator policies in one region."""
    objects = [(queue.type, name) for name, queue in vhost.queues.items()]
    objects += [(EXCHANGE, name) for name in exchanges_in_use(vhost)]
    sections: dict[str, Policies] = {
        "policies": vhost.policies,
        "operator_policies": vhost.operator_policies,
    }
    for section, policies in sections.items():
        for name, policy in policies.items():
            yield from _find_useless_keys(section, name, policy)
        for kind, name in objects if policies else ():
            in_effect = _list_keys_in_effect(vhost, kind, name)
            yield from _find_skipped(section, policies, kind, name, in_effect)
            yield from _find_rivals(section, policies, kind, name, in_effect)


def _list_keys_in_effect(vhost: Vhost, kind: str, name: str) -> Collection[str]:
    """Returns the keys for which an object has a value, from whichever source."""
    if kind != EXCHANGE:
        return compute_queue_settings(vhost, name).keys()
    return ["alternate-exchange"] if find_alternate_exchange(vhost, name) else []


def _find_useless_keys(section: str, name: str, policy: PolicyLike) -> Iterator[Ignored]:
    """Yields what has no effect on any queue, whoever declares it."""
    loc, kinds = (section, name, "definition"), QUEUE_TYPES_BY_APPLY_TO[policy.apply_to]
    if kinds and all(list_unsupported_keys(policy.definition, kind) for kind in kinds):
        yield Ignored(
            loc,
            "no queue type supports all of these keys, so RabbitMQ applies the policy to no queue; "
            f"{_ONE_FOR_EACH_TYPE}",
            "never applied",
        )
    if kinds == ("quorum",) and policy.definition.get("overflow") == "reject-publish-dlx":
        yield Ignored(
            (*loc, "overflow"),
            "quorum queues do not support reject-publish-dlx, and drop their oldest messages at a length "
            "limit instead; write reject-publish",
            "overflow",
        )
    for key in sorted(policy.definition.keys() & UNUSED_KEYS):
        text = "has no effect in RabbitMQ 4; remove it"
        yield Ignored((*loc, key), text, "unused", is_violation=False)


def _find_skipped(
    section: str, policies: Policies, kind: str, name: str, in_effect: Collection[str]
) -> Iterator[Ignored]:
    """Yields the skipped policies that have a key which a queue supports, and gets from nowhere else."""
    selected = select_policy(policies, kind, name)
    for key in list_matching_policies(policies, kind, name):
        policy = policies[key]
        if selected and policy.priority < policies[selected].priority:
            return
        unsupported = list_unsupported_keys(policy.definition, kind)
        lost = [
            item for item in _select_read_keys(policy.definition, kind) if item not in in_effect
        ]
        if unsupported and lost:
            yield Ignored(
                (section, key, "definition"),
                f"RabbitMQ skips the whole policy for {_describe_object(kind, name)}, which does not "
                f"support {unsupported[0]}, so it gets no {lost[0]} either; {_ONE_FOR_EACH_TYPE}",
                "never applied",
            )


def _find_rivals(
    section: str, policies: Policies, kind: str, name: str, in_effect: Collection[str]
) -> Iterator[Ignored]:
    """Yields a tie, or a policy without a key for an object that keeps another one from it."""
    winners = sorted(list_winning_policies(policies, kind, name))
    offers = {
        key: _select_read_keys(policies[key].definition, kind)
        for key in list_applicable_policies(policies, kind, name)
    }
    if any(offers[key] != offers[winners[0]] for key in winners):
        yield Ignored(
            (section, winners[0], "priority"),
            f"{', '.join(winners)} all match {_describe_object(kind, name)} at priority "
            f"{policies[winners[0]].priority}, and only one of them applies; merge them, or write "
            "different priorities",
            "tie",
        )
    elif winners and not offers[winners[0]]:
        for hidden in [key for key, keys in offers.items() if keys.keys() - in_effect][:1]:
            yield Ignored(
                (section, winners[0], "apply_to"),
                f"has no key for {_describe_object(kind, name)}, and keeps '{hidden}' from it, since only "
                "one policy applies; write the apply_to that its keys are for",
                "hiding",
            )


def _select_read_keys(definition: Keys, kind: str) -> dict[str, Any]:
    return {key: value for key, value in definition.items() if is_read_by(key, kind)}


def _describe_object(kind: str, name: str) -> str:
    return f"the {kind} '{name}'" if kind in (EXCHANGE, "stream") else f"the {kind} queue '{name}'"
