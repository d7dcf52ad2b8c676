"""Consequences of changed policies: what a new or lower limit does to waiting messages.

Sources: RabbitMQ's guides on TTL (a policy's TTL applies to waiting messages too), on queue length (beyond it
the oldest messages are dropped, unless overflow is reject-publish), on dead lettering and on quorum queues
(the delivery limit).
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from functools import cached_property
from typing import Any, cast

from warren.components.settings.models.links.federation import UNFETCHED_POLICY
from warren.components.settings.models.links.registry import link_policy_keys
from warren.components.settings.models.links.users import USER
from warren.components.settings.rabbitmq.document_policies import (
    OWN_POLICY,
)
from warren.components.settings.rabbitmq.safe_policies import name_origin
from warren.components.shared.durations import describe_duration
from warren.plan.comparison.consequences.model import Consequence
from warren.plan.comparison.consequences.policy_heirs import find_counterpart, list_shared_policies

DefinitionsEntry = Mapping[str, Any]
LimitRule = Callable[[str, DefinitionsEntry, DefinitionsEntry], Iterator[Consequence]]
"""Takes a name, and its settings before and after."""


@dataclass(frozen=True)
class DefinitionsPair:
    """Two complete definitions documents, by section and name."""

    before: DefinitionsEntry
    after: DefinitionsEntry

    @cached_property
    def shared_policies(self) -> tuple[list[DefinitionsEntry], list[DefinitionsEntry]]:
        return list_shared_policies(self.before), list_shared_policies(self.after)


def describe_policy_change(
    name: str, old: DefinitionsEntry, new: DefinitionsEntry, sides: DefinitionsPair
) -> Iterator[Consequence]:
    if name.endswith(f"/{UNFETCHED_POLICY}"):
        return  # reported with the removed link
    if not old and _is_for_new_queue(name, sides.before):
        return  # a limit of a new queue drops nothing
    if not new:
        new = find_counterpart(old, sides.after, sides.shared_policies[1])
        if new and not old["name"].startswith(OWN_POLICY):
            return  # its heirs are reported
    old = old or find_counterpart(new, sides.before, sides.shared_policies[0])
    name = name_origin(name)
    was, now = (cast("DefinitionsEntry", side.get("definition") or {}) for side in (old, new))
    for key, rule in _LIMITS.items():
        if was.get(key) != now.get(key):
            yield from rule(name, was, now)
    if _has_link_keys(was) and not (
        _has_link_keys(now) and old.get("pattern") == new.get("pattern")
    ):
        yield Consequence(
            f"Policy '{name}' linked what matches '{old.get('pattern')}'; "
            + (
                f"now it links '{new.get('pattern')}'."
                if _has_link_keys(now)
                else "this is no longer linked."
            ),
            is_dangerous=True,
        )
    elif old and new and old.get("pattern") != new.get("pattern"):
        yield Consequence(
            f"Policy '{name}' applies to '{new.get('pattern')}', no longer to "
            f"'{old.get('pattern')}'."
        )


def _is_for_new_queue(name: str, before: DefinitionsEntry) -> bool:
    """Each of warren's own policies is for one queue or one downstream region, and is added with it."""
    # Names of vhosts and queues may have slashes.
    vhost, _, own = name.partition("/warren.")
    region = own.removeprefix("backlog.")
    if region != own:
        linked = (key for key in before if key.startswith(f"permissions[{USER}"))
        return not any(f".{region}:" in key and key.endswith(f" in {vhost}]") for key in linked)
    queue = own.removeprefix("queue.")
    return queue != own and f"queues[{vhost}/{queue}]" not in before


def _has_link_keys(definition: DefinitionsEntry) -> bool:
    return not link_policy_keys().isdisjoint(definition)


