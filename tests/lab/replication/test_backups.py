"""Backups of a replica, and restores of queues that only applications declare."""

from __future__ import annotations

import json
import ssl
from datetime import UTC, datetime

import pytest
from paho.mqtt import publish as mqtt

from tests.lab.kube import delete_pod
from tests.lab.messaging import VHOST
from tests.lab.replication.estate import QUORUM, USER, consume_all, create_volumes
from tests.lab.replication.messages import PROPERTIES, make_bodies, publish, read_bodies
from tests.lab.waiting import poll_until
from warren.clients.rabbitmq import ManagementError
from warren.clients.stack.region import api_path

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]

LIMITED = {**QUORUM, "x-max-length": 200}
LARGE = [bytes([number]) * 1_000_000 for number in range(10)]
"""More than a page."""


def publish_by_mqtt(stack, topic, body):
    where = stack.describe_client("east", "mqtts")
    login = {"username": where["username"], "password": stack.outputs.users[USER]}
    trust = ssl.create_default_context(cadata=stack.outputs.ca)
    mqtt.single(topic, body, 1, hostname=where["host"], port=where["port"], auth=login, tls=trust)


def test_queues_come_back_exactly_as_they_were_between_two_backups(stack):
    create_volumes(stack)
    with stack.channel("east") as channel:
        channel.exchange_declare("events", "fanout", durable=True)
        channel.queue_declare("work", durable=True, arguments=LIMITED)
        channel.queue_declare("large", durable=True, arguments=QUORUM)
        channel.queue_bind("work", "events")
        channel.basic_publish("events", "a.key", b"stuck", PROPERTIES)
        publish(channel, "work", make_bodies("early", 50))
        publish(channel, "large", LARGE)
    stack.run("backup")
    delete_pod(stack, "west", "rabbitmq-0", 0)
    with stack.channel("east") as channel:
        channel.basic_get("work")
        for body in make_bodies("passing", 600):
            channel.basic_publish("", "work", body)
            channel.basic_ack(channel.basic_get("work")[0].delivery_tag)
        channel.queue_declare("new é/queue", durable=True, arguments=LIMITED)
        channel.queue_bind("new é/queue", "amq.topic", "meter.1")
    publish_by_mqtt(stack, "meter/1", b"21.5")
    assert stack.wait_until_replicated("west", "east")["messages"] == 62
    moment = datetime.now(UTC).isoformat()
    stack.wait_until_replicated("west", "east")
    with stack.channel("east") as channel:
        publish(channel, "work", [b"too late"])
        stack.wait_until_replicated("west", "east")
        channel.queue_purge("work")
        channel.queue_delete("large")
        channel.queue_delete("new é/queue")
    stack.run("backup", "--region", "west")
    poll_until(
        lambda: stack.count_messages("east") == {"work": 0}, lambda: stack.count_messages("east")
    )

    verified = json.loads(stack.run("backup", "verify", "--at", moment, "--json"))
    assert (verified["differences"], len(verified["queues"])) == ([], 3)
    restored = json.loads(stack.run("restore", "--at", moment, "--yes", "--json"))
    held = {item["queues"][0]: (item["held"], item["besides"]) for item in restored["queues"]}
    assert held == {"work": (51, 0), "large": (10, 0), "new é/queue": (1, 0)}
    assert stack.wait_until_replicated("west", "east")["messages"] == 62
    with stack.channel("east") as channel:
        (method, properties, body), *rest = consume_all(channel, "work")
        channel.queue_declare("new é/queue", durable=True, arguments=LIMITED)
        [(device, _, reading)] = consume_all(channel, "new é/queue")
    assert (method.exchange, method.routing_key, body) == ("events", "a.key", b"stuck")
    assert vars(properties) == vars(PROPERTIES)
    assert [body for _, _, body in rest] == make_bodies("passing", 600)[-50:]
    assert (device.exchange, device.routing_key, reading) == ("amq.topic", "meter.1", b"21.5")
    assert read_bodies(stack, "east", "large") == LARGE
    latest = json.loads(stack.run("restore", "--at", "latest", "--dry-run", "--json"))
    assert (latest["queues"], latest["gaps"]) == ([], [])


def test_only_administrators_read_a_replica_or_restore_messages(stack):
    with stack.management("west") as management:
        management.put(
            api_path("users", "watcher"), {"password": "of watcher", "tags": "monitoring"}
        )
        try:
            assert management.get(api_path("warren", "replicas", "east"))["series"]
            watcher = management.as_user("watcher", "of watcher")
            with pytest.raises(ManagementError) as read:
                watcher.get(api_path("warren", "replicas", "east"))
            with pytest.raises(ManagementError) as written:
                watcher.post(api_path("warren", "restored", VHOST, "work"), b"")
        finally:
            management.delete(api_path("users", "watcher"))
    assert (read.value.status, written.value.status) == (401, 401)
