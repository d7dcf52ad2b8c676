"""Another primary by command: failover and switchover, and what becomes of messages.

The tests build on one another, in their order.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

import pytest

from tests.lab.conftest import ROOT, warren
from tests.lab.consuming import drain_deliveries, publish_and_settle_part
from tests.lab.fenced import ARGUMENTS, Roles, attempting_publishes
from tests.lab.kube import delete_pod, messages_in
from tests.lab.messaging import QUEUE
from tests.lab.waiting import poll_until, seconds_until

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]


def test_a_lost_primary_is_replaced_by_one_command(stack: Roles) -> None:
    lost, to = stack.sides()
    epoch = stack.fence(to)["epoch"] + 1
    stack.purge()
    unsettled, settled = publish_and_settle_part(stack, lost, 10)
    held = stack.wait_until_replicated(to, lost)["messages"]
    stack.lab.cut(lost)
    try:
        arguments = ("--to", to, "--lost", lost, *ARGUMENTS)
        looked = warren("failover", *arguments, "--dry-run", cwd=stack.directory)
        assert looked.returncode == 0, looked.stderr[-2000:]
        assert f"{to} becomes primary at epoch {epoch} instead of {lost}" in looked.stdout
        assert f"{held} unacknowledged messages of {lost}" in looked.stdout, looked.stdout
        asked = warren("failover", *arguments, cwd=stack.directory)
        assert asked.returncode == 2, "it asks, and nobody answers"
        assert stack.fence(to)["epoch"] == epoch - 1
        poll_until(lambda: not stack.hears(to, lost))

        def trouble() -> dict[str, Any]:
            return dict(stack.status_now()["regions"][lost]["trouble"] or {})

        # The cut takes the way to that region's API as well; its links' beats are missed some seconds later.
        poll_until(lambda: trouble().get("kind") == "lost", trouble)
        assert trouble()["seen_from"] == ["here", to]
        with attempting_publishes(stack, to) as clients:
            poll_until(lambda: clients.refused)
            began = time.monotonic()
            result = stack.failover(to, lost)
            poll_until(lambda: clients.confirmed)
        first = clients.confirmed[0] - began
        print(f"first confirm after {first:.1f} s, open after {result['open_seconds']} s")
        assert (result["epoch"], result["heard"]) == (epoch, False)
        assert stack.declared() == (to, [lost], epoch, [lost])
        again = stack.failover(to, lost)
        assert (again["done"], again["epoch"]) == (True, epoch)
        assert "replayed" not in again, "nothing was to be done"
        entry = stack.promotions("--without", lost)[-1]
        assert [step["name"] for step in entry["steps"]] == ["epoch", "open", "serves", "restored"]
        assert entry["ended"]
    finally:
        stack.lab.heal(lost)
    with attempting_publishes(stack, lost) as late:
        print(
            f"{lost} is closed {seconds_until(lambda: not stack.fence(lost)['reachable']):.1f} s after"
        )
        time.sleep(2)
        so_far = len(late.confirmed)
        time.sleep(5)
    assert len(late.confirmed) == so_far, "a closed region takes nothing"
    assert stack.fence(lost)["epoch"] == epoch
    found = drain_deliveries(stack, to)
    assert not unsettled - set(found), f"{len(unsettled - set(found))} lost"
    assert not set(found) & settled, "acknowledged messages came again"


@pytest.mark.parametrize("project", [True, False])
def test_killed_failover_resumes(stack: Roles, tmp_path: Path, project: bool) -> None:
    """With the project at hand; and with nothing but a kubeconfig, all brokers just restarted."""
    lost, to = stack.sides()
    epoch = stack.ready_to_lose(lost, to, 50) + 1
    kubeconfig = stack.directory / ".lab" / "kubeconfig"
    glass = ("--break-glass", f"lab-{to}", "--kubeconfig", str(kubeconfig))
    where = (ARGUMENTS, stack.directory) if project else (glass, tmp_path)
    stack.lab.cut(lost)
    try:
        if not project:
            delete_pod(stack, to, "rabbitmq-0", 0)
            poll_until(lambda: not stack.fence(to).get("settled", True))
        arguments = ("failover", "--to", to, "--lost", lost, "--yes", *where[0])
        with subprocess.Popen(
            [sys.executable, "-m", "warren", *arguments],
            cwd=where[1],
            env={**os.environ, "PYTHONPATH": str(ROOT)},
            stderr=subprocess.PIPE,
            stdout=subprocess.DEVNULL,
            text=True,
        ) as command:
            for line in command.stderr or ():
                if ". epoch: " in line:
                    command.kill()
        done = warren(*arguments, "--json", cwd=where[1])
        assert done.returncode == 0, done.stderr[-3000:]
        print(done.stderr)
        result = json.loads(done.stdout)
        assert (result["resumed"], result["epoch"]) == (True, epoch)
        assert stack.fence(to)["epoch"] == epoch, "raised once"
        if not project:
            assert f"primary: {to}, epoch: {epoch}" in result["stack_file"]
    finally:
        stack.lab.heal(lost)
    promotions = [entry for entry in stack.promotions() if entry["kind"] != "up"]
    assert [entry["epoch"] for entry in promotions][-2:] == [epoch - 1, epoch], "one of its own"
    assert all(entry["ended"] for entry in promotions)
    assert len(drain_deliveries(stack, to)) >= 50
    poll_until(lambda: not stack.fence(lost)["reachable"])


def test_switchover_loses_nothing_and_leaves_no_leftovers(stack: Roles) -> None:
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
    assert not set(found) & settled, "acknowledged messages came again"
    assert result["summary"].startswith("0 messages lost")
    assert messages_in(stack, old, QUEUE) == 0
