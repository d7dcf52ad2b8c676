"""A retained MQTT message in a region of the lab."""

from __future__ import annotations

import ssl

from paho.mqtt import client as mqtt
from paho.mqtt import publish as mqtt_publish

from tests.lab.replication.estate import USER


def retain_tariff(stack, region, payload):
    where = stack.describe_client(region, "mqtts")
    login = {"username": USER, "password": stack.outputs.users[USER]}
    trust = ssl.create_default_context(cadata=stack.outputs.ca)
    mqtt_publish.single(
        "tariff", payload, 1, True, where["host"], where["port"], auth=login, tls=trust
    )


def read_tariff(stack, region):
    """Returns what a new subscriber gets. A retained message comes before the answer to its next packet."""
    where, payloads = stack.describe_client(region, "mqtts"), []
    device = mqtt.Client(mqtt.CallbackAPIVersion.VERSION2)
    device.username_pw_set(USER, stack.outputs.users[USER])
    device.tls_set_context(ssl.create_default_context(cadata=stack.outputs.ca))
    device.on_connect = lambda *_: device.subscribe("tariff", 0)
    device.on_subscribe = lambda *_: device.unsubscribe("tariff")
    device.on_message = lambda _client, _data, message: payloads.append(message.payload)
    device.on_unsubscribe = lambda *_: device.disconnect()
    device.connect(where["host"], where["port"])
    device.loop_forever()
    return payloads
