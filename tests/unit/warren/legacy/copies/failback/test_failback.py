"""A planned change to a region that was lost: its tail first, then what its queues hold, then the epoch."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import pytest

from tests.unit.warren.recover import estate
from tests.unit.warren.recover.places import Place, answering, journal, killed, quiet, steps_of
from tests.unit.warren.recover.queues import Queues, faked
from warren.errors import WarrenError
from warren.recover.journal import run
from warren.recover.journal.entry import StepRecord
from warren.recover.journal.journal import create_entry
from warren.recover.promotion.failback import Failback
from warren.recover.promotion.switchover import Switchover
from warren.recover.promotion.switchover_steps import SwitchoverResult
from warren.recover.promotion.text import format_switchover_plan

BOTH = replace(estate.BOTH, lost=["east"])
FIRST = ["tail carried", "tail replayed", "tail settled", "returned set aside"]
THEN = ["epoch", "closed", "open", "serves", "drained", "replay ordered", "replayed", "set aside"]


@pytest.fixture
def queues(monkeypatch: pytest.MonkeyPatch) -> Queues:
    return faked(monkeypatch)


@pytest.fixture
def places(monkeypatch: pytest.MonkeyPatch, queues: Queues) -> dict[str, Place]:
    """East was lost, west is primary, east is back."""
    del queues
    found = answering(monkeypatch, "east", "west")
    found["east"].source = "west"
    found["east"].watermark = 100_000
    for place in found.values():
        place.parameters["warren_role"] = {"epoch": 2, "primary": "west"}
    return found


def _run(where: Switchover) -> tuple[SwitchoverResult, list[str]]:
    said: list[str] = []
    result = where.plan(where.run_preflight(), 100).run(said.append, quiet)
    return result, said


def test_the_preflight_reports_the_plan_and_changes_nothing(
    places: dict[str, Place], queues: Queues
) -> None:
    operation = Failback(BOTH, "east", Path())
    before = operation.run_preflight()
    assert (before.source, before.epoch, before.done, before.reasons) == ("west", 3, False, [])
    text = format_switchover_plan(operation.plan(before, 100))
    assert "shop/work of east holds 3 unacknowledged messages" in text
    assert "1. wait until west has received all messages of east" in text
    assert places["east"].puts == places["west"].puts == [], "looking changes nothing"
    assert queues.held["east"] == 3


def test_messages_are_recovered_and_quarantined_before_the_epoch_is_raised(
    places: dict[str, Place], queues: Queues
) -> None:
    places["east"].outbound_depths = [4, 0]
    result, said = _run(Failback(BOTH, "east", Path()))
    assert places["west"].puts == ["warren_replay_east", "warren_role"]
    assert places["east"].puts == ["warren_promotion_request", "warren_role", "warren_replay_west"]
    assert places["east"].outbound_depths == [0], "its tail was waited for"
    assert steps_of(places["east"]) == [*FIRST, *THEN]
    assert "2. recovered: 7 messages replayed in west" in said
    assert "3. acknowledged: by the consumers in west" in said
    assert "4. quarantined: 3 messages in east" in said
    assert queues.held["east"] == 0
    assert not result.journal_errors
    (entry,) = journal(places["east"]).read_entries()
    assert entry.command_line == "failback --to east"
    # For who follows them.
    assert entry.given == {"east": {"shop/work": 90_000}, "west": {"shop/work": 100_000}}


@pytest.mark.parametrize("other", [False, True])
@pytest.mark.parametrize("broken", [*FIRST, *THEN[:-1]])
def test_a_failback_killed_after_any_step_is_resumed(
    places: dict[str, Place], monkeypatch: pytest.MonkeyPatch, broken: str, *, other: bool
) -> None:
    """By itself, and once the epoch has moved by a switchover too."""

    operation = Failback(BOTH, "east", Path())
    killed(
        monkeypatch,
        broken,
        lambda say: operation.plan(operation.run_preflight(), 100).run(say, quiet),
    )
    again = Switchover(BOTH, "east", Path()) if other else Failback(BOTH, "east", Path())
    before = again.run_preflight()
    if before.done:
        assert again.has_unfinished_run(before)
    result, _ = _run(again)
    assert result.resumed
    assert places["west"].puts.count("warren_role") == 1, "raised once"
    assert places["east"].puts == ["warren_promotion_request", "warren_role", "warren_replay_west"]


def test_unacknowledged_recovered_messages_keep_the_epoch_from_being_raised(
    places: dict[str, Place], monkeypatch: pytest.MonkeyPatch
) -> None:
    """No copy has it. Whichever planned change is tried next finds it in its way."""
    monkeypatch.setattr("warren.legacy.copies.failback.ACKNOWLEDGE_SECONDS", 0)
    places["east"].watermark = 99_999
    with pytest.raises(
        WarrenError, match=r"in west have not acknowledged the messages of east .*shop/work"
    ):
        _run(Failback(BOTH, "east", Path()))
    assert places["west"].puts == ["warren_replay_east"]
    assert places["east"].puts == []
    monkeypatch.setattr(run, "_is_process_running", lambda _process: False)
    for again in (Failback(BOTH, "east", Path()), Switchover(BOTH, "east", Path())):
        found = " ".join(again.run_preflight().reasons)
        assert "shop/work of west may have unacknowledged messages that were replayed" in found
    places["east"].watermark = 100_000
    assert Failback(BOTH, "east", Path()).run_preflight().reasons == []
    result, _ = _run(Failback(BOTH, "east", Path()))
    assert result.resumed


def test_failback_journals_that_the_unreplicated_messages_were_delivered(
    places: dict[str, Place],
) -> None:
    lost = replace(
        create_entry("west", "east", 2),
        steps=(StepRecord("epoch", 1.0, ""),),
        ended="1970-01-01T00:00:01Z",
    )
    own = journal(places["west"])
    own.update_entries(lambda _: [lost])
    operation = Failback(BOTH, "east", Path())
    assert operation.run_preflight().reasons == [], "it comes first"
    _run(operation)
    assert own.read_entries()[0].tail


def test_kept_leftovers_and_incomplete_copies_block(
    places: dict[str, Place],
) -> None:
    (reason,) = Failback(BOTH, "east", Path(), keep_leftovers=True).run_preflight().reasons
    assert "shop/work of east already has 3 messages" in reason
    hole = {"source": "east", "vhost": "shop", "exchange": "orders", "complete": False}
    places["west"].copies = [hole]
    (reason,) = Failback(BOTH, "east", Path()).run_preflight().reasons
    assert "the copy of orders in vhost shop" in reason
    assert "(in west)" in reason


def test_a_region_that_is_not_closed_is_refused(
    places: dict[str, Place], monkeypatch: pytest.MonkeyPatch
) -> None:
    state = places["east"].state
    state["role"] |= {"reachable": True, "why": "still closing"}
    other = places["west"].state
    told = {"east": state, "west": other}
    monkeypatch.setattr(Place, "state", property(lambda place: told[place.name]))
    with pytest.raises(WarrenError, match="east is not closed to applications: still closing"):
        Failback(BOTH, "east", Path()).run_preflight()
    places["east"].answers = False
    with pytest.raises(WarrenError, match="east is silent"):
        Failback(BOTH, "east", Path())


def test_a_region_that_never_was_primary_is_refused(places: dict[str, Place]) -> None:
    del places
    with pytest.raises(WarrenError, match="east never was primary") as told:
        Failback(replace(BOTH, primary="west", lost=[]), "east", Path()).run_preflight()
    assert told.value.exit_code == 2
    assert "switchover --to east" in told.value.remedy
