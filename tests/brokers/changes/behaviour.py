"""What a broker does in a vhost, and what the model of policies says that it does."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable
from typing import Any

import pika

from tests.brokers.changes.lone_broker import read_ring
from tests.brokers.changes.topologies import DEAD_LETTER_EXCHANGES, HEADERS, KEYS, LONGEST_QUEUE
from tests.brokers.cluster import Cluster
from tests.brokers.waiting import wait_for_value, wait_until
from warren.components.settings.rabbitmq.policy_selection import DEFAULT_DELIVERY_LIMIT, Keys

_READ_OBJECTS = """
Keys = fun(undefined) -> #{}; (List) -> rabbit_data_coercion:to_map(List) end,
Name = fun(Resource) -> element(4, Resource) end,
#{queues => #{Name(amqqueue:get_name(Queue)) => Keys(rabbit_policy:effective_definition(Queue))
              || Queue <- rabbit_amqqueue:list(Vhost)},
  alternates => #{Name(element(2, Exchange)) =>
                      rabbit_policy:get_arg(<<"alternate-exchange">>, <<"alternate-exchange">>, Exchange)
                  || Exchange <- rabbit_exchange:list(Vhost)},
  policies => lists:sort([proplists:get_value(name, Policy) || Policy <- rabbit_policy:list(Vhost)]),
  operators => lists:sort([proplists:get_value(name, Policy) || Policy <- rabbit_policy:list_op(Vhost)]),
  bindings => lists:sort([{Name(Source), Name(Destination), Key, Arguments}
                          || {binding, Source, Key, Destination, Arguments} <- rabbit_binding:list(Vhost)])}
