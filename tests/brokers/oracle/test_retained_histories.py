"""Subscribers get the same retained MQTT messages as from one plain broker. A history's id is its seed."""

from __future__ import annotations

import contextlib
import re
import urllib.request
from collections.abc import Generator
from typing import Any

import pytest
from paho.mqtt import client as mqtt

from tests.brokers.broker import HOST
from tests.brokers.cluster import Cluster
from tests.brokers.devices import connect_device, read_retained, retain
from tests.brokers.oracle.dice import Dice
from tests.brokers.oracle.messages import draw_mqtt5_properties
from tests.brokers.regions import Regions, now_ms
from tests.brokers.waiting import wait_for_value, wait_until

TOPICS = ("tariff", "a/b", "a/b/", "/a", "größe/队列", "with space")
STEPS = 40

_SET_LIMITS = """
application:set_env(rabbitmq_mqtt, retained_message_store_max_messages, Count),
application:set_env(rabbitmq_mqtt, retained_message_store_max_size_bytes, Bytes)
"""
_READ_INDEXES = """
[maps:get(last_applied, ra:key_metrics({Name, node()})) || Name <- [rabbitmq_metadata, warren_replicas]]
"""
_CLEAR_TOPICS = """
[warren_broker_retained:delete(integer_to_binary(Number), Vhost) || Number <- lists:seq(1, Count)], ok
"""
_IS_REMEMBERED = """
{{Version, cleared}, _} = gen_server:call(warren_broker_retained_server, {read, {Vhost, Topic}}),
Version =/= none
"""


def create_vhost(cluster: Cluster, name: str) -> None:
    cluster.put("vhosts", name)
    cluster.put("permissions", name, "guest", configure=".*", write=".*", read=".*")


@pytest.fixture
def vhost(request, plain, pair) -> Generator[str]:
    name = re.sub(r"\W", "_", request.node.name)[-50:]
    for cluster in (plain, pair.primary):
        create_vhost(cluster, name)
    wait_until(lambda: pair.standby.get("permissions", name, "guest"))
    yield name
    pair.heal()
    pair.primary.request("DELETE", "vhosts", name)


def describe_retained(cluster: Cluster, vhost: str) -> dict[str, Any]:
    """Each broker counts an expiry down by itself, so only its hours are compared."""
    found = {}
    with connect_device(cluster.broker, vhost) as device:
        for topic in TOPICS:
            if message := device.fetch(topic):
                properties = message.properties.json()
                hours = round(properties.pop("MessageExpiryInterval", 0) / 3600)
                found[topic] = (message.payload, message.qos, properties, hours)
    return found


def publish_drawn(dice: Dice, clusters: list[Cluster], vhost: str, topic: str) -> None:
    version, qos = dice.pick_one(mqtt.MQTTv311, mqtt.MQTTv5), dice.pick_one(0, 1)
    payload = dice.randbytes(dice.pick_one(0, 0, 1, 20, 20, 300_000))
    properties = draw_mqtt5_properties(dice, dice.draw_word(), {}) if version == mqtt.MQTTv5 else {}
    for cluster in clusters:
        with connect_device(cluster.broker, vhost, version=version) as device:
            device.retain(topic, payload, qos, **properties)
            device.fetch(topic)


def fail_over_with_a_lag(dice: Dice, plain: Cluster, pair: Regions, vhost: str) -> None:
    """The old primary gets values that arrive when it returns, unless the new one has since got others."""
    old = pair.primary
    pair.standby.catch_up(old)
    pair.cut(old)
    for topic in dice.sample(TOPICS, 3):
        publish_drawn(dice, [plain, old], vhost, topic)
    pair.fail_over()
    for topic in dice.sample(TOPICS, 3):
        publish_drawn(dice, [plain, pair.primary], vhost, topic)
    pair.heal()
    pair.primary.catch_up(old)


@pytest.mark.parametrize(
    "seed", [0, *(pytest.param(seed, marks=pytest.mark.soak) for seed in range(1, 20))]
)
def test_retained_messages_are_those_of_a_plain_broker(plain, pair, vhost, seed):
    dice = Dice(seed)
    steps = ["publish"] * STEPS + ["switchover", "switchover", "failover"]
    dice.shuffle(steps)
    for number, step in enumerate(steps):
        if step == "publish":
            publish_drawn(dice, [plain, pair.primary], vhost, dice.choice(TOPICS))
            continue
        if step == "switchover":
            pair.switch_over()
        else:
            fail_over_with_a_lag(dice, plain, pair, vhost)
        assert describe_retained(pair.primary, vhost) == describe_retained(plain, vhost), number
    assert describe_retained(pair.primary, vhost) == describe_retained(plain, vhost)


def test_a_will_in_the_old_primary_replaces_no_value_of_the_new_one(pair, vhost):
    old = pair.primary
    with connect_device(old.broker, vhost, will=("status", b"offline")):
        pair.fail_over()
        retain(pair.primary.broker, "status", b"online", vhost)
        pair.tell_role(old)
    wait_for_value(lambda: read_retained(old.broker, "status", vhost), b"offline")
    pair.heal()
    pair.primary.catch_up(old)
    old.catch_up(pair.primary)
    assert [read_retained(one.broker, "status", vhost) for one in pair.all] == [b"online"] * 2


