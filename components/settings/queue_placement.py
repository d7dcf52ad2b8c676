"""On which brokers new queues get their members and leaders."""

from __future__ import annotations

from components.settings.broker import Broker
from components.settings.region_scope import topology_in
from components.settings.topology import Topology

GROUP_SIZE = 3
"""Default number of members of a quorum queue (RabbitMQ, "Quorum Queues")."""


def has_classic_queues(topology: Topology, region: str) -> bool:
    """Whether a region's topology declares any."""
    return any(
        queue.type == "classic"
        for vhost in topology_in(topology, region).vhosts.values()
        for queue in vhost.queues.values()
    )


def leader_locator(broker: Broker, *, classic_queues: bool) -> str:
    """`queue_leader_locator`: the stack's, or `balanced` where that spreads messages and not only leaders.

    `up` declares queues through one broker, which has them all with RabbitMQ's `client-local`. If each broker
    has a replica of each queue anyway, that needs less CPU (docs/benchmarks.md, Tuning).
    """
    spread = classic_queues or broker.most_replicas > GROUP_SIZE
    return broker.configuration.queue_leader_locator or ("balanced" if spread else "client-local")
