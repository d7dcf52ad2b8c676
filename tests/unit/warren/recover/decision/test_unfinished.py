"""A promotion whose command was ended, as the regions' journals know of it."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from warren.observe.status.status_model import StackStatus
from warren.observe.status.text import format_status
from warren.recover.decision.unfinished import find_command_of_epoch, find_unfinished_promotion
from warren.recover.journal.entry import Entry, PromotionKind, StepRecord
from warren.recover.journal.journal import create_entry


def _make_entry(
    to: str, lost: str, epoch: int, kind: PromotionKind = "failover", **more: Any
) -> Entry:
    began = f"2026-03-01T03:12:0{epoch}Z"
    return replace(create_entry(to, lost, epoch, kind), began=began, by="kim@ops", **more)


def test_only_the_newest_promotion_without_an_end_in_any_journal_is_unfinished() -> None:
    begun = _make_entry("west", "east", 2)
    found = find_unfinished_promotion([[begun]])
    assert found is not None
    assert (found.command, found.by) == ("warren failover --to west --lost east", "kim@ops")
    ended = replace(begun, ended="later")
    assert find_unfinished_promotion([[begun], [ended]]) is None, (
        "one region did not hear of the end"
    )
    assert (
        find_unfinished_promotion(
            [[begun, _make_entry("east", "west", 3, "failback", ended="later")]]
        )
        is None
    )
    assert find_unfinished_promotion([[ended, _make_entry("west", "east", 3, "drill")]]) is None
    assert find_unfinished_promotion([]) is None


def test_command_of_an_epoch_is_read_from_the_journal() -> None:
    journals = [[_make_entry("west", "east", 2), _make_entry("east", "west", 3, "up")]]
    assert find_command_of_epoch(journals, 2) == "warren failover --to west --lost east"
    assert find_command_of_epoch(journals, 3) is find_command_of_epoch(journals, 4) is None


def test_no_failover_is_advised_for_an_epoch_that_the_voters_made() -> None:
    elected = _make_entry("west", "east", 2, agent="west", votes=("north", "west"))
    seen_by_an_earlier_agent = _make_entry("west", "east", 2, agent="north")
    assert find_command_of_epoch([[elected]], 2) is None
    assert find_command_of_epoch([[seen_by_an_earlier_agent]], 2) is None


def test_status_begins_with_an_unfinished_promotion() -> None:
    def first(*steps: str) -> str:
        done = tuple(StepRecord(name, 1.0, "") for name in steps)
        left = find_unfinished_promotion([[_make_entry("west", "east", 2, steps=done)]])
        status = StackStatus("prod", "west", 2, {}, [], domain="x.test", unfinished=left)
        assert status.problems == ["warren failover --to west --lost east: unfinished"]
        assert status.transient_problems == []
        return format_status(status).splitlines()[0]

    assert first("epoch").startswith(
        "UNFINISHED: 'warren failover --to west --lost east', started by kim@ops"
    )
    assert "Unacknowledged messages of east may not be delivered yet." in first("epoch")
    assert "may not be delivered" not in first("epoch", "replayed")
    assert first("epoch").endswith("warren failover --to west --lost east")
