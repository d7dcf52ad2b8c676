"""Converts policies, without the keys that RabbitMQ 4 does not have."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from itertools import groupby
from typing import Any

from warren.components.settings.models.topology.permissions import LINK_OBJECT_EXAMPLES
from warren.components.settings.rabbitmq.arguments import POLICY_KEYS
from warren.components.settings.rabbitmq.patterns import (
    find_pattern_error,
    matches_pattern,
    validate_match_time,
)
from warren.components.settings.validation.model import Loc
from warren.importing.notes import Notes
from warren.importing.users import exclude_link_queues

Item = dict[str, Any]

_MAX_PRIORITY = 99

_APPLY_TO_CLASSIC = ("all", "queues", "classic_queues")

NO_DELIVERY_LIMIT_POLICY = "no-delivery-limit"
"""Name of the policy for queues that no other policy matches."""

_OBSOLETE_KEYS = ("queue-mode", "queue-version", "queue-master-locator")
"""Keys that no longer change anything in RabbitMQ 4, where all queues are on disk."""


def find_classic_policy_keys(
    policies: Sequence[Item], parameters: Sequence[Item], queues: Collection[str]
) -> dict[str, Item]:
    """Returns by queue the keys of the exported policy and operator policy that apply if it is classic."""
    operators = [item["value"] for item in parameters if item["component"] == "operator_policy"]
    own, imposed = (
        {
            name: item["definition"]
            for item in sorted(items, key=lambda item: item.get("priority", 0))
            if (item.get("apply-to") or "all") in _APPLY_TO_CLASSIC
            for name in find_matching_names(item["pattern"] or ".*", queues)
        }
        for items in (policies, operators)
    )
    return {name: own.get(name, {}) | imposed.get(name, {}) for name in own | imposed}


def convert_policies(
    vhost_policies: Sequence[Item],
    parameters: Sequence[Item],
    converted: Collection[str],
    loc: Loc,
    queues: Collection[str],
    notes: Notes,
    *,
    has_plugin: bool,
) -> Item:
    """Returns a vhost's settings `policies` and `operator_policies`.

    Args:
        parameters: the vhost's runtime parameters, which include its operator policies.
        converted: names of the quorum queues that had no default delivery limit.
        loc: the vhost's path in the settings.
        queues: names of all queues of the vhost.
    """
    operators: dict[str, Item] = {}
    for item in parameters:
        policy_loc = (*loc, "operator_policies", item["name"])
        if item["component"] == "operator_policy" and (
            policy := _convert_policy({**item["value"], "name": item["name"]}, policy_loc, notes)
        ):
            operators[item["name"]] = policy
            if policy["apply_to"] == "classic_queues" and (has_plugin or converted):
                notes.add_change(
                    policy_loc, "does not apply to the classic queues that become quorum queues"
                )
            if find_matching_names(policy["pattern"], LINK_OBJECT_EXAMPLES):
                policy["pattern"] = exclude_link_queues(policy["pattern"])
                notes.add_change(policy_loc, "a narrower pattern, without the queues of links")
    _renumber_priorities(operators, (), (*loc, "operator_policies"), notes)
    user_policies = _convert_policies_and_lift_delivery_limit(
        vhost_policies, converted, queues, (*loc, "policies"), notes, has_plugin=has_plugin
    )
    return {
        key: settings
        for key, settings in (("policies", user_policies), ("operator_policies", operators))
        if settings
    }


def _convert_policies_and_lift_delivery_limit(
    vhost_policies: Sequence[Item],
    converted: Collection[str],
    queues: Collection[str],
    loc: Loc,
    notes: Notes,
    *,
    has_plugin: bool,
) -> dict[str, Item]:
    """Converts policies, and adds those that keep converted queues from dropping a message after 20
    redeliveries.

    Only one policy applies to a queue, so each one that matches has to lift the limit. That takes a second
    policy, since RabbitMQ does not apply one with `delivery-limit` to a classic queue at all
    (`rabbit_queue_type:is_policy_applicable`).
    """
    settings: dict[str, Item] = {}
    for item in sorted(vhost_policies, key=lambda item: item.get("priority", 0)):
        name, pattern = item["name"], item["pattern"] or ".*"
        applied = item.get("apply-to") or "all"
        policy = _convert_policy(item, (*loc, name), notes)
        if policy is not None:
            settings[name] = policy
        elif not settings:
            continue
        else:
            notes.add_change(
                loc,
                f"policies of lower priority may now apply to exchanges and classic queues that '{name}' "
                "matched",
            )
        definition = policy["definition"] if policy else {}
        is_for_later_queues = (
            has_plugin and applied == "classic_queues" and not find_matching_names(pattern, queues)
        )
        if "delivery-limit" in definition or not (
            is_for_later_queues or find_matching_names(pattern, converted)
        ):
            continue
        if applied == "quorum_queues":
            definition["delivery-limit"] = -1
        elif applied in _APPLY_TO_CLASSIC:
            # Also for a policy with no key left: it kept those of lower priority from its queues.
            settings[f"{name} (quorum)"] = _no_delivery_limit_policy(
                pattern, item.get("priority", 0), definition
            )
            if definition.get("overflow") == "reject-publish-dlx":
                notes.add_change(
                    (*loc, f"{name} (quorum)"),
                    "reject-publish: quorum queues have no reject-publish-dlx",
                )
    if converted:
        lowest = min([0, *(policy["priority"] for policy in settings.values())])
        settings = {
            NO_DELIVERY_LIMIT_POLICY: _no_delivery_limit_policy(".*", lowest, {}),
            **settings,
        }
        notes.add_change(
            loc,
            "added policies set delivery-limit -1 for quorum queues, which would otherwise drop or "
            "dead-letter a message after 20 redeliveries",
        )
    _renumber_priorities(settings, queues, loc, notes)
    return settings


def _convert_policy(item: Item, loc: Loc, notes: Notes) -> Item | None:
    """Returns the policy's settings; None if nothing of it is left."""
    definition = dict(item.get("definition") or {})
    description = f"policy '{item.get('name')}' in vhost '{loc[2]}'"
    obsolete = [key for key in definition if key.startswith("ha-") or key in _OBSOLETE_KEYS]
    for key in obsolete:
        del definition[key]
    mirrored = any(key.startswith("ha-") for key in obsolete)
    if not definition:
        if obsolete:
            notes.add_omission(
                description,
                "RabbitMQ 4 has no mirrored queues; the queues are quorum queues instead"
                if mirrored
                else "it has only keys without an effect in RabbitMQ 4",
            )
        elif not item.get("definition"):
            notes.add_omission(description, "RabbitMQ refuses a policy without keys")
        return None
    if obsolete:
        notes.add_change(loc, f"without {', '.join(obsolete)}, which RabbitMQ 4 does not have")
    applied = item.get("apply-to") or "all"
    return {
        "pattern": item.get("pattern") or ".*",
        "apply_to": applied,
        "priority": item.get("priority", 0),
        "definition": definition,
    }


