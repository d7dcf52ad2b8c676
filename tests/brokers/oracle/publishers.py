"""Each publisher sends one message on a connection of its own, and returns the broker's answer."""

from __future__ import annotations

import socket
import struct
import time

from paho.mqtt import client as mqtt
from paho.mqtt.packettypes import PacketTypes
from paho.mqtt.properties import Properties

from tests.brokers.broker import HOST
from tests.brokers.cluster import Cluster
from tests.brokers.oracle.amqp10 import encode_message, publish_amqp10
from tests.brokers.oracle.messages import Message
from tests.brokers.waiting import SECONDS

_STREAM_COMMANDS = {
    "DeclarePublisher": 1,
    "Publish": 2,
    "PublishConfirm": 3,
    "PeerProperties": 17,
    "SaslHandshake": 18,
    "SaslAuthenticate": 19,
    "Open": 21,
}


def publish_mqtt(cluster: Cluster, vhost: str, key: str, message: Message) -> str:
    version = mqtt.MQTTv5 if message.protocol == "mqtt5" else mqtt.MQTTv311
    client = mqtt.Client(mqtt.CallbackAPIVersion.VERSION2, message.word, protocol=version)
    properties, answers = Properties(PacketTypes.PUBLISH), []
    for name, value in message.fields.items():
        setattr(properties, name, value)
    client.username_pw_set(f"{vhost}:guest", "guest")
    client.on_connect = lambda *_: client.publish(key, message.body, 1, properties=properties)
    client.on_publish = lambda _client, _data, _id, reason, _more: answers.append(str(reason))
    client.connect(HOST, cluster.broker.ports["mqtt"])
    end = time.monotonic() + SECONDS
    while not answers:
        if client.loop() != mqtt.MQTT_ERR_SUCCESS:
            raise ConnectionError("the broker has closed the connection")
        assert time.monotonic() < end, "no PUBACK came"
    client.disconnect()
    return answers[0]


def publish_stomp(cluster: Cluster, vhost: str, key: str, message: Message) -> str:
    with socket.create_connection((HOST, cluster.broker.ports["stomp"]), SECONDS) as connection:

        def send_frame(command: str, headers: dict, body: bytes, expected: bytes) -> None:
            lines = "".join(f"{name}:{value}\n" for name, value in headers.items())
            connection.sendall(f"{command}\n{lines}\n".encode() + body + b"\0")
            answer = b""
            while b"\0" not in answer and (part := connection.recv(4096)):
                answer += part
            assert answer.lstrip().startswith(expected), answer

        login = {"accept-version": "1.2", "host": vhost, "login": "guest", "passcode": "guest"}
        send_frame("CONNECT", login, b"", b"CONNECTED")
        headers = {"destination": f"/topic/{key}", "receipt": 1, "content-length": message.size}
        send_frame("SEND", headers | message.fields, message.body, b"RECEIPT")
    return "confirmed"


def publish_stream(cluster: Cluster, vhost: str, stream: str, message: Message) -> str:
    """It does without rstream, whose fixed timeouts and sleeps would decide over a history."""
    address = (HOST, cluster.broker.ports["stream"])
    with (
        socket.create_connection(address, SECONDS) as connection,
        connection.makefile("rb") as frames,
    ):

        def read_frame() -> bytes:
            return frames.read(int.from_bytes(frames.read(4)))

        def send_command(name: str, content: bytes) -> bytes:
            connection.sendall(
                _prefix_size(4, struct.pack(">HH", _STREAM_COMMANDS[name], 1) + content)
            )
            return read_frame()

        def send_request(name: str, content: bytes = b"") -> None:
            answer = send_command(name, bytes(4) + content)
            assert int.from_bytes(answer[8:10]) == 1, (name, answer)

        send_request("PeerProperties", bytes(4))
        send_request("SaslHandshake")
        send_request(
            "SaslAuthenticate", _prefix_size(2, b"PLAIN") + _prefix_size(4, b"\0guest" * 2)
        )
        tune = read_frame()
        connection.sendall(_prefix_size(4, tune))
        send_request("Open", _prefix_size(2, vhost.encode()))
        send_request("DeclarePublisher", bytes(3) + _prefix_size(2, stream.encode()))
        entry = _prefix_size(4, encode_message(message))
        answer = send_command("Publish", struct.pack(">BIQ", 0, 1, 0) + entry)
        assert int.from_bytes(answer[:2]) == _STREAM_COMMANDS["PublishConfirm"], answer
    return "confirmed"


def _prefix_size(width: int, content: bytes) -> bytes:
    return len(content).to_bytes(width) + content


PUBLISHERS = {
    "amqp10": publish_amqp10,
    "mqtt3": publish_mqtt,
    "mqtt5": publish_mqtt,
    "stomp": publish_stomp,
    "stream": publish_stream,
}
