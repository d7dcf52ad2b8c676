"""Prometheus rules about queues.

The metrics come from rabbitmq_prometheus' /metrics/detailed (`queue_coarse_metrics` and related
families), and the messages' ages from the agent.
"""

from __future__ import annotations

from collections.abc import Iterator

from warren.components.prometheus.alerts import build_alert
from warren.components.prometheus.model import RecordingRule, Rule, RuleGroup
from warren.components.prometheus.scope import RegionScope
from warren.components.settings.values import duration_seconds
from warren.components.shared.names.prometheus import AGENT_JOB, QUEUES_JOB

_READY, _UNSETTLED = "warren:queue_messages_ready", "warren:queue_messages_unacknowledged"
_AGE, _MEMBERS = "warren:queue_oldest_message_age_seconds", "warren:queue_members"
_DEAD_LETTERS, _MAX_LENGTH = "warren:queue_of_dead_letters", "warren:queue_max_length"
_MEMBERS_WANTED = "warren:queue_members_wanted"


def build_queue_rules(scope: RegionScope) -> RuleGroup:
    """Returns the rules about the length of queues, the age of their messages, and their members."""
    return RuleGroup(
        "warren-queues",
        [
            *_record_queue_metrics(),
            *_record_declared_settings(scope),
            *_build_depth_alerts(scope),
            *_build_member_alerts(scope),
        ],
    )


def _queue_info_metric(kind: str) -> str:
    return f'rabbitmq_detailed_queue_info{{job="{QUEUES_JOB}",queue_type="{kind}"}}'


def _record_queue_metrics() -> Iterator[Rule]:
    """Records each queue's length, age and members. Streams have no length here, since they keep consumed
    messages.
    """
    for name, metric in (
        (_READY, "rabbitmq_detailed_queue_messages_ready"),
        (_UNSETTLED, "rabbitmq_detailed_queue_messages_unacked"),
    ):
        yield RecordingRule(
            name,
            f'max by (vhost, queue) ({metric}{{job="{QUEUES_JOB}"}}) '
            f"unless on (vhost, queue) {_queue_info_metric('rabbit_stream_queue')}",
        )
    yield RecordingRule(
        _AGE,
        f'max by (vhost, queue) (warren_queue_oldest_message_age_seconds{{job="{AGENT_JOB}"}})',
    )
    # RabbitMQ counts a member whose process has ended as long as its broker runs; the agent does not.
    listed = f"count by (vhost, queue) ({_queue_info_metric('rabbit_quorum_queue')})"
    running = f'max by (vhost, queue) (warren_queue_members_running{{job="{AGENT_JOB}"}})'
    yield RecordingRule(_MEMBERS, f"({running} < {listed}) or {listed}")


def _record_declared_settings(scope: RegionScope) -> Iterator[Rule]:
    for queue in scope.queues:
        labels = {"vhost": queue.vhost, "queue": queue.name}
        if queue.dead_letters:
            yield RecordingRule(_DEAD_LETTERS, "vector(1)", labels)
        if queue.max_length is not None and queue.type != "stream":
            yield RecordingRule(_MAX_LENGTH, f"vector({queue.max_length})", labels)
        if queue.type == "quorum" and queue.members != scope.default_members:
            yield RecordingRule(_MEMBERS_WANTED, f"vector({queue.members})", labels)


def _build_depth_alerts(scope: RegionScope) -> Iterator[Rule]:
    limits = scope.thresholds
    yield build_alert("QueueDeep", QUEUE_READY=limits.queue_ready)
    yield build_alert("QueueUnacknowledged", QUEUE_UNACKNOWLEDGED=limits.queue_unacknowledged)
    yield build_alert("QueueOld", QUEUE_AGE=duration_seconds(limits.queue_age))
    if any(queue.max_length is not None for queue in scope.queues):
        yield build_alert("QueueFilling", QUEUE_FILLING=limits.queue_filling)
    if any(queue.dead_letters for queue in scope.queues):
        yield build_alert("DeadLetters")


def _build_member_alerts(scope: RegionScope) -> Iterator[Rule]:
    if scope.default_members < 2:
        return
    sized = any(
        queue.type == "quorum" and queue.members != scope.default_members for queue in scope.queues
    )

    def compare_members(operator: str, scale: str = "") -> str:
        usual = f"{_MEMBERS} {operator} {scope.default_members}{scale}"
        if not sized:
            return usual
        other = f"{_MEMBERS} {operator} on (vhost, queue) ({_MEMBERS_WANTED}{scale})"
        return f"({usual} unless on (vhost, queue) {_MEMBERS_WANTED}) or ({other})"

    yield build_alert("QueueMemberMissing", MEMBERS_MISSING=compare_members("<"))
    yield build_alert(
        "QueueWithoutMajority", MEMBERS_WITHOUT_MAJORITY=compare_members("<=", " / 2")
    )
