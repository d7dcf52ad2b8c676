"""Which of the applications' confirmed messages must arrive where."""

from __future__ import annotations

from collections.abc import Callable

from tests.brokers.changes.applications import Applications
from tests.brokers.changes.stacks import Route
from tests.brokers.waiting import wait_until


class Ledger:
    """For each route of both stacks, `since` has the number from which on its messages must arrive."""

    def __init__(self, applications: Applications, routes: set[Route]) -> None:
        self.applications, self.since = applications, dict.fromkeys(routes, 0)
        self.wait_for_first(routes)

    def wait_for_first(self, routes) -> None:
        """As in plain RabbitMQ, a federation carries nothing before its link has bound its queue."""
        for route in routes:
            arrived = wait_until(
                lambda route=route: self.applications.list_arrived(route, self.since[route]),
                lambda route=route: f"nothing on {route}",
            )
            self.since[route] = min(arrived)

    def wait_for_more(self, count: int) -> None:
        mark = self.applications.take_number()
        for source in {route.source for route in self.since}:
            wait_until(lambda one=source: len(self.applications.list_confirmed(one, mark)) >= count)

    def forget_sent_in(self, region: str) -> list[Route]:
        """Gives up what was published in a region that has lost its disks. Returns its federations."""
        routes = [route for route in self.since if route.source.region == region]
        self.since |= dict.fromkeys(routes, self.applications.take_number())
        return [route for route in routes if route.is_federated]

    def describe_missing(self) -> list[str]:
        missing = []
        for route, since in self.since.items():
            confirmed = self.applications.list_confirmed(route.source, since)
            if lost := confirmed - self.applications.list_arrived(route, since):
                missing.append(f"{len(lost)} of {len(confirmed)} on {route}")
        return missing

    def check_arrivals(self, meanwhile: Callable[[], object] = lambda: None) -> None:
        """Stops the publishers, and waits until nothing is missing."""

        def is_complete() -> bool:
            meanwhile()
            return not self.describe_missing()

        self.applications.stop_publishing()
        wait_until(is_complete, self.describe_missing)
