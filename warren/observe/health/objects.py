"""Checks of the Kubernetes objects in the brokers' namespace, and of their nodes. Pure."""

from __future__ import annotations

import datetime
from collections.abc import Iterator, Mapping, Sequence

from warren.components.shared.json_types import JsonMapping
from warren.observe.health.brokers import NOT_READY
from warren.observe.health.findings import Check, Finding
from warren.project.suggestions import name_setting, suggest_command

Failed = Iterator[tuple[Check, str]]

RECENT_SECONDS = 3600
"""For so long a container's crash is a finding."""

_PAGE = "troubleshooting#health-checks"
_MISSING = Check(
    "missing",
    "critical",
    lambda _: f"Run `{suggest_command('warren up')}` to create it again.",
    _PAGE,
)
_REPLICAS = Check(
    "replicas",
    "warning",
    lambda kubectl: (
        f"Repair its pods; `{kubectl} get events` shows why any is missing. "
        f"If scaled by hand, run `{suggest_command('warren up')}`."
    ),
    NOT_READY,
)
_ROLLOUT = Check(
    "rollout", "warning", "Wait. If it does not go on, repair the pod that is not ready.", NOT_READY
)
_SCHEDULED = Check(
    "scheduling",
    "warning",
    lambda _: f"Add nodes, or relax {name_setting('broker.placement')}.",
    NOT_READY,
)
_IMAGE = Check(
    "image",
    "warning",
    lambda _: (
        f"Check the image's name, the registry and {name_setting('broker.image_pull_secrets')}."
    ),
    NOT_READY,
)
_READY = Check("container", "warning", "Wait if it is starting. Otherwise read its log.", NOT_READY)
_CRASHED = Check(
    "crash",
    "warning",
    "Read its log with --previous. For OOMKilled, raise its resources.memory.",
    NOT_READY,
)
_VOLUME = Check(
    "volume",
    "warning",
    lambda kubectl: (
        f"Check the storage class and its driver: `{kubectl} describe pvc` has their events."
    ),
    _PAGE,
)
_ADDRESS = Check(
    "load-balancer",
    "critical",
    lambda kubectl: (
        "Check the load balancer controller and the cloud's quotas: "
        f"`{kubectl} describe service` has their events."
    ),
    _PAGE,
)
_ENDPOINTS = Check(
    "endpoints",
    "critical",
    lambda _: (
        f"Repair its pods. If they are ready, run `{suggest_command('warren up')}` to restore its selector."
    ),
    _PAGE,
)
_BUDGET = Check("disruption-budget", "warning", "Repair its pods before you drain a node.", _PAGE)
_JOB = Check(
    "job",
    "warning",
    lambda _: (
        f"Read its log, repair the cause, and run `{suggest_command('warren up')}`. "
        "Delete a Job that a later one has replaced."
    ),
    "troubleshooting#the-topology-job",
)
_NODE = Check("node", "warning", "Repair or replace the node; drain one node at a time.", _PAGE)

_NEEDED = {
    "StatefulSet": ("rabbitmq",),
    "Service": ("rabbitmq", "rabbitmq-nodes", "rabbitmq-amqps"),
    "ConfigMap": ("rabbitmq-config",),
}


def check_objects(
    objects: Mapping[str, Sequence[JsonMapping]], replicas: int, now: float
) -> Iterator[Finding]:
    """Yields a finding for each object that is not healthy.

    Args:
        objects: by kind, without kinds that could not be read.
        replicas: declared number of brokers.
        now: seconds since the epoch.
    """
    checks = {
        "StatefulSet": lambda item: _check_workload(item, replicas),
        "Deployment": lambda item: _check_workload(item, 0),
        "Pod": lambda item: _check_pod(item, now),
        "Service": lambda item: _check_service(item, objects.get("EndpointSlice")),
        "PersistentVolumeClaim": _check_claim,
        "PodDisruptionBudget": _check_disruption_budget,
        "Job": _check_job,
        "Node": _check_node,
    }
    for kind, items in objects.items():
        named = {item["metadata"]["name"]: item for item in items}
        for name in _NEEDED.get(kind, ()):
            if name not in named:
                yield Finding(_MISSING, f"{kind} {name}", "does not exist")
        if kind in checks:
            for name, item in named.items():
                yield from (
                    Finding(check, f"{kind} {name}", text) for check, text in checks[kind](item)
                )


