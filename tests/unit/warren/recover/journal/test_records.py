"""The commands know of a promotion that a region's agents have made, as if one of them had made it."""

from __future__ import annotations

import json
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from tests.golden.documents import read
from tests.unit.warren.recover.estate import BOTH, with_north
from tests.unit.warren.recover.places import Place, answering, journal, quiet
from warren.errors import WarrenError
from warren.legacy.copies.received import list_received_replays
from warren.legacy.copies.replay.target import ReplayTarget
from warren.legacy.copies.unreplicated import refuse_undelivered
from warren.recover.decision.unfinished import (
    describe_gaps,
    describe_running,
    find_unfinished_promotion,
)
from warren.recover.journal.history import format_history, read_history
from warren.recover.journal.journal import create_entry, format_utc_now
from warren.recover.journal.records import read_records
from warren.recover.promotion.by_update import ensure_promotion_journaled
from warren.recover.promotion.failback import Failback
from warren.recover.promotion.failover import Failover
from warren.recover.promotion.switchover import Switchover

PROMOTED = replace(BOTH, primary="west", epoch=2)
(DONE,) = read("promotions")["promotions"]
RUNNING = {
    **{key: value for key, value in DONE.items() if key not in ("ended", "clock", "delivered")},
    "state": "replaying",
}
OBSERVED = {**RUNNING, "state": "observed", "kind": "planned", "began": 500_000}


@pytest.fixture
def regions(monkeypatch: pytest.MonkeyPatch) -> dict[str, Place]:
    """West has replaced east, which is back."""
    found = answering(monkeypatch, "east", "west", "north")
    for place in found.values():
        place.parameters["warren_role"] = {"epoch": 2, "primary": "west"}
    found["west"].promotions, found["east"].promotions = [DONE], [OBSERVED]
    found["east"].source = "west"
    return found


def list_entries(*without: str) -> list[Any]:
    return list(read_history(PROMOTED, without, Path()).entries)


def test_history_has_the_promotion_once_and_from_the_promoted_region(regions) -> None:
    shown = format_history(list_entries())
    assert shown.count("epoch 2  ") == 1
    assert "failover --to west --lost east  by the agents of west" in shown
    assert "replayed: 200 messages replayed" in shown
    assert "May be missing: until east is back" in shown
    assert "its own journal has the result" in format_history(list_entries("west"))


def test_a_commands_entry_hides_the_agents_entries_of_the_same_promotion(regions) -> None:
    made = replace(
        create_entry("west", "east", 2), identity="one", ended=format_utc_now(), outcome="done"
    )
    journal(regions["west"]).update_entries(lambda _: [made])
    regions["west"].promotions = [{**DONE, "id": "one"}]
    assert list_entries() == [made]
    assert ensure_promotion_journaled("east", PROMOTED, Path(), quiet, fenced=True) == ""


def test_up_reports_what_the_agents_delivered_and_journals_nothing(regions) -> None:
    summary = ensure_promotion_journaled("east", PROMOTED, Path(), quiet, fenced=True)
    assert "west replaced east, and delivered 200 messages" in summary
    assert journal(regions["west"]).read_entries() == []


def test_failback_knows_that_the_region_was_primary(regions) -> None:
    before = Failback(PROMOTED, "east", Path()).run_preflight()
    assert (before.source, before.epoch) == ("west", 3)


def test_leftovers_stay_until_the_tail_was_delivered(regions) -> None:
    with pytest.raises(WarrenError, match="east was lost, and its unreplicated messages"):
        refuse_undelivered(PROMOTED, "east", Path(), quiet)
    for _ in range(2):
        ReplayTarget(PROMOTED, "east", "west", Path()).record_unreplicated_delivered()
    refuse_undelivered(PROMOTED, "east", Path(), quiet)
    assert [one.tail for one in list_entries()] == [True]


def test_a_running_planned_change_blocks_leftovers_and_the_next_change(regions) -> None:
    regions["west"].promotions = [{**RUNNING, "kind": "planned"}]
    running = "west has not delivered all unacknowledged messages of east yet"
    with pytest.raises(WarrenError, match=running):
        refuse_undelivered(PROMOTED, "east", Path(), quiet)
    assert any(
        running in text for text in Switchover(PROMOTED, "east", Path()).run_preflight().reasons
    )


def test_status_asks_for_no_command_while_the_agents_work() -> None:
    entries = read_records("west", {"promotions": [{**RUNNING, "lacking": ["a hole"]}]})
    assert find_unfinished_promotion([entries]) is None
    assert "its agents are delivering them" in describe_running(entries)[0]
    assert describe_gaps(entries, 2) == ["the promotion of west may have missed messages: a hole"]
    assert describe_gaps(entries, 3) == []


def test_failover_joins_the_agents_replay_and_starts_no_second_one(regions) -> None:
    regions["west"].promotions = [RUNNING]
    operation = Failover(PROMOTED, "west", "east", Path())
    assert operation.has_unfinished_run()
    operation.plan(operation.run_preflight(), 1500, order=False).run(quiet, quiet)
    assert json.loads(regions["west"].parameters["warren_replay_east"])["id"] == RUNNING["id"]
    (made,) = list_entries()
    assert (made.identity, made.agent, bool(made.ended)) == (RUNNING["id"], "", True)


def test_a_second_failover_learns_from_an_observer_what_the_lost_region_was_given(regions) -> None:
    regions["north"].promotions = [OBSERVED]
    entries = read_history(with_north(PROMOTED), ["east", "west"], Path()).entries
    (given,) = list_received_replays(entries, "west")
    assert (given.source, given.until, given.watermarks) == (
        "east",
        None,
        {"shop/orders.work": 80_000},
    )


@pytest.mark.parametrize(
    ("known", "cause"),
    [
        ({"votes": ["north", "west"], "lag_ms": 0}, "automatic failover from east to west"),
        ({}, "promotion of west in the place of east"),
    ],
)
def test_an_election_whose_winner_is_silent_is_not_called_an_up(known, cause) -> None:
    text = format_history(read_records("east", {"promotions": [OBSERVED | known]}))
    assert f"epoch 2  {cause}  seen by the agents of east" in text
