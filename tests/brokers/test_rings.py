"""A key of a consistent-hash exchange has the same queue after a promotion."""

from __future__ import annotations

from tests.brokers.cluster import Cluster
from tests.brokers.waiting import wait_for_value

_ROUTE_KEYS = """
{ok, Exchange} = rabbit_exchange:lookup(rabbit_misc:r(<<"/">>, exchange, <<"shards">>)),
Content = rabbit_basic:build_content(rabbit_basic:properties([]), <<>>),
[begin
     {ok, Message} = mc_amqpl:message(element(2, Exchange), integer_to_binary(Key), Content),
     [Name || {resource, _, _, Name} <- rabbit_exchange:route(Exchange, Message)]
 end || Key <- lists:seq(1, 100)]
"""
WEIGHTS = {"shard.c": "2", "shard.a": "1", "shard.d": "3", "shard.b": "1"}


def route_keys(cluster: Cluster) -> list[list[str]]:
    return cluster.evaluate(_ROUTE_KEYS)


def test_keys_of_a_hash_ring_keep_their_queues(pair):
    old, new = pair.primary, pair.standby
    old.declare(*WEIGHTS)
    pair.cut(new)
    with old.channel() as channel:
        channel.exchange_declare("shards", "x-consistent-hash", durable=True)
        # It leaves the ring with its connection.
        channel.queue_bind(channel.queue_declare("", exclusive=True).method.queue, "shards", "2")
        for queue, weight in WEIGHTS.items():
            channel.queue_bind(queue, "shards", weight)
    wait_for_value(lambda: {name for [name] in route_keys(old)}, set(WEIGHTS))
    pair.heal()
    pair.wait_for_definitions()
    routes = route_keys(old)
    pair.fail_over()
    assert route_keys(new) == routes

    # The old primary misses changes that leave one binding of each queue, as before.
    with new.channel() as channel:
        channel.queue_unbind("shard.c", "shards", "2")
        channel.queue_bind("shard.c", "shards", "2")
        channel.queue_bind("shard.a", "shards", "5")
        channel.queue_unbind("shard.a", "shards", "5")
    changed = route_keys(new)
    assert changed != routes
    pair.heal()
    pair.wait_for_definitions()
    pair.switch_over()
    assert route_keys(old) == changed
    old.request("DELETE", "exchanges", "/", "shards")
    wait_for_value(lambda: new.get("exchanges", "/", "shards"), None)
    assert "definitions" not in new.replica(old)["errors"]
