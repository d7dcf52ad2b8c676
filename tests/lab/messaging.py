"""Clients for the tests: a publisher that keeps a ledger of what was confirmed, and a reader."""

from __future__ import annotations

import contextlib
import ssl
import threading
import time
from collections import Counter
from collections.abc import Generator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import pika
from pika.adapters.blocking_connection import BlockingChannel
from pika.exceptions import AMQPError

from examples.client.connection import losses_by_their_name
from tests.support.patience import PATIENCE
from warren.components.shared.stack_outputs import StackOutputs

ROOT = Path(__file__).parents[2]
VHOST = "shop"
EXCHANGE = "orders"
QUEUE = "orders.work"

Lost = (AMQPError, OSError)
"""What a client sees when its broker goes away."""


@dataclass
class Ledger:
    """What the broker confirmed, kept outside the brokers."""

    confirmed: list[str] = field(default_factory=list[str])
    reconnects: int = 0
    longest_gap: float = 0.0


class Estate:
    """The stack's outputs, and connections made from nothing but them.

    Args:
        outputs: of the stack.
        directory: of its project, where its kubeconfigs are.
    """

    def __init__(self, outputs: StackOutputs[str], directory: Path = ROOT) -> None:
        self.outputs = outputs
        self.directory = directory
        self.status: dict[str, Any] = {}

    def connect(
        self, region: str, user: str, password: str | None = None
    ) -> pika.BlockingConnection:
        """A connection over the exported AMQPS address, verified against the exported CA."""
        with losses_by_their_name():
            return pika.BlockingConnection(self.parameters(region, user, password))

    def parameters(
        self, region: str, user: str, password: str | None = None
    ) -> pika.ConnectionParameters:
        """What such a connection is made from."""
        spec = self.outputs.regions[region]
        context = ssl.create_default_context(cadata=self.outputs.ca)
        return pika.ConnectionParameters(
            spec.host,
            spec.port,
            VHOST,
            pika.PlainCredentials(user, password or self.outputs.users[user]),
            # By address, not by name: the certificate carries both.
            ssl_options=pika.SSLOptions(context, spec.host),
            heartbeat=10,
            blocked_connection_timeout=20,
            socket_timeout=5,
            stack_timeout=10,
        )

    def drain(self) -> None:
        """Empties the queue in both regions; waits until the link holds nothing either."""
        for _ in range(2):
            for region in ("east", "west"):
                with contextlib.closing(self.connect(region, "consumer")) as connection:
                    connection.channel().queue_purge(QUEUE)
            time.sleep(1)

    def publish(
        self,
        prefix: str,
        count: int | None = None,
        until: threading.Event | None = None,
        seconds: float = PATIENCE,
    ) -> Ledger:
        """Publishes persistent messages to east one by one, each until it is confirmed.

        Args:
            prefix: of the messages' ids.
            count: how many; with None, until the event.
            until: ends the publishing.
            seconds: that it may take at most.
        """
        ledger = Ledger()
        number, last = 0, time.monotonic()
        limit = last + seconds
        channel: BlockingChannel | None = None
        while (count is None or number < count) and not (until and until.is_set()):
            assert time.monotonic() < limit, f"only {number} confirmed in {seconds} s"
            try:
                channel = channel or self._publishing_channel()
                identity = f"{prefix}-{number}"
                channel.basic_publish(
                    EXCHANGE,
                    "a.b",
                    identity.encode(),
                    pika.BasicProperties(delivery_mode=2, message_id=identity),
                    mandatory=True,
                )
            except Lost:
                # Not known whether it arrived: published again, so it may arrive twice.
                ledger.reconnects += 1
                channel = None
                time.sleep(0.2)
                continue
            now = time.monotonic()
            ledger.longest_gap = max(ledger.longest_gap, now - last)
            last = now
            ledger.confirmed.append(identity)
            number += 1
        if channel is not None:
            with contextlib.suppress(*Lost):
                channel.connection.close()
        return ledger

    def _publishing_channel(self) -> BlockingChannel:
        channel = self.connect("east", "producer").channel()
        channel.confirm_delivery()
        return channel

    def read(self, region: str, wanted: set[str]) -> Counter[str]:
        """Reads a region's queue until all wanted messages were seen, or patience is over.

        Goes on for two more seconds, so that a duplicate on its way is counted too.
        """
        seen: Counter[str] = Counter()
        missing = set(wanted)
        end = time.monotonic() + PATIENCE
        while missing and time.monotonic() < end:
            with (
                contextlib.suppress(*Lost),
                contextlib.closing(self.connect(region, "consumer")) as connection,
            ):
                channel = connection.channel()
                channel.basic_qos(prefetch_count=1000)
                for method, _, body in channel.consume(QUEUE, inactivity_timeout=2):
                    if method is None or body is None:
                        if not missing or time.monotonic() > end:
                            break
                        continue
                    channel.basic_ack(method.delivery_tag)
                    identity = body.decode()
                    seen[identity] += 1
                    missing.discard(identity)
                channel.cancel()
        return seen


