"""The commands know of a promotion that a region's agents have made, as if one of them had made it."""

from __future__ import annotations

import json
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from tests.unit.warren.recover.estate import KNOWN
from tests.unit.warren.recover.places import Place, answering, journal, quiet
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

PROMOTED = replace(KNOWN, primary="west", epoch=2)
BEGUN = {"id": "epoch-2-east", "epoch": 2, "from": "east", "to": "west", "kind": "failover"}
RUNNING = BEGUN | {"began": 100_000, "method": "replica", "state": "replaying", "lacking": []}
DONE = RUNNING | {"state": "done", "ended": 100_000, "delivered": 200}
OBSERVED = {**RUNNING, "state": "observed", "kind": "planned", "began": 500_000}


@pytest.fixture
def regions(monkeypatch: pytest.MonkeyPatch) -> dict[str, Place]:
    """West has replaced east, which is back."""
    found = answering(monkeypatch, "east", "west", "north")
    for place in found.values():
        place.parameters["warren_role"] = {"epoch": 2, "primary": "west"}
    found["west"].promotions, found["east"].promotions = [DONE], [OBSERVED]
    return found


def list_entries(*without: str) -> list[Any]:
    return list(read_history(PROMOTED, without, Path()).entries)


def test_history_has_the_promotion_once_and_from_the_promoted_region(regions) -> None:
    shown = format_history(list_entries())
    assert shown.count("epoch 2  ") == 1
    assert "failover --to west --lost east  by the agents of west" in shown
    assert "restored: 200 messages restored" in shown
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


def test_a_running_planned_change_blocks_the_next_change(regions) -> None:
    regions["west"].promotions = [{**RUNNING, "kind": "planned"}]
    running = "west has not delivered all unacknowledged messages of east yet"
    assert any(
        running in text for text in Switchover(PROMOTED, "east", Path()).run_preflight().reasons
    )


def test_status_asks_for_no_command_while_the_agents_work() -> None:
    entries = read_records("west", {"promotions": [{**RUNNING, "lacking": ["a hole"]}]})
    assert find_unfinished_promotion([entries]) is None
    assert "its agents are delivering them" in describe_running(entries)[0]
    assert describe_gaps(entries, 2) == ["the promotion of west may have missed messages: a hole"]
    assert describe_gaps(entries, 3) == []


def test_failover_joins_the_agents_restore(regions) -> None:
    regions["west"].promotions = [RUNNING]
    operation = Failover(PROMOTED, "west", "east", Path())
    assert operation.has_unfinished_run()
    operation.plan(operation.run_preflight(), order=False).run(quiet)
    assert json.loads(regions["west"].parameters["warren_promotion_request"])["id"] == RUNNING["id"]
    (made,) = list_entries()
    assert (made.identity, made.agent, bool(made.ended)) == (RUNNING["id"], "", True)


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


def test_a_stored_replay_is_still_in_the_history() -> None:
    marks = {"east": {"shop/orders.work": 80_000}}
    stored = BEGUN | {"began": 100_000, "ordered": 100_000, "ended": 101_000, "clock": 101_000}
    stored |= {"state": "done", "delivered": 200, "lacking": [], "marks": marks}
    (entry,) = read_records("west", {"promotions": [stored]})
    assert (entry.replayed, entry.given, entry.clock) == (200, marks, 101_000)
    text = format_history([entry])
    assert "replayed: 200 messages replayed" in text
    assert "delivered 200 messages from its copies" in text


def test_a_promotion_without_a_replica_claims_no_delivery() -> None:
    lacking = ["no messages of east are replicated to this region"]
    record = BEGUN | {"began": 1, "ended": 1, "state": "done", "delivered": 0, "lacking": lacking}
    (entry,) = read_records("west", {"promotions": [record]})
    assert entry.outcome == f"west replaced east: {lacking[0]}."
    assert [step.name for step in entry.steps] == ["epoch"]


def test_a_failover_keeps_what_a_stored_entry_says_of_its_replay(regions) -> None:
    replay = {
        "clock": 5,
        "given": {"west": {"shop/work": 3}},
        "tail": True,
        "replayed": 7,
        "recovered": 2,
    }
    stored = replace(create_entry("east", "west", 1), ended="1970-01-01T00:00:01Z", **replay)
    journal(regions["west"]).update_entries(lambda _: [stored])
    regions["west"].promotions = [RUNNING]
    operation = Failover(PROMOTED, "west", "east", Path())
    operation.plan(operation.run_preflight(), order=False).run(quiet)
    assert stored in journal(regions["west"]).read_entries()
