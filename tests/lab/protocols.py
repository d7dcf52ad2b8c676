"""Clients of MQTT and of the stream protocol. `where` is a protocol's part of `warren client`."""

from __future__ import annotations

import contextlib
import queue
import socket
import ssl
from collections.abc import Generator
from types import SimpleNamespace
from typing import Any

import pytest
from paho.mqtt import client as mqtt
from rstream import Producer

from tests.lab.messaging import VHOST
from tests.support.patience import PATIENCE
from tests.support.stream_client import StreamClient

ENDED = "The connection has ended"


@contextlib.contextmanager
def connecting_device(where: dict[str, Any], ca: str) -> Generator[tuple[mqtt.Client, str]]:
    """Yields an MQTT client, and what the region answered to it: `ENDED` for no answer."""
    answers = queue.Queue[str]()
    client = mqtt.Client(
        mqtt.CallbackAPIVersion.VERSION2, protocol=mqtt.MQTTv5, reconnect_on_failure=False
    )
    client.tls_set_context(ssl.create_default_context(cadata=ca))
    client.username_pw_set(where["username"], where["password"])
    client.on_connect = lambda _client, _data, _flags, reason, _more: answers.put(str(reason))
    client.on_disconnect = lambda *_: answers.put(ENDED)
    client.connect(where["host"], where["port"])
    client.loop_start()
    try:
        yield client, answers.get(timeout=PATIENCE)
    finally:
        client.disconnect()
        client.loop_stop()


def connect_by_tls(where: dict[str, Any], ca: str) -> socket.socket:
    plain = socket.create_connection((where["host"], where["port"]), PATIENCE)
    return ssl.create_default_context(cadata=ca).wrap_socket(plain, server_hostname=where["host"])


def assert_ends_stream_login(where: dict[str, Any], ca: str) -> None:
    """Asserts that the region accepts the password, and then ends the connection without an answer."""
    # rstream would go on waiting for the answer, as it does for a slow broker's.
    region = SimpleNamespace(connect_to_streams=lambda: connect_by_tls(where, ca))
    with pytest.raises(AssertionError, match=r"\('Open', b''\)"):
        StreamClient(region, (VHOST, where["username"], where["password"]))


def make_stream_producer(where: dict[str, Any], ca: str, **options: Any) -> Producer:
    return Producer(
        where["host"],
        where["port"],
        ssl_context=ssl.create_default_context(cadata=ca),
        vhost=VHOST,
        username=where["username"],
        password=where["password"],
        # The brokers' own addresses are known inside their cluster only.
        load_balancer_mode=True,
        **options,
    )
