"""A planned change of the primary, step by step, and what keeps it from beginning."""

from __future__ import annotations

import json
import time
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from tests.unit.warren.recover.estate import KNOWN
from tests.unit.warren.recover.places import Place, answering, journal, killed, quiet, steps_of
from tests.unit.warren.recover.queues import Queues, faked
from warren.errors import WarrenError
from warren.recover.journal.entry import Entry, StepRecord, step_title
from warren.recover.journal.journal import Journal, SilentJournalError, create_entry
from warren.recover.promotion import actions
from warren.recover.promotion.preflight import SwitchoverPreflight
from warren.recover.promotion.switchover import Switchover
from warren.recover.promotion.switchover_steps import SwitchoverResult
from warren.recover.promotion.text import format_switchover_plan, format_switchover_result

ALL = ["epoch", "closed", "open", "serves", "drained", "replay ordered", "replayed", "set aside"]


@pytest.fixture
def queues(monkeypatch: pytest.MonkeyPatch) -> Queues:
    return faked(monkeypatch)


@pytest.fixture
def places(monkeypatch: pytest.MonkeyPatch, queues: Queues) -> dict[str, Place]:
    del queues
    found = answering(monkeypatch, "east", "west")
    found["west"].marked = ["work", "audit"]
    return found


def _switchover(*, keep: bool = False) -> Switchover:
    return Switchover(KNOWN, "west", Path(), keep_leftovers=keep)


def _run(
    switchover_check: Switchover, before: SwitchoverPreflight | None = None
) -> tuple[SwitchoverResult, list[str]]:
    said: list[str] = []
    return switchover_check.plan(before or switchover_check.run_preflight(), 100).run(
        said.append, quiet
    ), said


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
    procedure = _switchover().plan(before, 100)
    assert json.loads(json.dumps(procedure.to_json())) == {
        **{"from": "east", "epoch": 2, "reasons": [], "notes": [], "first": [], "unprotected": []},
        "replica": None,
        "client_losses": [],
    }
    text = format_switchover_plan(procedure)
    assert "west becomes primary at epoch 2 instead of east" in text
    assert "quarantine the delivered messages in the queues of east" in text
    assert places["east"].puts == places["west"].puts == [], "looking changes nothing"


def test_the_old_primary_closes_first_and_all_its_messages_are_delivered(
    places: dict[str, Place], queues: Queues
) -> None:
    places["east"].outbound_depths = [5, 2, 0]
    places["west"].short_ms = 2_000
    queues.quarantined["east"] = 4  # what was quarantined before is not counted again
    result, said = _run(_switchover())
    assert places["east"].puts == ["warren_role"]
    assert places["west"].puts == ["warren_promotion_request", "warren_role", "warren_replay_east"]
    for place in places.values():
        assert place.parameters["warren_role"] == {"epoch": 2, "primary": "west"}
        assert steps_of(place) == ALL
    assert places["east"].outbound_depths == [0], "the copies were waited for"
    assert [text.split(":")[0] for text in said if text[0].isdigit()] == [
        f"{number}. {step_title(name)}" for number, name in enumerate(ALL, 1)
    ]
    assert said[-1] == "8. quarantined: 3 messages in east"
    assert queues.held["east"] == 0
    text = format_switchover_result(result, "east")
    assert "quarantined in east: 3 of shop/work" in text
    assert "lacks 2.0 s of messages, since the copy of orders starts too late" in text
    assert [line.split()[:3] for line in text.splitlines()[1:3]] == [
        ["east", "2", "closed"],
        ["west", "2", "open"],
    ]
    told = result.to_json()
    assert json.loads(json.dumps(told)) == told
    assert (told["replayed"], told["aside"], told["resumed"]) == (7, {"shop/work": 3}, False)
    assert (told["jobs"][0]["delivered"], told["unwritten"]) == (7, [])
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
    assert result.delivery.messages == 7
    assert steps_of(places["west"]) == ALL


def test_a_former_primary_with_messages_is_referred_to_failback(
    places: dict[str, Place], queues: Queues
) -> None:
    """Quarantining what it holds would move its watermarks past what it has not told yet."""
    queues.held["west"] = 4
    epoch = (StepRecord("epoch", 1.0, ""),)
    lost = replace(create_entry("east", "west", 1), steps=epoch, ended="1970-01-01T00:00:01Z")
    journal(places["east"]).update_entries(lambda _: [lost])
    (held,) = _switchover().run_preflight().reasons
    assert "already has 4 messages" in held
    assert "failback --to west" in held
    assert "--set-aside" not in held
    queues.held["west"] = 0
    assert _switchover().run_preflight().reasons == []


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


