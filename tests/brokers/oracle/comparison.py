"""Runs each step against the plain broker and the pair of regions, up to the first difference."""

from __future__ import annotations

import contextlib
import difflib
import json
import pprint
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor, wait
from typing import Any

from tests.brokers.cluster import Cluster
from tests.brokers.oracle.application import Application
from tests.brokers.oracle.differences import is_regional
from tests.brokers.oracle.exports import delete_definitions, export_definitions
from tests.brokers.oracle.history import History
from tests.brokers.oracle.queue_settings import EXPIRY
from tests.brokers.oracle.queue_state import age_queues, list_expiring_queues
from tests.brokers.oracle.queues import RestoreWork
from tests.brokers.regions import Regions
from tests.brokers.waiting import SECONDS, wait_until

PAUSE = EXPIRY * 2 // 3
"""An unused queue survives one pause, and not two."""


class Comparison:
    def __init__(self, history: History, plain: Cluster, pair: Regions) -> None:
        self.history, self.pair = history, pair
        self.expected = Application(plain, history.vhost)
        self.actual = Application(pair.primary, history.vhost)
        self._threads = ThreadPoolExecutor()

    def run_history(self) -> None:
        for step in self.history.steps:
            print(step)
            if hasattr(self, step.action):
                getattr(self, step.action)(*step.arguments)
            else:
                self._compare_action(step.action, *step.arguments)
            self._compare_counts()

    def close(self) -> None:
        self._compare_action("drop_connections")
        self._threads.shutdown(wait=False)
        for cluster in (self.expected.cluster, self.pair.primary):
            delete_definitions(cluster, self.history.prefix)
        self.pair.heal()
        try:
            self.pair.standby.catch_up(self.pair.primary)
        finally:
            delete_definitions(self.pair.standby, self.history.prefix)

    def take_messages(self, queue: str, most: int, outcome: str) -> None:
        if count := min(most, self._release_messages(queue)):
            self._compare_action("consume_amqp091", queue, count, outcome)

    def drain_queue(self, queue: str, protocol="amqp091", *, any_order=False) -> None:
        if count := self._release_messages(queue):
            self._compare_action(f"consume_{protocol}", queue, count, any_order=any_order)

    def route_dead_letters(self, queue: str, target: str) -> None:
        """RabbitMQ promises no order for dead letters that have waited for a route."""
        self._compare_action("add_route", queue, target)
        self._compare_counts()
        self.drain_queue(target, any_order=True)

    def promote_standby(self, kind: str, returned: dict[str, bool], work: RestoreWork) -> None:
        """Then it drains the queues with requeued messages, whose delivery counts differ from now on.

        `returned` says for each of them whether its order may differ too.
        """
        self._compare_action("drop_connections")
        self._compare_counts()
        if kind == "failover":
            self.pair.wait_for_definitions()
        if any(work):
            self._work_through_promotion(work, planned=kind == "switchover")
        elif kind == "switchover":
            self.pair.switch_over()
        else:
            self.pair.fail_over()
        self.actual.cluster = self.pair.primary
        self._compare_counts()
        self.compare_exports()
        for queue, any_order in returned.items():
            self.drain_queue(queue, any_order=any_order)

    def _work_through_promotion(self, work: RestoreWork, *, planned: bool) -> None:
        old, new = self.pair.primary, self.pair.standby
        if work.unreplicated:
            self.pair.cut(old)
            for step in work.unreplicated:
                self._compare_action(step.action, *step.arguments)
                self._compare_counts()
            self._compare_action("drop_connections")
        self.pair.begin_promotion(new, planned=planned)
        self.actual.cluster = new
        for step in work.early:
            self._compare_action(step.action, *step.arguments)
        restore = self._threads.submit(self.pair.tell_role, new)
        try:
            for step in work.meanwhile:
                self._compare_action(step.action, *step.arguments)
        finally:
            restore.result()
        if planned:
            self.pair.wait_until_handed_over(old)

    def heal_regions(self) -> None:
        self.pair.heal()
        self.pair.wait_until_handed_over(self.pair.standby)

    def pass_time(self) -> None:
        """Lets a pause pass in every broker, after which the application uses its queues."""
        plain, standby, vhost = self.expected.cluster, self.pair.standby, self.history.vhost
        # A standby's users differ, since they are fenced.
        _wait_for_same(lambda cluster: self._list_objects(cluster, "users"), plain, standby)
        # In a real pause the standby has time to protect its queues. Only the outcome is judged.
        with contextlib.suppress(AssertionError):
            wait_until(lambda: not list_expiring_queues(standby, vhost))
        age_queues(standby, vhost, PAUSE, used=False)
        for cluster in (plain, self.pair.primary):
            expired = age_queues(cluster, vhost, PAUSE, used=True)
            assert not expired, f"queues expire early in {cluster.name}: {expired}"

    def compare_exports(self) -> None:
        _wait_for_same(self._list_objects, self.expected.cluster, self.pair.primary)

    def _list_objects(self, cluster: Cluster, *left_out: str) -> list[str]:
        return sorted(
            f"{kind}: {json.dumps(_drop_defaults(item), sort_keys=True, ensure_ascii=False)}"
            for kind, item in export_definitions(cluster, self.history.prefix)
            if kind not in left_out and not is_regional(kind, item)
        )

    def _release_messages(self, queue: str) -> int:
        """Ends the consumer that holds messages, and returns how many the next one should get."""
        self._compare_action("release_messages", queue)
        self.actual.read_ready_counts()
        return self.expected.read_ready_counts()[queue]

    def _compare_counts(self) -> None:
        _wait_for_same(Application.read_ready_counts, self.expected, self.actual)

    def _compare_action(self, action: str, *arguments: Any, any_order=False) -> None:
        sides = (self.expected, self.actual)
        futures = [self._threads.submit(getattr(side, action), *arguments) for side in sides]
        # pika would wait for a confirm for ever.
        assert not wait(futures, 2 * SECONDS).not_done, f"{action} hangs"
        expected, actual = (future.result() for future in futures)
        if any_order:
            actual, expected = sorted(actual, key=repr), sorted(expected, key=repr)
        assert actual == expected, _describe_difference(expected, actual)


def _drop_defaults(item: dict[str, Any]) -> dict[str, Any]:
    """A vhost whose protection was lifted says so, and one that never had any does not."""
    return item | {
        "metadata": {key: on for key, on in item.get("metadata", {}).items() if on is not False}
    }


def _wait_for_same(read: Callable[[Any], Any], plain: Any, pair: Any) -> None:
    expected = read(plain)
    try:
        wait_until(lambda: read(pair) == expected)
    except AssertionError:
        raise AssertionError(_describe_difference(expected, read(pair))) from None


def _describe_difference(expected: Any, actual: Any) -> str:
    sides = (pprint.pformat(side, width=400).splitlines() for side in (expected, actual))
    return "\n".join(["", *difflib.unified_diff(*sides, "plain", "pair", n=0, lineterm="")])
