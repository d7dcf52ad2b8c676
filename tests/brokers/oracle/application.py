"""Carries out steps as the clients of one cluster. Each step returns what they see."""

from __future__ import annotations

import contextlib
import time
import zlib
from collections.abc import Callable, Iterator
from typing import Any

import pika

from tests.brokers.cluster import Cluster
from tests.brokers.oracle.amqp10 import consume_amqp10
from tests.brokers.oracle.differences import Fields, normalize_delivery
from tests.brokers.oracle.messages import Message
from tests.brokers.oracle.publishers import PUBLISHERS
from tests.brokers.oracle.queue_state import read_depths, retry_dead_letters
from tests.brokers.waiting import SECONDS


class Application:
    def __init__(self, cluster: Cluster, vhost: str) -> None:
        self.cluster, self.vhost = cluster, vhost
        self._connection = None
        self._routed: list[str] = []
        self._holders: dict[str, tuple[Any, int]] = {}

    def read_ready_counts(self) -> dict[str, int]:
        """Waits until the quorum queues have carried out all that the clients have done."""
        end = time.monotonic() + SECONDS
        held = {name: count for name, (_, count) in self._holders.items()}
        while True:
            depths = read_depths(self.cluster, self.vhost, self._routed)
            if depths is not None and all(
                depths[name]["held"] == held.get(name, 0) for name in depths
            ):
                return {name: depth["ready"] for name, depth in depths.items()}
            assert time.monotonic() < end, f"{self.cluster.name} does not come to rest: {depths}"
            time.sleep(0.005)

    def drop_connections(self) -> None:
        connection, self._connection, self._holders = self._connection, None, {}
        if connection:
            with contextlib.suppress(pika.exceptions.AMQPError):
                connection.close()

    def send_request(self, method: str, path: tuple[str, ...], body=None) -> int:
        status, answer = self.cluster.request(method, *path, body=body)
        assert status < 300 or (method, status) == ("DELETE", 404), (self.cluster.name, answer)
        return status

    def call_method(self, name: str, *arguments: Any) -> Any:
        try:
            with self._open_channel() as channel:
                return vars(getattr(channel, name)(*arguments).method)
        except pika.exceptions.ChannelClosedByBroker as error:
            return error.reply_code

    def declare_queue(self, name: str, arguments: Fields, exchange: str, key: str) -> None:
        with self._open_channel() as channel:
            channel.queue_declare(name, durable=True, arguments=arguments)
            channel.queue_bind(name, exchange, key)

    def delete_queue(self, name: str) -> None:
        self.release_messages(name)
        self.read_ready_counts()
        with self._open_channel() as channel:
            channel.queue_delete(name)

    def purge_uncounted(self, name: str) -> None:
        """During a restore, the answer counts only the messages that are back in the queue."""
        assert "message_count" in self.call_method("queue_purge", name)

    def add_route(self, queue: str, target: str) -> None:
        self.call_method("exchange_declare", target, "fanout", False, True)
        self.declare_queue(target, {"x-queue-type": "quorum"}, target, "")
        retry_dead_letters(self.cluster, self.vhost, queue)
        self._routed.append(queue)

    def publish_message(self, exchange: str, key: str, message: Message) -> str:
        if message.protocol != "amqp091":
            return PUBLISHERS[message.protocol](self.cluster, self.vhost, key, message)
        # A new channel asks whether the queue is full; an old one hears of it some time later.
        with self._open_channel() as channel:
            channel.confirm_delivery()
            properties = pika.BasicProperties(**message.fields)
            try:
                channel.basic_publish(exchange, key, message.body, properties, mandatory=True)
            except (pika.exceptions.NackError, pika.exceptions.UnroutableError) as error:
                return type(error).__name__
        return "confirmed"

    def release_messages(self, queue: str) -> None:
        if queue in self._holders:
            self._holders.pop(queue)[0].close()

    def consume_amqp091(self, queue: str, count: int, outcome: str = "ack") -> list[Fields]:
        channel = self._open_channel()
        channel.basic_qos(prefetch_count=count)
        deliveries = self._receive_messages(channel, queue, lambda got: len(got) == count)
        if outcome == "hold":
            self._holders[queue] = (channel, count)
            return deliveries
        channel.cancel()
        if outcome == "ack":
            channel.basic_ack(count, multiple=True)
        else:
            channel.basic_nack(count, multiple=True, requeue=outcome == "requeue")
        return deliveries

    def consume_amqp10(self, queue: str, count: int) -> list[Fields]:
        deliveries = consume_amqp10(self.cluster, self.vhost, queue, count)
        return [normalize_delivery(dict(_flatten_fields(fields))) for fields in deliveries]

    def read_stream(self, name: str, word: str) -> list[Fields]:
        """Appends a message, and returns all up to that one."""
        self.publish_message("", name, Message("amqp091", word, 0, {"message_id": word}))
        with self._open_channel() as channel:
            channel.basic_qos(prefetch_count=1000)
            return self._receive_messages(
                channel,
                name,
                lambda got: got[-1].get("message_id") == word,
                {"x-stream-offset": "first"},
            )

    def _open_channel(self):
        self._connection = self._connection or self.cluster.connect(self.vhost)
        return self._connection.channel()

    def _receive_messages(
        self, channel, queue: str, is_complete: Callable[[list[Fields]], bool], arguments=None
    ) -> list[Fields]:
        deliveries = []
        for method, properties, body in channel.consume(
            queue, arguments=arguments, inactivity_timeout=SECONDS
        ):
            assert method, f"{self.cluster.name} delivers only {deliveries}"
            fields = {key: value for key, value in vars(properties).items() if value is not None}
            fields |= {key: vars(method)[key] for key in ("exchange", "routing_key", "redelivered")}
            fields["body"] = (body[:10], len(body), zlib.crc32(body))
            deliveries.append(normalize_delivery(dict(_flatten_fields(fields))))
            if is_complete(deliveries):
                break
        return deliveries


def _flatten_fields(value: Any, *path: str) -> Iterator[tuple[str, Any]]:
    if isinstance(value, dict | list):
        for key, item in value.items() if isinstance(value, dict) else enumerate(value):
            yield from _flatten_fields(item, *path, str(key))
    else:
        yield "/".join(path), value
