"""The policies of a definitions document, and what they put into effect."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Any

from warren.components.settings.rabbitmq.policy_selection import (
    EXCHANGE,
    Keys,
    Policies,
    merge_arguments,
    merge_operator_policy,
    select_definition,
)

OWN_POLICY = "warren.queue."
"""Begins the name of the policy that has one queue's settings. The queue's name follows."""

DEFAULT_PRIORITY = -101
"""Priority of the policy for the quorum queues to which no other one applies. Anybody's policy may take its
place, so it promises nothing."""

_Object = Mapping[str, Any]


@dataclass(frozen=True)
class DocumentPolicy:
    """A policy or an operator policy of a document."""

    pattern: str
    apply_to: str
    priority: int
    definition: Keys


def read_policy(item: _Object) -> DocumentPolicy:
    """Returns a document's policy, or the value of an operator policy, with RabbitMQ's defaults."""
    return DocumentPolicy(
        item.get("pattern") or ".*",
        item.get("apply-to") or "all",
        item.get("priority", 0),
        item.get("definition") or {},
    )


def read_queue_type(queue: _Object) -> str:
    """Returns the type of a queue that is declared or exported."""
    arguments: Keys = queue.get("arguments") or {}
    return arguments.get("x-queue-type") or queue.get("type") or "classic"


@dataclass
class VhostPolicies:
    """The policies of one vhost, by name.

    Attributes:
        own: those for a single queue. A vhost may have a thousand, so their patterns are not tried on others.
        shared: all other policies.
        own_operator, operator: the same of operator policies.
    """

    own: dict[str, DocumentPolicy] = field(default_factory=dict[str, DocumentPolicy])
    shared: dict[str, DocumentPolicy] = field(default_factory=dict[str, DocumentPolicy])
    own_operator: dict[str, DocumentPolicy] = field(default_factory=dict[str, DocumentPolicy])
    operator: dict[str, DocumentPolicy] = field(default_factory=dict[str, DocumentPolicy])

    def is_part_of(self, other: VhostPolicies) -> bool:
        """Returns whether the other vhost has each of these policies, unchanged."""
        pairs = (
            (self.own, other.own),
            (self.shared, other.shared),
            (self.own_operator, other.own_operator),
            (self.operator, other.operator),
        )
        return all(
            theirs.get(name) == policy for ours, theirs in pairs for name, policy in ours.items()
        )

    def list_candidates(self, kind: str, name: str) -> Policies:
        """Returns the policies, but not the operator policies, that may apply to an object."""
        return _add_own_policy(self.shared, self.own, kind, name)

    def list_operator_candidates(self, kind: str, name: str) -> Policies:
        return _add_own_policy(self.operator, self.own_operator, kind, name)

    def compute_definition(self, kind: str, name: str) -> dict[str, Any]:
        """Returns the keys of the policy and the operator policy that apply to an object."""
        return merge_operator_policy(
            select_definition(self.list_candidates(kind, name), kind, name),
            select_definition(self.list_operator_candidates(kind, name), kind, name),
        )

    def compute_promise(self, kind: str, name: str) -> dict[str, Any]:
        """Returns the same without the default policy, and with a queue's own even if RabbitMQ skips it."""
        own = None if kind == EXCHANGE else self.own.get(f"{OWN_POLICY}{name}")
        shared = {key: one for key, one in self.shared.items() if one.priority != DEFAULT_PRIORITY}
        keys = own.definition if own else select_definition(shared, kind, name)
        return merge_operator_policy(
            keys, select_definition(self.list_operator_candidates(kind, name), kind, name)
        )

    def compute_settings(self, queue: _Object) -> dict[str, Any]:
        """Returns the values in effect on a document's queue."""
        kind = read_queue_type(queue)
        definition = self.compute_definition(kind, queue["name"])
        return merge_arguments(kind, definition, queue.get("arguments") or {})


def _add_own_policy(shared: Policies, own: Policies, kind: str, name: str) -> Policies:
    key = f"{OWN_POLICY}{name}"
    return shared if kind == EXCHANGE or key not in own else {**shared, key: own[key]}


def index_policies(documents: Iterable[_Object]) -> Mapping[str, VhostPolicies]:
    """Returns the policies of a cluster's documents by vhost. Any other vhost has none."""
    index = defaultdict[str, VhostPolicies](VhostPolicies)
    for document in documents:
        for item in document.get("policies") or ():
            policies = index[item["vhost"]]
            section = policies.own if item["name"].startswith(OWN_POLICY) else policies.shared
            section[item["name"]] = read_policy(item)
        for item in document.get("parameters") or ():
            if item["component"] == "operator_policy":
                policies = index[item["vhost"]]
                is_own = item["name"].startswith(OWN_POLICY)
                section = policies.own_operator if is_own else policies.operator
                section[item["name"]] = read_policy(item["value"])
    return index