def test_a_vhost_that_is_created_again_has_no_old_values(pair, vhost):
    retain(pair.primary.broker, "tariff", b"old", vhost)
    pair.standby.catch_up(pair.primary)
    pair.cut(pair.standby)
    pair.primary.request("DELETE", "vhosts", vhost)
    create_vhost(pair.primary, vhost)
    retain(pair.primary.broker, "alarm", b"new", vhost)
    pair.heal()
    pair.switch_over()
    found = [read_retained(pair.primary.broker, topic, vhost) for topic in ("tariff", "alarm")]
    assert found == [None, b"new"]


@contextlib.contextmanager
def limit_retained(cluster: Cluster, count: int, size: int) -> Generator[None]:
    cluster.evaluate(_SET_LIMITS, Count=count, Bytes=size)
    try:
        yield
    finally:
        cluster.evaluate(_SET_LIMITS, Count=100_000, Bytes=2**30)


def count_refusals(cluster: Cluster) -> int:
    url = f"http://{HOST}:{cluster.broker.settings['prometheus.tcp.port']}/metrics"
    with urllib.request.urlopen(url) as page:
        return int(re.findall(rb"\nwarren_mqtt_retained_refused_total (\d+)", page.read())[0])


def test_a_full_vhost_retains_no_more_and_tells_the_operator(pair, vhost):
    region = pair.primary
    before = count_refusals(region)
    with limit_retained(region, 2, 10_000), connect_device(region.broker, vhost) as device:

        def is_retained(topic: str, payload: bytes) -> bool:
            device.retain(topic, payload)
            return device.read(topic) == (payload or None)

        assert [is_retained(topic, b"1" * 4000) for topic in "ab"] == [True, True]
        assert not is_retained("c", b"a third topic")
        assert not is_retained("a", b"2" * 7000)
        assert device.read("a") == b"1" * 4000
        assert is_retained("a", b"3" * 5000)
        assert is_retained("b", b"")
        assert is_retained("c", b"there is room")
    assert count_refusals(region) == before + 2
    assert f"vhost '{vhost}' retains no further MQTT messages" in region.broker.read_log()


def test_a_busy_device_writes_nothing_to_the_metadata_or_the_replicas(pair, vhost):
    count = 5000
    with connect_device(pair.primary.broker, vhost) as device:
        before = [index for region in pair.all for index in region.evaluate(_READ_INDEXES)]
        for number in range(count):
            device.retain("speed", b"%d" % number, 0)
        device.retain("speed", b"last")
        assert device.read("speed") == b"last"
    pair.standby.catch_up(pair.primary)
    after = [index for region in pair.all for index in region.evaluate(_READ_INDEXES)]
    assert max(new - old for old, new in zip(before, after, strict=True)) < count / 100
    assert read_retained(pair.standby.broker, "speed", vhost) == b"last"


def test_clients_stay_connected_when_the_store_crashes(pair, vhost):
    region = pair.primary
    with connect_device(region.broker, vhost) as device:
        device.retain("tariff", b"kept")
        pair.standby.catch_up(region)
        region.evaluate("exit(whereis(warren_broker_retained_server), kill)")
        wait_for_value(lambda: device.read("tariff"), b"kept")
        device.retain("tariff", b"later")
        assert device.read("tariff") == b"later"
    pair.switch_over()
    assert read_retained(pair.primary.broker, "tariff", vhost) == b"later"


@pytest.mark.soak
def test_a_standby_whose_store_hangs_gets_the_queues_and_later_the_retained_messages(pair, vhost):
    old, new = pair.primary, pair.standby
    new.evaluate("sys:suspend(warren_broker_retained_server)")
    with connect_device(old.broker, vhost) as device:
        device.retain("tariff", b"late")
    new.evaluate("timer:sleep(500)")  # or the message may travel ahead of the retained value
    old.declare("beside.retained")
    old.publish("beside.retained", [b"order"])
    count = "[Count || _ := #{count := Count} <- warren_replication_store:inspect(list_queues, [Source])]"
    wait_for_value(lambda: sum(new.evaluate(count, Source=old.name)), 1)
    since = now_ms()
    new.wait_for_replica(old, lambda replica: replica["complete_until"] > since)
    assert list(new.replica(old)["errors"]) == ["retained"]
    # The request that waits for the server ends with it.
    new.evaluate("exit(whereis(warren_broker_retained_server), kill)")
    new.wait_for_replica(old, lambda replica: not replica["errors"])
    pair.switch_over()
    assert read_retained(new.broker, "tariff", vhost) == b"late"


@pytest.mark.soak
def test_cleared_topics_do_not_pile_up(pair, vhost):
    region = pair.primary
    retain(region.broker, "tariff", b"kept", vhost)
    region.evaluate(_CLEAR_TOPICS, Vhost=vhost, Count=110_001)
    for one in pair.all:
        wait_until(lambda one=one: one.evaluate(_IS_REMEMBERED, Vhost=vhost, Topic="110001"))
    wait_until(lambda: not region.evaluate(_IS_REMEMBERED, Vhost=vhost, Topic="10001"))
    assert region.evaluate(_IS_REMEMBERED, Vhost=vhost, Topic="10002")
    assert read_retained(region.broker, "tariff", vhost) == b"kept"
