"""Finds a broker that has formed a cluster of its own.

rabbitmq-0 is the seed of peer discovery (`rabbit_peer_discovery_k8s`), so with an empty volume it joins
nobody. Its pod is ready, and it has nothing but the administrator.
"""

from __future__ import annotations

from collections.abc import Collection

from warren.clients.agent import parse_pod_name
from warren.clients.rabbitmq import Management
from warren.clients.stack.region import api_path
from warren.observe.status.drift import MEMORY
from warren.project.suggestions import suggest_command


def is_separated(administrator: Management, ready: Collection[str], wanted: int) -> bool:
    """Returns whether a broker's cluster is a minority, and lacks either a ready broker or the topology.

    A cluster that is being scaled out may be a minority too, but it has both.

    Args:
        administrator: the broker's management API.
        ready: names of the region's ready pods.
        wanted: the number of its brokers, without those that have never had a volume.
    """
    nodes = administrator.get("/api/nodes?columns=name") or ()
    members = {parse_pod_name(node["name"]) for node in nodes}
    if not members or len(members) * 2 > wanted:
        return False
    return not members.issuperset(ready) or not administrator.get(
        api_path("global-parameters", MEMORY)
    )


def describe_separated(region: str, broker: str) -> str:
    """Says what is wrong with such a broker, and the remedy."""
    return (
        f"{broker} has formed a cluster of its own, as it does with an empty volume, and clients that "
        "reach it fail. Keep the volumes of the other brokers. Once they run, join it to them: "
        f"{suggest_command(f'warren forget --region {region} {broker}')}"
    )
