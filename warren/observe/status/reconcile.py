"""Repairs drift in live brokers by running the topology jobs of the region and its owners again.

Runs a copy of the engine's job, which is left unchanged. The copy is owned by it, so that both are deleted
together, and expires after a day. This works with both engines, which do not compare definitions in brokers.

If the administrator is missing in the brokers, the job could not log in. Then `rabbitmqctl` in a broker's pod
restores the user first: that needs no password, only the permission to exec into the pod.
"""

from __future__ import annotations

import concurrent.futures
import json
import time
from collections.abc import Collection, Mapping
from pathlib import Path
from typing import Any

from warren.clients.kubernetes import ApiError
from warren.clients.objects import ObjectRef
from warren.clients.pods import list_pods, read_log
from warren.clients.rabbitmq import ManagementError
from warren.clients.stack.outputs import parse_outputs_or_none
from warren.clients.stack.region import ACCESS_ERRORS, ADMIN, RegionBrokers, explain_failure
from warren.clients.stack.workloads import Workload
from warren.clients.streams import exec_in_pod
from warren.components.shared.stack_outputs import StackOutputs
from warren.errors import WarrenError
from warren.observe.status.status_model import RegionStatus, StackStatus
from warren.project.progress import Progress
from warren.project.suggestions import suggest_command, suggest_kubectl, suggest_repair
from warren.values import Properties, value_at

JOB_TTL_SECONDS = 24 * 3600
"""Time until a finished copy of the job is deleted, with its log."""


def repair_drift(
    status: StackStatus, outputs: StackOutputs[str], directory: Path, progress: Progress
) -> list[str]:
    """Runs the topology job again in every region that drifted or can delete what it has kept, in parallel.

    Not in a region with a separated broker: the job might reach that one, and make a second region of it.

    Returns:
        The repaired objects, one line each.

    Raises:
        WarrenError: a region could not be repaired.
    """
    regions = {name: region for name, region in status.regions.items() if not region.separated}
    names = [
        name
        for name, region in regions.items()
        if region.drift or region.removable or region.owned_drift
    ]
    lines = [
        f"{name}: {item}"
        for name in names
        for item in (*regions[name].drift, *regions[name].owned_drift.values())
    ]
    for line in lines:
        progress(f"{line}; repairing it")
    for name in names:
        for item in regions[name].removable:
            lines.append(f"{name}: {item} was kept, and was checked for removal again")
            progress(f"{name}: {item} was kept; checking whether it can go")
    with concurrent.futures.ThreadPoolExecutor(max(1, len(names))) as pool:
        list(
            pool.map(
                lambda name: _repair_region(name, regions[name], outputs, directory, progress),
                names,
            )
        )
    return lines


def restore_administrators(
    exported: Properties, directory: Path, progress: Progress, lost: Collection[str] = ()
) -> bool:
    """Restores the administrator in brokers where it is missing. Returns whether there were any.

    Called after a run whose topology jobs failed, which may have been the reason. Skips regions that do not
    answer, and those in `lost`, which the outputs may not have yet.
    """
    outputs = parse_outputs_or_none(exported)
    if outputs is None:
        return False
    restored = False
    for name in outputs.regions.keys() - {*lost, *outputs.lost}:
        try:
            region = _RegionRepair(name, outputs, directory, progress)
            if region.pods and not region.can_administrator_log_in():
                region.restore_administrator()
                restored = True
        except (WarrenError, *ACCESS_ERRORS):
            continue
    return restored


def _repair_region(
    name: str, status: RegionStatus, outputs: StackOutputs[str], directory: Path, progress: Progress
) -> None:
    try:
        region = _RegionRepair(name, outputs, directory, progress)
        if not region.pods:
            return  # reported by status, and to be fixed first
        if not region.can_administrator_log_in():
            region.restore_administrator()
        if status.drift or status.removable:
            region.rerun_topology_job("rabbitmq-definitions")
        # A link needs its vhost.
        for secret in sorted(
            status.owned_drift, key=lambda one: not one.startswith("rabbitmq-vhost-")
        ):
            region.rerun_topology_job(secret)
    except ACCESS_ERRORS as error:
        raise WarrenError(
            f"Cannot repair the definitions in the brokers of {name}: {explain_failure(error)}.",
            f"Fix this, and run `{suggest_repair()}` again.",
        ) from None