"""
# One step, since a ring and a random exchange may choose any destination.
_ROUTE = """
{ok, Exchange} = rabbit_exchange:lookup(rabbit_misc:r(Vhost, exchange, Name)),
{ok, Module} = rabbit_registry:lookup_module(exchange, element(3, Exchange)),
[begin
     Properties = rabbit_basic:properties([{headers, rabbit_misc:to_amqp_table(Table)}]),
     Content = rabbit_basic:build_content(Properties, <<>>),
     {ok, Message} = mc_amqpl:message(element(2, Exchange), Key, Content),
     lists:usort([element(4, case To of {Resource, _} -> Resource; _ -> To end)
                  || To <- Module:route(Exchange, Message, #{})])
 end || Key <- RoutingKeys, Table <- Headers]
"""
_READ_CONFIGURATION = """
{ok, Queue} = rabbit_amqqueue:lookup(rabbit_misc:r(Vhost, queue, Name)),
case amqqueue:get_pid(Queue) of
    {_, _} = Server ->
        {ok, #{machine := #{config := Config}}, _} = ra:member_overview(Server),
        (maps:with([max_length, max_bytes, msg_ttl, expires, delivery_limit], Config))#{
            is_at_least_once => maps:get(dead_letter_handler, Config) =:= at_least_once};
    _ ->
        %% The queue's record has only the retention with which the stream was created.
        #{name := Id} = amqqueue:get_type_state(Queue),
        {ok, {_, State}, _} = ra:local_query({rabbit_stream_coordinator, node()}, fun(All) -> All end),
        hd([maps:from_list(Retention) || #{Id := Stream} <- tuple_to_list(State),
                                         #{retention := Retention} <- tuple_to_list(Stream)])
end
"""
_DAY = 86_400_000
_OBSERVERS = {"pattern": "^seen", "priority": 200, "definition": {"message-ttl": 10**9}}


def read_objects(broker: Cluster, vhost: str) -> dict[str, Any]:
    """Returns each queue's effective policy, each exchange's alternate one, and the policies and bindings."""
    return broker.evaluate(_READ_OBJECTS, Vhost=vhost)


def wait_for_statistics(broker: Cluster, vhost: str, queues: Iterable[str]) -> None:
    """The Job deletes no queue before RabbitMQ has counted its messages."""
    for name in queues:
        wait_until(lambda name=name: "messages" in broker.get("queues", vhost, name))


def read_routes(broker: Cluster, vhost: str, name: str, kind: str) -> Any:
    """Returns where an exchange sends the same messages; of one that chooses, to how many destinations."""
    routes = broker.evaluate(_ROUTE, Vhost=vhost, Name=name, RoutingKeys=KEYS, Headers=HEADERS)
    if kind == "x-consistent-hash":
        return {len(route) for route in routes}, Counter(read_ring(broker, vhost, name))
    return {len(route) for route in routes} if kind.endswith("random") else routes


def check_configuration(broker: Cluster, vhost: str, name: str, kind: str, in_effect: Keys) -> None:
    """Compares the model's values with those by which a quorum queue or a stream runs."""
    if kind == "stream":
        age = in_effect.get("max-age")
        values = {
            "max_bytes": in_effect.get("max-length-bytes"),
            "max_age": age and int(age[:-1]) * _DAY,
        }
    else:
        limit = in_effect.get("delivery-limit", DEFAULT_DELIVERY_LIMIT)
        values = {
            "max_length": in_effect.get("max-length"),
            "max_bytes": in_effect.get("max-length-bytes"),
            "msg_ttl": in_effect.get("message-ttl"),
            "expires": in_effect.get("expires"),
            "delivery_limit": None if limit < 0 else limit,
            "is_at_least_once": "dead-letter-exchange" in in_effect
            and in_effect.get("dead-letter-strategy") == "at-least-once"
            and in_effect.get("overflow") == "reject-publish",
        }

    def read() -> dict[str, Any]:
        found = broker.evaluate(_READ_CONFIGURATION, Vhost=vhost, Name=name)
        return {key: value for key, value in found.items() if value != "undefined"}

    wait_for_value(read, {key: value for key, value in values.items() if value is not None})


def observe_dead_letters(broker: Cluster, vhost: str, channel) -> None:
    """Binds a queue to each dead-letter exchange, which no drawn policy limits."""
    for section in ("policies", "operator-policies"):
        broker.put(section, vhost, "observers", **_OBSERVERS)
    for name in DEAD_LETTER_EXCHANGES:
        channel.queue_declare(f"seen.{name}", exclusive=True, arguments={"x-queue-type": "classic"})
        channel.queue_bind(f"seen.{name}", name)


def check_fates(channel, name: str, kind: str, in_effect: Keys) -> None:
    """Compares the fates of a rejected, an expired and surplus messages with the model's values."""
    target, limit = in_effect.get("dead-letter-exchange"), in_effect.get("max-length")
    overflow = in_effect.get("overflow", "drop-head")
    if (kind, overflow) == ("quorum", "reject-publish-dlx"):
        overflow = "drop-head"

    def count() -> int:
        return channel.queue_declare(name, passive=True).method.message_count

    def expect_dead_letters(reason: str, number: int) -> None:
        for _ in range(number if target else 0):
            properties = wait_until(lambda: channel.basic_get(f"seen.{target}", auto_ack=True)[1])
            assert [properties.headers[f"x-first-death-{key}"] for key in ("queue", "reason")] == [
                name,
                reason,
            ]

    channel.basic_publish("", name, b"")
    channel.basic_reject(wait_until(lambda: channel.basic_get(name)[0]).delivery_tag, requeue=False)
    expect_dead_letters("rejected", 1)
    channel.basic_publish("", name, b"", pika.BasicProperties(expiration="0"))
    expect_dead_letters("expired", 1)
    wait_for_value(count, 0)

    sent = LONGEST_QUEUE + 1
    if limit is None or overflow == "drop-head":
        for _ in range(sent):
            channel.basic_publish("", name, b"")
        expect_dead_letters("maxlen", sent - (limit or sent))
        wait_for_value(count, limit or sent)
        return
    # A quorum queue tells its publishers a little late that it is full.
    wait_until(lambda: _is_refused(channel, name))
    assert count() == limit if kind == "classic" else count() >= limit
    expect_dead_letters("maxlen", overflow == "reject-publish-dlx")


def _is_refused(channel, name: str) -> bool:
    try:
        channel.basic_publish("", name, b"")
    except pika.exceptions.NackError:
        return True
    return False