def _select_conditions(item: JsonMapping, status: str) -> dict[str, str]:
    """Returns the messages of the conditions with a status, by type."""
    return {
        found["type"]: found.get("message") or found.get("reason", "")
        for found in item["status"].get("conditions") or ()
        if found["status"] == status
    }


def _check_workload(item: JsonMapping, brokers: int) -> Failed:
    status, wanted = item["status"], item["spec"]["replicas"]
    if item["metadata"]["name"] == "rabbitmq":
        wanted = max(wanted, brokers)
    if (ready := status.get("readyReplicas", 0)) < wanted:
        yield _REPLICAS, f"{ready} of {wanted} pods are ready"
    elif (updated := status.get("updatedReplicas", 0)) < wanted:
        yield _ROLLOUT, f"{updated} of {wanted} pods have the current settings"


def _check_pod(item: JsonMapping, now: float) -> Failed:
    status = item["status"]
    if status["phase"] in ("Succeeded", "Failed"):
        return  # its Job or workload tells whether that matters
    if (why := _select_conditions(item, "False").get("PodScheduled")) is not None:
        yield _SCHEDULED, f"has no node: {why}"
    for container in (
        *status.get("initContainerStatuses", ()),
        *status.get("containerStatuses", ()),
    ):
        name, waiting = container["name"], container["state"].get("waiting", {}).get("reason", "")
        if not container["ready"] and waiting != "PodInitializing":
            text = f"container {name} is not ready{f' ({waiting})' if waiting else ''}"
            yield _IMAGE if "Image" in waiting else _READY, text
        last = container.get("lastState", {}).get("terminated", {})
        if (
            last.get("exitCode")
            and (at := last.get("finishedAt"))
            and now - datetime.datetime.fromisoformat(at).timestamp() < RECENT_SECONDS
        ):
            yield (
                _CRASHED,
                f"container {name} ended at {at}: {last.get('reason')}, code {last['exitCode']}",
            )


def _check_service(item: JsonMapping, slices: Sequence[JsonMapping] | None) -> Failed:
    if item["spec"]["type"] == "LoadBalancer" and not item["status"]["loadBalancer"].get("ingress"):
        yield _ADDRESS, "its load balancer has no address"
    ready = (
        endpoint["conditions"].get("ready", True)
        for part in slices or ()
        if part["metadata"].get("labels", {}).get("kubernetes.io/service-name")
        == item["metadata"]["name"]
        for endpoint in part.get("endpoints") or ()
    )
    if slices is not None and item["spec"].get("selector") and not any(ready):
        yield _ENDPOINTS, "has no ready endpoint"


def _check_claim(item: JsonMapping) -> Failed:
    if item["status"]["phase"] != "Bound":
        yield _VOLUME, f"is {item['status']['phase']}"
    for name in _select_conditions(item, "True"):
        if "Resiz" in name:
            yield _VOLUME, f"its expansion has not finished ({name})"


def _check_disruption_budget(item: JsonMapping) -> Failed:
    healthy, wanted = item["status"]["currentHealthy"], item["status"]["desiredHealthy"]
    if healthy < item["status"]["expectedPods"] and healthy <= wanted:
        yield _BUDGET, f"allows no eviction: {healthy} pods are healthy, and {wanted} must stay"


def _check_job(item: JsonMapping) -> Failed:
    if (why := _select_conditions(item, "True").get("Failed")) is not None:
        yield _JOB, f"failed: {why}"


def _check_node(item: JsonMapping) -> Failed:
    holding = _select_conditions(item, "True")
    if "Ready" not in holding:
        yield _NODE, "is not ready"
    for name in holding:
        if name.endswith("Pressure") or name == "NetworkUnavailable":
            yield _NODE, f"has {name}"