class _RegionRepair(RegionBrokers):
    """A region whose brokers are repaired."""

    def __init__(
        self, name: str, outputs: StackOutputs[str], directory: Path, progress: Progress
    ) -> None:
        super().__init__(outputs, name, directory)
        self._progress = progress

    def can_administrator_log_in(self) -> bool:
        """Returns whether the administrator can log in."""
        try:
            with self.management() as management:
                management.get("/api/whoami")
        except ManagementError as error:
            if error.status == 401:
                return False
            raise
        return True

    def restore_administrator(self) -> None:
        """Restores the administrator by `rabbitmqctl import_definitions` in a broker's pod."""
        users = [user for user in self.declared.document["users"] if user["name"] == ADMIN]
        text = json.dumps({"users": users})
        self._progress(
            f"{self.name}: restoring the user '{ADMIN}' by rabbitmqctl in {self.pods[0]}"
        )
        done = exec_in_pod(
            self.cluster,
            self.namespace,
            self.pods[0],
            ["sh", "-c", f"head -c {len(text.encode())} | rabbitmqctl import_definitions"],
            container="rabbitmq",
            stdin=text,
        )
        if done.code:
            raise WarrenError(
                f"The user '{ADMIN}' is missing in {self.name}, and rabbitmqctl in "
                f"{self.pods[0]} failed to restore it: {(done.stdout + done.stderr).strip()[-300:]}",
                f"Check the broker's log, fix the cause, and run `{suggest_repair()}` again.",
            )

    def rerun_topology_job(self, secret: str) -> None:
        """Runs the job of the document in a Secret again, and waits until it has finished."""
        original = self._find_topology_job(secret)
        copy = copy_job(original, time.strftime("%y%m%d%H%M%S", time.gmtime()))
        ref = ObjectRef("batch/v1", "Job", self.namespace, copy["metadata"]["name"])
        self._progress(f"{self.name}: running the topology job again, as {ref}")
        seconds = float(copy["spec"].get("activeDeadlineSeconds", 600)) + 30
        for status in Workload(self.cluster, self.namespace, copy).watch(seconds):
            if outcome := _get_job_outcome(status):
                break
        else:
            raise WarrenError(
                f"{ref} in region {self.name} has not finished within {seconds:.0f} s.",
                f"Check its pods ({suggest_kubectl(self.cluster, self.namespace, 'describe pods')}), "
                f"fix the cause, and run `{suggest_repair()}` again.",
            )
        if outcome == "Failed":
            raise WarrenError(
                f"{ref} in region {self.name} failed: {self._read_failure_reason(copy['metadata']['name'])}",
                f"Fix this, and run `{suggest_repair()}` again.",
            )

    def _find_topology_job(self, secret: str) -> dict[str, Any]:
        jobs = self.cluster.request(
            "GET",
            f"/apis/batch/v1/namespaces/{self.namespace}/jobs"
            "?labelSelector=app.kubernetes.io/component%3Dtopology",
        )["items"]
        own = [
            job
            for job in jobs
            if not job["metadata"].get("ownerReferences")
            and any(
                value_at(one, "secret", "secretName") == secret
                for one in job["spec"]["template"]["spec"]["volumes"]
            )
        ]
        if not own:
            raise WarrenError(
                f"The topology job of {self.name} is missing.",
                f"To create it again, run `{suggest_command('warren up --rebuilt')}`.",
            )
        return max(own, key=lambda job: job["metadata"]["creationTimestamp"])

    def _read_failure_reason(self, job: str) -> str:
        """Returns the reason for the failure, from the job's log."""
        pods = list_pods(self.cluster, self.namespace, f"batch.kubernetes.io/job-name%3D{job}")
        for pod in reversed(pods):
            try:
                log = read_log(self.cluster, self.namespace, pod["metadata"]["name"], tailLines=20)
            except OSError, ApiError:
                continue
            said = [line for line in log.splitlines() if line.startswith("FAILED: ")]
            if said:
                return said[-1].removeprefix("FAILED: ")
        return f"see its log: {suggest_kubectl(self.cluster, self.namespace, f'logs job/{job}')}"


def copy_job(job: Mapping[str, Any], suffix: str) -> dict[str, Any]:
    """Returns a copy of a job under another name, owned by the original. Pure.

    Omits labels that the Job controller adds (`batch.kubernetes.io/controller-uid` and its older names).
    """
    metadata, spec = job["metadata"], job["spec"]
    template = spec["template"]
    labels = {
        key: value
        for key, value in (template["metadata"].get("labels") or {}).items()
        if key.rpartition("/")[2] not in ("controller-uid", "job-name")
    }
    return {
        "apiVersion": "batch/v1",
        "kind": "Job",
        "metadata": {
            "name": f"{metadata['name'][: 62 - len(suffix)]}-{suffix}",
            "namespace": metadata["namespace"],
            "labels": dict(metadata.get("labels") or {}),
            "ownerReferences": [
                {
                    "apiVersion": "batch/v1",
                    "kind": "Job",
                    "name": metadata["name"],
                    "uid": metadata["uid"],
                }
            ],
        },
        "spec": {
            "backoffLimit": 1,
            "activeDeadlineSeconds": spec.get("activeDeadlineSeconds", 600),
            "ttlSecondsAfterFinished": JOB_TTL_SECONDS,
            "template": {"metadata": {"labels": labels}, "spec": template["spec"]},
        },
    }


def _get_job_outcome(status: Mapping[str, Any]) -> str | None:
    """Returns "Complete" or "Failed"; None while the job runs."""
    for condition in status.get("conditions") or []:
        if condition["type"] in ("Complete", "Failed") and condition["status"] == "True":
            return str(condition["type"])
    return None
