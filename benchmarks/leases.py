"""Ends of a primary's lease, from its brokers' logs. A closing can be too short for any client to notice."""

from __future__ import annotations

import contextlib
import re
import threading
from collections.abc import Generator, Iterable
from concurrent.futures import ThreadPoolExecutor

from warren.clients.kubernetes import ApiError, Cluster
from warren.clients.reasons import UnansweredError
from warren.clients.stack.region import list_ready_pods

INTERVAL_SECONDS = 5
"""Less than a broker takes to restart. All brokers log an end, so one that is not restarting still has it."""

CLOSED = "warren_watchdog: closed"
"""What a broker logs when it closes, for whatever reason."""


def list_log_lines(
    cluster: Cluster, namespace: str, pods: Iterable[str], pattern: str, container: str = "rabbitmq"
) -> set[str]:
    """Returns the lines of these pods' logs in which a regular expression is found."""
    return {
        line
        for pod in pods
        for line in cluster.request_text(
            "GET", f"/api/v1/namespaces/{namespace}/pods/{pod}/log?container={container}"
        ).splitlines()
        if re.search(pattern, line)
    }


def list_ended_leases(cluster: Cluster, namespace: str) -> set[str]:
    """Returns the lines by which a region's ready brokers have logged the end of a lease."""
    pods = list_ready_pods(cluster, namespace)
    return list_log_lines(cluster, namespace, pods, "since the lease has ended")


@contextlib.contextmanager
def watching_leases(cluster: Cluster, namespace: str) -> Generator[set[str]]:
    """Yields a set that has, after the block, the lines logged during it, also by brokers that are gone."""
    before, over = list_ended_leases(cluster, namespace), threading.Event()
    ended: set[str] = set()

    def watch() -> None:
        while not over.wait(INTERVAL_SECONDS):
            # A pod may go between the list and its log.
            with contextlib.suppress(ApiError, UnansweredError):
                ended.update(list_ended_leases(cluster, namespace) - before)

    with ThreadPoolExecutor(1) as pool:
        watcher = pool.submit(watch)
        try:
            yield ended
        finally:
            over.set()
    watcher.result()
    ended.update(list_ended_leases(cluster, namespace) - before)
