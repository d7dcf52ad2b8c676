"""A publisher and a consumer for failover benchmarks, which record what was confirmed and acknowledged.

They run in daemon threads, since a region that is cut off never closes their connections.
"""

from __future__ import annotations

import contextlib
import ssl
import threading
import time
from collections import Counter
from typing import Any, cast

import pika
from pika.spec import Basic

from examples.client.connection import Lost, losses_by_their_name
from warren.components.shared.stack_outputs import StackOutputs

VHOST, EXCHANGE, QUEUE = "shop", "orders", "orders.work"
WINDOW = 2000
TICK_SECONDS = 0.02


def connection_parameters(
    outputs: StackOutputs[str], region: str, user: str
) -> pika.ConnectionParameters:
    """Returns parameters for a region's exported address, verified with the exported CA."""
    spec = outputs.regions[region]
    context = ssl.create_default_context(cadata=outputs.ca)
    return pika.ConnectionParameters(
        spec.host,
        spec.port,
        VHOST,
        pika.PlainCredentials(user, outputs.users[user]),
        ssl_options=pika.SSLOptions(context, spec.host),
        heartbeat=5,
        socket_timeout=3,
        stack_timeout=5,
    )


class Publisher:
    """Publishes at a fixed rate with asynchronous confirms, until its connection is lost or it is stopped.

    Attributes:
        confirmed: the IDs of the confirmed messages.
    """

    def __init__(self, outputs: StackOutputs[str], region: str, prefix: str, rate: int) -> None:
        self._parameters = connection_parameters(outputs, region, "producer")
        self._prefix, self._rate = prefix, rate
        self._channel: Any = None
        self._under_way: dict[int, str] = {}
        self._sent, self._began = 0, 0.0
        self._over = threading.Event()
        self.confirmed: set[str] = set()
        threading.Thread(target=self._run, daemon=True).start()

    def stop(self) -> None:
        self._over.set()

    def _run(self) -> None:
        with contextlib.suppress(*Lost), losses_by_their_name():
            self._connection = pika.SelectConnection(
                self._parameters,
                on_open_callback=self._on_open,
                on_open_error_callback=self._on_closed,
                on_close_callback=self._on_closed,
            )
            self._connection.ioloop.start()

    def _on_open(self, connection: Any) -> None:
        connection.channel(on_open_callback=self._on_channel_open)

    def _on_closed(self, connection: Any, _why: object) -> None:
        connection.ioloop.stop()

    def _on_channel_open(self, channel: Any) -> None:
        self._channel = channel
        channel.confirm_delivery(self._on_confirm, callback=lambda _frame: self._start_publishing())

    def _start_publishing(self) -> None:
        self._began = time.monotonic()
        self._publish_due()

    def _publish_due(self) -> None:
        if self._over.is_set():
            if self._connection.is_open:
                self._connection.close()
            return
        due = (time.monotonic() - self._began) * self._rate
        while self._sent < due and len(self._under_way) < WINDOW:
            self._sent += 1
            name = f"{self._prefix}-{self._sent}"
            self._under_way[self._sent] = name
            self._channel.basic_publish(
                EXCHANGE, "bench", name.encode(), pika.BasicProperties(delivery_mode=2)
            )
        self._connection.ioloop.call_later(TICK_SECONDS, self._publish_due)

    def _on_confirm(self, frame: Any) -> None:
        tag = frame.method.delivery_tag
        tags = [one for one in self._under_way if one <= tag] if frame.method.multiple else [tag]
        names = [self._under_way.pop(one) for one in tags]
        if isinstance(frame.method, Basic.Ack):
            self.confirmed.update(names)


class Consumer:
    """Acknowledges each message on arrival, until its connection is lost or it is stopped.

    Args:
        stuck: the number of first messages that are never acknowledged.

    Attributes:
        settled: the IDs of the acknowledged messages.
    """

    prefetch = 50

    def __init__(self, outputs: StackOutputs[str], region: str, stuck: int = 0) -> None:
        self._parameters = connection_parameters(outputs, region, "consumer")
        self._stuck = stuck
        self._over = threading.Event()
        self.settled: set[str] = set()
        threading.Thread(target=self._run, daemon=True).start()

    def stop(self) -> None:
        self._over.set()

    def _run(self) -> None:
        with contextlib.suppress(*Lost), losses_by_their_name():
            channel = pika.BlockingConnection(self._parameters).channel()
            channel.basic_qos(prefetch_count=self.prefetch)
            for method, _, body in channel.consume(QUEUE, inactivity_timeout=0.2):
                if self._over.is_set():
                    return
                if method is None or body is None:
                    continue
                if (tag := cast("int", method.delivery_tag)) > self._stuck:
                    channel.basic_ack(tag)
                    self.settled.add(body.decode())


def drain_queue(outputs: StackOutputs[str], region: str) -> Counter[str]:
    """Consumes all messages in a region's queue, and returns how often each ID came."""
    deliveries: Counter[str] = Counter()
    with contextlib.closing(
        pika.BlockingConnection(connection_parameters(outputs, region, "consumer"))
    ) as connection:
        channel = connection.channel()
        channel.basic_qos(prefetch_count=1000)
        for method, _, body in channel.consume(QUEUE, inactivity_timeout=2):
            if method is None or body is None:
                break
            channel.basic_ack(cast("int", method.delivery_tag))
            deliveries[body.decode()] += 1
    return deliveries
