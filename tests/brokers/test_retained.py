"""Each broker of a cluster gives the last retained MQTT message of a topic."""

from __future__ import annotations

import contextlib
import shutil

import pytest

from tests.brokers.broker import Broker
from tests.brokers.cluster import Cluster
from tests.brokers.devices import connect_device, read_retained, retain
from tests.brokers.preloading import add_preload
from tests.brokers.regions import run_regions
from tests.brokers.waiting import wait_for_value

RELEASE = "14edfc7e"

_READ_OWN_COPY = """
case gen_server:call(warren_broker_retained_server, {read, {<<"/">>, Topic}}) of
    {{_, {_, Payload, _, _}}, _} -> Payload;
    _ -> null
end
"""


def add_store(cluster: Cluster) -> None:
    for broker in cluster.brokers:
        add_preload(broker, shares_retained=True)


def ask_clients(cluster: Cluster, topic: str, count=15) -> list[bytes | None]:
    running = [broker for broker in cluster.brokers if broker.is_running]
    return [read_retained(running[number % len(running)], topic) for number in range(count)]


def wait_for_copy(broker: Broker, topic: str, payload: str | None) -> None:
    wait_for_value(lambda: broker.evaluate(_READ_OWN_COPY, Topic=topic), payload)


def test_all_clients_get_the_last_value_after_a_brokers_loss_and_promotions(tmp_path):
    with run_regions(tmp_path, prepare=add_store, east=3, west=1) as regions:
        east, west = regions.all
        first, second, third = east.brokers
        east.wait_for_voters()
        retain(first, "tariff", b"old", MessageExpiryInterval=1)
        retain(third, "tariff", b"new")
        retain(first, "alarm", b"on")
        retain(second, "alarm", b"")
        # Its timer fires after that of the old tariff, which must not clear the new one.
        retain(first, "offer", b"today", MessageExpiryInterval=2)
        wait_for_value(lambda: ask_clients(east, "offer", 3), [None] * 3)
        assert ask_clients(east, "tariff") == [b"new"] * 15
        assert ask_clients(east, "alarm", 3) == [None] * 3

        wait_for_copy(second, "tariff", "new")
        third.kill()
        assert ask_clients(east, "tariff") == [b"new"] * 15

        regions.switch_over()
        assert [read_retained(west.broker, topic) for topic in ("tariff", "alarm")] == [
            b"new",
            None,
        ]
        retain(west.broker, "tariff", b"newer")
        regions.restart(east)
        east.catch_up(west)
        regions.fail_over()
        assert ask_clients(east, "tariff") == [b"newer"] * 15


@pytest.mark.soak
def test_values_outlive_a_restart_of_all_brokers_a_lost_disk_and_a_lost_majority(tmp_path):
    with contextlib.closing(Cluster("alone", tmp_path, 3, plain=True)) as cluster:
        first, second, third = cluster.brokers
        add_store(cluster)
        cluster.start()
        cluster.wait_until_started()
        for topic in ("tariff", "alarm"):
            retain(third, topic, b"old")
        wait_for_copy(second, "alarm", "old")
        second.kill()
        retain(first, "tariff", b"new")
        retain(first, "alarm", b"")
        with connect_device(first) as device:
            third.kill()
            device.retain("alone", b"kept")
            wait_for_copy(first, "alone", "kept")
        first.kill()
        (store,) = third.directory.glob("data/*/warren_retained")
        shutil.rmtree(store)
        (damaged,) = second.directory.glob("data/*/warren_retained/0.dets")
        damaged.write_bytes(b"")
        cluster.start()
        cluster.wait_until_started()
        for topic, payload in {"tariff": "new", "alarm": None, "alone": "kept"}.items():
            for broker in cluster.brokers:
                wait_for_copy(broker, topic, payload)
        assert ask_clients(cluster, "tariff") == [b"new"] * 15


@pytest.mark.soak
def test_a_rolling_upgrade_takes_over_what_each_broker_has_retained(tmp_path):
    with run_regions(tmp_path, RELEASE, east=3, west=1) as regions:
        east, west = regions.all
        first, second, third = east.brokers

        def upgrade(region, broker: Broker) -> None:
            broker.kill()
            broker.release = None
            add_preload(broker, shares_retained=True)
            regions.restart(region)
            assert list(broker.directory.glob("data/*/mqtt_retained_*")) == []

        east.wait_for_voters()
        retain(west.broker, "moved", b"from an earlier term of west")
        for number, broker in enumerate(east.brokers):
            for topic in (f"only/{number}", "replaced", "cleared", "moved"):
                retain(broker, topic, b"old")
        retain(third, "expiring", b"old", MessageExpiryInterval=3600)

        upgrade(east, first)
        retain(first, "replaced", b"new")
        retain(first, "cleared", b"")
        retain(first, "moved", b"between")
        wait_for_value(lambda: ask_clients(east, "moved", 3), [b"between"] * 3)
        retain(second, "moved", b"new")
        retain(second, "expiring", b"new", MessageExpiryInterval=3600)
        west.catch_up(east)
        upgrade(east, second)
        retain(third, "late", b"changes its file")
        upgrade(east, third)
        west.catch_up(east)
        east.catch_up(west)
        upgrade(west, west.broker)

        expected = {f"only/{number}": b"old" for number in range(3)} | {"cleared": None}
        expected |= dict.fromkeys(("replaced", "moved", "expiring"), b"new")
        for broker in east.brokers:
            assert {topic: read_retained(broker, topic) for topic in expected} == expected
        regions.switch_over()
        assert {topic: read_retained(west.broker, topic) for topic in expected} == expected
