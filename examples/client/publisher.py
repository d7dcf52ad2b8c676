"""Publishes with a window of confirms."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable
from typing import Any

import pika

from .connection import Lost, by_its_name, losses_by_their_name, parameters
from .following import Following
from .outbox import Message, Outbox
from .pace import Pace
from .retry import Backoff, until_done
from .settings import Settings

CHECK_SECONDS = 0.5
"""Between two looks for confirms that are late, and for messages that are due."""

GOODBYE_SECONDS = 2.0
"""How long a broker may take to answer that a connection ends."""


class Publisher:
    """Publishes messages, whatever happens to brokers in between.

    Args:
        settings: how.
        exchange: where to.
        routing_key: of every message.
        say: is told what goes on.
        interval: seconds between two messages; 0 for as fast as the broker confirms.

    Attributes:
        returned: ids of messages that no queue took.
    """

    def __init__(
        self,
        settings: Settings,
        exchange: str,
        routing_key: str,
        *,
        say: Callable[[str], None] = print,
        interval: float = 0,
    ) -> None:
        self._settings, self._exchange, self._key = settings, exchange, routing_key
        self._say, self._pace = say, Pace(interval)
        self._backoff = Backoff.advised(settings.retry)
        self._name = Following(settings, self._backoff)
        self._channel: Any = None
        self.returned: list[str] = []

    def run(self, messages: Iterable[Message]) -> list[str]:
        """Publishes all of them; the ids in the order of their confirms."""
        advice = self._settings.publish
        outbox = Outbox(messages, int(advice["in_flight"]), float(advice["confirm_timeout"]))
        until_done(
            lambda: self._attempt(outbox),
            self._backoff,
            Lost,
            say=self._say,
            sleep=self._name.pause,
        )
        return outbox.confirmed

    def _attempt(self, outbox: Outbox) -> bool:
        chosen = parameters(self._settings)
        failures: list[BaseException] = []

        def closed(connection: Any, reason: BaseException) -> None:
            failures.append(by_its_name(reason))
            connection.ioloop.stop()

        def opened(connection: Any) -> None:
            self._say(f"connected to {chosen.host}")
            connection.channel(on_open_callback=lambda channel: self._ready(channel, outbox))

        connection: Any = pika.SelectConnection(
            chosen,
            on_open_callback=opened,
            on_open_error_callback=closed,
            on_close_callback=closed,
        )

        def follow() -> None:
            if not left.is_set():
                connection.ioloop.call_later(CHECK_SECONDS, follow)
                return
            failures.append(ConnectionError("the name leads to another region"))
            if connection.is_open:
                connection.close()
            # The region may be gone: the goodbye goes out, and nobody waits for its answer.
            connection.ioloop.call_later(0.1, connection.ioloop.stop)

        try:
            with losses_by_their_name(), self._name.beside(chosen.host) as left:
                follow()
                connection.ioloop.start()
        finally:
            self._channel = None
            outbox.lost()
        if outbox.done:
            return True
        raise failures[0] if failures else ConnectionError("the connection ended")

    def _ready(self, channel: Any, outbox: Outbox) -> None:
        self._channel = channel
        channel.add_on_close_callback(lambda _, reason: self._end(reason))
        channel.add_on_return_callback(
            lambda _channel, _method, properties, _body: self.returned.append(properties.message_id)
        )

        def settled(frame: Any) -> None:
            method = frame.method
            taken = type(method).__name__ == "Ack"
            outbox.settle(method.delivery_tag, multiple=method.multiple, taken=taken)
            if taken:
                self._backoff.worked()
                self._fill(outbox)

        def look() -> None:
            if self._channel is not channel or not channel.is_open:
                return
            if outbox.overdue(time.monotonic()):
                self._say("a confirm is late")
                channel.connection.close()
                # Who is cut off does not answer a goodbye either.
                channel.connection.ioloop.call_later(
                    GOODBYE_SECONDS, channel.connection.ioloop.stop
                )
                return
            self._fill(outbox)
            # A full window makes room by a confirm, which looks itself.
            due = self._pace.wait(time.monotonic()) if outbox.room else CHECK_SECONDS
            channel.connection.ioloop.call_later(min(CHECK_SECONDS, due), look)

        channel.confirm_delivery(settled, callback=lambda _: look())

    def _fill(self, outbox: Outbox) -> None:
        channel = self._channel
        while channel.is_open and outbox.room and self._pace.take(time.monotonic()):
            message = outbox.next(time.monotonic())
            if message is None:
                break
            channel.basic_publish(
                self._exchange,
                self._key,
                message.body,
                pika.BasicProperties(delivery_mode=2, message_id=message.identity),
                mandatory=bool(self._settings.publish["mandatory"]),
            )
        if outbox.done and channel.connection.is_open:
            channel.connection.close()

    def _end(self, reason: object) -> None:
        """A channel that the broker closed ends the connection too: there is one of each."""
        channel = self._channel
        if channel is not None and channel.connection.is_open:
            self._say(f"the channel ended: {reason}")
            channel.connection.close()
