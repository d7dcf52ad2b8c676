"""Finds the policy that stands for an added or removed one in the other version of a document."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from warren.components.settings.rabbitmq.arguments import QUEUE_TYPES_BY_APPLY_TO
from warren.components.settings.rabbitmq.document_policies import (
    OWN_POLICY,
    read_policy,
    read_queue_type,
)
from warren.components.settings.rabbitmq.policy_selection import (
    EXCHANGE,
    is_for_kind,
    is_read_by,
    list_unsupported_keys,
    select_policy,
)
from warren.components.settings.rabbitmq.safe_policies import name_origin

type _Entry = Mapping[str, Any]


def list_shared_policies(side: _Entry) -> list[_Entry]:
    """Returns the policies of a document's entries that are not for a single queue."""
    return [
        entry
        for key, entry in side.items()
        if key.startswith("policies[") and not entry["name"].startswith(OWN_POLICY)
    ]


def find_counterpart(policy: _Entry, side: _Entry, shared: list[_Entry]) -> _Entry:
    """Returns the policy that the objects of this one have on the other side; none if it is not known.

    A queue without a policy of its own has a shared one. And a declared policy may be deployed whole on one
    side, and as one for each queue type on the other.
    """
    others = {entry["name"]: entry for entry in shared if entry["vhost"] == policy["vhost"]}
    if policy["name"].startswith(OWN_POLICY):
        queue = side.get(f"queues[{policy['vhost']}/{policy['name'].removeprefix(OWN_POLICY)}]")
        policies = {name: read_policy(entry) for name, entry in others.items()}
        found = queue and select_policy(policies, read_queue_type(queue), queue["name"])
        return {**policy, "definition": others[found]["definition"]} if found else {}
    origin = name_origin(policy["name"])
    kinds = QUEUE_TYPES_BY_APPLY_TO.get(policy["apply-to"]) or (EXCHANGE,)
    relatives = [entry for name, entry in others.items() if name_origin(name) == origin]
    keys = {
        key: value
        for entry in relatives
        for key, value in entry["definition"].items()
        if any(
            is_for_kind(entry["apply-to"], kind)
            and is_read_by(key, kind)
            and not list_unsupported_keys(entry["definition"], kind)
            for kind in kinds
        )
    }
    return {**relatives[0], "definition": keys} if relatives else {}
