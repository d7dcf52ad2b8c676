"""What `status` says of queues and vhosts that the topology job has kept, and when `up` runs it again."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from tests.unit.warren.observe.status.regions import Estate, estate
from warren.clients.stack.outputs import parse_outputs
from warren.observe.status import reconcile
from warren.observe.status.text import format_status

__all__ = ["estate"]

IN_USE = {"reason": "in_use"}
COPY = "warren.copy.west.orders"


def keep(estate: Estate, entries: dict[str, Any], *queues: dict[str, Any]) -> None:
    value = {f"/api/{key}": entry for key, entry in entries.items()}
    estate.east.set("/api/global-parameters/warren_kept", {"value": value})
    estate.east.set("/api/vhosts", [{"name": "a/b"}])
    estate.east.set("/api/queues", [{"vhost": "a/b", "name": "work"} | item for item in queues])


def test_a_kept_vhost_with_messages_is_a_problem_that_up_does_not_wait_for(estate: Estate) -> None:
    keep(estate, {"vhosts/a%2Fb": IN_USE, "queues/a%2Fb/work": IN_USE}, {"messages": 50})
    status = estate.status()
    (problem,) = status.problems
    assert "vhost a/b is no longer declared, and is kept for work (50 message(s))" in problem
    assert problem.endswith("exec rabbitmq-0 -c rabbitmq -- rabbitmqctl delete_vhost a/b")
    assert (status.verdict, status.transient_problems, status.regions["east"].notes) == (
        "degraded",
        [],
        [],
    )


@pytest.mark.parametrize(
    ("figures", "count"),
    [
        ({"messages": 50}, "50 message(s)"),
        ({}, "an unknown number"),
        ({"messages": 0, "consumers": 2}, "0 message(s). It has 2 consumer(s)"),
    ],
)
def test_a_kept_queue_is_noted(estate: Estate, figures: dict[str, int], count: str) -> None:
    keep(estate, {"queues/a%2Fb/work": {"reason": "dead_letters"}}, figures)
    status = estate.status()
    note = f"east: queue work in vhost a/b is no longer declared, and holds {count}"
    assert status.verdict == "healthy"
    assert f"NOTE: {note}" in format_status(status)
    assert any(text.startswith(note) for text in status.to_json()["notes"])


def test_the_jump_of_a_kept_stream_is_not_counted_as_messages(estate: Estate) -> None:
    keep(estate, {"queues/a%2Fb/work": IN_USE}, {"type": "stream", "messages": 40_000_000_000})
    (note,) = estate.east_found().notes
    assert "is no longer declared, and holds an unknown number of messages" in note


def test_a_vhost_that_is_kept_for_a_stored_copy_is_noted_and_not_removable(estate: Estate) -> None:
    entries = {"vhosts/a%2Fb": IN_USE, f"queues/a%2Fb/{COPY}": {"reason": "copy", "until": 1}}
    keep(estate, entries, {"name": COPY, "messages": 9})
    east = estate.east_found()
    assert (east.problems, east.removable) == ([], [])
    assert f"is kept for {COPY} (9 message(s))" in east.notes[0]


@pytest.mark.parametrize(
    ("entry", "queue", "runs"),
    [
        (IN_USE, {"messages": 0, "consumers": 0}, True),
        (IN_USE, {"name": "another"}, True),
        ({"reason": "copy", "until": 1}, {"messages": 9}, False),
        (IN_USE, {"messages": 1}, False),
        (IN_USE, {"messages": 0, "consumers": 1}, False),
        (IN_USE, {}, False),
        ({"reason": "dead_letters"}, {"messages": 0}, False),
    ],
)
def test_up_runs_the_job_again_when_a_kept_queue_can_go(
    estate: Estate,
    monkeypatch: pytest.MonkeyPatch,
    entry: dict[str, Any],
    queue: dict[str, Any],
    runs: bool,
) -> None:
    regions: list[str] = []
    monkeypatch.setattr(reconcile, "_repair_region", lambda name, *_: regions.append(name))
    keep(estate, {"queues/a%2Fb/work": entry}, queue)
    reconcile.repair_drift(estate.status(), parse_outputs("dev", estate.outputs()), Path(), print)
    assert regions == (["east"] if runs else [])
