"""What an update's limits do to the messages that wait in a deployed vhost."""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from itertools import product
from typing import Any

from warren.components.settings.models.links.users import USER
from warren.components.settings.models.topology.deployed_policies import (
    compute_queue_settings,
    list_safe_policies,
)
from warren.components.settings.models.topology.permissions import NOTHING
from warren.components.settings.models.topology.users import BUILT_IN_USERS
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.settings.rabbitmq.arguments import QUEUE_TYPES, QUEUE_TYPES_BY_APPLY_TO
from warren.components.settings.rabbitmq.document_policies import (
    DEFAULT_PRIORITY,
    VhostPolicies,
    index_policies,
    read_queue_type,
)
from warren.components.settings.rabbitmq.policy_selection import (
    DEFAULT_DELIVERY_LIMIT,
    Keys,
    Policies,
    list_unsupported_keys,
    merge_arguments,
)
from warren.components.settings.rabbitmq.safe_policies import name_origin
from warren.components.settings.rules.protection import format_names

_SECONDS = {"Y": 365 * 86_400, "M": 30 * 86_400, "D": 86_400, "h": 3600, "m": 60, "s": 1}

_DROPS_OLDEST = "messages beyond this limit are {fate} at once, the oldest first"
_CONSEQUENCES = {
    "max-length": _DROPS_OLDEST,
    "max-length-bytes": _DROPS_OLDEST,
    "message-ttl": "messages that wait for that many milliseconds are {fate}",
    "max-age": "older messages are dropped",
    "expires": "a queue that is unused for that many milliseconds is deleted with its messages",
    "delivery-limit": "a message that is returned more often is {fate}",
}

_AT_CREATION = ("stream-max-segment-size-bytes", "initial-cluster-size", "queue-leader-locator")
"""Keys that RabbitMQ reads only when it creates a queue (`rabbit_stream_coordinator:update_config/2`)."""

_Document = Mapping[str, Any]


@dataclass(frozen=True)
class LimitChange:
    """A change that a reviewer has to know of.

    Attributes:
        is_loss: whether it drops messages that wait now.
    """

    text: str
    is_loss: bool


@dataclass(frozen=True)
class _Effect:
    change: str
    consequence: str
    is_loss: bool = False


def list_limit_changes(
    name: str, vhost: Vhost, deployed: _Document, *, has_outside_logins: bool
) -> Iterator[LimitChange]:
    """Yields the stricter limits of queues that exist, and the keys that come too late for a queue.

    Args:
        vhost: what one region declares in the vhost of this name.
        deployed: the definitions document that the region was given last.
        has_outside_logins: whether users that the document lacks may have declared queues.
    """
    if all(item["name"] != name for item in deployed.get("vhosts", ())):
        return
    policies = index_policies([deployed])[name]
    queues_by_effect = defaultdict[_Effect, list[str]](list)
    for queue in deployed.get("queues", ()):
        if queue["vhost"] == name and queue["name"] in vhost.queues:
            before = policies.compute_settings(queue)
            after = compute_queue_settings(vhost, queue["name"])
            for effect in _list_effects(read_queue_type(queue), before, after):
                queues_by_effect[effect].append(queue["name"])
    subjects = {
        effect: format_names("queue", sorted(queues)) for effect, queues in queues_by_effect.items()
    }
    if has_outside_logins or _lets_applications_declare(deployed, name):
        for effect, policy in _list_policy_losses(vhost, policies):
            subjects.setdefault(
                effect, f"the queues that applications have declared, by '{policy}',"
            )
    for effect, subject in subjects.items():
        text = f"{effect.change} on {subject} in vhost '{name}': {effect.consequence}"
        yield LimitChange(text, effect.is_loss)


def _lets_applications_declare(deployed: _Document, vhost: str) -> bool:
    return any(
        item["vhost"] == vhost and item["configure"] not in ("", NOTHING)
        for item in deployed.get("permissions", ())
        if item["user"] not in BUILT_IN_USERS and not item["user"].startswith(USER)
    )


