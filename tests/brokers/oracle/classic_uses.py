"""What applications do with classic queues. Each function returns what its application sees."""

from __future__ import annotations

import contextlib
import secrets
import time
from concurrent.futures import ThreadPoolExecutor

from tests.brokers.oracle.classic_client import sign_token
from tests.brokers.waiting import wait_until

_DELAY_STARTS = """
Supervisor = whereis(ra_server_sup_sup),
ok = sys:suspend(Supervisor),
spawn(fun() -> timer:sleep(500), sys:resume(Supervisor) end), ok
"""
_HAS_ATOM = "try binary_to_existing_atom(Name) of _ -> true catch error:badarg -> false end"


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


def race_four_clients(client, act):
    with contextlib.ExitStack() as stack, ThreadPoolExecutor(4) as pool:
        rivals = [stack.enter_context(client.connect_again()) for _ in range(4)]
        return sorted(pool.map(act, rivals))


def race_for_an_exclusive_consumer(client):
    client.declare()
    return race_four_clients(
        client, lambda one: one.attempt("basic_consume", "work", print, exclusive=True)
    )


def race_to_declare_a_queue_that_starts_slowly(client):
    client.cluster.evaluate(_DELAY_STARTS)
    return race_four_clients(client, lambda one: (one.declare(), one.publish(1))), client.drain()


def publish_priorities_without_a_maximum(client):
    return publish_priorities(client, (0, None, 9, 0, None, 4, 200))


def retry_through_a_delay_queue(client, priorities=(None, 0, None, 2), **arguments):
    """As Symfony does, whose retries have the priority 0."""
    client.declare(**arguments)
    client.declare("delay", message_ttl=0, dead_letter_exchange="", dead_letter_routing_key="work")
    for number, priority in enumerate(priorities):
        client.publish(number, key=("work", "delay")[number % 2], priority=priority)
        client.wait_for_count(number + 1)
    return client.drain()


def retry_into_a_priority_queue(client):
    return retry_through_a_delay_queue(client, (1, None, 3, 5, 0, 2, 5, 9), max_priority=5)


def publish_to_queues_that_expire_into_each_other(client):
    for name in ("work", *map(str, range(12))):
        client.declare(name, message_ttl=600_000, dead_letter_exchange="amq.fanout")
        client.channel.queue_bind(name, "amq.fanout")
    for priority in (0, None, 9):
        client.publish(priority, priority=priority)
    return client.drain()


def hash_priorities_to_queues_of_two_kinds(client):
    client.declare(max_priority=5)
    client.declare("plain")
    client.channel.exchange_declare("hash", "x-consistent-hash")
    for name in ("work", "plain"):
        client.channel.queue_bind(name, "hash", "10")
    for number in range(20):
        client.publish(number, exchange="hash", key=str(number), priority=(0, None, 1)[number % 3])
    return client.drain(), client.drain("plain")


def hold_messages_beyond_the_consumer_timeout(client):
    """Celery holds a task with a countdown. Symfony and Laravel hold what they have by basic.get."""
    for name in ("work", "polled"):
        client.declare(name)
        client.publish(1, key=name)
    with client.shorten_consumer_timeout(), client.connect_again() as worker:
        worker.receive(1)
        worker.channel.basic_get("polled")
        client.outlast_consumer_timeout()
        return client.count_ready(), client.count_ready("polled")


def hold_messages_after_a_change_of_policies(client):
    client.declare()
    client.channel.basic_get("work")
    limit = {"pattern": "work", "definition": {"max-length": 2}, "apply-to": "queues"}
    client.cluster.put("operator-policies", client.vhost, "p", **limit)
    held = hold_messages_beyond_the_consumer_timeout(client)
    client.wait_for_count(1)
    client.publish(2, 3)
    return held, client.drain()


