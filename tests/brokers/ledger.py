"""A publisher at full rate that keeps, outside the brokers, what they have answered."""

from __future__ import annotations

import threading

import pika

from tests.brokers.waiting import wait_until


class Ledger:
    """Publishes until its connection ends. `confirmed` and `rejected` are bodies."""

    def __init__(
        self, parameters: pika.ConnectionParameters, queue: str, *, window=500, prefix=""
    ) -> None:
        self.confirmed, self.rejected = set[bytes](), set[bytes]()
        self._queue, self._window, self._prefix = queue, window, prefix
        self._unanswered, self._count = dict[int, bytes](), 0
        self._connection = pika.SelectConnection(
            parameters,
            on_open_callback=lambda connection: connection.channel(on_open_callback=self._begin),
            on_close_callback=lambda connection, _: connection.ioloop.stop(),
        )
        self._thread = threading.Thread(target=self._connection.ioloop.start, daemon=True)
        self._thread.start()

    def wait_for_more(self, count: int) -> None:
        goal = len(self.confirmed) + count
        wait_until(lambda: len(self.confirmed) >= goal, lambda: (len(self.confirmed), goal))

    def close(self) -> None:
        connection = self._connection
        connection.ioloop.add_callback_threadsafe(lambda: connection.is_open and connection.close())
        self._thread.join()

    def _begin(self, channel) -> None:
        self._channel = channel
        channel.confirm_delivery(self._record_answer, callback=lambda _: self._fill_window())

    def _fill_window(self) -> None:
        while len(self._unanswered) < self._window and self._channel.is_open:
            self._count += 1
            self._unanswered[self._count] = body = f"{self._prefix}{self._count}".encode()
            self._channel.basic_publish("", self._queue, body)

    def _record_answer(self, frame) -> None:
        last = frame.method.delivery_tag
        tags = [tag for tag in self._unanswered if tag <= last] if frame.method.multiple else [last]
        answers = self.confirmed if isinstance(frame.method, pika.spec.Basic.Ack) else self.rejected
        answers.update(self._unanswered.pop(tag) for tag in tags)
        self._fill_window()
