"""Finds what a region has less of than it declares: members of queues, volumes, and monitoring."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any
from urllib.parse import quote

from warren.clients.kubernetes import ApiError, Cluster
from warren.clients.reasons import UnansweredError
from warren.components.shared.quantities import parse_quantity
from warren.observe.status.status_model import RegionStatus
from warren.project.listing import join_first
from warren.project.suggestions import suggest_command, suggest_kubectl, suggest_repair
from warren.values import value_at

USUAL_MEMBERS = 3
"""A queue that asks for no number should have this many, if there are as many brokers."""

QUEUES = "/api/queues?disable_stats=true"
"""The management API's list with each queue's members."""

_SERVERS = {"warren-prometheus": "Prometheus", "warren-alertmanager": "Alertmanager"}


def add_shortages(
    name: str, region: RegionStatus, cluster: Cluster, namespace: str, brokers: Mapping[str, Any]
) -> None:
    """Adds the problems to a region's status, as those that waiting does not solve."""
    if region.short_queues:
        region.add_lasting_problem(
            f"{join_first(region.short_queues)}. To add members: {suggest_repair()}"
        )
    is_whole = region.nodes_ready >= region.nodes_wanted
    mounts = () if is_whole else describe_failed_mounts(name, cluster, namespace)
    for text in (*describe_small_volumes(cluster, namespace, brokers), *mounts):
        region.add_lasting_problem(text)
    region.notes = [*region.notes, *describe_stopped_monitoring(cluster, namespace)]


def list_short_queues(queues: Sequence[Mapping[str, Any]], brokers: int) -> Iterator[str]:
    """Yields the quorum queues and streams that lack members, running or not."""
    for queue in queues:
        key = (
            "initial-cluster-size" if queue.get("type") == "stream" else "quorum-initial-group-size"
        )
        asked = value_at(queue, "arguments", f"x-{key}") or value_at(
            queue, "effective_policy_definition", key
        )
        count = len(queue.get("members") or ())
        wanted = min(
            brokers, asked if isinstance(asked, int) and asked else max(USUAL_MEMBERS, count | 1)
        )
        if 0 < count < wanted:
            yield f"{queue['vhost']}/{queue['name']} has {count} of {wanted} members"


def describe_small_volumes(
    cluster: Cluster, namespace: str, brokers: Mapping[str, Any]
) -> Iterator[str]:
    """Yields the volumes that are smaller than their StatefulSet declares."""
    if not (declared := value_at(brokers, "metadata", "annotations", "warren.dev/storage")):
        return
    size = declared.partition(",")[0]
    used = {f"data-rabbitmq-{number}" for number in range(brokers["spec"]["replicas"])}
    small = [
        f"{claim['metadata']['name']} has {capacity}"
        for claim in list_objects(cluster, namespace, "persistentvolumeclaims")
        if claim["metadata"]["name"] in used
        and (capacity := value_at(claim, "status", "capacity", "storage"))
        and parse_quantity(capacity) < parse_quantity(size)
    ]
    if small:
        yield (
            f"volumes are smaller than the declared {size}: {', '.join(small)}. If "
            f"`{suggest_command('warren up')}` leaves them so, see "
            f"`{suggest_command('warren docs maintenance')}`"
        )


def describe_failed_mounts(region: str, cluster: Cluster, namespace: str) -> Iterator[str]:
    """Yields the brokers that are not ready, and whose pods report that their volume does not mount."""
    for pod in list_unready_pods(cluster, namespace, "component=broker"):
        name, uid = pod["metadata"]["name"], pod["metadata"].get("uid")
        claims = list_objects(
            cluster, namespace, f"persistentvolumeclaims?fieldSelector=metadata.name%3Ddata-{name}"
        )
        volume = value_at(next(iter(claims), None), "spec", "volumeName")
        failures = [
            event["message"]
            for event in list_objects(
                cluster, namespace, f"events?fieldSelector=involvedObject.uid%3D{uid}"
            )
            if event.get("reason") in ("FailedMount", "FailedAttachVolume")
            and volume
            and volume in event["message"]
        ]
        is_running = any(
            "running" in one["state"] for one in pod["status"].get("containerStatuses", ())
        )
        if failures and not is_running:
            yield (
                f"the volume data-{name} of {name} does not mount ({failures[-1][:200]}). If its disk is "
                f"lost for good: {suggest_command(f'warren forget --region {region} {name}')}"
            )


def describe_stopped_monitoring(cluster: Cluster, namespace: str) -> Iterator[str]:
    for pod in list_unready_pods(cluster, namespace, "component=monitoring"):
        if server := _SERVERS.get((name := pod["metadata"]["name"]).rpartition("-")[0]):
            yield (
                f"its {server} is not ready, so alerts may not arrive: "
                f"{suggest_kubectl(cluster, namespace, f'describe pod {name}')}"
            )


def list_unready_pods(cluster: Cluster, namespace: str, label: str) -> list[Mapping[str, Any]]:
    selector = quote(f"app.kubernetes.io/{label}")
    return [
        pod
        for pod in list_objects(cluster, namespace, f"pods?labelSelector={selector}")
        if not any(
            (one["type"], one["status"]) == ("Ready", "True")
            for one in pod["status"].get("conditions", ())
        )
    ]


def list_objects(cluster: Cluster, namespace: str, path: str) -> Sequence[Mapping[str, Any]]:
    """Returns none if they can't be listed: operators have needed no right to claims and events."""
    try:
        return cluster.request("GET", f"/api/v1/namespaces/{namespace}/{path}").get("items") or ()
    except ApiError, UnansweredError:
        return ()
