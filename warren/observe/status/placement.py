"""Where a region's brokers run: their nodes and zones.

Nodes and volumes are outside the namespace, so a user may lack the right to read them. The status then says
what the pods tell.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Literal

from warren.clients.kubernetes import ApiError, Cluster
from warren.clients.reasons import UnansweredError
from warren.clients.stack.region import list_broker_pods
from warren.project.suggestions import suggest_command

ZONE = "topology.kubernetes.io/zone"

NodeState = Literal["ready", "not ready", "deleted", "unknown"]


@dataclass(frozen=True)
class BrokerPlacement:
    """Where one broker is.

    Attributes:
        node: "" if its pod has no node.
        zone: that of its node, or else that of its volume; "" if unknown.
    """

    broker: str
    node: str
    zone: str
    node_state: NodeState = "unknown"

    @property
    def is_node_away(self) -> bool:
        return self.node_state in ("not ready", "deleted")

    def describe_node(self) -> str:
        return f"node {self.node}" + (f" in zone {self.zone}" if self.zone else "")


def fetch_placements(cluster: Cluster, namespace: str) -> list[BrokerPlacement]:
    """Returns the placement of each broker that has a pod; none if the pods cannot be listed."""
    try:
        return [_locate_pod(cluster, pod) for pod in list_broker_pods(cluster, namespace)]
    except ApiError, UnansweredError:
        return []


def _locate_pod(cluster: Cluster, pod: Mapping[str, Any]) -> BrokerPlacement:
    name = pod.get("spec", {}).get("nodeName", "")
    state, labels = _fetch_node(cluster, name) if name else ("unknown", {})
    # From Kubernetes 1.35 on, a pod has its node's zone as a label.
    zone = labels.get(ZONE) or pod["metadata"].get("labels", {}).get(ZONE, "")
    if not zone and (not name or state == "deleted"):
        zone = _fetch_volume_zone(cluster, pod)
    return BrokerPlacement(pod["metadata"]["name"], name, zone, state)


def _fetch_node(cluster: Cluster, name: str) -> tuple[NodeState, Mapping[str, str]]:
    """Returns a node's state and its labels."""
    try:
        node = cluster.request("GET", f"/api/v1/nodes/{name}")
    except ApiError as error:
        return "deleted" if error.status == 404 else "unknown", {}
    conditions = node.get("status", {}).get("conditions", ())
    is_ready = any(item["type"] == "Ready" and item["status"] == "True" for item in conditions)
    return "ready" if is_ready else "not ready", node["metadata"].get("labels", {})


def _fetch_volume_zone(cluster: Cluster, pod: Mapping[str, Any]) -> str:
    """Returns the one zone to which a broker's volume is bound; "" if there is none, or it is unknown."""
    namespace, name = pod["metadata"].get("namespace"), pod["metadata"]["name"]
    claims = f"/api/v1/namespaces/{namespace}/persistentvolumeclaims"
    try:
        bound = cluster.request("GET", f"{claims}/data-{name}")["spec"].get("volumeName")
        if not bound:
            return ""
        volume = cluster.request("GET", f"/api/v1/persistentvolumes/{bound}")
    except ApiError:
        return ""
    zones = {
        zone
        for term in volume["spec"]
        .get("nodeAffinity", {})
        .get("required", {})
        .get("nodeSelectorTerms", ())
        for item in term.get("matchExpressions", ())
        # Storage drivers have keys of their own, such as topology.gke.io/zone.
        if item["key"].endswith("/zone") and item["operator"] == "In"
        for zone in item["values"]
    }
    return zones.pop() if len(zones) == 1 else ""


def lacks_only_nodes(placements: Sequence[BrokerPlacement], ready: int, wanted: int) -> bool:
    """Returns whether a majority is ready, and the nodes of the other brokers are away. No command waits
    for those, since a zone may be away for hours."""
    return 0 < wanted - ready <= sum(item.is_node_away for item in placements) < wanted / 2


def describe_missing_brokers(
    placements: Sequence[BrokerPlacement], ready: int, wanted: int
) -> Iterator[str]:
    """Yields that brokers are not ready, and names each whose node is away, or whose volume waits for one."""
    if ready < wanted:
        yield f"{ready} of {wanted} brokers ready"
    for item in placements:
        if item.is_node_away:
            yield f"{item.broker} is on {item.describe_node()}, and that node is {item.node_state}"
        elif item.zone and not item.node:
            yield f"{item.broker} has no node: its volume needs one in zone {item.zone}"


def describe_zone_majority(
    cluster: Cluster, placements: Sequence[BrokerPlacement], wanted: int
) -> Iterator[str]:
    """Yields a note for each zone without which the region's brokers have no majority."""
    for zone in sorted({item.zone for item in placements if item.zone}):
        inside = [item for item in placements if item.zone == zone]
        if wanted >= 3 and 2 * len(inside) >= wanted and not _has_one_node(cluster, placements):
            yield (
                f"zone {zone} has {len(inside)} of {wanted} brokers "
                f"({', '.join(sorted(item.broker for item in inside))}), so queues stop if that zone "
                f"fails. To move a broker, see: {suggest_command('warren docs maintenance')}"
            )


def _has_one_node(cluster: Cluster, placements: Sequence[BrokerPlacement]) -> bool:
    """Returns whether the whole cluster is one node, on which nothing can be spread."""
    if len({item.node for item in placements}) > 1:
        return False
    try:
        return len(cluster.request("GET", "/api/v1/nodes?limit=2")["items"]) == 1
    except ApiError, UnansweredError:
        return False
