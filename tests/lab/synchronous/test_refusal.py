"""A shovel feeds a synchronous queue that refuses."""

from __future__ import annotations

import json

import pytest

from tests.lab.fenced import Roles, running_stack
from tests.lab.kube import messages_in, run_in_broker
from tests.lab.messaging import QUEUE, VHOST
from tests.lab.waiting import poll_until

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]

SETTING = {"queues": [{"vhost": VHOST, "queues": "^payments"}], "without_standby": "refuse"}
SHOVEL = {
    "src-uri": f"amqp:///{VHOST}",
    "src-queue": QUEUE,
    "src-predeclared": True,
    "dest-uri": f"amqp:///{VHOST}",
    "dest-queue": "payments",
    "dest-queue-args": {"x-queue-type": "quorum"},
}
COUNT = 100

_COUNT_PUBLISHES = """
Counters = maps:get(#{protocol => amqp091}, rabbit_global_counters:overview()),
maps:get(messages_received_confirm_total, Counters).
"""


def test_a_shovel_puts_each_message_once_into_a_queue_that_has_refused_it(tmp_path):
    with running_stack(tmp_path, Roles, synchronous=SETTING) as stack:

        def run_rabbitmqctl(*arguments: str) -> str:
            return run_in_broker(stack, "east", "rabbitmqctl", "-q", *arguments).strip()

        run_rabbitmqctl("set_parameter", "-p", VHOST, "shovel", "payments", json.dumps(SHOVEL))
        poll_until(lambda: messages_in(stack, "east", "payments") == 0)
        stack.lab.cut("west")
        poll_until(
            lambda: run_rabbitmqctl("eval", "warren_replication_refusal:read_gate().") == "all"
        )
        assert stack.report("east")["replication"]["synchronous"]["state"] == "refusing"
        stack.publish_to("east", COUNT)
        before = int(run_rabbitmqctl("eval", _COUNT_PUBLISHES))
        poll_until(lambda: int(run_rabbitmqctl("eval", _COUNT_PUBLISHES)) > before + 50 * COUNT)
        assert messages_in(stack, "east", "payments") == 0
        assert messages_in(stack, "east", QUEUE) == COUNT

        stack.lab.heal("west")
        poll_until(lambda: messages_in(stack, "east", QUEUE) == 0)
        poll_until(lambda: messages_in(stack, "east", "payments") >= COUNT)
        assert messages_in(stack, "east", "payments") == COUNT
        assert stack.wait_until_replicated("west", "east")["messages"] == COUNT
