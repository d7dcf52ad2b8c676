"""The store's members follow the brokers of its region."""

from __future__ import annotations

import re

import pytest

from tests.lab.replication.estate import QUORUM, STREAM
from tests.lab.replication.messages import make_bodies, publish, read_bodies
from tests.lab.waiting import poll_until
from tests.support.patience import PATIENCE

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]

CONFIRMED = ("--yes", "--timeout", f"{PATIENCE:.0f}")


def wait_for_members(stack, count):
    def list_members():
        question = "element(2, ra:members(warren_replication_store:member()))."
        return sorted(re.findall(r"@rabbitmq-(\d+)", stack.ctl("east", "eval", question)))

    poll_until(lambda: list_members() == [str(number) for number in range(count)], list_members)


def test_replica_survives_scaling_out_scaling_in_and_forget(stack):
    stack.switch_over("west")
    bodies = make_bodies("waiting", 300)
    with stack.channel("west") as channel:
        for name, arguments in (("work", QUORUM), ("log", STREAM)):
            channel.queue_declare(name, durable=True, arguments=arguments)
            publish(channel, name, bodies)
    stack.run("scale", "--region", "east", "5", *CONFIRMED)
    wait_for_members(stack, 5)
    stack.run("scale", "--region", "east", "3", "--delete-volumes", *CONFIRMED)
    wait_for_members(stack, 3)
    stack.ctl("east", "stop_app")
    stack.run("forget", "--region", "east", "rabbitmq-0", *CONFIRMED)
    wait_for_members(stack, 3)
    stack.wait_until_replicated("east", "west")
    assert stack.lose("west", "east")["replayed"] == 300
    assert read_bodies(stack, "east", "work") == bodies
    stack.wait_for_stream("east", "log", bodies)
    stack.lab.heal("west")
    stack.switch_over("west", "failback")
