"""A planned change to a region that was lost: it hands its own messages over before the epoch is raised."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import pytest

from tests.unit.warren.recover.estate import KNOWN
from tests.unit.warren.recover.places import Place, answering, journal, killed, quiet, steps_of
from warren.errors import WarrenError
from warren.recover.promotion.failback import Failback
from warren.recover.promotion.switchover import Switchover
from warren.recover.promotion.text import format_switchover_plan

RETURNED = replace(KNOWN, lost=["east"])
STEPS = ["handed over", "epoch", "closed", "open", "serves", "restored", "released"]


@pytest.fixture
def places(monkeypatch: pytest.MonkeyPatch) -> dict[str, Place]:
    """East was lost, west is primary and has restored its messages, and east is back."""
    found = answering(monkeypatch, "east", "west")
    found["west"].replica["messages"] = 0
    for place in found.values():
        place.parameters["warren_role"] = {"epoch": 2, "primary": "west"}
    return found


def test_the_preflight_reports_the_plan_and_changes_nothing(places: dict[str, Place]) -> None:
    failback = Failback(RETURNED, "east", Path())
    before = failback.run_preflight()
    assert (before.source, before.epoch, before.done, before.reasons) == ("west", 3, False, [])
    text = format_switchover_plan(failback.plan(before))
    assert "1. wait until east has handed its own messages over to west" in text
    assert places["east"].puts == places["west"].puts == []


def test_messages_are_handed_over_before_the_epoch_is_raised(places: dict[str, Place]) -> None:
    failback = Failback(RETURNED, "east", Path())
    result = failback.plan(failback.run_preflight()).run(quiet)
    assert places["west"].puts == ["warren_role"]
    assert places["east"].puts == ["warren_promotion_request", "warren_role"]
    assert (steps_of(places["east"]), result.journal_errors) == (STEPS, [])
    (entry,) = journal(places["east"]).read_entries()
    assert entry.command_line == "failback --to east"


@pytest.mark.parametrize("resumer", [Failback, Switchover])
@pytest.mark.parametrize("broken", STEPS[:-1])
def test_a_failback_killed_after_any_step_is_resumed(
    places: dict[str, Place],
    monkeypatch: pytest.MonkeyPatch,
    broken: str,
    resumer: type[Switchover],
) -> None:
    failback = Failback(RETURNED, "east", Path())
    killed(monkeypatch, broken, lambda say: failback.plan(failback.run_preflight()).run(say))
    again = resumer(RETURNED, "east", Path())
    before = again.run_preflight()
    assert again.has_unfinished_run(before)
    assert again.plan(before).run(quiet).resumed
    assert places["west"].puts == ["warren_role"], "raised once"
    assert places["east"].puts == ["warren_promotion_request", "warren_role"]


def test_a_region_that_is_not_closed_is_refused(
    places: dict[str, Place], monkeypatch: pytest.MonkeyPatch
) -> None:
    state = places["east"].state
    state["role"] |= {"reachable": True, "why": "still closing"}
    other = places["west"].state
    told = {"east": state, "west": other}
    monkeypatch.setattr(Place, "state", property(lambda place: told[place.name]))
    with pytest.raises(WarrenError, match="east is not closed to applications: still closing"):
        Failback(RETURNED, "east", Path()).run_preflight()
    places["east"].answers = False
    with pytest.raises(WarrenError, match="east is silent"):
        Failback(RETURNED, "east", Path())


def test_a_region_that_never_was_primary_is_refused(places: dict[str, Place]) -> None:
    del places
    with pytest.raises(WarrenError, match="east never was primary") as told:
        Failback(replace(RETURNED, primary="west", lost=[]), "east", Path()).run_preflight()
    assert told.value.exit_code == 2
    assert "switchover --to east" in told.value.remedy
