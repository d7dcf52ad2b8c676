"""An MQTT client of one broker, for retained messages."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Callable, Generator
from typing import Any

from paho.mqtt import client as mqtt
from paho.mqtt.packettypes import PacketTypes
from paho.mqtt.properties import Properties

from tests.brokers.broker import HOST, Broker
from tests.brokers.waiting import SECONDS


class Device:
    """Each method returns when the broker has answered."""

    def __init__(self, broker: Broker, vhost: str, version: int, will: tuple[str, bytes] | None):
        self._client = client = mqtt.Client(mqtt.CallbackAPIVersion.VERSION2, protocol=version)
        self._messages: list[mqtt.MQTTMessage] = []
        self._answers = 0
        client.username_pw_set(f"{vhost}:guest", "guest")
        if will:
            client.will_set(*will, retain=True)
        client.on_connect = client.on_subscribe = client.on_unsubscribe = self._count_answer
        client.on_message = lambda _client, _data, message: self._messages.append(message)
        client.connect(HOST, broker.ports["mqtt"], keepalive=0)
        self._await_answer()

    def retain(self, topic: str, payload: bytes, qos: int = 1, **properties: Any) -> None:
        """An empty payload clears the topic. With QoS 0 it returns when the packet is sent."""
        fields = Properties(PacketTypes.PUBLISH) if properties else None
        for name, value in properties.items():
            setattr(fields, name, value)
        self._run_until(self._client.publish(topic, payload, qos, True, fields).is_published)

    def fetch(self, topic: str) -> mqtt.MQTTMessage | None:
        """Returns what a new subscription gets. It comes before the answer to the next packet."""
        self._messages.clear()
        self._client.subscribe(topic, 1)
        self._await_answer()
        self._client.unsubscribe(topic)
        self._await_answer()
        return next((message for message in self._messages if message.retain), None)

    def read(self, topic: str) -> bytes | None:
        message = self.fetch(topic)
        return None if message is None else message.payload

    def drop(self) -> None:
        """Ends the connection without a word, so that the broker publishes the will."""
        if (connection := self._client.socket()) is not None:
            connection.close()

    def _count_answer(self, *_: Any) -> None:
        self._answers += 1

    def _await_answer(self) -> None:
        before = self._answers
        self._run_until(lambda: self._answers > before)

    def _run_until(self, is_done: Callable[[], bool]) -> None:
        end = time.monotonic() + SECONDS
        while not is_done():
            assert self._client.loop() == mqtt.MQTT_ERR_SUCCESS, "the connection has ended"
            assert time.monotonic() < end, "no answer came"


@contextlib.contextmanager
def connect_device(
    broker: Broker, vhost="/", *, version: int = mqtt.MQTTv5, will: tuple[str, bytes] | None = None
) -> Generator[Device]:
    device = Device(broker, vhost, version, will)
    try:
        yield device
    finally:
        device.drop()


def retain(broker: Broker, topic: str, payload: bytes, vhost="/", **properties: Any) -> None:
    """Returns when the broker's retainer has the message, which is a moment after its PUBACK."""
    with connect_device(broker, vhost) as device:
        device.retain(topic, payload, **properties)
        device.fetch(topic)


def read_retained(broker: Broker, topic: str, vhost="/") -> bytes | None:
    with connect_device(broker, vhost) as device:
        return device.read(topic)
