"""The lines that `up` prints while it waits for an object: with the region, and only when there is news."""

from __future__ import annotations

from typing import Any

from warren.clients.objects import ObjectRef
from warren.clients.pods import is_normal_start
from warren.plan.lost import CLOUD_TYPE_PREFIX
from warren.project.progress import Progress

_COMPONENT_LABEL = "app.kubernetes.io/component"
_POD_NAMES = {"broker": "broker", "names": "name server"}
"""What one pod of a workload is called, by the workload's component label."""

_JOB_ACTIVITIES = {
    "topology": "declaring vhosts, users, queues and links",
    "rollout": "waiting for the brokers",
    "image-check": "checking the brokers' image",
    "certificate-check": "checking the brokers' certificate",
}
"""What a Job does, by its component label."""


def prefix_with_region(provider: str, progress: Progress) -> Progress:
    """Returns a `Progress` that begins each line with the region of the provider with this URN.

    A provider that a program has made itself belongs to no region, and its lines stay as they are.
    """
    if CLOUD_TYPE_PREFIX not in provider:
        return progress
    region = provider.rpartition("::")[2]
    return lambda text: progress(f"{region}: {text}")


class WaitReport:
    """Prints how far one object is, whenever that has changed for the reader."""

    def __init__(self, ref: ObjectRef, progress: Progress) -> None:
        self._ref = ref
        self._progress = progress
        self._last_line = ""
        self._troubles: set[str] = set()

    def report_pending(self, body: dict[str, Any], reason: str, trouble: str) -> None:
        """Prints the state of an object that is not ready.

        Args:
            reason: what the object waits for, in Kubernetes' terms.
            trouble: why its first unready pod is not ready; "" if there is no such pod.
        """
        self._print_if_changed(_describe_object(self._ref, body, reason))
        # A pod that crashes alternates between states, so each trouble is printed once.
        if trouble and not is_normal_start(trouble) and trouble not in self._troubles:
            self._troubles.add(trouble)
            self._progress(f"pod {trouble}")

    def report_ready(self, body: dict[str, Any]) -> None:
        """Prints the last count of a workload whose earlier counts were printed."""
        if self._last_line and body["kind"] in ("StatefulSet", "Deployment"):
            self._print_if_changed(_count_pods(self._ref, body))

    def _print_if_changed(self, line: str) -> None:
        if line and line != self._last_line:
            self._last_line = line
            self._progress(line)


def is_generation_observed(body: dict[str, Any]) -> bool:
    """Returns whether a workload's status describes its present spec."""
    observed = (body.get("status") or {}).get("observedGeneration", 0)
    return observed >= body["metadata"].get("generation", 0)


def _describe_object(ref: ObjectRef, body: dict[str, Any], reason: str) -> str:
    """Returns the line for an object that is not ready; "" while its status is out of date."""
    if body["kind"] in ("StatefulSet", "Deployment"):
        return _count_pods(ref, body) if is_generation_observed(body) else ""
    if body["kind"] == "Job":
        return _JOB_ACTIVITIES.get(_read_component(body), f"waiting for {ref} to complete")
    if body["kind"] == "Service":
        return f"waiting for the address of the load balancer {ref.name}"
    return f"{ref}: {reason}"


def _count_pods(ref: ObjectRef, body: dict[str, Any]) -> str:
    status = body.get("status") or {}
    wanted = (body.get("spec") or {}).get("replicas", 1)
    ready, updated = status.get("readyReplicas", 0), status.get("updatedReplicas", 0)
    name = _POD_NAMES.get(_read_component(body), f"{ref.name} pod")
    pods = f"{wanted} {name}{'' if wanted == 1 else 's'}"
    has_old_pods = updated < status.get("replicas", 0)
    if has_old_pods and updated < wanted:
        return f"{updated} of {pods} updated, {ready} ready"
    return f"{min(ready, wanted)} of {pods} ready"


def _read_component(body: dict[str, Any]) -> str:
    return (body["metadata"].get("labels") or {}).get(_COMPONENT_LABEL, "")
