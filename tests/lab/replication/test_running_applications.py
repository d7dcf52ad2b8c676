"""Readers of streams and MQTT's clients go on after promotions by the commands."""

from __future__ import annotations

import contextlib
import json
import os
import ssl
import subprocess

import pytest
from paho.mqtt import client as mqtt

from tests.lab.replication.estate import STREAM, USER
from tests.lab.replication.messages import make_bodies
from tests.lab.replication.readers import StreamRegion
from tests.lab.replication.tariffs import read_tariff, retain_tariff
from tests.lab.waiting import poll_until
from tests.support.stream_client import Stream
from tests.support.tutorials.programs import install_node_package

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]

_MQTT_JS = """
const { URI, CA } = process.env;
require("mqtt").connect(URI, { ca: CA })
  .on("connect", () => console.log("connected"))
  .on("reconnect", () => console.log("trying"))
  .on("error", (error) => console.log(error.message));
"""


@contextlib.contextmanager
def run_mqtt_js(stack, output):
    """Yields a function that counts the client's events of one kind."""
    where = stack.describe_client("east", "mqtts")
    uri = f"mqtts://{USER}:{stack.outputs.users[USER]}@{where['host']}:{where['port']}"
    variables = {
        "URI": uri,
        "CA": stack.outputs.ca,
        "NODE_PATH": str(install_node_package("mqtt", "5.18.1")),
    }
    with (
        output.open("w") as file,
        subprocess.Popen(["node", "-e", _MQTT_JS], env=os.environ | variables, stdout=file) as node,
    ):
        try:
            yield lambda event: output.read_text().splitlines().count(event)
        finally:
            node.kill()


def leave_device_offline(stack):
    """Leaves a session with QoS 0 and a message for it, and a retained message."""
    where = stack.describe_client("east", "mqtts")
    login = {"username": USER, "password": stack.outputs.users[USER]}
    trust = ssl.create_default_context(cadata=stack.outputs.ca)
    device = mqtt.Client(mqtt.CallbackAPIVersion.VERSION2, "meter", clean_session=False)
    device.username_pw_set(**login)
    device.tls_set_context(trust)
    device.on_connect = lambda *_: device.subscribe("tariff", 0)
    device.on_subscribe = lambda *_: device.disconnect()
    device.connect(where["host"], where["port"])
    device.loop_forever()
    retain_tariff(stack, "east", b"31")
    poll_until(lambda: stack.count_messages("east").get("mqtt-subscription-meterqos0") == 1)


def test_applications_go_on_after_a_switchover_and_a_failover(stack, tmp_path):
    east, west, log = StreamRegion(stack, "east"), StreamRegion(stack, "west"), Stream("readings")
    with stack.channel("east") as channel:
        channel.queue_declare(log.name, durable=True, arguments=STREAM)
    bodies = make_bodies("m", 1500)
    log.publish(east, bodies[:1000], producer="meter", value="red")
    log.store_after(east, bodies[999])
    log.publish(east, bodies[1000:], producer="meter", first_id=1001, value="red")
    leave_device_offline(stack)

    def read_losses():
        plan = stack.run("switchover", "--to", "west", "--dry-run", "--json")
        return json.loads(plan)["client_losses"]

    assert read_losses() == []
    with run_mqtt_js(stack, tmp_path / "mqtt") as count_events:
        poll_until(lambda: count_events("connected") == 1)
        stack.switch_over("west")
        assert read_tariff(stack, "west") == [b"31"]
        poll_until(lambda: count_events("trying") >= 3)

        assert log.resume(west) == bodies[1000:]
        log.publish(west, bodies[1400:], producer="meter", first_id=1401, value="red")
        assert log.read_bodies(west, value="red") == bodies

        stack.wait_until_replicated("east", "west")
        stack.lab.cut("east")
        log.publish(west, tail := make_bodies("tail", 200))
        remembered, last = log.read(west)[-1]
        assert last == tail[-1]
        stack.lab.cut("west")
        stack.lab.heal("east")
        poll_until(lambda: not stack.hears("east", "west"))
        stack.failover("east", "west")
        log.publish(east, new := make_bodies("new", 100))
        assert log.read_bodies(east, remembered) == new
        poll_until(lambda: count_events("connected") == 2)
    stack.lab.heal("west")
    poll_until(lambda: log.resume(east) == bodies[1000:] + new + tail)
    stack.wait_until_replicated("west", "east")
    assert "the place of readers" not in str(stack.status_now())
    stack.switch_over("west", "failback")
