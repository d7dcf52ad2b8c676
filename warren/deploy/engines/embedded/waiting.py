"""Waits until an object is ready, by the rules of pulumi-kubernetes."""

from __future__ import annotations

import time
from typing import Any

from warren.clients.kubernetes import ApiError, Cluster
from warren.clients.objects import ObjectRef
from warren.clients.pods import (
    explain_unready,
    is_hopeless,
    list_workload_pods,
    quote_newest_log,
    report_failed_pods,
)
from warren.deploy.engines.embedded.progress_lines import WaitReport, is_generation_observed
from warren.errors import WarrenError
from warren.project.progress import Progress
from warren.project.suggestions import suggest_command, suggest_kubectl

DEFAULT_SECONDS = 600
"""The longest wait without progress. A limit that a resource sets itself counts from the start, and is
shared by its pods if it is longer."""
HOPELESS_SECONDS = 60.0
"""Time in a state such as ImagePullBackOff after which `up` gives up."""


def pending_reason(body: dict[str, Any]) -> str | None:
    """What the object still waits for; None when it is ready."""
    kind, status, spec = body["kind"], body.get("status") or {}, body.get("spec") or {}
    if kind in ("StatefulSet", "Deployment"):
        return _pending_rollout(body, spec, status)
    if kind == "DaemonSet":
        wanted, have = status.get("desiredNumberScheduled", 0), status.get("numberReady", 0)
        return None if have >= wanted and is_generation_observed(body) else f"{have}/{wanted} ready"
    if kind == "Job":
        conditions = {
            item["type"] for item in status.get("conditions") or [] if item["status"] == "True"
        }
        return None if conditions & {"Complete", "Failed"} else "not complete"
    if kind == "Service" and spec.get("type") == "LoadBalancer":
        given = (status.get("loadBalancer") or {}).get("ingress")
        return None if given else "no address from the load balancer yet"
    if kind == "Namespace":
        return None if status.get("phase", "Active") == "Active" else "being deleted"
    return None


def _pending_rollout(
    body: dict[str, Any], spec: dict[str, Any], status: dict[str, Any]
) -> str | None:
    wanted = spec.get("replicas", 1)
    ready, updated = status.get("readyReplicas", 0), status.get("updatedReplicas", 0)
    if not is_generation_observed(body):
        return "waiting for its controller"
    revisions = status.get("currentRevision") == status.get("updateRevision")
    if body["kind"] == "StatefulSet" and wanted and not revisions and updated < wanted:
        return f"{updated}/{wanted} updated, {ready}/{wanted} ready"
    if ready < wanted or updated < wanted:
        return f"{ready}/{wanted} ready"
    return None


def wait_until_ready(
    cluster: Cluster, ref: ObjectRef, body: dict[str, Any], seconds: float, progress: Progress
) -> dict[str, Any]:
    """Waits until the object is ready, and returns the live object.

    Raises:
        WarrenError: the time ran out, a Job failed, or pods are in a state from which they do not recover.
    """
    annotations = body["metadata"].get("annotations") or {}
    if annotations.get("pulumi.com/skipAwait") == "true":
        return body
    seconds = float(annotations.get("pulumi.com/timeoutSeconds", seconds))
    start, hopeless = time.monotonic(), 0.0
    report = WaitReport(ref, progress)
    moved = start
    gone: set[str] = set()
    stages: set[str] = set()
    while (what := pending_reason(body)) is not None:
        pods = list_workload_pods(cluster, ref, body)
        report_failed_pods(cluster, ref, pods, gone, progress)
        shown = body
        if not explain_unready(pods) and (brokers := _fetch_restarted_brokers(cluster, ref, body)):
            shown, pods = brokers, list_workload_pods(cluster, ref, brokers)
        trouble = explain_unready(pods)
        report.report_pending(shown, what, trouble)
        now = time.monotonic()
        if what not in stages:
            # A rolling restart takes as long as its brokers need; each step has its own time.
            stages.add(what)
            moved = now
            start = now if seconds == DEFAULT_SECONDS else start
        # With a majority of ready brokers, the Job decides: it ends without the others, or says why not.
        is_left_to_job = shown is not body and _has_ready_majority(shown)
        hopeless = (hopeless or now) if is_hopeless(trouble) and not is_left_to_job else 0.0
        if hopeless and now - hopeless > HOPELESS_SECONDS:
            raise WarrenError(
                f"{ref} in context {cluster.context} does not become ready: {what}; {trouble}."
                f"{quote_newest_log(cluster, pods)}",
                f"Fix the cause, and run `{suggest_command('warren up')}` again.",
            )
        share = max(seconds / ((body.get("spec") or {}).get("replicas") or 1), DEFAULT_SECONDS)
        passed = seconds if now - start > seconds else share if now - moved > share else None
        if passed is not None:
            raise WarrenError(
                f"{ref} in context {cluster.context} was not ready within {passed:.0f} s: "
                f"{what}{'; ' + trouble if trouble else ''}.{quote_newest_log(cluster, pods)}",
                f"Check its pods ({suggest_kubectl(cluster, ref.namespace, 'describe pods')}), fix the "
                f"cause, and run `{suggest_command('warren up')}` again.",
            )
        cluster.stop.sleep(0.5)
        body = _reread_object(cluster, ref, body)
    _refuse_failed_job(cluster, ref, body)
    report.report_ready(_fetch_restarted_brokers(cluster, ref, body) or body)
    return body


def _fetch_restarted_brokers(
    cluster: Cluster, ref: ObjectRef, body: dict[str, Any]
) -> dict[str, Any] | None:
    """Returns the StatefulSet whose pods a Job restarts, which tells more than the Job; else None."""
    if body["kind"] != "Job" or not ref.name.endswith("-rollout"):
        return None
    brokers = ObjectRef("apps/v1", "StatefulSet", ref.namespace, ref.name.removesuffix("-rollout"))
    return _reread_object(cluster, brokers, {}) or None


def _has_ready_majority(brokers: dict[str, Any]) -> bool:
    ready = (brokers.get("status") or {}).get("readyReplicas", 0)
    return 2 * ready > brokers["spec"].get("replicas", 1)


def _reread_object(cluster: Cluster, ref: ObjectRef, body: dict[str, Any]) -> dict[str, Any]:
    try:
        return cluster.get(ref) or body
    except OSError:
        # A moment without the API server is no failure of the object; the limit above still holds.
        return body
    except ApiError as error:
        if error.status >= 500 or error.status == 429:
            return body
        raise


def job_failure(body: dict[str, Any]) -> str:
    """Why a Job failed; "" when it has not."""
    for condition in (body.get("status") or {}).get("conditions") or []:
        if (
            body["kind"] == "Job"
            and condition["type"] == "Failed"
            and condition["status"] == "True"
        ):
            return condition.get("message") or "no reason given"
    return ""


def _refuse_failed_job(cluster: Cluster, ref: ObjectRef, body: dict[str, Any]) -> None:
    if why := job_failure(body):
        raise WarrenError(
            f"{ref} in context {cluster.context} failed: {why}."
            f"{quote_newest_log(cluster, list_workload_pods(cluster, ref, body))}",
            f"Fix the cause, and run `{suggest_command('warren up')}` again.",
        )
