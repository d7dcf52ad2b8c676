"""Queues that are taken out of the stack file: none goes of which it is not proven that it holds nothing."""

from __future__ import annotations

import contextlib
import re
import threading
from collections.abc import Generator, Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import pytest
from pika.adapters.blocking_connection import BlockingChannel

from tests.lab.conftest import warren
from tests.lab.dev_stack import EMBEDDED, write_changed_project
from tests.lab.kube import messages_in, run_in_broker
from tests.lab.messaging import VHOST, Estate
from tests.lab.operations import Identity, connect
from tests.lab.waiting import poll_until

pytestmark = pytest.mark.lab

WRITER = Identity("writer", "one-who-writes-2026")
EMPTY, LEADERLESS, TRADED, HELD = (
    f"gone.{name}" for name in ("empty", "leaderless", "traded", "held")
)
OTHER = "other"
MESSAGES = 50

ON_EACH_NODE = "[rpc:call(N, {module}, {function}, {arguments}) || N <- [node() | nodes()]]."


def declared(*queues: str) -> Any:
    """The tests' stack with queues in east alone, and with one who may use them by the default exchange.

    The topology job runs where something has changed: two of these differ by more than what is removed.
    """

    def change(config: dict[str, Any]) -> None:
        topology = config["warren:topology"]
        for name in queues:
            topology["vhosts"][VHOST]["queues"][name] = {"regions": ["east"]}
        topology["users"] = {
            "producer": {"role": "producer"},
            "consumer": {"role": "consumer"},
            WRITER.user: {
                "role": "application",
                "password": "given",
                "permissions": {VHOST: {"write": "^amq[.]default$", "read": "^gone[.]"}},
            },
        }

    return change


@pytest.fixture(scope="module")
def removed_queues(
    estate: Estate, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[tuple[Estate, Path]]:
    """The estate with four queues, and the directory of a stack file that no longer has them."""
    names = (EMPTY, LEADERLESS, TRADED, HELD)
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("WARREN_PASSWORD_WRITER", WRITER.password)
        there = write_changed_project(tmp_path_factory.mktemp("there"), declared(*names))
        done = warren("up", *EMBEDDED, cwd=there)
        assert done.returncode == 0, done.stderr[-2000:]
        try:
            yield estate, write_changed_project(tmp_path_factory.mktemp("gone"), declared())
        finally:
            for name in (*names, OTHER):
                gone = ("rabbitmqctl", "delete_queue", name, "--vhost", VHOST)
                run_in_broker(estate, "east", *gone)
            done = warren("up", *EMBEDDED)
            assert done.returncode == 0, done.stderr[-2000:]


@contextlib.contextmanager
def channel(estate: Estate) -> Generator[BlockingChannel]:
    with contextlib.closing(connect(estate, WRITER)) as connection:
        found = connection.channel()
        found.confirm_delivery()
        yield found


def fill(estate: Estate, queue: str) -> None:
    """Each message is confirmed when this returns."""
    with channel(estate) as to:
        for number in range(MESSAGES):
            to.basic_publish("", queue, str(number).encode(), mandatory=True)


def everywhere(estate: Estate, module: str, function: str, arguments: str) -> str:
    """Calls a function on each of east's brokers."""
    asked = ON_EACH_NODE.format(module=module, function=function, arguments=arguments)
    return run_in_broker(estate, "east", "rabbitmqctl", "eval", asked)


def there(estate: Estate) -> set[str]:
    """East's queues that this is about."""
    listed = run_in_broker(
        estate, "east", "rabbitmqctl", "-q", "list_queues", "--vhost", VHOST, "name"
    )
    return {name for name in listed.splitlines() if name.startswith("gone.")}


@dataclass
class Trade:
    """Publishes to a queue and gets each message at once, so that whoever counts finds none."""

    estate: Estate
    confirmed: int = 0
    got: int = 0
    stop: threading.Event = field(default_factory=threading.Event)

    def run(self) -> None:
        with channel(self.estate) as on:
            while not self.stop.is_set():
                on.basic_publish("", TRADED, b"x", mandatory=True)
                self.confirmed += 1
                method, _, _ = on.basic_get(TRADED, auto_ack=True)
                self.got += method is not None


@contextlib.contextmanager
def traded(estate: Estate) -> Generator[Trade]:
    trade = Trade(estate)
    thread = threading.Thread(target=trade.run, daemon=True)
    thread.start()
    try:
        poll_until(lambda: trade.got > 0, lambda: "nothing was published and got")
        yield trade
    finally:
        trade.stop.set()
        thread.join()


def test_removed_queues_are_kept_when_their_depth_is_unknown(
    removed_queues: tuple[Estate, Path],
) -> None:
    """Some switch the collection of metrics off: management then has no count of any queue."""
    estate, directory = removed_queues
    fill(estate, HELD)
    setting = "[rabbitmq_management_agent, disable_metrics_collector, {}]"
    everywhere(estate, "application", "set_env", setting.format("true"))
    try:
        done = warren("up", *EMBEDDED, cwd=directory)
    finally:
        everywhere(estate, "application", "set_env", setting.format("false"))
    assert there(estate) == {EMPTY, LEADERLESS, TRADED, HELD}, done.stderr
    assert f"{HELD}, which is no longer declared: nobody knows" in done.stderr
    assert messages_in(estate, "east", HELD) == MESSAGES


def test_removed_queue_is_deleted_only_if_proven_empty_and_unused(
    removed_queues: tuple[Estate, Path], tmp_path: Path
) -> None:
    estate, _ = removed_queues
    directory = write_changed_project(tmp_path, declared(OTHER))
    fill(estate, LEADERLESS)
    members = f"'{VHOST}_{LEADERLESS}'"
    everywhere(estate, "ra", "stop_server", f"[quorum_queues, {{{members}, N}}]")
    try:
        with traded(estate) as trade:
            done = warren("up", *EMBEDDED, cwd=directory)
            assert done.returncode == 0, done.stderr[-2000:]
    finally:
        everywhere(estate, "ra", "restart_server", f"[quorum_queues, {{{members}, N}}]")
    assert there(estate) == {LEADERLESS, TRADED, HELD}, done.stderr
    assert trade.confirmed == trade.got, "each message that was confirmed was got"
    for queue, why in {
        LEADERLESS: "",  # management may still have its last figure
        # It may hold one at the moment when its figures are collected.
        TRADED: r"(somebody publishes to it or gets from it|it holds \d+ message)",
        HELD: rf"it holds {MESSAGES} message",
    }.items():
        assert re.search(f"{queue}, which is no longer declared: {why}", done.stderr), done.stderr
    poll_until(
        lambda: messages_in(estate, "east", LEADERLESS) == MESSAGES,
        lambda: f"{LEADERLESS} does not have its messages again",
    )
