"""Says why brokers have no node, volume or image, as the update's Job does (`warren_rollout_causes.erl`)."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Any

from warren.clients.kubernetes import Cluster
from warren.observe.status.capacity import list_objects, list_unready_pods
from warren.observe.status.status_model import RegionStatus
from warren.values import value_at

REMEDIES = {
    "Insufficient memory": "add a node, or lower `resources.memory`",
    "Insufficient cpu": "add a node, or lower `resources.cpu_request`",
    "pod anti-affinity": "add a node, lower `replicas`, or set `placement.host` to preferred",
    "topology spread": "add a node in another zone, or set `placement.zone` to preferred",
    "node affinity/selector": "add such a node, or correct `placement.node_selector`",
    "untolerated taint": "add a node, or add to `placement.tolerations`",
}
"""Words of the scheduler, each with its remedy."""


def describe_pending_brokers(cluster: Cluster, namespace: str) -> Iterator[str]:
    """Yields the cause and the remedy for each broker that waits for a volume or a node."""
    claims = _fetch_unbound_claims(cluster, namespace)
    for pod in list_unready_pods(cluster, namespace, "component=broker"):
        name = pod["metadata"]["name"]
        claim = claims.get(f"data-{name}")
        if claim and (failure := _find_claim_failure(cluster, namespace, claim)):
            yield f"{name} has no volume: {failure}; check `storage_class` and `storage`"
            continue
        for condition in pod["status"].get("conditions", ()):
            if condition.get("reason") == "Unschedulable":
                yield f"{name} fits no node: {_add_remedy(condition.get('message', ''))}"


def describe_failed_pulls(cluster: Cluster, namespace: str) -> Iterator[str]:
    """Yields the cause and the remedy if the Job that tries a new image can't pull that image."""
    pods = list_unready_pods(cluster, namespace, "component=image-check")
    for container in (item for pod in pods for item in pod["status"].get("containerStatuses", ())):
        waiting = container["state"].get("waiting", {})
        if "Image" in waiting.get("reason", ""):
            cause = waiting.get("message") or waiting["reason"]
            yield (
                f"the update waits for the image {container['image']} ({cause}); correct `image` or "
                "`image_pull_secrets`"
            )


def count_brokers_with_volumes(cluster: Cluster, namespace: str, region: RegionStatus) -> int:
    """Returns how many of a region's brokers may ever have run."""
    is_whole = region.nodes_ready >= region.nodes_wanted
    unbound = () if is_whole else _fetch_unbound_claims(cluster, namespace)
    return sum(f"data-rabbitmq-{number}" not in unbound for number in range(region.nodes_wanted))


def _add_remedy(message: str) -> str:
    cause = re.split(" no new claims to deallocate| preemption: ", message)[0].rstrip(". ")
    remedies = [remedy for words, remedy in REMEDIES.items() if words in cause]
    return "; ".join([cause, *remedies[:1]])


def _fetch_unbound_claims(cluster: Cluster, namespace: str) -> dict[str, Mapping[str, Any]]:
    return {
        claim["metadata"]["name"]: claim
        for claim in list_objects(cluster, namespace, "persistentvolumeclaims")
        if value_at(claim, "status", "phase") == "Pending"
    }


def _find_claim_failure(cluster: Cluster, namespace: str, claim: Mapping[str, Any]) -> str:
    path = f"events?fieldSelector=involvedObject.uid%3D{claim['metadata']['uid']}"
    failures = [
        (event.get("lastTimestamp") or "", event["message"])
        for event in list_objects(cluster, namespace, path)
        if event.get("reason") in ("ProvisioningFailed", "FailedBinding")
    ]
    return max(failures)[1] if failures else ""
