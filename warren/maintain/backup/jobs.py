"""Jobs made from a region's backup CronJob: one that takes a backup, and one in which restic is run.

Only these pods have the password and the identity for the storage; this machine needs neither.
"""

from __future__ import annotations

import contextlib
import json
import time
from collections.abc import Generator, Mapping
from typing import Any

from warren.clients.kubernetes import Cluster
from warren.clients.objects import ObjectRef
from warren.clients.pods import explain_unready, is_hopeless, quote_newest_log, read_log
from warren.clients.stack.region import POLL_SECONDS, translate_failures
from warren.clients.stack.workloads import Workload
from warren.components.shared.names.backup import BACKUP_OBJECT_NAME, RESTIC_PATH, STORAGE_KEY
from warren.errors import WarrenError
from warren.project.polling import poll
from warren.project.progress import Progress
from warren.project.suggestions import (
    name_project,
    name_setting,
    suggest_command,
    suggest_kubectl,
)

CONTAINER = "backup"

_START_SECONDS = 600
"""For a pod to start, with its images and its volume."""
_HOPELESS_SECONDS = 90
"""For a pod that can't be scheduled or lacks something; a new node takes about as long."""

IDLE_SCRIPT = """
list_restics() {
  for process in /proc/[0-9]*; do [ "$process/exe" -ef "$0" ] && echo "${process#/proc/}"; done
}
stop() {
  for process in $(list_restics); do kill "$process"; done
  while [ -n "$(list_restics)" ]; do sleep 0.2; done
  exec "$0" unlock
}
trap stop TERM
echo waiting
while :; do sleep 1; done
"""
"""Waits; `$0` is restic. Kubernetes signals only this shell, and a restic that is killed with the pod would
leave a lock that holds up backups. `unlock` removes only those of processes that have ended. The shell has
no child in the background, which would miss a signal that comes between its fork and its exec."""
_UNLOCK_SECONDS = 30


class BackupJobs:
    """The backup Jobs of a region.

    Attributes:
        storage: each region's repository: restic's `environment`, whether it is a `volume`, the
            `sources` whose messages it has, and its `readers` if warren has given the rights.

    Raises:
        WarrenError: the region does not answer, or has no backups (exit code 2).
    """

    def __init__(self, region: str, cluster: Cluster, namespace: str, progress: Progress) -> None:
        self.region, self.cluster, self.namespace, self._progress = (
            region,
            cluster,
            namespace,
            progress,
        )
        with translate_failures(region):
            cron_job = cluster.get(ObjectRef("batch/v1", "CronJob", namespace, BACKUP_OBJECT_NAME))
            files = cluster.get(ObjectRef("v1", "ConfigMap", namespace, BACKUP_OBJECT_NAME))
        if cron_job is None or files is None:
            raise WarrenError(
                f"Region {region} has no backups.",
                f"Declare {name_setting('warren:backup')} in the {name_project()}, and run "
                f"`{suggest_command('warren up')}`: docs/backup.md.",
                2,
            )
        self._template = json.dumps(cron_job["spec"]["jobTemplate"])
        self.storage: Mapping[str, Mapping[str, Any]] = json.loads(files["data"][STORAGE_KEY])

    def back_up(self) -> list[str]:
        """Takes a backup, and returns the lines of its log.

        Raises:
            WarrenError: it failed.
        """
        lines: list[str] = []
        with self._start_job() as pod, translate_failures(self.region):
            phase = "Running"
            for _ in poll(every=POLL_SECONDS, pause_first=True):
                phase = self.cluster.request("GET", pod.path())["status"]["phase"]
                log = read_log(self.cluster, self.namespace, pod.name, container=CONTAINER)
                for line in log.splitlines()[len(lines) :]:
                    lines.append(line)
                    self._progress(f"{self.region}: {line}")
                if phase != "Running":
                    break
        if phase != "Succeeded":
            why = lines[-1].removeprefix("FAILED: ") if lines else "its pod was ended"
            raise WarrenError(
                f"The backup of {self.region} failed: {why.rstrip('.')}.",
                "Fix this, and run the command again; earlier backups are unchanged.",
            )
        return lines

    def start_idle_pod(self) -> contextlib.AbstractContextManager[ObjectRef]:
        """Starts a pod that waits for commands, and deletes it afterwards."""
        return self._start_job("sh", "-c", IDLE_SCRIPT, RESTIC_PATH)

    @contextlib.contextmanager
    def _start_job(self, *command: str) -> Generator[ObjectRef]:
        """Starts a Job and yields its pod. The Job is deleted afterwards, or by its deadline if this
        process is killed."""
        body = json.loads(self._template) | {"apiVersion": "batch/v1", "kind": "Job"}
        body["metadata"]["generateName"] = (
            f"{BACKUP_OBJECT_NAME}-{'reader' if command else 'manual'}-"
        )
        body["spec"] |= {"backoffLimit": 0, "ttlSecondsAfterFinished": 600}
        if command:
            spec = body["spec"]["template"]["spec"]
            spec["containers"][0]["command"] = command
            spec["terminationGracePeriodSeconds"] = _UNLOCK_SECONDS
        with translate_failures(self.region):
            job = Workload(self.cluster, self.namespace, body)
        try:
            yield self._wait_for_pod(job)
        finally:
            job.delete()

    def _wait_for_pod(self, job: Workload) -> ObjectRef:
        self._progress(f"{self.region}: starting {job.ref}")
        began, pods, trouble = time.monotonic(), list[dict[str, Any]](), ""
        for pods in job.watch_pods(_START_SECONDS):
            for pod in pods:
                containers = pod["status"].get("containerStatuses") or ()
                if containers and not any("waiting" in item["state"] for item in containers):
                    return ObjectRef("v1", "Pod", self.namespace, pod["metadata"]["name"])
            failed = any(pod["status"]["phase"] == "Failed" for pod in pods)
            trouble = (
                "restic could not be copied from backup.image" if failed else explain_unready(pods)
            )
            if failed or (is_hopeless(trouble) and time.monotonic() - began > _HOPELESS_SECONDS):
                break
        raise WarrenError(
            f"The backup's pod does not start in {self.region}: {trouble or 'it is pending'}."
            f"{quote_newest_log(self.cluster, pods)}",
            f"Check the image, and the claim or Secret that {name_setting('warren:backup')} names: "
            f"{suggest_kubectl(self.cluster, self.namespace, 'get events')}.",
        )
