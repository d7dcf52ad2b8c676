"""Publishers and consumers that go on through all faults, and record what they have seen."""

from __future__ import annotations

import contextlib
import itertools
import threading
import uuid
from collections import defaultdict
from collections.abc import Callable

import pika

from tests.brokers.changes.stacks import CONSUMED, SOURCES, Route, Source


class Applications:
    """Messages are numbered in the order in which they are published."""

    def __init__(self, connect: Callable[[str], pika.BlockingConnection]) -> None:
        self._connect, self._run = connect, uuid.uuid4().hex
        self._numbers, self._lock = itertools.count(), threading.Lock()
        self._confirmed = defaultdict[Source, set[int]](set)
        self._received = defaultdict[tuple[str, str], set[int]](set)
        self._silenced, self._closed = threading.Event(), threading.Event()
        self._publishers = [self._start(self._publish, name, self._silenced) for name in CONSUMED]
        self._consumers = [self._start(self._consume, name, self._closed) for name in CONSUMED]

    def take_number(self) -> int:
        """Returns a number above those of all messages so far."""
        return next(self._numbers)

    def list_confirmed(self, source: Source, since: int) -> set[int]:
        with self._lock:
            return {number for number in self._confirmed[source] if number >= since}

    def list_arrived(self, route: Route, since: int) -> set[int]:
        confirmed = self.list_confirmed(route.source, since)
        with self._lock:
            return confirmed & self._received[route.region, route.queue]

    def stop_publishing(self) -> None:
        self._silenced.set()
        for thread in self._publishers:
            thread.join()

    def close(self) -> None:
        self.stop_publishing()
        self._closed.set()
        for thread in self._consumers:
            thread.join()

    def _start(self, work: Callable, region: str, end: threading.Event) -> threading.Thread:
        def reconnect() -> None:
            while not end.wait(0.2):
                with (
                    contextlib.suppress(pika.exceptions.AMQPError, OSError),
                    self._connect(region) as connection,
                ):
                    work(connection.channel(), region)

        thread = threading.Thread(target=reconnect, daemon=True)
        thread.start()
        return thread

    def _publish(self, channel, region: str) -> None:
        channel.confirm_delivery()
        while not self._silenced.wait(0.05):
            for source in (one for one in SOURCES if one.region == region):
                number = self.take_number()
                channel.basic_publish(source.exchange, source.key, f"{self._run} {number}".encode())
                with self._lock:
                    self._confirmed[source].add(number)

    def _consume(self, channel, region: str) -> None:
        def record(queue: str, tag: int, body: bytes) -> None:
            run, number = body.decode().split()
            if run == self._run:
                with self._lock:
                    self._received[region, queue].add(int(number))
            channel.basic_ack(tag)

        for queue in CONSUMED[region]:
            channel.basic_consume(
                queue, lambda _, sent, __, body, queue=queue: record(queue, sent.delivery_tag, body)
            )
        while not self._closed.is_set():
            channel.connection.process_data_events(0.1)
