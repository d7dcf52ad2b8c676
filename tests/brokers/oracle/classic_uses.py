"""What applications do with classic queues. Each function returns what its application sees."""

from __future__ import annotations

import contextlib
import time
from concurrent.futures import ThreadPoolExecutor

import pika

from tests.brokers.cluster import Cluster
from tests.brokers.waiting import wait_for_value, wait_until


class Client:
    """Its queues are durable and have no type; `max_length=1` is the argument `x-max-length`."""

    def __init__(self, cluster: Cluster, vhost: str) -> None:
        self.cluster, self.vhost = cluster, vhost
        self.connection = cluster.connect(vhost)
        self.channel = self.connection.channel()
        self.channel.confirm_delivery()

    def close(self) -> None:
        with contextlib.suppress(pika.exceptions.AMQPError):
            self.connection.close()

    def attempt(self, method: str, *values, **options) -> int:
        """Calls a method on a new channel, which stays open. Returns the reply code."""
        try:
            getattr(self.connection.channel(), method)(*values, **options)
        except pika.exceptions.ChannelClosedByBroker as error:
            return error.reply_code
        return 200

    def declare(self, name="work", **arguments) -> int:
        table = {"x-" + key.replace("_", "-"): value for key, value in arguments.items()}
        return self.attempt("queue_declare", name, durable=True, arguments=table)

    def publish(self, *bodies, key="work", exchange="", **properties) -> int:
        """Returns how many were confirmed."""
        confirmed = 0
        for body in bodies:
            with contextlib.suppress(pika.exceptions.NackError):
                self.channel.basic_publish(
                    exchange, key, str(body), pika.BasicProperties(**properties)
                )
                confirmed += 1
        return confirmed

    def wait_for_count(self, count: int, name="work") -> None:
        wait_for_value(
            lambda: self.channel.queue_declare(name, passive=True).method.message_count, count
        )

    def drain(self, name="work") -> list[tuple[bytes, int | None]]:
        gets = iter(lambda: self.channel.basic_get(name, auto_ack=True), (None, None, None))
        return [(body, properties.priority) for _, properties, body in gets]

    def read_type(self, name="work") -> str | None:
        """Returns None for a queue that does not exist, without using one that does."""
        return self.cluster.evaluate(
            "case rabbit_amqqueue:lookup(rabbit_misc:r(Vhost, queue, Name)) of "
            "{ok, Queue} -> rabbit_queue_type:short_alias_of(amqqueue:get_type(Queue)); _ -> null end",
            Vhost=self.vhost,
            Name=name,
        )


def keep_queues_alive_by_declaring(client):
    """As Symfony and Laravel keep their delay queues. The last queue shows that the time has passed."""
    client.cluster.put(
        "policies", client.vhost, "p", pattern="policy", definition={"expires": 4000}
    )
    tables = {"work": {"x-expires": 4000}, "passive": {"x-expires": 4000}, "policy": {}}
    for name, table in tables.items():
        client.channel.queue_declare(name, durable=True, arguments=table)
        client.publish(1, key=name)
    client.declare("unused", expires=5000)
    while client.read_type("unused"):
        for name, table in tables.items():
            client.channel.queue_declare(name, name == "passive", durable=True, arguments=table)
        time.sleep(0.1)
    return [client.drain(name) for name in tables]


def let_a_renewed_queue_expire(client):
    codes = [client.declare(name, expires=500) for name in ("brief", "brief")]
    wait_until(lambda: client.read_type("brief") is None)
    return codes, client.declare()


def declare_classic_arguments(client):
    arguments = {"queue_mode": "lazy", "queue_version": 2, "max_priority": 0, "custom": "x"}
    return [client.declare(**arguments), client.declare(**arguments), client.declare(max_length=1)]


def declare_wrong_priorities(client):
    return [client.declare(max_priority=value) for value in (256, -1, "5", 255)]


def publish_priorities(client, priorities, **arguments):
    client.declare(**arguments)
    for number, priority in enumerate(priorities):
        client.publish(number, priority=priority)
    return client.drain()


def publish_no_priority_and_too_high_ones(client):
    return publish_priorities(client, (0, None, 1, 5, 3, 9, None, 0, 2, 200, 5), max_priority=5)


def publish_widely_spread_priorities(client):
    return publish_priorities(client, (None, 1, 2, 10, 50, 100, 200, 255), max_priority=255)


