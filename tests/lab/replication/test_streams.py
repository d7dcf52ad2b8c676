"""Applications' streams in a standby, through promotions."""

from __future__ import annotations

import asyncio
import ssl

import pika
import pytest
from rstream import AMQPMessage, CompressionType, Producer

from tests.lab.kube import delete_pod
from tests.lab.messaging import VHOST
from tests.lab.replication.estate import STREAM, USER, read_stream
from tests.lab.replication.messages import make_bodies, publish
from tests.lab.waiting import poll_until
from tests.support.patience import PATIENCE

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]


def publish_natively(stack, stream, use):
    """Runs a coroutine with a producer of the stream protocol in east."""
    where = stack.describe_client("east", "streams")

    async def run():
        async with Producer(
            where["host"],
            where["port"],
            ssl_context=ssl.create_default_context(cadata=stack.outputs.ca),
            vhost=VHOST,
            username=USER,
            password=stack.outputs.users[USER],
            load_balancer_mode=True,
        ) as producer:
            await producer.create_stream(stream, exists_ok=True)
            await use(producer)

    asyncio.run(asyncio.wait_for(run(), 2 * PATIENCE))


def wait_for_length(stack, region, stream, length):
    """Also in a closed region. The statistics count offsets, of which some hold no message."""
    question = f"""
        Writer = warren_replication_osiris:find_writer(<<"{VHOST}">>, <<"{stream}">>),
        Bounds = warren_replication_osiris:read_bounds(Writer),
        {{Entries, _, _}} = erpc:call(node(Writer), warren_replication_osiris, read,
                                    [Writer, Bounds, 1 bsl 30]),
        length(Entries).
    """
    poll_until(lambda: stream in stack.count_messages(region))
    poll_until(
        lambda: int(stack.ctl(region, "eval", question)) == length,
        lambda: stack.ctl(region, "eval", question),
    )


def test_a_stream_repeats_only_the_lost_messages_after_a_failover_and_a_failback(stack):
    first, tail, later = (make_bodies(name, 200) for name in ("first", "tail", "later"))
    with stack.channel("east") as channel:
        channel.exchange_declare("audit", "topic", durable=True)
        channel.queue_declare("log", durable=True, arguments=STREAM)
        channel.queue_bind("log", "audit", "#")
        for body in first:
            channel.basic_publish("audit", "a.b", body, pika.BasicProperties(message_id="m-1"))
    delete_pod(stack, "west", "rabbitmq-0", 0)
    wait_for_length(stack, "west", "log", 200)
    assert stack.status_now()["failover"]["west"]["unprotected"] == []
    stack.lab.cut("west")
    poll_until(lambda: not stack.hears("east", "west"))
    with stack.channel("east") as channel:
        publish(channel, "log", tail)
    stack.lab.cut("east")
    stack.lab.heal("west")
    stack.failover("west", "east")

    with stack.channel("west") as channel:
        found = read_stream(channel, "log")
        assert [body for _, _, body in found] == first
        method, properties, body = found[0]
        assert (method.exchange, method.routing_key, properties.message_id) == (
            "audit",
            "a.b",
            "m-1",
        )
        channel.basic_publish("", "log", body, properties)
        publish(channel, "log", later)
    everything = [*first, first[0], *later, *tail]
    stack.lab.heal("east")
    stack.wait_for_stream("west", "log", everything)
    assert "0 messages lost; 0 " in stack.switch_over("east", "failback")["summary"]
    stack.wait_for_stream("east", "log", everything + tail)
    stack.wait_until_replicated("west", "east")
    wait_for_length(stack, "west", "log", len(everything))


def test_sub_batches_and_entries_that_are_no_amqp_are_replicated(stack):
    async def send_batches(producer):
        for compression in (CompressionType.No, CompressionType.Gzip):
            await producer.send_sub_entry("batched", [AMQPMessage(body=b"x")] * 10, compression)
        await producer.send_wait("batched", AMQPMessage(body=b"last"))

    async def send_bytes(producer):
        await producer.send_wait("raw", b"no AMQP")

    publish_natively(stack, "batched", send_batches)
    wait_for_length(stack, "west", "batched", 21)
    publish_natively(stack, "raw", send_bytes)
    wait_for_length(stack, "west", "raw", 1)
