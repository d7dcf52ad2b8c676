"""A queue that sets nothing optional keeps each message that it has confirmed, and gets no other's."""

import contextlib

import pika
import pytest

from tests.brokers.changes.lone_broker import apply_document, render_document
from tests.brokers.waiting import wait_for_value, wait_until
from tests.support.vhost_programs import FORMS, define_policy

in_both_forms = pytest.mark.parametrize("form", FORMS)

CRASHES = 22
"""RabbitMQ's own delivery limit is 20."""

# RabbitMQ tries a dead letter again after three minutes.
_RETRY_SOON = "application:set_env(rabbit, dead_letter_worker_publisher_confirm_timeout, 500)"
_COUNT_DEAD_LETTERS = """
{ok, Queue} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"shop">>, queue, <<"work">>)),
{ok, #{machine := Machine}, _} = ra:member_overview(amqqueue:get_pid(Queue)),
maps:get(num_discarded, Machine) + maps:get(num_discard_checked_out, Machine)
"""


def publish(broker, count, key, exchange="", **properties):
    """Returns how many messages the broker has confirmed."""
    confirmed = 0
    with broker.channel("shop") as channel:
        channel.confirm_delivery()
        for _ in range(count):
            with contextlib.suppress(pika.exceptions.NackError):
                channel.basic_publish(exchange, key, b"", pika.BasicProperties(**properties))
                confirmed += 1
    return confirmed


def count_ready(broker, queue):
    with broker.channel("shop") as channel:
        return channel.queue_declare(queue, passive=True).method.message_count


def declare_as_application(broker, name, **arguments):
    with broker.channel("shop") as channel:
        channel.queue_declare(name, durable=True, arguments=arguments)


def crash_consumer(broker, queue, count):
    """Takes all messages, and closes the connection without acknowledging any."""
    with broker.channel("shop") as channel:
        for _ in range(count):
            wait_until(lambda: channel.basic_get(queue)[0])


@in_both_forms
def test_a_consumer_that_crashes_loses_no_message(broker, form):
    policies = {"slow": define_policy({"message-ttl": 10**8}, "^slow$")}
    vhost = {"queues": {"orders.work": {"type": "quorum"}}, "policies": policies}
    apply_document(broker, render_document(form, vhost))
    for name in ("own", "slow"):
        declare_as_application(broker, name)
    for name in ("orders.work", "own", "slow"):
        assert publish(broker, 10, name) == 10
        for _ in range(CRASHES):
            crash_consumer(broker, name, 10)
        wait_for_value(lambda name=name: count_ready(broker, name), 10)


@in_both_forms
def test_a_full_queue_keeps_all_that_it_has_confirmed(broker, form):
    vhost = {
        "queues": {
            "setting": {"max_length": 10},
            "classic": {"max_length": 10, "type": "classic"},
            "argument": {"arguments": {"x-max-length": 10}},
            "capped.latest": {"overflow": "drop-head"},
        },
        "policies": {"limit": define_policy({"max-length": 10}, "^limited$")},
        "operator_policies": {"cap": define_policy({"max-length": 10}, "^capped")},
    }
    apply_document(broker, render_document(form, vhost))
    for name in ("limited", "capped"):
        declare_as_application(broker, name)
    for name in ("setting", "classic", "argument", "limited", "capped"):
        confirmed = publish(broker, 100, name)
        assert 10 <= confirmed < 100, name
        wait_for_value(lambda name=name: count_ready(broker, name), confirmed)
    assert publish(broker, 100, "capped.latest") == 100
    wait_for_value(lambda: count_ready(broker, "capped.latest"), 10)


def test_a_new_limit_keeps_a_longer_backlog_through_each_change_of_its_policy(broker):
    limit = {"p": define_policy({"max-length": 10})}
    ring = {"zero": define_policy({"max-length": 1, "overflow": "drop-head"})}
    vhost = {"queues": {"work": {}, "cache": {"type": "classic"}}}
    exempt = {name: one | {"overflow": "reject-publish"} for name, one in vhost["queues"].items()}
    apply_document(broker, render_document("components", vhost))
    assert [publish(broker, 50, name) for name in vhost["queues"]] == [50, 50]
    for limits in (
        {"policies": limit},
        {},
        {"operator_policies": limit},
        {"policies": ring, "queues": exempt},
        {},
    ):
        apply_document(broker, render_document("components", vhost | limits))
        assert [count_ready(broker, name) for name in vhost["queues"]] == [50, 50]


