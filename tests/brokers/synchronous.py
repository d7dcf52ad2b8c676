"""Publishers that say whether a broker has taken their message, and queues to be their neighbours."""

import contextlib
from types import SimpleNamespace

import pika

from tests.brokers.oracle.publishers import PUBLISHERS
from tests.brokers.waiting import wait_for_value

PROTOCOLS = ("amqp091", "transaction", "amqp10", "mqtt3", "mqtt5", "stomp")

BRIEF = 6
"""The timeout in seconds, where a test waits for it."""


_FILL = """
{ok, Queue} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, Name)),
Message = mc:init(mc_amqp, <<0, 16#53, 16#75, 16#a0, 1, 0>>, #{x => <<>>, rk => [Name]}),
[warren_replication_enqueue:force(Queue, lists:duplicate(min(2000, Count - Done), Message))
 || Done <- lists:seq(0, Count - 1, 2000)], ok
"""
_HOLD = """
register(holder, spawn(fun() ->
    Channel = warren_replication_amqp:connect_locally(<<"/">>),
    [warren_replication_amqp:consume(Channel, Name, {prefetch, Count div 2}) || _ <- [1, 2]],
    receive release -> ok end
end))
"""
_COUNT_HELD = """
{ok, Queue} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, Name)),
{_, Overview} = warren_replication_fifo:query(amqqueue:get_pid(Queue), read_overview, [], 60000),
maps:get(num_checked_out, Overview)
"""


def fill_queue(region, name, count) -> None:
    region.evaluate(_FILL, Name=name, Count=count)


@contextlib.contextmanager
def hold_messages(region, name, count):
    """Has consumers inside the broker take so many messages, and acknowledge none."""
    region.evaluate(_HOLD, Name=name, Count=count)
    try:
        wait_for_value(lambda: region.evaluate(_COUNT_HELD, Name=name), count)
        yield
    finally:
        region.evaluate("holder ! release")


def is_confirmed(region, key, exchange="") -> bool:
    with region.channel() as channel:
        channel.confirm_delivery()
        try:
            channel.basic_publish(exchange, key, b"")
        except pika.exceptions.NackError:
            return False
    return True


def is_committed(region, key) -> bool:
    try:
        region.publish(key, [b""], "amq.topic")
    except pika.exceptions.ChannelClosedByBroker:
        return False
    return True


def is_accepted(region, protocol) -> bool:
    """Publishes the first message of a new connection to the topic with the protocol's name."""
    if protocol == "amqp091":
        return is_confirmed(region, protocol, "amq.topic")
    if protocol == "transaction":
        return is_committed(region, protocol)
    fields = {"body": "data", "header": {}, "properties": {}} if protocol == "amqp10" else {}
    message = SimpleNamespace(protocol=protocol, word="w", body=b"x", size=1, fields=fields)
    try:
        answer = PUBLISHERS[protocol](region, "/", protocol, message)
    except ConnectionError:
        assert protocol == "mqtt3", "only MQTT 3 has no answer but to close the connection"
        return False
    except AssertionError as error:
        # RabbitMQ 4.4 closes the connection without a frame.
        expected = "no standby" if region.broker.series == "4.3" else "b''"
        assert protocol == "stomp" and expected in str(error), error
        return False
    return answer in ("accepted", "Success", "confirmed")


def declare_subscriber(region, protocol) -> None:
    region.declare(f"sync.{protocol}")
    with region.channel() as channel:
        channel.queue_bind(f"sync.{protocol}", "amq.topic", protocol)
