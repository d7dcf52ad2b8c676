"""Converts a vhost's exported policies to settings that have the same effect in RabbitMQ 4.

Keys that RabbitMQ 4 does not have are dropped. Quorum queues have a default delivery limit there, so policies
are added that lift the limit for the queues that had none. Priorities are made unambiguous.

For example, the classic queue `orders` becomes a quorum queue, and the export has one policy:

    name               pattern  apply to       priority  definition
    ha                 ^orders  queues         0         ha-mode: all, max-length: 100

The settings then have three. Only the policy of the highest priority applies to a queue:

    no-delivery-limit  .*       quorum_queues  0         delivery-limit: -1
    ha                 ^orders  queues         1         max-length: 100
    ha (quorum)        ^orders  quorum_queues  2         max-length: 100, delivery-limit: -1
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from itertools import groupby
from typing import Any, TypedDict

from warren.components.settings.models.topology.permissions import LINK_OBJECT_EXAMPLES
from warren.components.settings.rabbitmq.arguments import POLICY_KEYS
from warren.components.settings.rabbitmq.patterns import (
    find_pattern_error,
    matches_pattern,
    validate_match_time,
)
from warren.components.settings.rabbitmq.policy_selection import list_unsupported_keys
from warren.components.settings.validation.model import Loc
from warren.setup.importing.notes import Notes
from warren.setup.importing.users import exclude_link_queues

NO_DELIVERY_LIMIT_POLICY = "no-delivery-limit"
"""Name of the policy for queues that no other policy matches."""

_MAX_PRIORITY = 99
"""The priorities of warren's own policies begin above this one."""

_APPLY_TO_CLASSIC = ("all", "queues", "classic_queues")

_OBSOLETE_KEYS = ("queue-mode", "queue-version", "queue-master-locator")
"""Keys that no longer change anything in RabbitMQ 4, where all queues are on disk."""

_Exported = Mapping[str, Any]
"""A policy or a runtime parameter, as RabbitMQ exports it."""


class _Policy(TypedDict):
    """A policy, as the stack file has it."""

    pattern: str
    apply_to: str
    priority: int
    definition: dict[str, Any]


@dataclass(frozen=True)
class _Queues:
    """The queues of a vhost.

    Attributes:
        names: the names of all queues.
        converted: the names of the quorum queues that had no default delivery limit.
        has_plugin: whether the classic queues that applications declare later become quorum queues.
    """

    names: Collection[str]
    converted: Collection[str]
    has_plugin: bool


def find_matching_names(pattern: str, names: Collection[str]) -> set[str]:
    """Returns the names that a pattern matches; none if the settings' rules will refuse it."""
    if find_pattern_error(pattern) is not None or any(
        validate_match_time((), pattern, tuple(names))
    ):
        return set()
    return {name for name in names if matches_pattern(pattern, name)}


def find_classic_policy_keys(
    policies: Sequence[_Exported], parameters: Sequence[_Exported], queues: Collection[str]
) -> dict[str, dict[str, Any]]:
    """Returns by queue the keys of the exported policy and operator policy that apply if it is classic."""
    user_keys = _find_classic_definitions(policies, queues)
    operator_keys = _find_classic_definitions(list_operator_policies(parameters), queues)
    return {
        queue: user_keys.get(queue, {}) | operator_keys.get(queue, {})
        for queue in user_keys | operator_keys
    }


def convert_policies(
    vhost_policies: Sequence[_Exported],
    parameters: Sequence[_Exported],
    converted: Collection[str],
    loc: Loc,
    queues: Collection[str],
    notes: Notes,
    *,
    has_plugin: bool,
) -> dict[str, Any]:
    """Returns a vhost's settings `policies` and `operator_policies`.

    Args:
        parameters: the vhost's runtime parameters, which include its operator policies.
        converted: names of the quorum queues that had no default delivery limit.
        loc: the vhost's path in the settings.
        queues: names of all queues of the vhost.
    """
    vhost_queues = _Queues(queues, converted, has_plugin)
    operator_policies = _convert_operator_policies(
        parameters, vhost_queues, (*loc, "operator_policies"), notes
    )
    policies = _convert_user_policies(vhost_policies, vhost_queues, (*loc, "policies"), notes)
    settings = {"policies": policies, "operator_policies": operator_policies}
    return {key: value for key, value in settings.items() if value}