@in_both_forms
def test_a_binding_by_an_x_header_gets_no_message_of_another_tenant(broker, form):
    vhost = {
        "exchanges": {"events": {"type": "headers"}},
        "queues": {"acme": {}, "globex": {}},
        "bindings": [
            {"exchange": "events", "queue": name, "arguments": {"x-tenant": name}}
            for name in ("acme", "globex")
        ],
    }
    apply_document(broker, render_document(form, vhost))
    assert publish(broker, 10, "", "events", headers={"x-tenant": "acme"}) == 10
    assert [count_ready(broker, name) for name in ("acme", "globex")] == [10, 0]


@in_both_forms
def test_dead_letters_wait_until_their_exchange_has_a_route(broker, form):
    broker.evaluate(_RETRY_SOON)
    vhost = {
        "exchanges": {"dead": {"type": "fanout"}},
        "queues": {"work": {"dead_letter_exchange": "dead"}, "parked": {}},
    }
    apply_document(broker, render_document(form, vhost))
    assert publish(broker, 10, "work") == 10
    with broker.channel("shop") as channel:
        for _ in range(10):
            channel.basic_reject(channel.basic_get("work")[0].delivery_tag, requeue=False)
    wait_for_value(lambda: broker.evaluate(_COUNT_DEAD_LETTERS), 10)
    wait_for_value(
        lambda: broker.evaluate("warren_agent_dead_letters:list_waiting(node(), [node()])"),
        [{"vhost": "shop", "queue": "work", "count": 10}],
    )

    routed = vhost | {"bindings": [{"exchange": "dead", "queue": "parked"}]}
    apply_document(broker, render_document(form, routed))
    wait_for_value(lambda: count_ready(broker, "parked"), 10)


def test_a_drained_dead_letter_queue_is_removed_with_its_source(broker):
    vhost = {
        "exchanges": {"dead": {"type": "fanout"}},
        "queues": {"work": {"dead_letter_exchange": "dead"}, "parked": {}},
        "bindings": [{"exchange": "dead", "queue": "parked"}],
    }
    apply_document(broker, render_document("components", vhost))

    def read_statistics():
        """The Job judges by these, and they lag behind the queues."""
        return [broker.get("queues", "shop", name).get("messages") for name in ("work", "parked")]

    assert publish(broker, 1, "work") == 1
    wait_for_value(read_statistics, [1, 0])
    with broker.channel("shop") as channel:
        channel.basic_reject(channel.basic_get("work")[0].delivery_tag, requeue=False)
        wait_for_value(read_statistics, [0, 1])
        assert channel.basic_get("parked", auto_ack=True)[0]
    wait_for_value(read_statistics, [0, 0])
    apply_document(broker, render_document("components", {}))
    assert broker.evaluate('length(rabbit_amqqueue:list(<<"shop">>))') == 0


def test_a_policy_with_a_key_of_streams_limits_a_quorum_queue_too(broker):
    policies = {"all": define_policy({"max-age": "7D", "max-length": 10})}
    apply_document(broker, render_document("components", {"policies": policies}))
    declare_as_application(broker, "own")
    confirmed = publish(broker, 100, "own")
    assert confirmed < 100
    wait_for_value(lambda: count_ready(broker, "own"), confirmed)


def test_one_update_raises_the_limit_of_queues_and_adds_queues_beyond_the_old_limit(broker):
    for count in (2, 4):
        queues = {f"work.{number}": {"type": "quorum"} for number in range(count)}
        vhost = {"queues": queues, "limits": {"max_queues": count + 1}}
        apply_document(broker, render_document("components", vhost))
    assert [count_ready(broker, name) for name in queues] == [0] * 4
