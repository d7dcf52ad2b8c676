"""The global name leads to whoever is primary, and so do applications that know nothing else."""

from __future__ import annotations

import json
import re
import time

import pytest

from benchmarks.application import run_example_client, watch_dns_record
from tests.lab.conftest import warren
from tests.lab.consuming import drain_deliveries
from tests.lab.fenced import ARGUMENTS, Roles
from tests.lab.names import name_server_addresses, query_dns
from tests.lab.waiting import poll_until

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]
FOLLOWS = 8
"""Seconds that the name and who goes by it may take together, on a machine that is busy."""


def _by_the_name(stack: Roles, to: str, command: tuple[str, ...], lost: str = "") -> float:
    """Seconds from the moment in which a region that a command promotes confirms messages to the first
    confirm of an application that knows the global name alone."""
    shown = ("client", "--user", "producer", "--json", "--show-secrets", *ARGUMENTS)
    told = json.loads(warren(*shown, cwd=stack.directory).stdout)
    server, host = name_server_addresses(stack)[to], stack.outputs.regions[to].host
    with (
        run_example_client(told, f"to-{to}") as application,
        watch_dns_record(told["host"], server, host) as moved,
    ):
        poll_until(lambda: application.confirmed)
        if lost:
            stack.lab.cut(lost)
            poll_until(lambda: not stack.hears(to, lost))
        assert not moved
        began = time.monotonic()
        done = warren(*command, "--yes", "--json", *ARGUMENTS, cwd=stack.directory)
        assert done.returncode == 0, done.stderr
        poll_until(lambda: moved)
        poll_until(
            lambda: application.first_confirm_after(moved[0]), lambda: application.progress_lines
        )
        first = (application.first_confirm_after(moved[0]) or 0) - began
    print(f"{done.stderr}\nthe name: {moved[0] - began:.1f} s, first confirm by it: {first:.1f} s")
    print("\n".join(application.progress_lines))
    serves = re.search(r"\[ *([0-9.]+) s\] [0-9]+\. serves: ", done.stderr)
    assert serves
    return first - float(serves[1])


def test_the_global_name_follows_a_planned_change(stack: Roles) -> None:
    _, to = stack.sides()
    stack.purge()
    change = ("switchover", "--to", to)
    poll_until(lambda: not stack.in_the_way(*change), lambda: stack.in_the_way(*change))
    assert _by_the_name(stack, to, change) < FOLLOWS


def test_global_name_and_its_clients_follow_a_failover(stack: Roles) -> None:
    """No record is written by anybody, and the lost region's name servers do not answer."""
    lost, to = stack.sides()
    stack.ready_to_lose(lost, to, 50)
    try:
        assert _by_the_name(stack, to, ("failover", "--to", to, "--lost", lost), lost) < FOLLOWS
    finally:
        stack.lab.heal(lost)
    poll_until(lambda: not stack.fence(lost)["reachable"])
    # The region that comes back learns of it as well.
    host, server = stack.outputs.regions[to].host, name_server_addresses(stack)[lost]
    poll_until(lambda: host in query_dns(server, f"amqp.{stack.outputs.domain}")[1])
    drain_deliveries(stack, to)
