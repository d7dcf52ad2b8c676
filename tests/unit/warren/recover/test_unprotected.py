"""Messages that no replica has, as the commands tell of them and treat them."""

from __future__ import annotations

import json

import pytest

from tests.unit.warren.recover.fake_stack import fake_stack
from tests.unit.warren.recover.places import unprotected
from warren.recover.promotion import closed_region

__all__ = ["fake_stack"]

TUTORIAL = [unprotected("tasks", "classic", 100), unprotected("work", "classic", 20)]


def hold(estate, queues):
    estate.regions["east"].unprotected = estate.regions["west"].received = queues


def run(estate, command):
    done = estate.type(command)
    assert done.exit_code == 0, done.output
    return done.stdout


def test_standby_is_not_ready_with_unprotected_messages(fake_stack):
    hold(fake_stack, TUTORIAL)
    west = json.loads(run(fake_stack, "status --json"))["failover"]["west"]
    assert not west["ready"]
    assert [item["name"] for item in west["unprotected"]] == ["shop/tasks", "shop/work"]
    text = run(fake_stack, "status")
    assert "s + 120 messages" in text
    assert "shop/work: 20 messages (a classic queue)" in text


@pytest.mark.parametrize(
    ("queue", "ready", "said"),
    [
        (unprotected("tasks", "classic", 0), True, "which are empty now: shop/tasks"),
        (unprotected("logs", "left_out", 9), True, "9 messages of shop/logs, which the stack"),
        (unprotected("work", "classic", 0, 5), False, "shop/work: 5 messages not examined yet"),
        (unprotected("down", "classic", 0, None), False, "shop/down: its messages are not counted"),
    ],
)
def test_empty_or_excluded_queues_leave_the_standby_ready(fake_stack, queue, ready, said):
    hold(fake_stack, [queue])
    status = json.loads(run(fake_stack, "status --json"))
    west = status["failover"]["west"]
    assert west["ready"] is ready
    assert said in str(status["notes"] if ready else west["reasons"])


@pytest.mark.parametrize(
    ("queues", "before", "after"),
    [
        (TUTORIAL, "shop/tasks: 100 messages", "120 messages of shop/tasks, shop/work"),
        (None, "west has no recent count from east", "an unknown number of unprotected messages"),
    ],
)
def test_failover_reports_unprotected_messages(fake_stack, queues, before, after):
    hold(fake_stack, queues)
    fake_stack.regions["east"].lost = True
    assert before in run(fake_stack, "failover --to west --lost east --dry-run")
    assert after in run(fake_stack, "failover --to west --lost east --yes").splitlines()[-1]


def test_failback_keeps_unprotected_messages_in_their_queues(fake_stack):
    hold(fake_stack, TUTORIAL)
    fake_stack.regions["east"].lost = True
    run(fake_stack, "failover --to west --lost east --yes")
    fake_stack.regions["east"].lost = False
    assert "east holds 120 messages of shop/tasks" in fake_stack.type("status").stdout
    text = run(fake_stack, "failback --to east --yes")
    assert "kept for the consumers in east: shop/work: 20 messages" in text


@pytest.mark.parametrize(
    ("queues", "said"),
    [
        (TUTORIAL, "Not delivered, and still in east: 120 messages of shop/tasks, shop/work"),
        ([unprotected("work", "classic", 0, 5)], "an unknown number of messages of shop/work"),
        (None, "were not counted, and stay in east"),
    ],
)
def test_switchover_names_unprotected_messages_and_needs_force(
    fake_stack, monkeypatch, queues, said
):
    monkeypatch.setattr(closed_region, "COUNT_SECONDS", 0)
    hold(fake_stack, queues)
    assert fake_stack.type("switchover --to west --yes").exit_code == 1
    assert said in run(fake_stack, "switchover --to west --yes --force").splitlines()[-1]


def test_an_excluded_queue_is_named_and_does_not_block_a_switchover(fake_stack):
    hold(fake_stack, [unprotected("events", "left_out", 9)])
    assert (
        "9 messages of shop/events"
        in run(fake_stack, "switchover --to west --yes").splitlines()[-1]
    )


def test_unprotected_messages_in_the_target_do_not_block_a_switchover(fake_stack):
    fake_stack.regions["west"].unprotected = TUTORIAL
    assert json.loads(run(fake_stack, "switchover --to west --dry-run --json"))["reasons"] == []
