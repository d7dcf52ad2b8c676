"""Large messages, disks from a snapshot and hundreds of queues, with real agents, commands and limits."""

from __future__ import annotations

import json
import shutil
import subprocess
from concurrent.futures import ThreadPoolExecutor

import pytest

from tests.lab.kube import region_cluster, wait_for_ready_brokers
from tests.lab.messaging import VHOST
from tests.lab.replication.estate import QUORUM, STREAM, consume_all
from tests.lab.waiting import poll_until
from warren.clients.objects import ObjectRef

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]

_SAVE_NAMES = """
lists:usort([erpc:call(Node, dets, sync, [Table])
             || Node <- rabbit_nodes:list_running(), Table <- erpc:call(Node, dets, all, [])]).
"""


def publish_all(stack, region, key, bodies, exchange=""):
    with stack.channel(region) as confirming:
        channel = confirming.connection.channel()
        channel.tx_select()
        for number, body in enumerate(bodies):
            channel.basic_publish(exchange, key, body)
            if number % 500 == 0 or len(body) > 2**20:
                channel.tx_commit()
        channel.tx_commit()


def count_restarts(stack) -> int:
    pods = [
        region_cluster(stack, region).get(
            ObjectRef("v1", "Pod", stack.outputs.namespace, f"rabbitmq-{number}")
        )
        for region, size in (("east", 3), ("west", 1))
        for number in range(size)
    ]
    return sum(
        container["restartCount"]
        for pod in pods
        for container in pod["status"]["containerStatuses"]
    )


def wait_until_unblocked(stack, region) -> None:
    def list_alarms() -> str:
        return stack.ctl(region, "eval", "rabbit_alarm:get_alarms().").strip()

    poll_until(lambda: list_alarms() == "[]", list_alarms)


def test_large_messages_cost_no_broker_its_life_and_leave_no_alarm(stack):
    with stack.channel("east") as channel:
        channel.queue_declare("mixed", durable=True, arguments=QUORUM)
    before = count_restarts(stack)
    stack.lab.cut("west")
    publish_all(stack, "east", "mixed", [b"x" * 4 * 2**20] * 50 + [b"y" * 100] * 50_000)
    stack.lab.heal("west")
    assert stack.wait_until_replicated("west", "east")["messages"] == 50_050
    assert stack.switch_over("west")["summary"].startswith("0 messages lost; 50050 ")
    # East has three brokers, between which the restored messages pass TLS.
    assert stack.switch_over("east")["summary"].startswith("0 messages lost; 50050 ")
    wait_until_unblocked(stack, "east")
    with stack.channel("east") as channel:
        assert len(consume_all(channel, "mixed")) == 50_050
    publish_all(stack, "east", "mixed", [b"z" * 4 * 2**20] * 50)
    stack.ctl("east", "delete_queue", "-p", VHOST, "mixed")
    for region in ("east", "west"):
        wait_until_unblocked(stack, region)
    assert count_restarts(stack) == before


def test_switchover_keeps_the_order_of_a_single_active_consumer(stack):
    bodies = [str(number).encode() for number in range(20_000)]
    with stack.channel("east") as channel:
        arguments = {**QUORUM, "x-single-active-consumer": True, "x-expires": 3_600_000}
        channel.queue_declare("single", durable=True, arguments=arguments)
    publish_all(stack, "east", "single", bodies[:-1])
    with ThreadPoolExecutor() as pool:
        switched = pool.submit(stack.switch_over, "west")
        publish_all(stack, "west", "single", bodies[-1:])
        switched.result()
    with stack.channel("west") as channel:
        assert [body for _, _, body in consume_all(channel, "single")] == bodies


def test_failback_with_500_queues_repeats_nothing(stack):
    names = [f"many.{number}" for number in range(500)]
    with stack.channel("east") as channel:
        for name in names:
            channel.queue_declare(name, durable=True, arguments=QUORUM)
            channel.queue_bind(name, "amq.fanout")
    publish_all(stack, "east", "", [b"1", b"2", b"3"], "amq.fanout")
    assert stack.wait_until_replicated("west", "east")["messages"] == 1500
    assert stack.lose("east", "west")["replayed"] == 1500
    stack.lab.heal("east")
    assert stack.switch_over("east", "failback")["summary"].startswith("0 messages lost; 1500 ")
    with stack.channel("east") as channel:
        assert {
            channel.queue_declare(name, passive=True).method.message_count for name in names
        } == {3}


def copy_disks(stack, source, target) -> None:
    # Ra saves a new queue's name only after half a second. Without the name, the queue restarts empty.
    assert stack.ctl("east", "eval", _SAVE_NAMES).strip() == "[ok]"
    stack.lab.kill("east")
    shutil.rmtree(target, ignore_errors=True)
    subprocess.run(["cp", "-a", source, target], check=True)
    stack.lab.start("east")
    poll_until(lambda: stack.fence("east").get("open"))
    wait_for_ready_brokers(region_cluster(stack, "east"), stack)


def test_primary_that_starts_from_a_snapshot_gets_its_messages_back(stack, tmp_path):
    bodies, disks = (
        [b"%04d" % number for number in range(1010)],
        stack.lab.region("east").paths.volumes,
    )
    with stack.channel("east") as channel:
        channel.queue_declare("orders", durable=True, arguments=QUORUM)
    publish_all(stack, "east", "orders", bodies[:10])
    stack.wait_until_replicated("west", "east")
    copy_disks(stack, disks, tmp_path / "snapshot")
    with stack.channel("east") as channel:
        channel.queue_declare("events", durable=True, arguments=STREAM)
    for name in ("orders", "events"):
        publish_all(stack, "east", name, bodies[10:])
    stack.wait_until_replicated("west", "east")

    copy_disks(stack, tmp_path / "snapshot", disks)

    poll_until(
        lambda: "1000 messages of queues were only in" in json.dumps(stack.status_now()),
        stack.status_now,
    )
    poll_until(
        lambda: stack.count_messages("east").get("orders") == 1010,
        lambda: stack.count_messages("east"),
    )
    stack.wait_for_stream("east", "events", bodies[10:])
    assert stack.switch_over("west")["summary"].startswith("0 messages lost; 1010 ")
    stack.wait_for_stream("west", "events", bodies[10:])
    with stack.channel("west") as channel:
        assert [body for _, _, body in consume_all(channel, "orders")] == bodies
