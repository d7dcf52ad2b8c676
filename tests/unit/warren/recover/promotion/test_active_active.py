"""Where each region serves traffic of its own: a lost one's is taken over, and handed back."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.unit.warren.recover.estate import KNOWN, with_north
from tests.unit.warren.recover.places import Place, answering, killed, quiet, steps_of
from warren.errors import WarrenError
from warren.recover.promotion.failback import Failback
from warren.recover.promotion.failover import Failover
from warren.recover.promotion.switchover import Switchover
from warren.recover.promotion.text import format_failover_plan, format_switchover_plan

NORTH = with_north(KNOWN)


@pytest.fixture
def places(monkeypatch: pytest.MonkeyPatch) -> dict[str, Place]:
    """All of them are open at epoch 1."""
    found = answering(monkeypatch, "east", "west", "north")
    _set_roles(found, 1)
    return found


def _set_roles(places: dict[str, Place], epoch: int, **taken: str) -> None:
    for place in places.values():
        place.parameters["warren_role"] = {"epoch": epoch, "taken": taken}


def test_failover_takes_over_a_lost_regions_traffic(places: dict[str, Place]) -> None:
    operation = Failover(KNOWN, "west", "east", Path())
    before = operation.run_preflight()
    assert (before.epoch, before.done, before.taken) == (2, False, {"east": "west"})
    text = format_failover_plan(operation.plan(before, order=False))
    assert "west takes over the traffic of east at epoch 2" in text
    said: list[str] = []
    result = operation.plan(before, order=False).run(said.append)
    west = places["west"]
    assert west.parameters["warren_role"] == {"epoch": 2, "taken": {"east": "west"}}
    assert steps_of(west) == ["epoch", "open", "serves", "restored"]
    assert said[0] == "1. epoch: west has taken over the traffic of east at epoch 2"
    assert result.restored == 7
    again = Failover(KNOWN, "west", "east", Path())
    assert (
        again.run_preflight().done,
        again.run_preflight().epoch,
        again.has_unfinished_run(),
    ) == (True, 2, False)


def test_a_closed_region_cannot_take_over_traffic(places: dict[str, Place]) -> None:
    _set_roles(places, 2, west="north")
    with pytest.raises(WarrenError, match="west is closed: north has taken over its traffic"):
        Failover(NORTH, "west", "east", Path()).run_preflight()


def test_traffic_that_a_third_region_took_over_is_refused(places: dict[str, Place]) -> None:
    _set_roles(places, 2, east="north")
    with pytest.raises(WarrenError, match="north has taken over the traffic of east already"):
        Failover(NORTH, "west", "east", Path()).run_preflight()


def test_failover_inherits_the_traffic_that_the_lost_region_took_over(
    places: dict[str, Place],
) -> None:
    """Its own traffic and the other's go to one region; also to the one whose traffic it had."""
    _set_roles(places, 2, north="east")
    assert Failover(NORTH, "west", "east", Path()).run_preflight().taken == {
        "north": "west",
        "east": "west",
    }
    _set_roles(places, 2, west="east")
    assert Failover(KNOWN, "west", "east", Path()).run_preflight().taken == {"east": "west"}


def test_failback_returns_the_regions_traffic(places: dict[str, Place]) -> None:
    _set_roles(places, 2, east="west", north="west")
    operation = Failback(KNOWN, "east", Path())
    before = operation.run_preflight()
    assert (before.source, before.epoch, before.done, before.reasons) == ("west", 3, False, [])
    text = format_switchover_plan(operation.plan(before))
    assert "east gets its own traffic back from west at epoch 3" in text
    assert "west, which closes" not in text
    said: list[str] = []
    result = operation.plan(before).run(said.append)
    assert places["east"].parameters["warren_role"] == {"epoch": 3, "taken": {"north": "west"}}
    assert places["west"].puts == [], "it goes on as it is"
    assert steps_of(places["east"]) == [
        "handed over",
        "epoch",
        "open",
        "serves",
    ]
    assert not result.journal_errors
    assert Failback(KNOWN, "east", Path()).run_preflight().done


@pytest.mark.parametrize("broken", ["handed over", "epoch", "open"])
def test_an_interrupted_return_of_traffic_is_resumed(
    places: dict[str, Place], monkeypatch: pytest.MonkeyPatch, broken: str
) -> None:
    _set_roles(places, 2, east="west")
    operation = Failback(KNOWN, "east", Path())
    killed(
        monkeypatch,
        broken,
        lambda say: operation.plan(operation.run_preflight()).run(say),
    )
    again = Failback(KNOWN, "east", Path())
    before = again.run_preflight()
    assert again.has_unfinished_run(before)
    assert again.plan(before).run(quiet).resumed
    assert places["east"].puts.count("warren_role") == 1
    assert places["east"].parameters["warren_role"] == {"epoch": 3, "taken": {}}


def test_failback_needs_the_region_that_serves_the_traffic(places: dict[str, Place]) -> None:
    _set_roles(places, 2, east="west")
    places["west"].answers = False
    with pytest.raises(WarrenError, match="west has taken over the traffic of east") as told:
        Failback(KNOWN, "east", Path()).run_preflight()
    assert "warren failover --to east --lost west" in told.value.remedy


def test_switchover_is_refused_without_a_primary(places: dict[str, Place]) -> None:
    del places
    with pytest.raises(WarrenError, match="has no primary to change") as told:
        Switchover(KNOWN, "east", Path()).run_preflight()
    assert "warren failover --to east --lost REGION" in told.value.remedy


def test_the_summary_of_a_failback_names_the_start_of_the_incident(
    places: dict[str, Place],
) -> None:
    failover = Failover(KNOWN, "west", "east", Path())
    failover.plan(failover.run_preflight(), order=False).run(quiet)
    places["east"].parameters["warren_role"] = places["west"].parameters["warren_role"]
    failback = Failback(KNOWN, "east", Path())
    summary = failback.plan(failback.run_preflight()).run(quiet).summary
    assert summary.startswith("east serves its own traffic again since 20")
    assert " (counted since east was replaced, " in summary
