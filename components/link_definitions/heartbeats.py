"""RabbitMQ definitions for heartbeats through exchange federation.

A link can report `running` and carry no messages, so the agents send a heartbeat through each one twice a
second: through a separate exchange, federated by the same upstream, into a separate queue. `Watch.beats`
tells the agents where to publish and consume them.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence

from warren.components.link_definitions.objects import define_federation_policy, define_queue
from warren.components.link_definitions.outbound_queues import define_queue_binding
from warren.components.settings.models.links.federation import HEARTBEAT_QUEUE
from warren.components.settings.rabbitmq.names import build_names_pattern
from warren.components.shared.json_types import Definition
from warren.components.topology.definitions import BACKLOG_PRIORITY, OWN_PRIORITY

EXCHANGE = "warren.heartbeat"
"""This exchange exists in both regions of a link. The settings refuse a declared one of this name."""

QUEUE = HEARTBEAT_QUEUE
"""This queue is in the downstream region. Its name differs from the exchange's, since the link's user may
read everything with that name."""

_MAX_LENGTH = 100
"""Heartbeats older than a minute are useless."""
_TTL_MS = 60_000


def define_exchanges(vhosts: Sequence[str]) -> list[Definition]:
    """Returns the exchange that heartbeats are published to, which is federated to its namesake."""
    return [
        {
            "vhost": vhost,
            "name": EXCHANGE,
            "type": "fanout",
            "durable": True,
            "auto_delete": False,
            "internal": False,
            "arguments": {},
        }
        for vhost in vhosts
    ]


def define_queues(vhosts: Sequence[str]) -> list[Definition]:
    """Returns the queue that receives heartbeats. It is replicated, or the loss of its node would look
    like a broken link.
    """
    return [define_queue(vhost, QUEUE, {"x-queue-type": "quorum"}) for vhost in vhosts]


def define_bindings(vhosts: Sequence[str]) -> list[Definition]:
    """Returns the binding of the heartbeat queue; the link creates the same binding upstream."""
    return [define_queue_binding(vhost, EXCHANGE, QUEUE, "", {}) for vhost in vhosts]


def define_upstream_sets(sources: Mapping[str, Sequence[str]]) -> list[Definition]:
    """Returns the upstream sets of heartbeats, which cross one link only and expire after a minute. The
    settings of a set override those of the upstream (`rabbit_federation_upstream.erl`,
    from_upstream_or_set).
    """
    return [
        {
            "vhost": vhost,
            "component": "federation-upstream-set",
            "name": EXCHANGE,
            "value": [
                {"upstream": source, "max-hops": 1, "message-ttl": _TTL_MS} for source in names
            ],
        }
        for vhost, names in sorted(sources.items())
    ]


def define_policies(vhosts: Sequence[str]) -> list[Definition]:
    """Returns the policies that federate the exchange, and limit the queue."""
    return [
        item
        for vhost in vhosts
        for item in (
            define_federation_policy(vhost, EXCHANGE, EXCHANGE),
            _define_limit_policy(vhost, QUEUE, build_names_pattern([QUEUE])),
        )
    ]


def define_backlog_policy(vhost: str, to: str, queue: str) -> Definition:
    """Returns the policy that limits waiting heartbeats in the upstream region."""
    policy = _define_limit_policy(vhost, f"{EXCHANGE}.{to}", f"^{re.escape(queue)}$")
    return {**policy, "priority": BACKLOG_PRIORITY}


def _define_limit_policy(vhost: str, name: str, pattern: str) -> Definition:
    return {
        "vhost": vhost,
        "name": name,
        "pattern": pattern,
        "apply-to": "queues",
        "priority": OWN_PRIORITY,
        "definition": {"max-length": _MAX_LENGTH, "message-ttl": _TTL_MS, "overflow": "drop-head"},
    }
