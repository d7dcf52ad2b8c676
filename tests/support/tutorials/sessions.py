"""MQTT sessions by Paho."""

import contextlib
import queue
from urllib.parse import unquote, urlsplit

from paho.mqtt import client as mqtt
from paho.mqtt.packettypes import PacketTypes
from paho.mqtt.properties import Properties

from tests.support.patience import PATIENCE

VERSIONS = (mqtt.MQTTv311, mqtt.MQTTv5)


@contextlib.contextmanager
def open_session(uri, ca_file, name, version=mqtt.MQTTv5, *, is_clean):
    """Yields a client, and a function that returns its next answer or message."""
    parts = urlsplit(uri)
    events = queue.Queue()
    is_v5 = version == mqtt.MQTTv5
    client = mqtt.Client(
        mqtt.CallbackAPIVersion.VERSION2, name, None if is_v5 else is_clean, protocol=version
    )
    client.connect_timeout = PATIENCE
    client.username_pw_set(unquote(parts.username), unquote(parts.password))
    client.tls_set(str(ca_file))
    client.on_connect = lambda _client, _data, _flags, code, _properties: events.put(code)
    client.on_subscribe = lambda _client, _data, _id, codes, _properties: events.put(codes[0])
    client.on_message = lambda _client, _data, message: events.put(message.payload)
    options = {}
    if is_v5 and not is_clean:
        properties = Properties(PacketTypes.CONNECT)
        properties.SessionExpiryInterval = 3600
        options = {"clean_start": False, "properties": properties}
    client.connect(parts.hostname, parts.port, **options)
    client.loop_start()
    try:
        assert events.get(timeout=PATIENCE) == "Success"
        yield client, lambda: events.get(timeout=PATIENCE)
    finally:
        client.disconnect()
        client.loop_stop()


def assert_clean_session_receives(uri, ca_file, version):
    with open_session(uri, ca_file, f"clean{version:d}", version, is_clean=True) as (client, wait):
        client.subscribe("meters", qos=1)
        assert wait() == "Granted QoS 1"
        client.publish("meters", b"21.5", qos=1)
        assert wait() == b"21.5"


def leave_session_with_a_message(uri, ca_file, name, version=mqtt.MQTTv5):
    with open_session(uri, ca_file, name, version, is_clean=False) as (client, wait):
        client.subscribe(name, qos=1)
        assert wait() == "Granted QoS 1"
    with open_session(uri, ca_file, f"to-{name}", version, is_clean=True) as (client, _):
        client.publish(name, b"while away", qos=1).wait_for_publish(PATIENCE)


def assert_session_resumes(uri, ca_file, name, version=mqtt.MQTTv5):
    with open_session(uri, ca_file, name, version, is_clean=False) as (client, wait):
        assert wait() == b"while away"
        client.subscribe(name, qos=1)
        assert wait() == "Granted QoS 1"
