"""RabbitMQ's own health checks ("Monitoring", Health Checks), and what their answers mean. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from warren.clients.agent import parse_pod_name
from warren.components.settings.models.region import AMQPS_PORT
from warren.observe.health.findings import Check, Finding
from warren.project.listing import join_first
from warren.project.suggestions import name_setting, suggest_command

NOT_READY = "troubleshooting#a-broker-is-not-ready"

_ALARMS = {
    "memory": Check(
        "memory-alarm",
        "critical",
        lambda _: f"Let consumers catch up, or raise {name_setting('broker.resources.memory')}.",
        "alerts#memoryalarm",
    ),
    "disk space": Check(
        "disk-alarm",
        "critical",
        lambda _: (
            "Let consumers catch up, shorten the retention of streams, or raise "
            f"{name_setting('broker.storage')}."
        ),
        "alerts#diskalarm",
    ),
}

CHECKS = {
    "local-alarms": Check(
        "alarm",
        "critical",
        "Read the broker's log for the resource that it lacks.",
        "alerts#brokers",
    ),
    "is-in-service": Check(
        "in-service",
        "critical",
        "Wait if it is starting or stopping. If it was drained by hand, run `rabbitmq-upgrade revive` in it.",
        NOT_READY,
    ),
    f"port-listener/{AMQPS_PORT}": Check(
        "listener",
        "critical",
        "Read the broker's log for why it does not listen for AMQPS.",
        NOT_READY,
    ),
    "virtual-hosts": Check(
        "vhosts",
        "critical",
        "Read the broker's log, repair its volume, and run `rabbitmqctl restart_vhost -p VHOST` in it.",
        NOT_READY,
    ),
    "metadata-store/initialized/with-data": Check(
        "metadata-store",
        "critical",
        "Bring a majority of the brokers back.",
        "alerts#brokerswithoutmajority",
    ),
    "quorum-queues-without-elected-leaders/all-vhosts/": Check(
        "queue-leaders",
        "critical",
        "Bring back the brokers that have these queues' members, with their volumes.",
        "alerts#queuewithoutmajority",
    ),
    "node-is-quorum-critical": Check(
        "quorum-critical",
        "warning",
        "Do not restart these brokers. Bring missing ones back, or add members with `rabbitmq-queues grow`.",
        "alerts#queuemembermissing",
    ),
    "below-node-connection-limit": Check(
        "connection-limit",
        "critical",
        "Look for clients that leak connections. With fencing, the limit is 0 until the agent has applied "
        "the region's role.",
        "alerts#connectionsnearlimit",
    ),
    "certificate-expiration/7/days": Check(
        "certificate",
        "warning",
        lambda _: (
            f"Run `{suggest_command('warren renew')}`. `{suggest_command('warren status')}` checks all "
            "certificates, also those of links and CAs."
        ),
        "alerts#certificateexpiring",
    ),
}
"""By their path below /api/health/checks."""

SILENT = Check(
    "broker-answers",
    "critical",
    "Wait if it is starting. If it was drained by hand, run `rabbitmq-upgrade revive` in it. Otherwise read "
    "its log.",
    NOT_READY,
)
_APART = Check(
    "cluster",
    "critical",
    "Bring missing brokers back. If they run, check the network and the certificates between the nodes.",
    "alerts#brokersapart",
)


def list_failed_checks(pod: str, answers: Mapping[str, Any]) -> Iterator[Finding]:
    """Yields the findings in a broker's answers, by the keys of `CHECKS`; None for a check that it lacks."""
    for name, answer in answers.items():
        if answer is None or answer.get("status") == "ok":
            continue
        for resource in (alarm["resource"] for alarm in answer.get("alarms") or ()):
            text = f"a {resource} alarm blocks all publishers of the region"
            yield Finding(_ALARMS.get(resource, CHECKS[name]), pod, text)
        if not answer.get("alarms"):
            yield Finding(
                CHECKS[name], pod, f"{answer.get('reason', 'failed')}{_describe_answer(answer)}"
            )


def _describe_answer(answer: Mapping[str, Any]) -> str:
    queues = [item.get("readable_name") or item["name"] for item in answer.get("queues") or ()]
    dates = {
        item["certfile_expires_on"][0]
        for item in answer.get("expired") or ()
        if item.get("certfile_expires_on")
    }
    names = sorted(map(str, [*queues, *dates, *(answer.get("virtual-hosts") or ())]))
    return f": {join_first(names)}" if names else ""


def check_membership(
    pod: str, nodes: Sequence[Mapping[str, Any]], pods: Sequence[str]
) -> Iterator[Finding]:
    """Yields a finding if a broker's `/api/nodes` has a member that is down, or lacks one of the broker
    `pods`."""
    running = {parse_pod_name(node["name"]): node.get("running") for node in nodes}
    missing = {name for name in (*running, *pods) if not running.get(name)}
    missing |= {parse_pod_name(name) for node in nodes for name in node.get("partitions") or ()}
    if others := sorted(missing - {pod}):
        yield Finding(_APART, pod, f"not connected to {', '.join(others)}")