PUBLISHERS = 4


@contextlib.contextmanager
def running_publishers(estate: Estate, prefix: str) -> Generator[list[Ledger]]:
    """Several that publish to east without a pause for as long as the block lasts, each in its own order.

    Their ledgers are whole when it has ended.
    """
    stop, ledgers = threading.Event(), [Ledger() for _ in range(PUBLISHERS)]

    def publish(number: int) -> None:
        ledgers[number] = estate.publish(f"{prefix}.{number}", until=stop, seconds=1800)

    threads = [threading.Thread(target=publish, args=(n,), daemon=True) for n in range(PUBLISHERS)]
    for thread in threads:
        thread.start()
    try:
        yield ledgers
    finally:
        stop.set()
        for thread in threads:
            thread.join(90)


class Stream:
    """Publishes to a region at a rate, on one connection, never made anew, with many confirms under way.

    Args:
        estate: where.
        prefix: of the messages' ids.
        rate: messages a second; fewer where the brokers take no more.
        region: where.
    """

    WINDOW = 2000
    TICK = 0.02

    def __init__(self, estate: Estate, prefix: str, rate: int, region: str = "east") -> None:
        self._estate, self._prefix, self._rate, self._region = estate, prefix, rate, region
        self._channel: Any = None
        self._connection: Any = None
        self._under_way: dict[int, str] = {}
        self._sent, self._began, self._stop = 0, 0.0, False
        self.confirmed: set[str] = set()
        self.failures: list[object] = []
        self.seconds = self.longest_pause = self._last = 0.0

    def run(self) -> None:
        """Publishes until `stop`; then waits for the last confirms."""
        parameters = self._estate.parameters(self._region, "producer")
        self._connection = pika.SelectConnection(
            parameters,
            on_open_callback=lambda connection: connection.channel(
                on_open_callback=self._on_channel_open
            ),
            on_open_error_callback=self._on_closed,
            on_close_callback=self._on_closed,
        )
        self._connection.ioloop.start()

    def stop(self) -> None:
        """From another thread."""
        self._stop = True

    def _on_channel_open(self, channel: Any) -> None:
        self._channel = channel
        channel.confirm_delivery(self._on_confirm, callback=lambda _frame: self._begin())

    def _begin(self) -> None:
        self._began = time.monotonic()
        self._tick()

    def _tick(self) -> None:
        elapsed = time.monotonic() - self._began
        if self._stop:
            self.seconds = self.seconds or elapsed
            if not self._under_way:
                self._connection.close()
                return
        while (
            not self._stop
            and self._sent < elapsed * self._rate
            and len(self._under_way) < self.WINDOW
        ):
            self._sent += 1
            identity = f"{self._prefix}-{self._sent}"
            self._under_way[self._sent] = identity
            self._channel.basic_publish(
                EXCHANGE, "a.b", identity.encode(), pika.BasicProperties(delivery_mode=2)
            )
        self._connection.ioloop.call_later(self.TICK, self._tick)

    def _on_confirm(self, frame: Any) -> None:
        method, now = frame.method, time.monotonic()
        self.longest_pause = max(self.longest_pause, now - (self._last or self._began))
        self._last = now
        first = min(self._under_way) if method.multiple else method.delivery_tag
        for tag in range(first, method.delivery_tag + 1):
            identity = self._under_way.pop(tag, None)
            if identity is not None and type(method).__name__ == "Ack":
                self.confirmed.add(identity)

    def _on_closed(self, connection: Any, reason: object) -> None:
        if not self._stop or self._under_way:
            self.failures.append(reason)
        connection.ioloop.stop()


@contextlib.contextmanager
def publishing_at_rate(estate: Estate, prefix: str, rate: int) -> Generator[Stream]:
    """Publishes at a rate for as long as the block lasts; all is confirmed when it has ended."""
    found = Stream(estate, prefix, rate)
    thread = threading.Thread(target=found.run, daemon=True)
    thread.start()
    try:
        yield found
    finally:
        found.stop()
        thread.join(120)
    assert not thread.is_alive(), "confirms are missing"
