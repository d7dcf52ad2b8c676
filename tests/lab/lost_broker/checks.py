"""What has to hold while one broker of three is away."""

from __future__ import annotations

import contextlib
from collections.abc import Generator

from benchmarks.leaders import take_leadership
from benchmarks.leases import CLOSED, list_log_lines
from tests.lab.agents import PODS
from tests.lab.kube import region_cluster
from tests.lab.messaging import QUEUE, VHOST
from tests.lab.names import name_server_addresses, query_dns
from tests.lab.replication.estate import Replicated
from tests.lab.waiting import poll_until


@contextlib.contextmanager
def expecting_no_event(estate: Replicated, region: str, pod: str) -> Generator[None]:
    """Makes a broker a leader. Fails if another one of the primary closes in the block, or a role changes."""
    primary, namespace = estate.sides()[0], estate.outputs.namespace
    healthy = [other for other in PODS if (primary, other) != (region, pod)]
    take_leadership(region_cluster(estate, region), namespace, pod, VHOST, QUEUE)

    def observe():
        role = poll_until(lambda: estate.report(primary).get("role"))
        cluster = region_cluster(estate, primary)
        return (
            (role["primary"], role["epoch"], role["open"]),
            list_log_lines(cluster, namespace, healthy, CLOSED),
            list_log_lines(cluster, namespace, healthy, "closed to applications", "warden"),
        )

    before = observe()
    yield
    assert observe() == before


def check_service_without(estate: Replicated, region: str, pod: str) -> None:
    """Waits for a confirm on a new connection, its replication, and a status that lacks only this broker."""
    primary, standby = estate.sides()
    poll_until(lambda: estate.takes(primary))
    estate.wait_until_replicated(standby, primary)

    def list_surprises() -> list[str]:
        status = estate.status_now()
        parts = [status, *status["regions"].values(), *status["links"]]
        expected = (f"{pod} does not answer", "2 of 3 brokers ready", "is outdated")
        problems = [text for part in parts for text in part["problems"]]
        silent = status["regions"][region]["silent"]
        unnamed = [] if silent == [pod] else [f"silent: {silent}"]
        return unnamed + [text for text in problems if not any(item in text for item in expected)]

    poll_until(lambda: not list_surprises(), list_surprises)
    for server in name_server_addresses(estate).values():
        _, addresses = query_dns(server, estate.outputs.client.global_.host)
        assert list(addresses) == [estate.outputs.regions[primary].host]
