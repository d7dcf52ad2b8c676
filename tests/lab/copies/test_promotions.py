"""Promotions from standby copies: failover, switchover, failback and drill, and what becomes of messages.

The tests build on one another, in their order.
"""

from __future__ import annotations

import json
import os
import re
import shutil

import pytest

from tests.lab.conftest import warren
from tests.lab.consuming import drain_deliveries, publish_and_settle_part
from tests.lab.copies.estate import Copied
from tests.lab.fenced import ARGUMENTS, attempting_publishes
from tests.lab.kube import messages_in
from tests.lab.messaging import QUEUE, VHOST
from tests.lab.recovery.runbook import REPLAY, run_runbook_command, runbook_commands
from tests.lab.waiting import poll_until

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]
BEFORE, AFTER = 200, 150
"""Messages that a region takes before it is lost, and those that the other one takes then."""


def test_failover_replays_from_the_watermark(stack: Copied) -> None:
    unsettled, settled = publish_and_settle_part(stack, "east", 10)
    poll_until(lambda: stack.copy_backlog("east", "west") == 0)
    stack.lab.cut("east")
    try:
        looked = stack.run("failover", "--to", "west", "--lost", "east", "--dry-run")
        assert re.search(r"shop/orders.work: the last \d+", looked.stdout), looked
        stack.failover("west", "east")
        steps = [step["name"] for step in stack.promotions("--without", "east")[-1]["steps"]]
        assert steps == ["epoch", "replay ordered", "open", "serves", "replayed"]
    finally:
        stack.lab.heal("east")
    found = drain_deliveries(stack, "west")
    assert not unsettled - set(found), f"{len(unsettled - set(found))} lost"
    assert settled - set(found), "it is not replayed from its beginning"


def test_commands_of_the_replay_page_empty_a_returned_region(stack: Copied) -> None:
    back = ("failback", "--to", "east")
    poll_until(lambda: not stack.in_the_way(*back), lambda: stack.in_the_way(*back))
    for line in runbook_commands(REPLAY):
        region = line.partition("--region ")[2].split()[0]
        run_runbook_command(stack, line, region, pages=REPLAY)
    assert messages_in(stack, "east", QUEUE) == 0


def test_switchover_loses_nothing_and_leaves_no_leftovers(stack: Copied) -> None:
    """With messages that wait in the old primary, while applications publish."""
    old, new = stack.sides()
    epoch = stack.fence(old)["epoch"]
    stack.purge()
    change = ("switchover", "--to", new)
    poll_until(lambda: not stack.in_the_way(*change), lambda: stack.in_the_way(*change))
    unsettled, settled = publish_and_settle_part(stack, old, 5)
    with attempting_publishes(stack, old) as there, attempting_publishes(stack, new) as here:
        poll_until(lambda: there.confirmed)
        done = warren(*change, "--yes", "--json", *ARGUMENTS, cwd=stack.directory)
        assert done.returncode == 0, done.stderr[-3000:]
        poll_until(lambda: here.confirmed)
    print(done.stderr)
    result = json.loads(done.stdout)
    pause = here.confirmed[0] - there.confirmed[-1]
    print(f"{pause:.1f} s without a primary, {result['pause_seconds']} s by the command")
    assert pause > 0
    assert (result["from"], result["epoch"]) == (old, epoch + 1)
    assert stack.declared()[:3] == (new, [old], epoch + 1)
    found = drain_deliveries(stack, new)
    assert not unsettled - set(found), f"{len(unsettled - set(found))} lost"
    twice = set(found) & settled
    print(f"{len(found)} delivered, {len(twice)} of them were settled before")
    assert len(twice) < len(settled), "it is not replayed from its beginning"
    assert result["aside"][f"{VHOST}/{QUEUE}"] >= len(unsettled)
    left = warren("leftovers", "--in", old, "--json", *ARGUMENTS, cwd=stack.directory)
    (queue,) = json.loads(left.stdout)["queues"]
    assert queue["messages"] == 0


