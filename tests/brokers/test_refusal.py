"""Without a standby, `refuse` refuses a message before any queue has it, and only where that is heard."""

import contextlib

import pika
import pytest
from paho.mqtt import client as mqtt

from tests.brokers.broker import HOST, RELEASE
from tests.brokers.cluster import make_bodies
from tests.brokers.ledger import Ledger
from tests.brokers.oracle.amqp10 import publish_settled
from tests.brokers.synchronous import (
    BRIEF,
    PROTOCOLS,
    declare_subscriber,
    is_accepted,
    is_confirmed,
)
from tests.brokers.waiting import wait_for_value, wait_until

_ENABLE_PLUGINS = """
ok = rabbit_file:write_term_file("/mnt/enabled_plugins", [[binary_to_atom(Name) || Name <- Names]]),
{ok, _, _} = rabbit_plugins:ensure("/mnt/enabled_plugins"), ok
"""

_COUNT_PUBLISHES = """
maps:get(messages_received_confirm_total, maps:get(#{protocol => amqp091}, rabbit_global_counters:overview()))
"""


@pytest.fixture
def refusing(pair):
    """The primary, once it refuses."""
    pair.synchronize(seconds=BRIEF)
    pair.cut(pair.standby)
    pair.primary.wait_for_confirms("refusing", standby=pair.standby.name)
    if RELEASE is None:
        pair.primary.wait_for_gate("all")
    return pair.primary


def test_every_protocol_is_refused_with_nothing_enqueued_and_accepted_again_later(pair, refusing):
    refusing.declare("other")
    for protocol in PROTOCOLS:
        declare_subscriber(refusing, protocol)
        with refusing.channel() as channel:
            channel.queue_bind("other", "amq.topic", protocol)
        assert not is_accepted(refusing, protocol), protocol
        assert (protocol, refusing.count(f"sync.{protocol}")) == (protocol, 0)
    with refusing.channel() as channel:
        channel.queue_bind("sync.amqp091", "amq.fanout")
        channel.confirm_delivery()
        for exchange in ("", "amq.fanout"):
            with pytest.raises(pika.exceptions.NackError):
                channel.basic_publish(exchange, "sync.amqp091", b"refused", mandatory=True)
        assert (refusing.count("sync.amqp091"), refusing.count("other")) == (0, 0)
        channel.basic_publish("", "other", b"confirmed")
        assert not is_confirmed(refusing, "amq.warren.refused")
        pair.heal()
        refusing.wait_for_gate("open")
        channel.basic_publish("amq.fanout", "", b"confirmed")
    assert refusing.consume("sync.amqp091") == [b"confirmed"]
    assert [protocol for protocol in PROTOCOLS if not is_accepted(refusing, protocol)] == []


def test_a_message_whose_refusal_nobody_would_hear_is_enqueued(refusing):
    declare_subscriber(refusing, "unheard")

    def wait_for_messages(count):
        wait_for_value(lambda: refusing.count("sync.unheard"), count)

    with refusing.channel() as channel:
        channel.basic_publish("amq.topic", "unheard", b"without confirms")
    wait_for_messages(1)
    publish_settled(refusing, "unheard", 20)
    wait_for_messages(21)
    client = mqtt.Client(mqtt.CallbackAPIVersion.VERSION2)
    client.will_set("unheard", b"will", qos=1)
    client.connect(HOST, refusing.broker.ports["mqtt"])
    wait_until(lambda: client.loop() == mqtt.MQTT_ERR_SUCCESS and client.is_connected())
    client.publish("unheard", b"QoS 0")
    wait_for_messages(22)
    client.socket().close()
    wait_for_messages(23)
    dying = {"dead_letter_exchange": "amq.topic", "dead_letter_routing_key": "unheard"}
    for count, strategy in enumerate(("at-most-once", "at-least-once"), 24):
        refusing.declare(
            strategy,
            message_ttl=0,
            dead_letter_strategy=strategy,
            overflow="reject-publish",
            **dying,
        )
        refusing.publish(strategy, [b"dead letter"])
        wait_for_messages(count)


def test_a_shovel_and_a_federation_link_deliver_each_message_once_after_a_refusal(pair, refusing):
    plugins = [*refusing.broker.plugins, "rabbitmq_shovel", "rabbitmq_exchange_federation"]
    refusing.evaluate(_ENABLE_PLUGINS, Names=plugins)
    refusing.declare("local.outbox", "sync.shovelled", "sync.federated")
    with refusing.channel() as channel:
        for exchange in ("upstream", "downstream"):
            channel.exchange_declare(exchange, "fanout", durable=True)
        channel.queue_bind("sync.federated", "downstream")
    uri = f"amqp://{HOST}:{refusing.broker.ports['amqp']}"
    shovel = {"src-uri": uri, "src-queue": "local.outbox", "src-predeclared": True}
    shovel |= {"dest-uri": "amqp://", "dest-queue": "sync.shovelled", "dest-predeclared": True}
    objects = {
        ("parameters", "shovel", "/", "refused"): {"value": shovel},
        ("parameters", "federation-upstream", "/", "refused"): {
            "value": {"uri": uri, "exchange": "upstream", "max-hops": 2}
        },
        ("policies", "/", "refused"): {
            "pattern": "^downstream$",
            "definition": {"federation-upstream": "refused"},
        },
    }
    bodies = make_bodies("letter", 100)
    try:
        for path, body in objects.items():
            refusing.put(*path, **body)
        wait_until(lambda: refusing.get("exchanges", "/", "upstream", "bindings", "source"))
        refusing.publish("local.outbox", bodies)
        refusing.publish("", bodies, "upstream")
        before = refusing.evaluate(_COUNT_PUBLISHES)
        wait_until(lambda: refusing.evaluate(_COUNT_PUBLISHES) > before + 800)
        assert (refusing.count("sync.shovelled"), refusing.count("sync.federated")) == (0, 0)
        pair.heal()
        wait_for_value(lambda: refusing.count("local.outbox"), 0)
        for queue in ("sync.shovelled", "sync.federated"):
            wait_for_value(lambda queue=queue: refusing.count(queue), 100)
            assert sorted(refusing.consume(queue)) == bodies
    finally:
        for path in objects:
            refusing.request("DELETE", *path)


def test_a_queue_that_is_late_refuses_alone_until_its_backlog_has_arrived(pair):
    pair.synchronize(seconds=BRIEF)
    primary, link = pair.primary, pair.links[pair.primary, pair.standby]
    primary.declare("sync.late", "sync.punctual")
    link.rate = 2**21
    with primary.channel() as channel:
        for body in make_bodies("backlog", 500, 2**17):
            channel.basic_publish("", "sync.late", body)
    with contextlib.closing(Ledger(primary.broker.describe_client(), "sync.late", window=1)):
        primary.wait_for_gate(["sync.late"])
    held = primary.count("sync.late")
    assert not is_confirmed(primary, "sync.late")
    wait_until(lambda: is_confirmed(primary, "sync.punctual"))
    assert primary.count("sync.late") == held
    primary.wait_for_gate(["sync.late"])
    pair.heal()
    wait_until(lambda: is_confirmed(primary, "sync.late"))