def list_operator_policies(parameters: Sequence[_Exported]) -> list[_Exported]:
    """Returns the operator policies among runtime parameters, in the form of policies."""
    return [
        {**parameter["value"], "name": parameter["name"]}
        for parameter in parameters
        if parameter["component"] == "operator_policy"
    ]


def _sort_by_priority(policies: Iterable[_Exported]) -> list[_Exported]:
    return sorted(policies, key=lambda policy: policy.get("priority", 0))


def _read_policy(exported: _Exported) -> _Policy:
    return {
        "pattern": exported.get("pattern") or ".*",
        "apply_to": exported.get("apply-to") or "all",
        "priority": exported.get("priority", 0),
        "definition": dict(exported.get("definition") or {}),
    }


def _find_classic_definitions(
    policies: Sequence[_Exported], queues: Collection[str]
) -> dict[str, dict[str, Any]]:
    """Returns by queue the definition of the policy of the highest priority that applies if it is classic."""
    return {
        queue: policy["definition"]
        for policy in map(_read_policy, _sort_by_priority(policies))
        if policy["apply_to"] in _APPLY_TO_CLASSIC
        and not list_unsupported_keys(policy["definition"], "classic")
        for queue in find_matching_names(policy["pattern"], queues)
    }


def _convert_policy(exported: _Exported, loc: Loc, notes: Notes) -> _Policy:
    """Returns the policy without obsolete keys. If no key is left, the notes say that it is left out."""
    policy = _read_policy(exported)
    definition = policy["definition"]
    mirroring = [key for key in definition if key.startswith("ha-")]
    obsolete = [key for key in definition if key in mirroring or key in _OBSOLETE_KEYS]
    for key in obsolete:
        del definition[key]
    if not definition:
        if mirroring:
            reason = "RabbitMQ 4 has no mirrored queues; the queues are quorum queues instead"
        elif obsolete:
            reason = "it has only keys without an effect in RabbitMQ 4"
        else:
            reason = "RabbitMQ refuses a policy without keys"
        notes.add_omission(f"policy '{exported['name']}' in vhost '{loc[2]}'", reason)
    elif obsolete:
        notes.add_change(loc, f"without {', '.join(obsolete)}, which RabbitMQ 4 does not have")
    return policy


def _convert_operator_policies(
    parameters: Sequence[_Exported], queues: _Queues, loc: Loc, notes: Notes
) -> dict[str, _Policy]:
    policies: dict[str, _Policy] = {}
    for exported in list_operator_policies(parameters):
        policy_loc = (*loc, exported["name"])
        policy = _convert_policy(exported, policy_loc, notes)
        if not policy["definition"]:
            continue
        policies[exported["name"]] = policy
        if policy["apply_to"] == "classic_queues" and (queues.has_plugin or queues.converted):
            notes.add_change(
                policy_loc, "does not apply to the classic queues that become quorum queues"
            )
        if find_matching_names(policy["pattern"], LINK_OBJECT_EXAMPLES):
            policy["pattern"] = exclude_link_queues(policy["pattern"])
            notes.add_change(policy_loc, "a narrower pattern, without the queues of links")
    _renumber_priorities(policies, queues.names, loc, notes)
    return policies


def _convert_user_policies(
    vhost_policies: Sequence[_Exported], queues: _Queues, loc: Loc, notes: Notes
) -> dict[str, _Policy]:
    """Returns the policies, with those that lift the delivery limit of converted queues.

    Only one policy applies to a queue, so each policy that matches such a queue has to lift the limit.
    """
    policies: dict[str, _Policy] = {}
    for exported in _sort_by_priority(vhost_policies):
        name = exported["name"]
        policy = _convert_policy(exported, (*loc, name), notes)
        if policy["definition"]:
            policies[name] = policy
        elif policies:
            # The policy is left out. It has kept those of lower priority from its queues, and its copy
            # for quorum queues goes on doing so.
            notes.add_change(
                loc,
                f"policies of lower priority may now apply to exchanges and classic queues that '{name}' "
                "matched",
            )
        else:
            continue
        if "delivery-limit" in policy["definition"] or not _is_for_converted_queues(policy, queues):
            continue
        if policy["apply_to"] == "quorum_queues":
            policy["definition"]["delivery-limit"] = -1
        elif policy["apply_to"] in _APPLY_TO_CLASSIC:
            copy_name = name_quorum_copy(name)
            policies[copy_name] = _copy_for_quorum_queues(policy, (*loc, copy_name), notes)
    if queues.converted:
        policies = {NO_DELIVERY_LIMIT_POLICY: _build_catch_all_policy(policies), **policies}
        notes.add_change(
            loc,
            "added policies set delivery-limit -1 for quorum queues, which would otherwise drop or "
            "dead-letter a message after 20 redeliveries",
        )
    _renumber_priorities(policies, queues.names, loc, notes)
    return policies


