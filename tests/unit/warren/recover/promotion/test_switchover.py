"""A planned change of the primary, step by step, and what keeps it from beginning."""

from __future__ import annotations

import json
from dataclasses import asdict, replace
from pathlib import Path
from typing import Any

import pytest

from tests.unit.warren.recover.estate import KNOWN
from tests.unit.warren.recover.places import Place, answering, killed, steps_of
from warren.errors import WarrenError
from warren.recover.detection.replicas import Replica
from warren.recover.journal.entry import Entry, step_title
from warren.recover.journal.journal import Journal, SilentJournalError
from warren.recover.promotion import actions
from warren.recover.promotion.preflight import SwitchoverPreflight
from warren.recover.promotion.switchover import Switchover
from warren.recover.promotion.switchover_steps import SwitchoverResult
from warren.recover.promotion.text import format_switchover_plan, format_switchover_result

ALL = ["handed over", "epoch", "closed", "open", "serves", "restored", "released"]


@pytest.fixture
def places(monkeypatch: pytest.MonkeyPatch) -> dict[str, Place]:
    return answering(monkeypatch, "east", "west")


def _switchover() -> Switchover:
    return Switchover(KNOWN, "west", Path())


def _run(
    switchover_check: Switchover, before: SwitchoverPreflight | None = None
) -> tuple[SwitchoverResult, list[str]]:
    said: list[str] = []
    return switchover_check.plan(before or switchover_check.run_preflight()).run(said.append), said


def test_a_primary_in_dr_lost_is_contacted_anyway(places: dict[str, Place]) -> None:
    """Regions know who is primary; the name may be left of a loss that is over."""
    called_lost = replace(KNOWN, lost=["east"])
    assert Switchover(called_lost, "west", Path()).run_preflight().source == "east"
    with pytest.raises(WarrenError, match="east is primary, and excluded by --without"):
        Switchover(called_lost, "west", Path(), ["east"]).run_preflight()
    places["east"].answers = False
    for known in (called_lost, KNOWN):
        with pytest.raises(WarrenError, match="east is silent") as told:
            Switchover(known, "west", Path()).run_preflight()
        assert "failover --to west --lost east" in told.value.remedy
    places["west"].answers = False
    with pytest.raises(WarrenError, match="west is silent"):
        _switchover()


def test_the_preflight_reports_the_plan_and_changes_nothing(places: dict[str, Place]) -> None:
    before = _switchover().run_preflight()
    assert (before.source, before.epoch, before.done) == ("east", 2, False)
    procedure = _switchover().plan(before)
    assert json.loads(json.dumps(before.to_json())) == {
        **{"from": "east", "epoch": 2, "reasons": [], "notes": [], "unprotected": []},
        "replica": json.loads(json.dumps(asdict(Replica(**places["west"].replica)))),
        "client_losses": [],
    }
    text = format_switchover_plan(procedure)
    assert "west becomes primary at epoch 2 instead of east" in text
    assert "wait until east has deleted what was restored" in text
    assert places["east"].puts == places["west"].puts == [], "looking changes nothing"


def test_the_old_primary_closes_first_and_all_its_messages_are_delivered(
    places: dict[str, Place],
) -> None:
    result, said = _run(_switchover())
    assert places["east"].puts == ["warren_role"]
    assert places["west"].puts == ["warren_promotion_request", "warren_role"]
    for place in places.values():
        assert place.parameters["warren_role"] == {"epoch": 2, "primary": "west"}
        assert steps_of(place) == ALL
    assert [text.split(":")[0] for text in said if text[0].isdigit()] == [
        f"{number}. {step_title(name)}" for number, name in enumerate(ALL, 1)
    ]
    assert said[-1] == "7. released: the replicated queues of east are empty"
    text = format_switchover_result(result, "east")
    assert [line.split()[:3] for line in text.splitlines()[1:3]] == [
        ["east", "2", "closed"],
        ["west", "2", "open"],
    ]
    told = result.to_json()
    assert json.loads(json.dumps(told)) == told
    assert (told["replayed"], told["unwritten"], told["resumed"]) == (7, [], False)
    assert {name: role["open"] for name, role in told["roles"].items()} == {
        "east": False,
        "west": True,
    }
    assert told["pause_seconds"] == round(result.seconds, 2)