def test_failback_makes_a_returned_region_primary(stack: Copied) -> None:
    """Once what was replayed is settled: no copy has that, so that it would be delivered nowhere."""
    lost, to = stack.sides()
    change = ("failback", "--to", lost)

    def reasons() -> list[str]:
        return stack.in_the_way(*change)

    poll_until(lambda: stack.hears(to, lost))
    stack.purge()
    stack.publish_to(lost, BEFORE)
    # What comes after the failover is for consumers to settle first, of which there are none here.
    poll_until(lambda: stack.copy_backlog(lost, to) == 0)
    stack.lab.cut(lost)
    try:
        poll_until(lambda: not stack.hears(to, lost))
        epoch = stack.failover(to, lost)["epoch"]
    finally:
        stack.lab.heal(lost)
    poll_until(
        lambda: len(found := reasons()) == 1 and "were replayed into it" in found[0], reasons
    )
    first = set(drain_deliveries(stack, to))
    stack.publish_to(to, AFTER)
    poll_until(lambda: not reasons(), reasons)
    done = warren(*change, "--yes", "--json", *ARGUMENTS, cwd=stack.directory)
    assert done.returncode == 0, done.stderr[-3000:]
    print(done.stderr)
    result = json.loads(done.stdout)
    assert (result["from"], result["epoch"]) == (to, epoch + 1)
    assert stack.declared() == (lost, [to], epoch + 1, [])
    found = drain_deliveries(stack, lost)
    first |= set(found)
    assert not {f"{lost}-{number}" for number in range(BEFORE)} - first
    assert not {f"{to}-{number}" for number in range(AFTER)} - first
    assert [name for name, times in found.items() if len(times) > 1] == []
    last = stack.promotions()[-1]
    assert (last["kind"], last["steps"][1]["name"]) == ("failback", "tail replayed")


def test_a_drill_there_and_back_loses_nothing(stack: Copied) -> None:
    old, new = stack.sides()
    epoch = max(stack.fence(old)["epoch"], 1)
    stack.purge()
    stack.drilled = True
    stack.up(old, epoch)
    change = ("drill", "--to", new, "--seconds", "4")
    arguments = (*change, *ARGUMENTS)
    refused = warren(*arguments, "--queue", QUEUE, "--dry-run", cwd=stack.directory)
    assert refused.returncode == 2
    assert "the probe could not detect lost messages" in refused.stderr
    poll_until(lambda: not stack.in_the_way(*change), lambda: stack.in_the_way(*change))
    report = stack.directory / "drill.html"
    limits = ("--max-pause", "600s", "--report", str(report))
    done = warren(*arguments, *limits, "--yes", "--json", cwd=stack.directory)
    print(done.stderr)
    assert done.returncode == 0, done.stderr[-3000:] + done.stdout[-500:]
    result = json.loads(done.stdout)
    print(result["verdict"], result["figures"])
    figures = result["figures"]
    assert (result["verdict"], result["primary"], figures["lost"]) == ("passed", old, 0)
    assert [one["to"] for one in figures["changes"]] == [new, old]
    assert all(one["pause"] > 0 for one in figures["changes"])
    assert figures["confirmed"] == figures["consumed"] > 800
    assert sum(result["timeline"]["confirmed"]) == figures["confirmed"]
    assert stack.declared()[:3] == (old, [new], epoch + 2)
    assert "passed" in report.read_text("utf-8")
    if kept := os.environ.get("WARREN_DRILL_REPORT"):
        shutil.copy(report, kept)
    last = [entry["kind"] for entry in stack.promotions()[-3:]]
    assert last == ["switchover", "switchover", "drill"]


def test_active_active_failback_quarantines_what_was_delivered_elsewhere(stack: Copied) -> None:
    stack.up("east", stack.fence("east")["epoch"] + 1, shape="active-active")
    stack.ready_to_lose("east", "west", BEFORE)
    stack.lab.cut("east")
    try:
        stack.failover("west", "east")
    finally:
        stack.lab.heal("east")
    assert {f"east-{number}" for number in range(BEFORE)} <= set(drain_deliveries(stack, "west"))
    back = ("failback", "--to", "east")
    poll_until(lambda: not stack.in_the_way(*back), lambda: stack.in_the_way(*back))
    assert "3. quarantined: " in run_runbook_command(stack, "warren failback --to east", "east")
    assert drain_deliveries(stack, "east") == {}
