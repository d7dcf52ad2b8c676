"""A promotion whose command was ended, as the regions' journals know of it."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from warren.estate.status_model import EstateStatus
from warren.estate.text import status_table
from warren.recovery.decision.unfinished import made, unfinished
from warren.recovery.journal.entry import Entry, Kind, Step
from warren.recovery.journal.journal import entry


def _made(to: str, lost: str, epoch: int, kind: Kind = "failover", **more: Any) -> Entry:
    began = f"2026-03-01T03:12:0{epoch}Z"
    return replace(entry(to, lost, epoch, kind), began=began, by="kim@ops", **more)


def test_the_newest_promotion_counts_and_who_knows_its_end_knows_best() -> None:
    begun = _made("west", "east", 2)
    found = unfinished([[begun]])
    assert found is not None
    assert (found.command, found.by) == ("warren failover --to west --lost east", "kim@ops")
    ended = replace(begun, ended="later")
    assert unfinished([[begun], [ended]]) is None, "one region did not hear of the end"
    assert unfinished([[begun, _made("east", "west", 3, "failback", ended="later")]]) is None
    assert unfinished([[ended, _made("west", "east", 3, "drill")]]) is None
    assert unfinished([]) is None


def test_the_command_that_made_an_epoch_is_known() -> None:
    journals = [[_made("west", "east", 2), _made("east", "west", 3, "up")]]
    assert made(journals, 2) == "warren failover --to west --lost east"
    assert made(journals, 3) is made(journals, 4) is None


def test_it_is_the_first_line_and_says_what_may_wait() -> None:
    def first(*steps: str) -> str:
        done = tuple(Step(name, 1.0, "") for name in steps)
        left = unfinished([[_made("west", "east", 2, steps=done)]])
        status = EstateStatus("prod", "west", 2, {}, [], domain="x.test", unfinished=left)
        assert status.problems == ["warren failover --to west --lost east: unfinished"]
        assert status.awaited == []
        return status_table(status).splitlines()[0]

    assert first("epoch").startswith(
        "UNFINISHED: 'warren failover --to west --lost east', started by kim@ops"
    )
    assert "Unacknowledged messages of east may not be delivered yet." in first("epoch")
    assert "may not be delivered" not in first("epoch", "replayed")
    assert first("epoch").endswith("warren failover --to west --lost east")