def name_quorum_copy(policy: str) -> str:
    """Returns the name of a policy's copy for quorum queues."""
    return f"{policy} (quorum)"


def _is_for_converted_queues(policy: _Policy, queues: _Queues) -> bool:
    """Returns whether a policy matches a converted queue, or is for queues that the plugin will convert."""
    is_for_later_queues = (
        queues.has_plugin
        and policy["apply_to"] == "classic_queues"
        and not find_matching_names(policy["pattern"], queues.names)
    )
    return is_for_later_queues or bool(find_matching_names(policy["pattern"], queues.converted))


def _copy_for_quorum_queues(policy: _Policy, loc: Loc, notes: Notes) -> _Policy:
    """Returns a copy of a policy with the keys that quorum queues have, and without a delivery limit.

    The policy itself can't lift the limit: RabbitMQ does not apply a policy with `delivery-limit` to a
    classic queue at all (`rabbit_queue_type:is_policy_applicable`).
    """
    definition = {
        key: value
        for key, value in policy["definition"].items()
        if key.startswith("federation-")
        or (key in POLICY_KEYS and "quorum" in POLICY_KEYS[key].types)
    }
    if definition.get("overflow") == "reject-publish-dlx":
        # With that value, a quorum queue would drop its oldest messages.
        definition["overflow"] = "reject-publish"
        notes.add_change(loc, "reject-publish: quorum queues have no reject-publish-dlx")
    definition["delivery-limit"] = -1
    return {**policy, "apply_to": "quorum_queues", "definition": definition}


def _build_catch_all_policy(others: Mapping[str, _Policy]) -> _Policy:
    """Returns the policy that lifts the delivery limit of the quorum queues that no other one matches."""
    return {
        "pattern": ".*",
        "apply_to": "quorum_queues",
        "priority": min([0, *(policy["priority"] for policy in others.values())]),
        "definition": {"delivery-limit": -1},
    }


def _renumber_priorities(
    policies: Mapping[str, _Policy], queues: Collection[str], loc: Loc, notes: Notes
) -> None:
    """Renumbers the priorities from 0, if one is out of range or two policies tie for a queue."""
    priorities, has_tie = _assign_priorities(policies, queues)
    if has_tie or any(not 0 <= policy["priority"] <= _MAX_PRIORITY for policy in policies.values()):
        for name, policy in policies.items():
            policy["priority"] = min(priorities[name], _MAX_PRIORITY)
        notes.add_change(
            loc,
            "priorities are renumbered in the same order, below 100; of equal ones the later wins",
        )


def _assign_priorities(
    policies: Mapping[str, _Policy], queues: Collection[str]
) -> tuple[dict[str, int], bool]:
    """Returns the lowest priorities that keep the policies' order, and whether a tie had to be broken.

    Policies of equal priority stay equal unless they match the same queue. Then the later one wins. For
    example, if `a`, `b` and `c` have priority 5, `d` has 200, and only `a` and `c` match the same queue,
    then `a` and `b` get 0, `c` gets 1, and `d` gets 2.
    """

    def get_old_priority(name: str) -> int:
        return policies[name]["priority"]

    assigned: dict[str, int] = {}
    has_tie = False
    for _, group in groupby(sorted(policies, key=get_old_priority), get_old_priority):
        equals = list(group)
        lowest_free = max(assigned.values(), default=-1) + 1
        highest_by_queue: dict[str, int] = {}
        for name in equals:
            matched = _find_matching_queues(policies[name], queues)
            rivals = [highest_by_queue[queue] for queue in matched if queue in highest_by_queue]
            assigned[name] = max(rivals) + 1 if rivals else lowest_free
            highest_by_queue |= dict.fromkeys(matched, assigned[name])
            has_tie = has_tie or bool(rivals)
            if name == NO_DELIVERY_LIMIT_POLICY:
                # This first policy ties with each equal one, for queues that applications declare later.
                lowest_free, highest_by_queue = lowest_free + 1, {}
                has_tie = len(equals) > 1
    return assigned, has_tie


def _find_matching_queues(policy: _Policy, queues: Collection[str]) -> set[str]:
    if policy["apply_to"] == "exchanges":
        return set()
    return find_matching_names(policy["pattern"], queues)