EQUAL = [
    keep_queues_alive_by_declaring,
    let_a_renewed_queue_expire,
    declare_classic_arguments,
    declare_wrong_priorities,
    publish_no_priority_and_too_high_ones,
    publish_widely_spread_priorities,
    publish_priorities_without_a_maximum,
    retry_through_a_delay_queue,
    retry_into_a_priority_queue,
    publish_to_queues_that_expire_into_each_other,
    hash_priorities_to_queues_of_two_kinds,
    hold_messages_beyond_the_consumer_timeout,
    hold_messages_after_a_change_of_policies,
    crash_on_a_message_again_and_again,
    overflow_and_expire_into_dead_letters,
    delete_on_conditions,
    consume_exclusively,
    race_for_an_exclusive_consumer,
    race_to_declare_a_queue_that_starts_slowly,
]


def go_on_after_the_first_token_has_expired(client):
    expiry = int(time.time()) + 5
    with client.connect_again(sign_token(expiry)) as holder:
        holder.refresh_token()
        wait_until(lambda: time.time() > expiry)
        kept = keep_queues_alive_by_declaring(holder)
        client.declare("idle")
        holder.channel.queue_delete("idle", if_empty=True)
        holder.channel.basic_consume("work", print, exclusive=True)
        return kept, client.read_type("idle"), client.attempt("basic_consume", "work", print)


def go_on_with_a_token_that_permits_more(client):
    with client.connect_again(sign_token(int(time.time()) + 3600, "nothing")) as holder:
        holder.refresh_token()
        client.declare("idle")
        holder.channel.queue_delete("idle", if_empty=True)
        return client.read_type("idle"), keep_queues_alive_by_declaring(holder)


SLOW = [go_on_after_the_first_token_has_expired, go_on_with_a_token_that_permits_more]
"""These are equal too."""


def publish_close_high_priorities(client):
    return publish_priorities(client, (100, 101), max_priority=255)


def fan_out_to_queues_of_two_kinds(client):
    client.declare()
    client.declare("urgent", max_priority=5)
    for name in ("work", "urgent"):
        client.channel.queue_bind(name, "amq.fanout")
    for priority in (0, 1):
        client.publish(priority, exchange="amq.fanout", priority=priority)
    return client.drain()


def reject_into_a_priority_queue(client):
    client.declare(max_priority=5)
    client.declare("first", dead_letter_exchange="", dead_letter_routing_key="work")
    client.publish(0, priority=1)
    client.publish(1, key="first")
    client.channel.basic_reject(client.channel.basic_get("first")[0].delivery_tag, requeue=False)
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


def publish_when_a_full_queue_has_room_again(client):
    client.declare(max_length=20, overflow="reject-publish")
    client.publish(*range(25))
    while client.count_ready() > 18:
        client.channel.basic_get("work", auto_ack=True)
    return client.publish(1)


def consume_without_a_prefetch(client):
    client.declare()
    with client.cluster.channel(client.vhost) as channel:
        for _ in range(2000):
            channel.basic_publish("", "work", b"")
    client.wait_for_count(2000)
    client.receive(2000)
    client.publish(1)
    return client.count_ready()


def get_from_a_single_active_consumers_queue(client):
    client.declare(single_active_consumer=True)
    return client.attempt("basic_get", "work")


def limit_by_a_policy(client, target, **keys):
    policy = {"pattern": "", "definition": {"max-length": 1} | keys, "apply-to": target}
    client.cluster.put("policies", client.vhost, "p", **policy)
    client.declare()
    client.publish(1, 2)
    return client.drain()


def limit_classic_queues_by_a_policy(client):
    return limit_by_a_policy(client, "classic_queues")


def limit_by_a_policy_with_a_classic_key(client):
    return limit_by_a_policy(client, "queues", **{"queue-mode": "lazy"})


def declare_another_maximum(client):
    return [client.declare(max_priority=value) for value in (5, 6)]


def declare_and_delete_a_new_name(client):
    name = secrets.token_hex()
    client.declare(name)
    client.channel.queue_delete(name)
    return client.cluster.evaluate(_HAS_ATOM, Name=f"{client.vhost}_{name}")


def declare_again_over_http(client):
    client.declare()
    return client.cluster.request("PUT", "queues", client.vhost, "work", body={"durable": True})[0]