def _list_policy_losses(vhost: Vhost, deployed: VhostPolicies) -> Iterator[tuple[_Effect, str]]:
    """Applications' queues are not known, so the policies of one pattern are compared.

    Any operator policy with `drop-head` may apply to the same queues, and its overflow wins.
    """
    policies, operators = list_safe_policies(vhost)
    before, after = (
        {"overflow": "drop-head"}
        if any(one.definition.get("overflow") == "drop-head" for one in side.values())
        else {}
        for side in (deployed.operator, operators)
    )
    for earlier, later in ((deployed.shared, policies), (deployed.operator, operators)):
        names = {
            one.pattern: name_origin(name)
            for side in (earlier, later)
            for name, one in side.items()
            if not name.startswith("warren.") and one.priority != DEFAULT_PRIORITY
        }
        for (pattern, name), kind in product(names.items(), QUEUE_TYPES):
            was, now = (
                merge_arguments(kind, {**_find_keys(side, pattern, kind), **overflow}, {})
                for side, overflow in ((earlier, before), (later, after))
            )
            yield from ((one, name) for one in _list_effects(kind, was, now) if one.is_loss)


def _find_keys(policies: Policies, pattern: str, kind: str) -> Keys:
    """Returns the keys of the first policy with this very pattern."""
    fitting = [
        policy
        for policy in policies.values()
        if policy.pattern == pattern
        and kind in QUEUE_TYPES_BY_APPLY_TO[policy.apply_to]
        and not list_unsupported_keys(policy.definition, kind)
    ]
    first = max(fitting, key=lambda policy: policy.priority, default=None)
    return first.definition if first else {}


def _list_effects(kind: str, before: Keys, after: Keys) -> Iterator[_Effect]:
    has_exchange = "dead-letter-exchange" in after
    for key, consequence in _CONSEQUENCES.items():
        if key in after and _measure_limit(kind, after, key) < _measure_limit(kind, before, key):
            is_dropped = not has_exchange or key == "expires"
            text = consequence.format(fate="dropped" if is_dropped else "dead-lettered")
            # A delivery limit counts only when a consumer returns the message again.
            is_loss = is_dropped and key != "delivery-limit"
            yield _Effect(f"{key} {after[key]} takes effect", text, is_loss)
    if _keeps_dead_letters(before) and not _keeps_dead_letters(after):
        # `switch_from/3` of `rabbit_fifo`.
        text = "dead letters that still wait for a route are dropped"
        yield _Effect("at-least-once dead lettering ends", text, is_loss=True)
    elif "dead-letter-exchange" in before and not has_exchange and "message-ttl" in after:
        yield _Effect("dead lettering ends", "messages that expire are dropped", is_loss=True)
    for key in _AT_CREATION:
        if key in after and after[key] != before.get(key):
            text = "RabbitMQ reads this key only when it creates a queue"
            yield _Effect(f"{key} {after[key]} has no effect", text)


def _keeps_dead_letters(in_effect: Keys) -> bool:
    return (
        "dead-letter-exchange" in in_effect
        and in_effect.get("dead-letter-strategy") == "at-least-once"
        and in_effect.get("overflow") == "reject-publish"
    )


def _measure_limit(kind: str, in_effect: Keys, key: str) -> float:
    """Returns the limit beyond which a queue gives up messages; infinity if this key sets none."""
    if key == "delivery-limit" and kind == "quorum":
        limit = in_effect.get(key, DEFAULT_DELIVERY_LIMIT)
        return math.inf if limit < 0 else limit
    if key not in in_effect or (key.startswith("max-length") and _rejects(kind, in_effect)):
        return math.inf
    value = in_effect[key]
    return int(value[:-1]) * _SECONDS[value[-1]] if key == "max-age" else value


def _rejects(kind: str, in_effect: Keys) -> bool:
    overflow = in_effect.get("overflow")
    return overflow == "reject-publish" or (kind, overflow) == ("classic", "reject-publish-dlx")
