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


def publish_all(two, region, key, bodies, exchange=""):
    with two.channel(region) as confirming:
        channel = confirming.connection.channel()
        channel.tx_select()
        for number, body in enumerate(bodies):
            channel.basic_publish(exchange, key, body)
            if number % 500 == 0 or len(body) > 2**20:
                channel.tx_commit()
        channel.tx_commit()


def count_restarts(two) -> int:
    pods = [
        region_cluster(two, region).get(
            ObjectRef("v1", "Pod", two.outputs.namespace, f"rabbitmq-{number}")
        )
        for region, size in (("east", 3), ("west", 1))
        for number in range(size)
    ]
    return sum(
        container["restartCount"]
        for pod in pods
        for container in pod["status"]["containerStatuses"]
    )


def test_returning_standby_costs_no_broker_its_life(two):
    with two.channel("east") as channel:
        channel.queue_declare("mixed", durable=True, arguments=QUORUM)
    before = count_restarts(two)
    two.lab.cut("west")
    publish_all(two, "east", "mixed", [b"x" * 4 * 2**20] * 50 + [b"y" * 100] * 50_000)
    two.lab.heal("west")
    assert two.wait_until_replicated("west", "east")["messages"] == 50_050
    assert two.switch_over("west")["summary"].startswith("0 messages lost; 50050 ")
    two.ctl("west", "purge_queue", "-p", VHOST, "mixed")
    assert count_restarts(two) == before


def test_switchover_keeps_the_order_of_a_single_active_consumer(two):
    bodies = [str(number).encode() for number in range(20_000)]
    with two.channel("east") as channel:
        arguments = {**QUORUM, "x-single-active-consumer": True, "x-expires": 3_600_000}
        channel.queue_declare("single", durable=True, arguments=arguments)
    publish_all(two, "east", "single", bodies[:-1])
    with ThreadPoolExecutor() as pool:
        switched = pool.submit(two.switch_over, "west")
        publish_all(two, "west", "single", bodies[-1:])
        switched.result()
    with two.channel("west") as channel:
        assert [body for _, _, body in consume_all(channel, "single")] == bodies


def test_failback_with_500_queues_repeats_nothing(two):
    names = [f"many.{number}" for number in range(500)]
    with two.channel("east") as channel:
        for name in names:
            channel.queue_declare(name, durable=True, arguments=QUORUM)
            channel.queue_bind(name, "amq.fanout")
    publish_all(two, "east", "", [b"1", b"2", b"3"], "amq.fanout")
    assert two.wait_until_replicated("west", "east")["messages"] == 1500
    assert two.lose("east", "west")["replayed"] == 1500
    two.lab.heal("east")
    assert two.switch_over("east", "failback")["summary"].startswith("0 messages lost; 1500 ")
    with two.channel("east") as channel:
        assert {
            channel.queue_declare(name, passive=True).method.message_count for name in names
        } == {3}


def copy_disks(two, source, target) -> None:
    two.lab.kill("east")
    shutil.rmtree(target, ignore_errors=True)
    subprocess.run(["cp", "-a", source, target], check=True)
    two.lab.start("east")
    poll_until(lambda: two.fence("east").get("open"))
    wait_for_ready_brokers(region_cluster(two, "east"), two)


def test_primary_that_starts_from_a_snapshot_gets_its_messages_back(two, tmp_path):
    bodies, disks = (
        [b"%04d" % number for number in range(1010)],
        two.lab.region("east").paths.volumes,
    )
    with two.channel("east") as channel:
        channel.queue_declare("orders", durable=True, arguments=QUORUM)
    publish_all(two, "east", "orders", bodies[:10])
    two.wait_until_replicated("west", "east")
    copy_disks(two, disks, tmp_path / "snapshot")
    with two.channel("east") as channel:
        channel.queue_declare("events", durable=True, arguments=STREAM)
    for name in ("orders", "events"):
        publish_all(two, "east", name, bodies[10:])
    two.wait_until_replicated("west", "east")

    copy_disks(two, tmp_path / "snapshot", disks)

    poll_until(
        lambda: "1000 messages of queues were only in" in json.dumps(two.status_now()),
        two.status_now,
    )
    poll_until(
        lambda: two.count_messages("east").get("orders") == 1010, lambda: two.count_messages("east")
    )
    two.wait_for_stream("east", "events", bodies[10:])
    assert two.switch_over("west")["summary"].startswith("0 messages lost; 1010 ")
    two.wait_for_stream("west", "events", bodies[10:])
    with two.channel("west") as channel:
        assert [body for _, _, body in consume_all(channel, "orders")] == bodies