@pytest.mark.parametrize("name", ["east", "west"])
def test_a_briefly_silent_region_is_retried(places: dict[str, Place], name: str) -> None:
    """The old primary may be closed by then."""
    switchover_check = _switchover()
    before = switchover_check.run_preflight()
    places[name].silent = 6
    result, said = _run(switchover_check, before)
    assert f"Cannot access {name}: no answer; retrying for 60 s" in said
    assert result.restored == 7
    assert steps_of(places["west"]) == ALL


def test_an_unreadable_journal_of_another_region_blocks(
    places: dict[str, Place], monkeypatch: pytest.MonkeyPatch
) -> None:
    del places
    entries = Journal.read_entries

    def fails(one: Journal) -> list[Entry]:
        if one.region == "east":
            raise SilentJournalError("The journal of east can't be used.", "")
        return entries(one)

    monkeypatch.setattr(Journal, "read_entries", fails)
    assert _switchover().run_preflight().reasons == ["The journal of east can't be used."]


@pytest.mark.parametrize("broken", ALL[:-1])
def test_a_switchover_killed_after_any_step_is_resumed(
    places: dict[str, Place], monkeypatch: pytest.MonkeyPatch, broken: str
) -> None:
    switchover_check = _switchover()
    before = switchover_check.run_preflight()
    killed(monkeypatch, broken, lambda say: switchover_check.plan(before).run(say))
    again = _switchover()
    before = again.run_preflight()
    assert again.has_unfinished_run(before)
    assert _run(again, before)[0].resumed
    assert places["east"].puts == ["warren_role"], "raised once"
    assert places["west"].puts == [
        "warren_promotion_request",
        "warren_role",
    ], "nothing is done twice"
    after = _switchover()
    assert not after.has_unfinished_run(after.run_preflight())


@pytest.mark.parametrize(
    ("replica", "reason"),
    [
        ({"behind_seconds": 60.0}, "the replica of east is 60 s behind"),
        ({"paused": True}, "a memory or disk alarm"),
        ({"errors": {"definitions": "exchanges/a/b"}}, "a definition does not follow"),
    ],
)
def test_obstacles_are_reported_and_can_be_forced(
    places: dict[str, Place], replica: dict[str, Any], reason: str
) -> None:
    places["west"].replica |= replica
    switchover_check = _switchover()
    before = switchover_check.run_preflight()
    (found,) = before.reasons
    assert reason in found
    assert "7 unacknowledged messages restored" in _run(switchover_check, before)[0].summary


def test_an_old_primary_that_stays_open_stops_the_switchover(
    places: dict[str, Place], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(actions, "OPEN_SECONDS", 0)
    switchover_check = _switchover()
    before = switchover_check.run_preflight()
    states = {name: place.state for name, place in places.items()}
    monkeypatch.setattr(Place, "state", property(lambda place: states[place.name]))
    with pytest.raises(WarrenError, match="east is not closed 0 s after its epoch was raised"):
        _run(switchover_check, before)
    assert places["west"].puts == ["warren_promotion_request"]


def test_switchover_is_refused_without_fencing(places: dict[str, Place]) -> None:
    places["west"].fenced = False
    with pytest.raises(WarrenError, match="Fencing is inactive in west"):
        _switchover().run_preflight()


def test_a_switchover_to_the_primary_has_nothing_to_do(places: dict[str, Place]) -> None:
    for place in places.values():
        place.parameters["warren_role"] = {"epoch": 4, "primary": "west"}
    switchover_check = _switchover()
    before = switchover_check.run_preflight()
    assert (before.done, before.epoch) == (True, 4)
    assert not switchover_check.has_unfinished_run(before)
