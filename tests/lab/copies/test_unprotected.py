"""RabbitMQ's tutorial through a lost region: messages that no copy has are named, and never quarantined."""

from __future__ import annotations

import contextlib
import json

import pika
import pytest

from tests.lab.conftest import warren
from tests.lab.consuming import drain_deliveries
from tests.lab.copies.estate import Copied
from tests.lab.fenced import ARGUMENTS
from tests.lab.kube import run_in_broker
from tests.lab.messaging import QUEUE, VHOST
from tests.lab.waiting import poll_until

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]

OWN = {"task_queue": "quorum", "celery": "classic", "events": "stream"}
COUNTS = {"task_queue": 100, "celery": 30, "events": 7, QUEUE: 700}
REASONS = {"task_queue": "undeclared", "celery": "classic", "events": "stream", QUEUE: "bypassed"}
EXPECTED = {f"{VHOST}/{queue}": (REASONS[queue], count, 0) for queue, count in COUNTS.items()}


def counted(queues):
    return {
        item["name"]: (item["reason"], item["messages"], item["unexamined"])
        for item in queues or ()
    }


def run(stack, *arguments):
    done = warren(*arguments, *ARGUMENTS, cwd=stack.directory)
    assert done.returncode == 0, done.stderr[-3000:]
    print(done.stderr, done.stdout)
    return done.stdout


@pytest.fixture
def declaring_user(stack: Copied):
    """A user of east that may declare queues, as the tutorial's does."""
    run_in_broker(stack, "east", "rabbitmqctl", "add_user", "tutorial", "tutorial")
    rights = ("set_permissions", "-p", VHOST, "tutorial", ".*", ".*", ".*")
    run_in_broker(stack, "east", "rabbitmqctl", *rights)
    yield lambda: contextlib.closing(stack.connect("east", "tutorial", "tutorial"))
    for queue in OWN:
        run_in_broker(stack, "east", "rabbitmqctl", "delete_queue", "-p", VHOST, queue)
    run_in_broker(stack, "east", "rabbitmqctl", "delete_user", "tutorial")


def test_messages_that_no_copy_has_are_named_and_reach_consumers_after_a_failback(
    stack, declaring_user
):
    def west():
        return stack.status_now()["failover"]["west"]

    stack.publish_to("east", 20)
    with declaring_user() as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        for queue, kind in OWN.items():
            channel.queue_declare(queue, durable=True, arguments={"x-queue-type": kind})
        reply = channel.queue_declare("", exclusive=True).method.queue
        channel.basic_publish("", reply, b"reply")
        poll_until(lambda: west()["ready"] and len(west()["unprotected"]) == len(OWN), west)
        persistent = pika.BasicProperties(delivery_mode=2)
        for queue, count in COUNTS.items():
            for number in range(count):
                channel.basic_publish("", queue, f"{queue}-{number}".encode(), persistent)
    stack.publish_to("east", 20, "late")
    poll_until(lambda: counted(west()["unprotected"]) == EXPECTED, west)
    assert not west()["ready"]
    assert "+ 837 messages" in warren("status", *ARGUMENTS, cwd=stack.directory).stdout
    metric = 'warren_unprotected_messages{standby="west",reason="bypassed"} 700'
    assert metric in stack.page("east", "/metrics")[1]
    assert any(
        "shop/task_queue: 100" in text for text in stack.in_the_way("switchover", "--to", "west")
    )

    dry_run = ("failover", "--to", "west", "--lost", "east", "--dry-run")
    poll_until(
        lambda: counted(json.loads(run(stack, *dry_run, "--json"))["unprotected"]) == EXPECTED
    )
    poll_until(lambda: stack.copy_backlog("east", "west") == 0)
    stack.lab.cut("east")
    try:
        poll_until(lambda: not stack.hears("west", "east"))
        assert "shop/task_queue: 100 messages" in run(stack, *dry_run)
        assert "837 messages of shop/orders.work, " in stack.failover("west", "east")["summary"]
        assert len(drain_deliveries(stack, "west")) == 40
    finally:
        stack.lab.heal("east")

    back = ("failback", "--to", "east")
    poll_until(lambda: not stack.in_the_way(*back), lambda: stack.in_the_way(*back))
    assert "kept for the consumers in east: shop/orders.work: 700" in run(stack, *back, "--dry-run")
    result = json.loads(run(stack, *back, "--yes", "--json"))
    assert result["summary"].startswith("0 messages lost")
    assert {f"{QUEUE}-{number}" for number in range(700)} <= set(drain_deliveries(stack, "east"))
    with declaring_user() as connection:
        channel = connection.channel()
        for queue in ("task_queue", "celery"):
            assert channel.queue_declare(queue, passive=True).method.message_count == COUNTS[queue]
    poll_until(lambda: f"{VHOST}/{QUEUE}" not in counted(west()["unprotected"]), west)
