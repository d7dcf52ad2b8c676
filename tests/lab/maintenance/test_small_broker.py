"""A broker with little memory, after much traffic."""

from __future__ import annotations

import contextlib
import itertools
import json
import os
from collections.abc import Iterator

import pika
import pytest
import yaml

from tests.lab.conftest import ROOT, warren
from tests.lab.dev_stack import EMBEDDED
from tests.lab.kube import delete_pod, region_cluster, run_in_broker
from tests.lab.maintenance.conftest import STACK
from tests.lab.messaging import EXCHANGE, QUEUE, Estate
from tests.lab.waiting import poll_until
from tests.support.patience import PATIENCE
from warren.brokers.brokers import Brokers
from warren.components.shared.stack_outputs import parse_stack_outputs
from warren.lab.api import Lab

pytestmark = pytest.mark.own_lab

BODY = os.urandom(100_000)
BATCH = 100
BATCHES = 10**9 // (BATCH * len(BODY))


@pytest.fixture(scope="module")
def small_broker(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Estate]:
    config = yaml.safe_load(STACK)["config"]
    config["warren:lab"]["regions"] = ["east"]
    del config["warren:regions"]["west"]
    config["warren:dr"] = {"primary": "east"}
    config["warren:broker"] |= {"replicas": 1, "storage": "4Gi"}
    config["warren:broker"]["resources"]["memory"] = "768Mi"
    directory = tmp_path_factory.mktemp("small")
    for name in ("components", "lab", "warren", "__main__.py", "Pulumi.yaml"):
        (directory / name).symlink_to(ROOT / name)
    (directory / "Pulumi.dev.yaml").write_text(yaml.safe_dump({"config": config}))
    try:
        done = warren("up", *EMBEDDED, cwd=directory)
        assert done.returncode == 0, done.stderr[-3000:]
        shown = warren("outputs", "--json", "--show-secrets", *EMBEDDED, cwd=directory)
        yield Estate(parse_stack_outputs(json.loads(shown.stdout)), directory)
    finally:
        Lab(directory / ".lab").down()


def pass_messages(estate: Estate, batches: int) -> None:
    """Publishes with confirms and consumes in turns, so that the queue stays nearly empty.

    The first message stays unacknowledged: a broker skips what its WAL has before the oldest live message.
    """
    with (
        contextlib.closing(estate.connect("east", "producer")) as producer,
        contextlib.closing(estate.connect("east", "consumer")) as consumer,
    ):
        publishing, consuming = producer.channel(), consumer.channel()
        publishing.confirm_delivery()
        deliveries = consuming.consume(QUEUE, inactivity_timeout=PATIENCE)
        publishing.basic_publish(EXCHANGE, "a.b", BODY, pika.BasicProperties(delivery_mode=2))
        assert next(deliveries)[2] == BODY
        for _ in range(batches):
            for _ in range(BATCH):
                publishing.basic_publish(
                    EXCHANGE, "a.b", BODY, pika.BasicProperties(delivery_mode=2)
                )
                consumer.process_data_events()  # for its heartbeats
            for method, _, body in itertools.islice(deliveries, BATCH):
                assert method is not None
                assert body == BODY
                consuming.basic_ack(method.delivery_tag)


def assert_no_memory_alarm(estate: Estate) -> None:
    """Judges the whole life of the broker's pod."""
    api, namespace = region_cluster(estate, "east"), estate.outputs.namespace
    brokers = Brokers("east", api, namespace, print, PATIENCE)
    assert not brokers.fetch_cluster_state().alarms
    statuses = brokers.fetch_pods()["rabbitmq-0"]["status"]["containerStatuses"]
    assert [item["restartCount"] for item in statuses] == [0, 0], statuses
    log = api.request_text(
        "GET", f"{brokers.object_ref('Pod', 'rabbitmq-0').path()}/log?container=rabbitmq"
    )
    assert "Server startup complete" in log
    alarms = ("vm_memory_high_watermark set", "resource limit alarm set")
    assert not [line for line in log.splitlines() if any(text in line for text in alarms)]


def test_a_broker_of_768_mib_restarts_without_an_alarm_after_a_gigabyte(
    small_broker: Estate,
) -> None:
    pass_messages(small_broker, BATCHES)
    assert_no_memory_alarm(small_broker)
    delete_pod(small_broker, "east", "rabbitmq-0", grace=120)
    assert_no_memory_alarm(small_broker)
    # The load balancer learns of a ready pod a moment later.
    poll_until(lambda: small_broker.connect("east", "producer")).close()
    pass_messages(small_broker, 1)


def test_rabbitmq_uses_the_size_of_the_wal_that_warren_sets(small_broker: Estate) -> None:
    question = "maps:get(wal_max_size_bytes, ra_system:fetch(quorum_queues))."
    assert run_in_broker(small_broker, "east", "rabbitmqctl", "eval", question).strip() == str(
        37 * 2**20
    )