def shorter_time_rule(key: str, text: str, kind: str = "Policy") -> LimitRule:
    """Returns a rule for a time in milliseconds that is new, or shorter than before."""

    def rule(name: str, was: DefinitionsEntry, now: DefinitionsEntry) -> Iterator[Consequence]:
        before, after = was.get(key), now.get(key)
        if isinstance(after, int) and (not isinstance(before, int) or after < before):
            span = (
                f"{describe_duration(before) if isinstance(before, int) else 'none'} -> "
                f"{describe_duration(after)}"
            )
            yield Consequence(f"{kind} '{name}', {key} {span}: {text}", is_dangerous=True)

    return rule


def _shorter_length_rule(key: str) -> LimitRule:
    def rule(name: str, was: DefinitionsEntry, now: DefinitionsEntry) -> Iterator[Consequence]:
        before, after = was.get(key), now.get(key)
        if not isinstance(after, int) or (isinstance(before, int) and after >= before):
            return
        change = f"Policy '{name}', {key} {_format_number(before)} -> {_format_number(after)}"
        # drop-head is RabbitMQ's default.
        if str(now.get("overflow", "drop-head")).startswith("reject-publish"):
            yield Consequence(f"{change}: publishers are rejected earlier.")
        else:
            yield Consequence(
                f"{change}: messages beyond this limit are dropped at once, the oldest first.",
                is_dangerous=True,
            )

    return rule


def _warn_of_drop_head(
    name: str, was: DefinitionsEntry, now: DefinitionsEntry
) -> Iterator[Consequence]:
    limited = any(key in now for key in ("max-length", "max-length-bytes"))
    refused = str(was.get("overflow", "drop-head")).startswith("reject-publish")
    if limited and refused and str(now.get("overflow", "drop-head")) == "drop-head":
        yield Consequence(
            f"Policy '{name}', overflow {was['overflow']} -> drop-head: a full queue drops its "
            "oldest messages, instead of rejecting new ones.",
            is_dangerous=True,
        )


def _warn_of_lost_dead_letters(
    name: str, was: DefinitionsEntry, now: DefinitionsEntry
) -> Iterator[Consequence]:
    if "dead-letter-exchange" in was and "dead-letter-exchange" not in now:
        yield Consequence(
            f"Policy '{name}', dead-letter-exchange {was['dead-letter-exchange']} -> none: "
            "messages that are rejected, expired or dropped are lost.",
            is_dangerous=True,
        )


def _warn_of_lower_delivery_limit(
    name: str, was: DefinitionsEntry, now: DefinitionsEntry
) -> Iterator[Consequence]:
    if not now:
        return  # the default policy takes over, or nothing consumes the queue of a removed link
    # Without the key, RabbitMQ's default applies (quorum queues guide, "Repeated Requeues").
    before, after = (int(side.get("delivery-limit", 20)) if side else -1 for side in (was, now))
    if "delivery-limit" not in now and "delivery-limit" not in was:
        return
    unlimited = 2**31
    if (after if after >= 0 else unlimited) < (before if before >= 0 else unlimited):
        outcome = "dead-lettered" if "dead-letter-exchange" in now else "dropped"
        yield Consequence(
            f"Policy '{name}', delivery-limit {before} -> {after}: a message that is returned more "
            f"often is {outcome}.",
            is_dangerous=outcome == "dropped",
        )


_LIMITS: Mapping[str, LimitRule] = {
    "message-ttl": shorter_time_rule(
        "message-ttl", "messages of that age expire at once, including waiting ones."
    ),
    "expires": shorter_time_rule(
        "expires", "a queue without consumers is deleted after that time, with all messages."
    ),
    "max-length": _shorter_length_rule("max-length"),
    "max-length-bytes": _shorter_length_rule("max-length-bytes"),
    "overflow": _warn_of_drop_head,
    "dead-letter-exchange": _warn_of_lost_dead_letters,
    "delivery-limit": _warn_of_lower_delivery_limit,
}


def _format_number(value: Any) -> str:
    return f"{value:,}" if isinstance(value, int) else "none"