def _no_delivery_limit_policy(pattern: str, priority: int, definition: Item) -> Item:
    """Returns a policy for quorum queues without a delivery limit, with the keys of `definition` that they
    have."""
    keys = {
        key: value
        for key, value in definition.items()
        if key.startswith("federation-")
        or (key in POLICY_KEYS and "quorum" in POLICY_KEYS[key].types)
    }
    if keys.get("overflow") == "reject-publish-dlx":
        keys["overflow"] = (
            "reject-publish"  # A quorum queue would drop its oldest messages instead.
        )
    return {
        "pattern": pattern,
        "apply_to": "quorum_queues",
        "priority": priority,
        "definition": keys | {"delivery-limit": -1},
    }


def find_matching_names(pattern: str, names: Collection[str]) -> set[str]:
    """Returns the names that a pattern matches; none if the settings' rules will refuse it."""
    if find_pattern_error(pattern) is not None or any(
        validate_match_time((), pattern, tuple(names))
    ):
        return set()
    return {name for name in names if matches_pattern(pattern, name)}


def _renumber_priorities(
    settings: dict[str, Item], queues: Collection[str], loc: Loc, notes: Notes
) -> None:
    """Renumbers priorities in the same order, if they reach those of warren's own policies, or if two
    policies of one priority match the same queue. The later one then wins."""
    ranks: dict[str, int] = {}
    top, tied = -1, False
    ordered = sorted(settings, key=lambda name: settings[name]["priority"])
    for _, names in groupby(ordered, lambda name: settings[name]["priority"]):
        base = top + 1
        rank_by_queue: dict[str, int] = {}
        for name in names:
            policy = settings[name]
            matched = (
                ()
                if policy["apply_to"] == "exchanges"
                else find_matching_names(policy["pattern"], queues)
            )
            ranks[name] = max(
                (rank_by_queue[queue] + 1 for queue in matched if queue in rank_by_queue),
                default=base,
            )
            rank_by_queue |= dict.fromkeys(matched, ranks[name])
            top, tied = max(top, ranks[name]), tied or ranks[name] > base
            if name == NO_DELIVERY_LIMIT_POLICY:
                # Below all others, also for queues that applications declare later.
                base, rank_by_queue = base + 1, {}
                tied = sum(item["priority"] == policy["priority"] for item in settings.values()) > 1
    if tied or any(not 0 <= policy["priority"] <= _MAX_PRIORITY for policy in settings.values()):
        for name, policy in settings.items():
            policy["priority"] = min(ranks[name], _MAX_PRIORITY)
        notes.add_change(
            loc,
            "priorities are renumbered in the same order, below 100; of equal ones the later wins",
        )
