"""A region that has missed an update routes as the stack declares once it is primary again."""

from __future__ import annotations

import contextlib
from pathlib import Path

import pytest
import yaml

from tests.lab.conftest import warren
from tests.lab.consuming import drain_deliveries
from tests.lab.fenced import ARGUMENTS, Roles
from tests.lab.messaging import QUEUE, VHOST
from tests.lab.recovery.runbook import run_runbook_command
from tests.lab.waiting import poll_until

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]
COUNT = 100


@pytest.fixture
def stack(regions: Roles, refusals_are_expected: None) -> Roles:
    """The regions with east as primary, and an empty queue."""
    if regions.declared()[0] != "east":
        regions.begin()
    regions.purge()
    return regions


def add_binding_and_user(file: Path) -> None:
    content = yaml.safe_load(file.read_text("utf-8"))
    topology = content["config"]["warren:topology"]
    vhost = topology["vhosts"][VHOST]
    vhost["exchanges"]["refunds"] = {"type": "topic"}
    vhost["bindings"].append({"exchange": "refunds", "queue": QUEUE, "routing_key": "#"})
    topology["users"]["refunder"] = {"role": "producer"}
    file.write_text(yaml.safe_dump(content))


def test_a_binding_added_while_a_region_is_lost_routes_after_the_failback(stack: Roles) -> None:
    stack.lab.cut("east")
    try:
        poll_until(lambda: not stack.hears("west", "east"))
        stack.failover("west", "east")
        add_binding_and_user(stack.directory / "Pulumi.roles.yaml")
        done = warren("up", *ARGUMENTS, cwd=stack.directory)
        assert done.returncode == 0, done.stderr[-4000:]
        stack.read_outputs()
    finally:
        stack.lab.heal("east")
    back = ("failback", "--to", "east")
    poll_until(lambda: not stack.in_the_way(*back), lambda: stack.in_the_way(*back))
    run_runbook_command(stack, "warren failback --to east", "east")

    bodies = [f"refund-{number}" for number in range(COUNT)]
    with contextlib.closing(stack.connect("east", "refunder")) as connection:
        channel = connection.channel()
        channel.confirm_delivery()
        for body in bodies:
            channel.basic_publish("refunds", "a.b", body.encode())
    assert list(drain_deliveries(stack, "east")) == bodies

    done = warren("up", *ARGUMENTS, cwd=stack.directory)
    assert done.returncode == 0, done.stderr[-4000:]
    poll_until(lambda: stack.status_now()["verdict"] == "healthy", stack.status_now)
