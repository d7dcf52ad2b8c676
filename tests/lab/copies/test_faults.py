"""Failovers with a wrong clock, and with a copy that is too short."""

from __future__ import annotations

import json
import re
import time

import pytest

from tests.lab.conftest import warren
from tests.lab.consuming import drain_deliveries
from tests.lab.copies.estate import Copied
from tests.lab.fenced import ARGUMENTS
from tests.lab.kube import region_cluster, restart_brokers, run_in_broker, stateful_set_ref
from tests.lab.messaging import EXCHANGE, VHOST
from tests.lab.waiting import poll_until
from warren.recover.decision.readiness import MARGIN_SECONDS

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]
UNSETTLED = 50
"""Messages that nobody settles before the loss."""


def _arguments(to: str, lost: str) -> tuple[str, ...]:
    return ("failover", "--to", to, "--lost", lost, "--yes", "--json", *ARGUMENTS)


AHEAD = 5
"""Seconds by which the lost region's clock is wrong."""


def _set_clock(stack: Copied, region: str, ahead: int) -> None:
    """Puts the clock of a region's broker and its agent some seconds ahead; 0 gives the machine's back."""
    values = {
        "LD_PRELOAD": "/usr/$LIB/faketime/libfaketime.so.1",
        "FAKETIME": f"+{ahead}s",
        "FAKETIME_DONT_FAKE_MONOTONIC": "1",
        "FAKETIME_DISABLE_SHM": "1",
    }
    wanted = [
        {"name": name, "value": value} if ahead else {"name": name, "$patch": "delete"}
        for name, value in values.items()
    ]
    containers = [{"name": name, "env": wanted} for name in ("rabbitmq", "warden")]
    api, path = region_cluster(stack, region), stateful_set_ref(stack).path()
    patched = api.request(
        "PATCH",
        path,
        {"spec": {"template": {"spec": {"containers": containers}}}},
        "application/strategic-merge-patch+json",
    )
    generation = patched["metadata"]["generation"]
    poll_until(lambda: api.request("GET", path)["status"]["observedGeneration"] == generation)
    restart_brokers(stack, region)


def test_replay_starts_earlier_when_the_lost_regions_clock_is_ahead(stack: Copied) -> None:
    """What is told of the queues there is told by that clock, and nobody can set it right any more."""
    lost, to = stack.sides()
    _set_clock(stack, lost, AHEAD)
    try:
        stack.ready_to_lose(lost, to, UNSETTLED)
        stack.lab.cut(lost)
        try:
            arguments = ("failover", "--to", to, "--lost", lost, *ARGUMENTS)
            looked = warren(*arguments, "--dry-run", cwd=stack.directory)
            assert looked.returncode == 0, looked.stderr
            said = re.search(
                rf"the clock of {lost} is ([0-9.]+) s ahead of that of {to}", looked.stdout
            )
            assert said, looked.stdout
            assert AHEAD - 1 < float(said[1]) <= AHEAD
            done = warren(*_arguments(to, lost), cwd=stack.directory)
            assert done.returncode == 0, done.stderr
            kept = run_in_broker(stack, to, "rabbitmqctl", "-q", "list_global_parameters")
            order = re.search(rf"warren_replay_{lost}\t.*?margin_ms\W+(\d+)", kept)
            assert order, kept
            assert int(order[1]) > 1000 * (MARGIN_SECONDS + AHEAD - 1)
        finally:
            stack.lab.heal(lost)
        assert len(drain_deliveries(stack, to)) >= UNSETTLED
    finally:
        _set_clock(stack, lost, 0)
    poll_until(lambda: stack.fence(lost).get("reachable") is False)


def _beats(stack: Copied, region: str, source: str) -> bool:
    """Whether heartbeats come out of the region's copy of another one, and watermarks with them."""
    links = json.loads(stack.page(region, "/state")[1])["links"]
    return all(link["lag_seconds"] < 5 for link in links if link["from"] == source)


LARGE, BOUND = 30, "10M"
"""Messages of a megabyte, and what the standby keeps of them."""


def test_failover_reports_a_copy_that_starts_after_the_watermark(stack: Copied) -> None:
    """A message waits for longer than the standby keeps what came after it."""
    began = time.monotonic()
    lost, to = stack.sides()
    stack.ready_to_lose(lost, to, UNSETTLED)  # what waits
    epoch, bound = stack.fence(lost)["epoch"], [{"vhost": VHOST, "max_bytes": BOUND}]
    stack.up(lost, epoch, copies=bound)
    # A stream keeps the size of its segments, and forgets whole ones: `up` makes it anew.
    stream = f"warren.copy.{lost}.{EXCHANGE}"
    run_in_broker(stack, to, "rabbitmqctl", "-q", "delete_queue", stream, "--vhost", VHOST)
    stack.up(lost, epoch, copies=bound)
    poll_until(lambda: _beats(stack, to, lost))
    stack.publish_to(lost, LARGE, "large" * 200_000)
    poll_until(lambda: stack.copy_backlog(lost, to) == 0)
    time.sleep(2)  # a watermark of after that is told
    stack.lab.cut(lost)
    try:
        wanted = [item for item in _arguments(to, lost) if item != "--json"]
        done = warren(*wanted, cwd=stack.directory)
        took = time.monotonic() - began
        print(done.stdout, done.stderr)
        assert done.returncode == 0, done.stderr
        told = re.search(r"INCOMPLETE: shop/orders.work lacks ([0-9.]+) s", done.stdout)
        assert told, done.stdout
        assert 0 < float(told[1]) < took
        assert drain_deliveries(stack, to), "what there is comes all the same"
    finally:
        stack.lab.heal(lost)
    poll_until(lambda: not stack.fence(lost)["reachable"])
    stack.up(to, epoch + 1)
