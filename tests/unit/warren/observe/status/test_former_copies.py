"""`status` names the queues of the standby copies for as long as they hold messages."""

from __future__ import annotations

import json

import pytest

from tests.unit.warren.observe.status import documents
from tests.unit.warren.observe.status.regions import Estate, estate
from warren.observe.status.text import format_status

__all__ = ["estate"]

COPY = "warren.copy.west.orders"


def hold(estate: Estate, counts: dict[str, int | None], *, is_declared: bool = False) -> None:
    common = {"vhost": "shop", "durable": True, "arguments": {"x-queue-type": "quorum"}}
    queues = [common | {"name": name} for name in counts]
    declared = documents.declared()
    with_queues = declared | {"queues": [*declared["queues"], *queues]}
    if is_declared:
        estate.east.secret("rabbitmq-definitions", "definitions.json", json.dumps(with_queues))
    estate.east.set("/api/definitions", documents.held(with_queues))
    estate.east.set("/api/queues", [item | {"messages": counts[item["name"]]} for item in queues])


@pytest.mark.parametrize(
    "queue",
    [COPY, "warren.leftovers.work", "warren.leftovers-expired.work", "warren.tee.west.orders"],
)
def test_a_queue_with_messages_is_named_with_its_count_and_a_remedy(
    estate: Estate, queue: str
) -> None:
    hold(estate, {queue: 12})
    status = estate.status()
    (note,) = status.regions["east"].notes
    assert note.startswith(f"{queue} in vhost shop holds 12 message(s): ")
    assert note.endswith(f"-c rabbitmq -- rabbitmqctl --vhost shop delete_queue {queue}")
    assert ("x-stream-offset: first" in note) is (queue == COPY)
    assert f"NOTE: east: {note}" in format_status(status)
    assert status.to_json()["regions"]["east"]["former_copies"] == [
        {"vhost": "shop", "queue": queue, "messages": 12, "declared": False}
    ]
    assert status.verdict == "healthy"


def test_empty_queues_and_those_of_shovels_and_applications_are_not_named(estate: Estate) -> None:
    hold(estate, {"warren.leftovers.work": 0, "warren.tee.west.shovel:audit": 5, f"my.{COPY}": 5})
    assert estate.east_found().notes == []


def test_a_queue_without_a_count_is_not_taken_for_empty(estate: Estate) -> None:
    hold(estate, {"warren.leftovers.work": None})
    (note,) = estate.east_found().notes
    assert "holds an unknown number of message(s)" in note


def test_nobody_is_told_to_delete_a_copy_that_the_deployed_stack_has(estate: Estate) -> None:
    hold(estate, {COPY: 12}, is_declared=True)
    (note,) = estate.east_found().notes
    assert "holds 12 message(s)" in note
    assert "delete_queue" not in note


def test_a_copy_that_the_topology_job_has_kept_is_named_once(estate: Estate) -> None:
    hold(estate, {COPY: 12})
    kept = {f"/api/queues/shop/{COPY}": {"reason": "in_use"}}
    estate.east.set("/api/global-parameters/warren_kept", {"value": kept})
    assert [note.split()[0] for note in estate.east_found().notes] == [COPY]
