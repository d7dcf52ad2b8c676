"""Applications that publish and consume while a maintenance command runs."""

from __future__ import annotations

import contextlib
import itertools
import math
import os
import threading
import time
from collections import defaultdict
from collections.abc import Generator, Iterator
from functools import partial

import pika

from examples.client.consumer import Consumer
from examples.client.outbox import Message
from examples.client.pace import Pace
from examples.client.publisher import Publisher
from tests.lab.maintenance.site import Site
from tests.lab.messaging import EXCHANGE, QUEUE
from tests.lab.waiting import poll_until
from tests.support.patience import PATIENCE

RATE = int(os.environ.get("WARREN_RATE") or 1000)
"""Messages a second of all publishers. A rate that fills the processors makes each restart take minutes."""

EXCHANGES = (EXCHANGE, "local", "local", "local")
"""Of each publisher. A stack with standby copies has one of the first only: two cores can't copy `RATE`."""

CLIENTS = len(EXCHANGES)
"""Publishers, and consumers. One publisher's window would limit the rate once confirms take 0.25 s."""

TICK = 0.05
"""Seconds between two batches. A wake-up for each message would leave two cores no time for the command."""


class Schedule(Pace):
    """Makes up for every late message, so that a slow cluster does not get less load."""

    def __init__(self, first: float) -> None:
        self._interval, self._due = CLIENTS / RATE, first

    def take(self, now: float) -> bool:
        if now - now % TICK < self._due:
            return False
        self._due += self._interval
        return True

    def wait(self, now: float) -> float:
        return TICK - now % TICK


class BatchingConsumer(Consumer):
    """Acknowledges `BATCH` messages at once. The last ones stay in the queue, and later clients skip them."""

    BATCH = 25

    def _read(self, channel, left):
        ack = channel.basic_ack
        channel.basic_ack = lambda tag: None if tag % self.BATCH else ack(tag, multiple=True)
        return super()._read(channel, left)


class Clients:
    """The example clients, each in a thread."""

    def __init__(self, site: Site) -> None:
        self.site, self.prefix = site, f"{time.time()}-"
        self.began, self.until = time.monotonic(), math.inf
        self.confirmed: list[list[str]] = []
        self.last_confirm = self.began
        self.seen: list[str] = []
        self.deliveries = defaultdict[str, list[float]](list)
        self.readers = [
            threading.Thread(
                target=BatchingConsumer(site.clients[1], QUEUE, partial(self._handle, number)).run,
                daemon=True,
            )
            for number in range(CLIENTS)
        ]
        for number, reader in enumerate(self.readers):
            reader.start()
            threading.Thread(target=self._publish, args=(number,), daemon=True).start()

    def _messages(self, publisher: int) -> Iterator[Message]:
        """Every message that is due by `poll_until`, however late."""
        for number in itertools.count():
            if self.began + number * CLIENTS / RATE > self.until:
                return
            yield Message(f"{self.prefix}{publisher}-{number}", b"publisher %d" % publisher)

    def _publish(self, number: int) -> None:
        publisher = Publisher(self.site.clients[0], EXCHANGES[number], "a.b")
        publisher._pace = Schedule(self.began)
        confirmed = publisher.run(self._messages(number))
        self.last_confirm = time.monotonic()
        self.confirmed.append(confirmed)

    def _handle(self, consumer: int, name: str, body: bytes) -> bool:
        if name.startswith(self.prefix) and body:
            self.seen.append(name)
            for client in (body.decode(), f"consumer {consumer}"):
                self.deliveries[client].append(time.monotonic())
        return name != self.prefix

    def longest_pause(self) -> float:
        """Seconds between two deliveries from one publisher, or to one consumer."""
        return max(
            later - earlier
            for moments in self.deliveries.values()
            for earlier, later in itertools.pairwise(moments)
        )

    def stop(self) -> None:
        """Ends the publishers, and each consumer by a last message."""
        self.until = self.began
        with contextlib.closing(self.site.connect("east", "producer")) as connection:
            channel = connection.channel()
            channel.confirm_delivery()
            for _ in self.readers:
                channel.basic_publish(
                    EXCHANGE, "a.b", b"", pika.BasicProperties(message_id=self.prefix)
                )
        for reader in self.readers:
            reader.join(PATIENCE / CLIENTS)


@contextlib.contextmanager
def lossless_traffic(site: Site, what: str, figures: list[str]) -> Generator[None]:
    """Clients publish with confirms and consume. All that was due must be confirmed, and arrive."""
    clients = Clients(site)
    try:
        poll_until(lambda: len(clients.deliveries) == 2 * CLIENTS)
        yield
        clients.until = time.monotonic()
        poll_until(lambda: len(clients.confirmed) == CLIENTS, progress=lambda: len(clients.seen))
        seconds = clients.last_confirm - clients.began
        confirmed = {*itertools.chain(*clients.confirmed)}
        assert len(confirmed) >= RATE * (clients.until - clients.began)
        poll_until(
            lambda: len(clients.seen) >= len(confirmed) and confirmed <= {*clients.seen},
            lambda: f"{len(confirmed - {*clients.seen})} confirmed messages are lost",
            progress=lambda: len(clients.seen),
        )
        figures.append(
            f"{what}: {seconds:.0f} s, {len(confirmed) / seconds:.0f} of {RATE} msg/s, {len(confirmed)} "
            f"confirmed, none lost, {len(clients.seen) - len(confirmed)} duplicates, "
            f"longest pause {clients.longest_pause():.1f} s"
        )
    finally:
        clients.stop()
