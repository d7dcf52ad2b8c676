"""Publishes numbered messages to a replicated queue, and reads them back."""

from __future__ import annotations

import pika

from tests.lab.replication.estate import consume_all

PROPERTIES = pika.BasicProperties(
    content_type="application/json",
    correlation_id="c-1",
    delivery_mode=2,
    headers={"trace": {"spans": [1, "two", {"three": True}]}},
    message_id="m-1",
    reply_to="answers",
    user_id="app",
)


def publish(channel, queue, bodies):
    for body in bodies:
        channel.basic_publish("", queue, body, mandatory=True)


def read_bodies(stack, region, queue):
    with stack.channel(region) as channel:
        return [body for _, _, body in consume_all(channel, queue)]


def make_bodies(prefix, count):
    return [f"{prefix}-{number}".encode() for number in range(count)]