def crash_on_a_message_again_and_again(client):
    client.declare()
    client.publish("poison")
    for _ in range(25):
        client.wait_for_count(1)
        with client.cluster.channel(client.vhost) as channel:
            channel.basic_get("work")
    client.wait_for_count(1)
    return client.drain()


def overflow_and_expire_into_dead_letters(client):
    client.declare("dead")
    client.declare(max_length=2, dead_letter_exchange="", dead_letter_routing_key="dead")
    client.publish(0, expiration="0")
    client.wait_for_count(1, "dead")
    client.publish(1, 2, 3)
    client.wait_for_count(2, "dead")
    return client.drain(), client.drain("dead")


def delete_on_conditions(client):
    for name in ("work", "used", "idle"):
        client.declare(name)
    client.publish(1)
    client.attempt("basic_consume", "used", print)
    return [
        client.attempt("queue_delete", "work", if_empty=True),
        client.attempt("queue_delete", "used", if_unused=True),
        client.attempt("queue_delete", "idle", if_unused=True, if_empty=True),
        client.read_type("idle"),
    ]


def consume_exclusively(client):
    client.declare()
    tag = client.channel.basic_consume("work", print, exclusive=True)
    codes = [
        client.attempt("basic_consume", "work", print, exclusive=flag) for flag in (False, True)
    ]
    client.channel.basic_cancel(tag)
    return codes + [
        client.attempt("basic_consume", "work", print, exclusive=flag) for flag in (False, True)
    ]


def race_for_an_exclusive_consumer(client):
    client.declare()
    with contextlib.ExitStack() as stack, ThreadPoolExecutor(4) as pool:
        rivals = [
            stack.enter_context(contextlib.closing(Client(client.cluster, client.vhost)))
            for _ in range(4)
        ]
        return sorted(
            pool.map(
                lambda one: one.attempt("basic_consume", "work", print, exclusive=True), rivals
            )
        )


EQUAL = [
    keep_queues_alive_by_declaring,
    let_a_renewed_queue_expire,
    declare_classic_arguments,
    declare_wrong_priorities,
    publish_no_priority_and_too_high_ones,
    publish_widely_spread_priorities,
    crash_on_a_message_again_and_again,
    overflow_and_expire_into_dead_letters,
    delete_on_conditions,
    consume_exclusively,
    race_for_an_exclusive_consumer,
]


def publish_priorities_without_a_maximum(client):
    return publish_priorities(client, (0, None, 9))


def publish_close_high_priorities(client):
    return publish_priorities(client, (100, 101), max_priority=255)


def dead_letter_without_a_priority(client):
    client.declare(max_priority=5)
    client.declare("delay", message_ttl=0, dead_letter_exchange="", dead_letter_routing_key="work")
    client.publish(0, priority=1)
    client.publish(1, key="delay")
    client.wait_for_count(2)
    return client.drain()


def requeue_in_another_order(client):
    client.declare()
    client.publish(1, 2)
    tags = [client.channel.basic_get("work")[0].delivery_tag for _ in range(2)]
    for count, tag in enumerate(reversed(tags), 1):
        client.channel.basic_nack(tag)
        client.wait_for_count(count)
    return client.drain()


def fill_a_queue_that_rejects(client):
    client.declare(max_length=1, overflow="reject-publish")
    return client.publish(1, 2, 3)


def get_from_a_single_active_consumers_queue(client):
    client.declare(single_active_consumer=True)
    return client.attempt("basic_get", "work")


def limit_classic_queues_by_a_policy(client):
    policy = {"pattern": "", "definition": {"max-length": 1}, "apply-to": "classic_queues"}
    client.cluster.put("policies", client.vhost, "p", **policy)
    client.declare()
    client.publish(1, 2)
    return client.drain()


def declare_another_maximum(client):
    return [client.declare(max_priority=value) for value in (5, 6)]


def declare_again_over_http(client):
    client.declare()
    return client.cluster.request("PUT", "queues", client.vhost, "work", body={"durable": True})[0]


DIFFERENT = [
    publish_priorities_without_a_maximum,
    publish_close_high_priorities,
    dead_letter_without_a_priority,
    requeue_in_another_order,
    fill_a_queue_that_rejects,
    get_from_a_single_active_consumers_queue,
    limit_classic_queues_by_a_policy,
    declare_another_maximum,
    declare_again_over_http,
]
"""The table in docs/replication.md."""
