"""Watermarks on real brokers: they are right whatever consumers do.

`make soak` makes fifty random runs (`WARREN_WATERMARK_RUNS`).
"""

from __future__ import annotations

import contextlib
import functools
import os
import random
import threading
import time
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

import pytest

from benchmarks.leaders import transfer_leadership_expression
from tests.lab.agents import read_agent_state
from tests.lab.conftest import warren
from tests.lab.dev_stack import EMBEDDED, write_changed_project
from tests.lab.kube import run_in_broker
from tests.lab.messaging import QUEUE, VHOST, Estate, Lost
from tests.lab.waiting import poll_until
from tests.support.patience import PATIENCE

pytestmark = pytest.mark.lab

SEEDS = range(1, 1 + int(os.environ.get("WARREN_WATERMARK_RUNS", "2")))
AT_ONCE = 4
"""Runs beside each other, each with an exchange and a queue of its own."""
BATCHES = [SEEDS[first : first + AT_ONCE] for first in range(0, len(SEEDS), AT_ONCE)]
DEAD = "marks.dead"
RUN_SECONDS = 25


def now() -> int:
    return time.time_ns() // 1_000_000


@dataclass
class Message:
    """One message: milliseconds of its publish, its confirm, and of the acknowledgement that settles it.

    The queue lets go of it then; but of one that is to be kept as a dead letter only when the other queue
    has it, and until then the queue's oldest message may be that one.
    """

    published: int
    confirmed: int
    settled: int | None = None
    gone: int | None = None


@dataclass
class Run:
    """One random run; `place` is the name of its exchange and its queue; `buried`, whether the queue's
    rejected messages are kept."""

    seed: int
    estate: Estate
    place: str = QUEUE
    buried: bool = False
    messages: dict[str, Message] = field(default_factory=dict[str, Message])
    over: threading.Event = field(default_factory=threading.Event)
    published: threading.Event = field(default_factory=threading.Event)
    drained: threading.Event = field(default_factory=threading.Event)

    def publish(self) -> None:
        """Until the run is over; what came last is known to all when it has ended."""
        try:
            self._publish()
        finally:
            self.published.set()

    def _publish(self) -> None:
        """Bursts and pauses, so that the queue is empty now and then."""
        chance = random.Random(self.seed)  # noqa: S311 - a run that can be repeated
        number = 0
        with contextlib.closing(self.estate.connect("east", "producer")) as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            while not self.over.is_set():
                for _ in range(chance.choice((1, 20, 200))):
                    name, before = f"mark-{self.seed}-{number}", now()
                    channel.basic_publish(self.place, "a.b", name.encode(), mandatory=True)
                    self.messages[name] = Message(before, now())
                    number += 1
                    if self.over.is_set():
                        return
                connection.sleep(chance.choice((0, 0.1, 3)))

    def consume(self, number: int) -> None:
        """Settles, holds, returns and rejects by chance; settles all when the run is over."""
        chance = random.Random(f"{self.seed} {number}")  # noqa: S311
        prefetch = chance.randint(1, 200)
        slow = chance.choice((0, 0.01, 0.05))
        while not self.drained.is_set():
            with contextlib.suppress(*Lost), contextlib.closing(
                self.estate.connect("east", "consumer")
            ) as connection:  # fmt: skip
                self._deliveries(connection.channel(), chance, prefetch, slow)

    def _deliveries(self, channel: Any, chance: random.Random, prefetch: int, slow: float) -> None:
        held: list[tuple[float, int, str]] = []
        channel.basic_qos(prefetch_count=prefetch)
        for method, _, body in channel.consume(self.place, inactivity_timeout=0.1):
            ending = self.published.is_set()
            for item in [item for item in held if ending or item[0] < time.monotonic()]:
                held.remove(item)
                self._settle(channel.basic_ack, item[1], item[2])
            if method is None or body is None:
                if ending and not held and self._all_settled():
                    self.drained.set()
                if self.drained.is_set():
                    channel.cancel()
                    return
                continue
            name, what = body.decode(), chance.random()
            if ending or what < 0.8:
                self._settle(channel.basic_ack, method.delivery_tag, name)
            elif what < 0.86 and len(held) < prefetch - 1:
                held.append((time.monotonic() + chance.uniform(1, 8), method.delivery_tag, name))
            elif what < 0.93 and not method.redelivered:
                channel.basic_nack(method.delivery_tag, requeue=True)
            else:
                reject = functools.partial(channel.basic_reject, requeue=False)
                self._settle(reject, method.delivery_tag, name, buried=self.buried)
            if slow and not ending:
                channel.connection.sleep(slow * chance.random())

    def _settle(self, act: Any, tag: int, name: str, *, buried: bool = False) -> None:
        # A delivery may overtake its confirm on the publisher's connection.
        end = time.monotonic() + PATIENCE
        while name not in self.messages and time.monotonic() < end:
            time.sleep(0.001)
        item = self.messages[name]
        item.settled = now()
        if not buried:
            item.gone = item.settled
        act(tag)

    def _all_settled(self) -> bool:
        return all(item.settled is not None for item in list(self.messages.values()))

    def is_passed_by(self, seen: list[tuple[int, int, int]]) -> bool:
        """Says whether the last watermark is later than all messages."""
        return bool(seen) and seen[-1][1] > max(item.confirmed for item in self.messages.values())

    def wrong(self, seen: list[tuple[int, int, int]]) -> list[str]:
        """What was told and is not so. Seen: when a watermark was measured, the watermark, when it was told.

        What is settled between the two may be in the answer or not.
        """
        found: list[str] = []
        for measured, watermark, at in seen:
            older = [
                item
                for item in self.messages.values()
                if item.confirmed < watermark and (item.settled is None or item.settled > at)
            ]
            if older:
                found.append(
                    f"watermark {watermark} at {measured}: {len(older)} older are unsettled"
                )
        return found


