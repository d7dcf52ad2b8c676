"""Computes the values of `alerts/queues.yaml`."""

from __future__ import annotations

from collections.abc import Iterator

from warren.components.prometheus.model import RecordingRule, Rule
from warren.components.prometheus.scope import RegionScope
from warren.components.prometheus.templates import Values

_DEAD_LETTERS, _MAX_LENGTH = "warren:queue_of_dead_letters", "warren:queue_max_length"
_MEMBERS, _MEMBERS_WANTED = "warren:queue_members", "warren:queue_members_wanted"


def compute_queue_values(scope: RegionScope) -> Values:
    """Returns what the rules need to know about a region's declared queues."""
    return {
        "queue_settings": list(_record_declared_settings(scope)),
        "has_max_length": any(queue.max_length is not None for queue in scope.queues),
        "has_dead_letters": any(queue.dead_letters for queue in scope.queues),
        "has_several_members": scope.default_members > 1,
        "members_missing": _compare_members(scope, "<"),
        "members_without_majority": _compare_members(scope, "<=", " / 2"),
    }


def _record_declared_settings(scope: RegionScope) -> Iterator[Rule]:
    for queue in scope.queues:
        labels = {"vhost": queue.vhost, "queue": queue.name}
        if queue.dead_letters:
            yield RecordingRule(_DEAD_LETTERS, "vector(1)", labels)
        if queue.max_length is not None and queue.type != "stream":
            yield RecordingRule(_MAX_LENGTH, f"vector({queue.max_length})", labels)
        if queue.type == "quorum" and queue.members != scope.default_members:
            yield RecordingRule(_MEMBERS_WANTED, f"vector({queue.members})", labels)


def _compare_members(scope: RegionScope, operator: str, scale: str = "") -> str:
    """Returns a PromQL comparison of each quorum queue's running members with its declared number."""
    usual = f"{_MEMBERS} {operator} {scope.default_members}{scale}"
    if all(
        queue.type != "quorum" or queue.members == scope.default_members for queue in scope.queues
    ):
        return usual
    other = f"{_MEMBERS} {operator} on (vhost, queue) ({_MEMBERS_WANTED}{scale})"
    return f"({usual} unless on (vhost, queue) {_MEMBERS_WANTED}) or ({other})"
