"""Runs a Job or a pod in a region for the duration of a command."""

from __future__ import annotations

import contextlib
import math
from collections.abc import Iterator
from typing import Any

from warren.clients.kubernetes import ApiError, Cluster
from warren.clients.objects import make_reference
from warren.clients.pods import list_workload_pods
from warren.clients.stack.region import ACCESS_ERRORS
from warren.project.polling import poll
from warren.project.stopping import Stop

POLL_SECONDS = 0.5


class Workload:
    """Creates a Job or a pod. Members raise `ACCESS_ERRORS`.

    Attributes:
        live: the object as the API server last returned it.
    """

    def __init__(self, cluster: Cluster, namespace: str, manifest: dict[str, Any]) -> None:
        self._cluster = cluster
        # The name is not known yet if the manifest has `generateName`.
        kind = make_reference(manifest | {"metadata": {"name": ""}}, namespace)
        self.live = cluster.request("POST", kind.path(with_name=False), manifest)
        self.ref = make_reference(self.live, namespace)

    def watch(self, seconds: float, stop: Stop | None = None) -> Iterator[dict[str, Any]]:
        """Yields the object's status until the time is over; the last known one while the API is down."""
        for attempt, _ in enumerate(poll(seconds, every=POLL_SECONDS, stop=stop)):
            if attempt:
                self._refresh()
            yield self.live.get("status") or {}

    def watch_pods(self, seconds: float = math.inf) -> Iterator[list[dict[str, Any]]]:
        """Yields a Job's pods until the time is over; none while the API is down."""
        for _ in poll(seconds, every=POLL_SECONDS):
            yield list_workload_pods(self._cluster, self.ref, self.live)

    def delete(self) -> None:
        """Deletes the object if the API answers. Otherwise its own deadline ends it."""
        with contextlib.suppress(*ACCESS_ERRORS):
            self._cluster.delete(self.ref)

    def _refresh(self) -> None:
        try:
            self.live = self._cluster.get(self.ref) or self.live
        except OSError:
            pass
        except ApiError as error:
            if error.status < 500 and error.status != 429:
                raise
