"""The lock by which one maintenance command at a time works on a region, from any machine.

The lock is a Kubernetes object of kind Lease. As in client-go's leader election, it has expired when it was
seen unchanged for its duration, so the machines' clocks need not agree.
"""

from __future__ import annotations

import contextlib
import getpass
import os
import socket
import threading
import time
import uuid
from collections.abc import Generator
from datetime import UTC, datetime
from typing import Any

from warren.clients.kubernetes import ApiError, Cluster
from warren.clients.objects import ObjectRef
from warren.clients.stack.region import ACCESS_ERRORS
from warren.errors import WarrenError
from warren.project.polling import poll
from warren.project.progress import Progress

LOCK_NAME = "warren-maintenance"
DURATION_SECONDS = 60
RENEW_SECONDS = 5.0
POLL_SECONDS = 1.0

_COMMAND_ANNOTATION = "warren/command"


class MaintenanceLock:
    """The lock of one region, as one run of a command sees it."""

    def __init__(self, region: str, cluster: Cluster, namespace: str, command: str) -> None:
        self._region, self._cluster, self._command = region, cluster, command
        self._ref = ObjectRef("coordination.k8s.io/v1", "Lease", namespace, LOCK_NAME)
        self._holder = f"{_describe_process()}, run {uuid.uuid4().hex[:8]}"
        self._writing = threading.Lock()
        self._renewed_at = 0.0
        self._is_lost = False

    @contextlib.contextmanager
    def hold(self, progress: Progress) -> Generator[None]:
        """Acquires the lock, renews it in the background, and releases it after the block.

        Raises:
            WarrenError: Another command holds it.
            ApiError: The API server refused.
            OSError: The API server does not answer.
        """
        ended = threading.Event()

        def keep_renewing() -> None:
            while not ended.wait(RENEW_SECONDS):
                self._renew()

        self._acquire(progress)
        try:
            threading.Thread(target=keep_renewing, daemon=True).start()
            yield
        finally:
            ended.set()
            self._release()

    def refuse_if_lost(self) -> None:
        """Stops a command that has lost the lock, as while its machine slept.

        Raises:
            WarrenError: The lock was deleted or taken over.
        """
        # By the wall clock, since the monotonic one stands still during sleep.
        if abs(time.time() - self._renewed_at) > DURATION_SECONDS / 2:
            self._renew()
        if self._is_lost:
            raise WarrenError(
                f"Stopped: the maintenance lock of {self._region} ({self._ref}) was deleted, or taken over "
                "by another command.",
                "When no other command runs there, run this one again to continue.",
            )

    def _acquire(self, progress: Progress) -> None:
        while True:
            live = self._cluster.get(self._ref)
            if live is not None and not self._wait_for_expiry(live, progress):
                continue
            now = _format_now()
            metadata = {
                "name": LOCK_NAME,
                "labels": {"app.kubernetes.io/part-of": "warren"},
                "annotations": {_COMMAND_ANNOTATION: self._command},
            }
            spec = {
                "holderIdentity": self._holder,
                "leaseDurationSeconds": DURATION_SECONDS,
                "acquireTime": now,
                "renewTime": now,
            }
            if live is not None:
                metadata["resourceVersion"] = live["metadata"]["resourceVersion"]
            body = {
                "apiVersion": self._ref.api_version,
                "kind": "Lease",
                "metadata": metadata,
                "spec": spec,
            }
            try:
                if live is None:
                    self._cluster.request("POST", self._ref.path(with_name=False), body)
                else:
                    self._cluster.request("PUT", self._ref.path(), body)
            except ApiError as error:
                if error.status != 409:  # else another command was faster
                    raise
            else:
                self._renewed_at = time.time()
                return

    def _wait_for_expiry(self, live: dict[str, Any], progress: Progress) -> bool:
        """Returns True once the lock has expired, and False if it is released before.

        Raises:
            WarrenError: Its holder renews it.
        """
        spec: dict[str, Any] = live.get("spec") or {}
        if not spec.get("holderIdentity"):
            return True
        seconds = spec.get("leaseDurationSeconds", DURATION_SECONDS)
        progress(
            f"{self._region}: locked by {_describe_holder(live)}; waiting up to {seconds} s to see "
            "whether that still runs"
        )
        for _ in poll(seconds, every=POLL_SECONDS, pause_first=True):
            now = self._cluster.get(self._ref)
            if now is None:
                return False
            if now.get("spec") != spec:
                raise WarrenError(
                    f"Another command is running on {self._region}: {_describe_holder(now)}.",
                    "Wait until it ends, or stop it. Then run the command again. Nothing was changed.",
                )
        return True

    def _read_own(self) -> dict[str, Any] | None:
        live = self._cluster.get(self._ref)
        return live if live and live.get("spec", {}).get("holderIdentity") == self._holder else None

    def _renew(self) -> None:
        """A failure is left to the next attempt: the command's own requests report a silent region."""
        with self._writing, contextlib.suppress(*ACCESS_ERRORS):
            if (live := self._read_own()) is None:
                self._is_lost = True
                return
            live["spec"]["renewTime"] = _format_now()
            self._cluster.request("PUT", self._ref.path(), live)
            self._renewed_at = time.time()

    def _release(self) -> None:
        """If this fails, the lock expires."""
        with self._writing, contextlib.suppress(*ACCESS_ERRORS):
            if (live := self._read_own()) is not None:
                unchanged = {"resourceVersion": live["metadata"]["resourceVersion"]}
                self._cluster.request("DELETE", self._ref.path(), {"preconditions": unchanged})


def _format_now() -> str:
    """Kubernetes' MicroTime needs exactly six decimals."""
    return datetime.now(UTC).strftime("%Y-%m-%dT%H:%M:%S.%fZ")


def _describe_process() -> str:
    try:
        user = getpass.getuser()
    except OSError, KeyError:  # the user has no passwd entry
        user = str(os.getuid())
    return f"{user}@{socket.gethostname()}, process {os.getpid()}"


def _describe_holder(live: dict[str, Any]) -> str:
    annotations: dict[str, str] = live["metadata"].get("annotations") or {}
    spec: dict[str, Any] = live.get("spec") or {}
    since = f", since {spec['acquireTime'][:19]}Z" if spec.get("acquireTime") else ""
    return f"'{annotations.get(_COMMAND_ANNOTATION, 'unknown')}' of {spec.get('holderIdentity')}{since}"
