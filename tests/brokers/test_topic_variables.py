"""A stack's topic permissions with variables restrict MQTT clients as in plain RabbitMQ."""

from __future__ import annotations

from paho.mqtt import client as mqtt

from tests.brokers.broker import HOST
from tests.brokers.waiting import wait_until
from tests.support.stack_files import read_sample
from warren.components.settings import parse
from warren.components.topology import LinkDefinitions, build_definitions


def is_permitted(cluster, action: str, topic: str) -> bool:
    """Subscribes or publishes as the client `pump-7`. RabbitMQ may close the connection to refuse."""
    answers = []
    client = mqtt.Client(mqtt.CallbackAPIVersion.VERSION2, "pump-7")
    client.username_pw_set("fleet:device", "example")
    client.on_subscribe = lambda _, __, ___, codes, ____: answers.append(not codes[0].is_failure)
    client.on_publish = lambda *_: answers.append(True)
    client.connect(HOST, cluster.broker.ports["mqtt"])
    wait_until(lambda: client.loop() == mqtt.MQTT_ERR_SUCCESS and client.is_connected())
    getattr(client, action)(topic, qos=1)
    wait_until(lambda: client.loop() != mqtt.MQTT_ERR_SUCCESS or answers)
    client.disconnect()
    return answers == [True]


def test_a_device_is_kept_to_the_topics_of_its_user_and_client_id(plain, pair):
    topology = parse(read_sample("topic-variables")).topology
    document = build_definitions(topology, topology.users, {"device": "example"}, LinkDefinitions())
    expected = {
        ("subscribe", "down/pump-7/speed"): True,
        ("subscribe", "down/pump-8/speed"): False,
        ("subscribe", "down/{client_id}/speed"): False,
        ("publish", "up/device/speed"): True,
        ("publish", "up/other/speed"): False,
    }
    for cluster in (plain, pair.primary):
        status, answer = cluster.request("POST", "definitions", body=document)
        assert status < 300, answer
        try:
            assert {case: is_permitted(cluster, *case) for case in expected} == expected
        finally:
            cluster.request("DELETE", "vhosts", "fleet")
            cluster.request("DELETE", "users", "device")
