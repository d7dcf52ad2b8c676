"""Clients that overload the primary, and raise its memory alarm again and again.

A publisher sends faster than a consumer reads. Beside them a batch job puts large messages into a transaction
until the broker blocks it, and gives up after more than two leases. That ends the alarm.
"""

from __future__ import annotations

import contextlib
import sys
import time
from typing import Any

import pika
from pika.exceptions import ConnectionBlockedTimeout

from benchmarks.testbed import BROKER_MEMORY, REGIONS
from benchmarks.traffic import EXCHANGE, QUEUE, VHOST, Consumer, Publisher, connection_parameters
from examples.client.connection import Lost, losses_by_their_name
from warren.components.shared.stack_outputs import StackOutputs

RATE = 5000
ALARM_SECONDS = 40
BATCH_MEBIBYTES, MEBIBYTES_A_SECOND = 1024, 20
"""The most that a batch sends, and its pace. Both keep a broker below its container's limit."""


def prepare_stack(content: dict[str, Any]) -> dict[str, Any]:
    """Returns a stack file with a low memory watermark, and a bound on the backlog."""
    config = content["config"]
    config["warren:broker"]["resources"]["memory"] = BROKER_MEMORY
    config["warren:broker"]["configuration"]["vm_memory_high_watermark"] = 0.3
    config["warren:topology"]["vhosts"][VHOST]["queues"][QUEUE] |= {
        "max_length": 100_000,
        "overflow": "drop-head",
    }
    return content


def is_confirming(parameters: pika.ConnectionParameters) -> bool:
    """Returns whether a broker is open, has no alarm, and confirms a message."""
    parameters.blocked_connection_timeout = 2
    with (
        contextlib.suppress(*Lost),
        losses_by_their_name(),
        pika.BlockingConnection(parameters) as connection,
    ):
        channel = connection.channel()
        channel.confirm_delivery()
        channel.basic_publish(EXCHANGE, "bench", b"probe")
        return True
    return False


def run_batch_job(parameters: pika.ConnectionParameters) -> bool:
    """Fills a transaction that is never committed, and returns whether an alarm blocked it to the end."""
    parameters.blocked_connection_timeout = ALARM_SECONDS
    try:
        with losses_by_their_name(), pika.BlockingConnection(parameters) as connection:
            channel = connection.channel()
            channel.tx_select()
            for _ in range(BATCH_MEBIBYTES):
                channel.basic_publish(EXCHANGE, "bench", bytes(2**20))
                connection.sleep(1 / MEBIBYTES_A_SECOND)
    except ConnectionBlockedTimeout:
        return True
    except Lost as error:
        print(f"[the batch job lost its connection: {error!r}]", file=sys.stderr)
    return False


def raise_alarms(outputs: StackOutputs[str], minutes: float) -> tuple[int, int]:
    """Overloads whichever region is open. Returns the number of alarms, and of confirmed messages."""
    end, alarms, confirmed = time.monotonic() + 60 * minutes, 0, 0
    while time.monotonic() < end:
        # A confirm between two batches shows that the last alarm has ended.
        serving = [
            name
            for name in REGIONS
            if is_confirming(connection_parameters(outputs, name, "producer"))
        ]
        if not serving:
            time.sleep(1)
            continue
        publisher = Publisher(outputs, serving[0], f"overload-{alarms}", RATE)
        consumer = Consumer(outputs, serving[0])
        alarms += run_batch_job(connection_parameters(outputs, serving[0], "producer"))
        publisher.stop()
        consumer.stop()
        confirmed += len(publisher.confirmed)
    return alarms, confirmed