def _watch(
    estate: Estate, over: threading.Event, seen: dict[str, list[tuple[int, int, int]]]
) -> None:
    while not over.is_set():
        state = read_agent_state(estate, "east") or {}
        for item in state.get("queues", []):
            if item["vhost"] == VHOST and item["queue"] in seen:
                seen[item["queue"]].append((item["measured"], item["mark"], state["now"]))
        time.sleep(0.2)


def _bury(estate: Estate, runs: list[Run], over: threading.Event) -> None:
    """Takes dead letters: their queue has let go of them by now."""
    known = {run.seed: run for run in runs}
    with contextlib.closing(estate.connect("east", "consumer")) as connection:
        channel = connection.channel()
        channel.basic_qos(prefetch_count=500)
        for method, _, body in channel.consume(DEAD, inactivity_timeout=0.2):
            if method is None or body is None:
                if over.is_set():
                    return
                continue
            channel.basic_ack(method.delivery_tag)
            seed = int(body.decode().split("-")[1])
            item = known[seed].messages.get(body.decode()) if seed in known else None
            if item is not None and item.gone is None:
                item.gone = now()


@pytest.fixture(scope="module")
def queue_names(estate: Estate, tmp_path_factory: pytest.TempPathFactory) -> Iterator[list[str]]:
    """An exchange and a queue of the same name for each run; every other one keeps its dead letters."""
    names = [f"marks.{number}" for number in range(AT_ONCE)]

    def more(config: dict[str, Any]) -> None:
        vhost = config["warren:topology"]["vhosts"][VHOST]
        vhost["exchanges"] |= {name: {"type": "fanout"} for name in (*names, DEAD)}
        dead = {
            "dead_letter_exchange": DEAD,
            "overflow": "reject-publish",
            "arguments": {"x-dead-letter-strategy": "at-least-once"},
        }
        queues = {name: dead if number % 2 else {} for number, name in enumerate(names)}
        vhost["queues"] |= {**queues, DEAD: {}}
        vhost["bindings"] += [{"exchange": name, "queue": name} for name in (*names, DEAD)]

    try:
        done = warren(
            "up", *EMBEDDED, cwd=write_changed_project(tmp_path_factory.mktemp("marks"), more)
        )
        assert done.returncode == 0, done.stderr[-2000:]
        yield names
    finally:
        for name in (*names, DEAD):
            run_in_broker(estate, "east", "rabbitmqctl", "purge_queue", name, "--vhost", VHOST)
        done = warren("up", *EMBEDDED)
        assert done.returncode == 0, done.stderr[-2000:]


@pytest.mark.filterwarnings("error::pytest.PytestUnhandledThreadExceptionWarning")
@pytest.mark.parametrize("seeds", BATCHES, ids=lambda seeds: f"{seeds[0]}-{seeds[-1]}")
def test_watermarks_never_pass_an_unacknowledged_message(
    estate: Estate, queue_names: list[str], seeds: range
) -> None:
    runs = [
        Run(seed, estate, place, buried=bool(number % 2))
        for number, (seed, place) in enumerate(zip(seeds, queue_names, strict=False))
    ]
    over = threading.Event()
    seen: dict[str, list[tuple[int, int, int]]] = {run.place: [] for run in runs}
    threads = [
        threading.Thread(target=_watch, args=(estate, over, seen)),
        threading.Thread(target=_bury, args=(estate, runs, over)),
    ]
    moved: list[str] = []
    for run in runs:
        chance = random.Random(f"run {run.seed}")  # noqa: S311
        threads.append(threading.Thread(target=run.publish))
        threads += [
            threading.Thread(target=run.consume, args=(n,)) for n in range(chance.randint(1, 3))
        ]
        if chance.random() < 0.7:
            moved.append(run.place)
    poll_until(lambda: read_agent_state(estate, "east"))
    for thread in threads:
        thread.start()
    try:
        time.sleep(RUN_SECONDS / 3)
        for place in moved:
            assert "ok" in run_in_broker(
                estate, "east", "rabbitmqctl", "eval", transfer_leadership_expression(VHOST, place)
            )
        time.sleep(RUN_SECONDS * 2 / 3)
        for run in runs:
            run.over.set()
        poll_until(lambda: not any(thread.is_alive() for thread in threads[2:]))
        poll_until(lambda: all(item.gone for run in runs for item in run.messages.values()))
        poll_until(lambda: all(run.is_passed_by(seen[run.place]) for run in runs))
    finally:
        for run in runs:
            run.over.set()
        over.set()
        for thread in threads:
            thread.join(60)
    assert not any(thread.is_alive() for thread in threads)
    for run in runs:
        watermarks = seen[run.place]
        print(
            f"seed {run.seed}: {len(run.messages)} messages, {len(watermarks)} watermarks seen"
            f"{', leader moved' if run.place in moved else ''}"
        )
        assert len({watermark for _, watermark, _ in watermarks}) > 1, "it moves"
        assert run.wrong(watermarks) == []


def test_watermark_checker_detects_a_wrong_watermark(drained_stack: Estate) -> None:
    run = Run(
        0,
        drained_stack,
        messages={"a": Message(1000, 1010, 9000, 9000), "b": Message(2000, 2010, 2500, 2500)},
    )
    assert run.wrong([(3000, 1000, 3100), (9500, 9000, 9600)]) == []
    assert len(run.wrong([(3000, 1011, 3100)])) == 1, "a is older and not settled"
    assert run.is_passed_by([(3000, 1000, 3100), (9500, 9000, 9600)])
    assert not run.is_passed_by([(20_000, 1000, 20_100)]), "all was settled long ago"
