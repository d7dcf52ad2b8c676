"""Lists pods, reads their logs, and finds out from them why a workload is not ready."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any
from urllib.parse import urlencode

from warren.clients.kubernetes import ApiError, Cluster
from warren.clients.objects import ObjectRef
from warren.project.progress import Progress

_HOPELESS = {
    "ImagePullBackOff",
    "ErrImageNeverPull",
    "InvalidImageName",
    "CreateContainerConfigError",
    "CrashLoopBackOff",
    "Unschedulable",
}


def list_pods(cluster: Cluster, namespace: str, selector: str) -> list[dict[str, Any]]:
    """Returns the pods that match a label selector, which is given as in a URL."""
    path = f"/api/v1/namespaces/{namespace}/pods?labelSelector={selector}"
    return cluster.request("GET", path)["items"]


def read_log(cluster: Cluster, namespace: str, pod: str, **options: str | int) -> str:
    """Returns a pod's log. The options are those of Kubernetes' API, such as `container` and `tailLines`."""
    query = f"?{urlencode(options)}" if options else ""
    return cluster.request_text(
        "GET", f"{ObjectRef('v1', 'Pod', namespace, pod).path()}/log{query}"
    )


def list_workload_pods(
    cluster: Cluster, ref: ObjectRef, body: dict[str, Any]
) -> list[dict[str, Any]]:
    """Returns the pods of a workload; none if they cannot be listed."""
    labels = ((body.get("spec") or {}).get("selector") or {}).get("matchLabels")
    if body["kind"] not in ("StatefulSet", "Deployment", "DaemonSet", "Job") or not labels:
        return []
    selector = ",".join(f"{key}={value}" for key, value in labels.items())
    try:
        return list_pods(cluster, ref.namespace, selector)
    except OSError, ApiError:
        return []


def report_failed_pods(
    cluster: Cluster,
    ref: ObjectRef,
    pods: Sequence[dict[str, Any]],
    reported: set[str],
    progress: Progress,
) -> None:
    """Prints the reason for each newly failed pod, of which a Job may have several."""
    for pod in pods:
        name = pod["metadata"]["name"]
        if name not in reported and _has_failed(pod):
            reported.add(name)
            last = _read_log_tail(cluster, pod, 1)
            progress(f"{ref}: {name} failed" + (f"; last log line: {last}" if last else ""))


def _has_failed(pod: dict[str, Any]) -> bool:
    return (pod.get("status") or {}).get("phase") == "Failed"


def explain_unready(pods: Sequence[dict[str, Any]]) -> str:
    """Returns Kubernetes' reason why the first unready pod is not ready."""
    for pod in pods:
        status = pod.get("status") or {}
        name = pod["metadata"]["name"]
        for condition in status.get("conditions") or []:
            if condition["type"] == "PodScheduled" and condition["status"] == "False":
                return f"{name}: {condition.get('reason')} ({condition.get('message')})"
        for container in [
            *(status.get("initContainerStatuses") or []),
            *(status.get("containerStatuses") or []),
        ]:
            waiting = (container.get("state") or {}).get("waiting")
            if waiting and waiting.get("reason") != "PodInitializing":
                return f"{name}: {waiting.get('reason')}"
            if not container.get("ready") and (container.get("state") or {}).get("running"):
                return f"{name}: running, not ready"
    return ""


def is_normal_start(trouble: str) -> bool:
    """Returns whether a reason of `explain_unready` is a step of every pod's start."""
    return trouble.endswith((": ContainerCreating", ": running, not ready"))


def is_hopeless(trouble: str) -> bool:
    return any(word in trouble for word in _HOPELESS)


def quote_newest_log(cluster: Cluster, pods: Sequence[dict[str, Any]]) -> str:
    """Returns the last lines of the log of the newest failed pod, or else of the newest one."""
    by_interest = sorted(
        pods,
        key=lambda pod: (_has_failed(pod), pod["metadata"].get("creationTimestamp") or ""),
        reverse=True,
    )
    for pod in by_interest:
        if text := _read_log_tail(cluster, pod, 12):
            return f" Last lines of the log of {pod['metadata']['name']}:\n{text}\n"
    return ""


def _read_log_tail(cluster: Cluster, pod: dict[str, Any], lines: int) -> str:
    """Returns the last lines of a pod's log; "" if it has none, or cannot be read."""
    namespace, name = pod["metadata"]["namespace"], pod["metadata"]["name"]
    try:
        return read_log(cluster, namespace, name, tailLines=lines).strip()
    except OSError, ApiError:
        return ""