def test_messages_from_just_before_the_close_are_quarantined_too(
    places: dict[str, Place], queues: Queues, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Brokers count some seconds late, and a change may be made by then."""
    monkeypatch.setattr("warren.legacy.copies.closed_region.SETTLED_SECONDS", 0.5)
    switchover_check = _switchover()
    before = switchover_check.run_preflight()
    queues.told = time.monotonic() + 0.4
    result, _ = _run(switchover_check, before)
    assert (queues.held["east"], result.to_json()["aside"]) == (0, {"shop/work": 3})
    assert steps_of(places["west"]) == ALL


def test_keep_leftovers_skips_the_quarantine(places: dict[str, Place], queues: Queues) -> None:
    result, _ = _run(_switchover(keep=True))
    assert (queues.held["east"], result.to_json()["aside"]) == (3, {})
    assert steps_of(places["west"]) == ALL[:-1]


@pytest.mark.parametrize("broken", ALL[:-1])
def test_a_switchover_killed_after_any_step_is_resumed(
    places: dict[str, Place], monkeypatch: pytest.MonkeyPatch, broken: str
) -> None:
    switchover_check = _switchover()
    before = switchover_check.run_preflight()
    killed(monkeypatch, broken, lambda say: switchover_check.plan(before, 100).run(say, quiet))
    again = _switchover()
    before = again.run_preflight()
    assert again.has_unfinished_run(before)
    assert _run(again, before)[0].resumed
    assert places["east"].puts == ["warren_role"], "raised once"
    assert places["west"].puts == [
        "warren_promotion_request",
        "warren_role",
        "warren_replay_east",
    ], "nothing is done twice"
    after = _switchover()
    assert not after.has_unfinished_run(after.run_preflight())


HOLE = {"source": "east", "vhost": "shop", "exchange": "orders", "complete": False}


@pytest.mark.parametrize(
    ("marked", "copies", "stale", "reason"),
    [
        (["work"], [], 0, "the watermark of queue shop/audit is unknown"),
        (["work", "audit"], [HOLE], 0, "the copy of orders"),
        (["work", "audit"], [], 4, "shop/work of west already has 4 messages"),
    ],
)
def test_obstacles_are_reported_and_can_be_forced(
    places: dict[str, Place],
    queues: Queues,
    marked: list[str],
    copies: list[dict[str, Any]],
    stale: int,
    reason: str,
) -> None:
    places["west"].marked, places["west"].copies = marked, copies
    queues.held["west"] = stale
    switchover_check = _switchover()
    before = switchover_check.run_preflight()
    (found,) = before.reasons
    assert reason in found
    forced = "Messages may be lost, since the change was forced; at most 7 delivered again"
    assert _run(switchover_check, before)[0].summary.startswith(forced)


def test_an_old_primary_that_stays_open_stops_the_switchover(
    places: dict[str, Place], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(actions, "OPEN_SECONDS", 0)
    switchover_check = _switchover()
    before = switchover_check.run_preflight()
    state = places["east"].state
    monkeypatch.setattr(Place, "state", property(lambda _self: state))
    with pytest.raises(WarrenError, match="east is not closed 0 s after its epoch was raised"):
        _run(switchover_check, before)
    assert places["west"].puts == ["warren_promotion_request"]


def test_stale_watermarks_are_reported_and_do_not_block(
    places: dict[str, Place], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("warren.legacy.copies.closed_region.WATERMARK_SECONDS", 0)
    state = Place.state.fget
    assert state is not None
    switchover_check = _switchover()
    before = switchover_check.run_preflight()

    def old(place: Place) -> dict[str, Any]:
        told = state(place)
        return {
            **told,
            "marks": [{**watermark, "age_seconds": 99.0} for watermark in told["marks"]],
        }

    monkeypatch.setattr(Place, "state", property(old))
    places["east"].outbound_depths = [0, 5, 0]
    _, said = _run(switchover_check, before)
    assert places["east"].outbound_depths == [0], "the copies were looked at once more"
    assert any("no new watermarks of 2 queues" in text for text in said)
    assert places["west"].puts == ["warren_promotion_request", "warren_role", "warren_replay_east"]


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


@pytest.mark.parametrize(
    ("ended", "clock", "left"),
    [
        ("1970-01-01T00:01:31Z", 0, 2),
        (
            "1970-01-01T00:01:30Z",
            0,
            2,
        ),  # whole seconds, rounded down: it may have been up to one later
        ("1970-01-01T00:01:31Z", 90_000, 0),  # the clock of the region itself, where it was told
        ("1970-01-01T00:01:29Z", 0, 0),  # the watermarks are told to be newer than that
    ],
)
def test_unacknowledged_replayed_messages_block(
    places: dict[str, Place], ended: str, clock: int, left: int
) -> None:
    """No copy has it: it would be quarantined in the old primary, and delivered in no region."""
    opened = (StepRecord("open", 1.0, ""),)
    before = replace(create_entry("east", "west", 1), steps=opened, ended=ended, clock=clock)
    journal(places["east"]).update_entries(lambda _: [before])
    reasons = _switchover().run_preflight().reasons
    what = "of east may have unacknowledged messages that were replayed into it"
    assert [what in text for text in reasons] == [True] * left
