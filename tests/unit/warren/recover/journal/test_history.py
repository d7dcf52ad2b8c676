"""Where no agent journals a promotion by the stack file, `up` does: once, whoever made it first."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from tests.unit.warren.recover.estate import KNOWN
from tests.unit.warren.recover.places import Place, answering, journal
from warren.clients.kubernetes import ApiError
from warren.recover.journal.entry import merge_journals
from warren.recover.journal.history import format_history
from warren.recover.journal.journal import create_entry, format_utc_now
from warren.recover.promotion.by_update import ensure_promotion_journaled

PROMOTED = replace(KNOWN, primary="west", epoch=2)


@pytest.fixture
def regions(monkeypatch: pytest.MonkeyPatch) -> dict[str, Place]:
    return answering(monkeypatch, "east", "west")


def _report_promotion(known: Any = PROMOTED) -> list[str]:
    said: list[str] = []
    ensure_promotion_journaled("east", known, Path(), said.append, fenced=False)
    return said


def test_a_change_of_the_primary_by_up_is_in_the_journal_of_every_region(
    regions: dict[str, Place],
) -> None:
    assert _report_promotion() == []
    for region in ("east", "west"):
        (found,) = journal(regions[region]).read_entries()
        assert (found.kind, found.lost, found.to, found.epoch) == ("up", "east", "west", 2)
    shown = format_history(
        merge_journals([journal(regions[name]).read_entries() for name in regions])
    )
    assert "epoch 2  up, with dr.primary: west  by " in shown
    assert "west replaced east as primary, as the stack file declares" in shown
    assert "running" not in shown


def test_up_does_not_journal_a_commands_promotion_again(regions: dict[str, Place]) -> None:
    """It writes the stack file, and the next `up` finds another primary there; east was lost then."""
    made = replace(create_entry("west", "east", 2), ended=format_utc_now(), outcome="done")
    journal(regions["west"]).update_entries(lambda _: [made])
    assert _report_promotion() == []
    assert journal(regions["east"]).read_entries() == []
    assert journal(regions["west"]).read_entries() == [made]


def test_up_leaves_an_unfinished_promotion_open(regions: dict[str, Place]) -> None:
    begun = create_entry("east", "west", 3)
    journal(regions["west"]).update_entries(lambda _: [begun])
    _report_promotion()
    by_up, last = journal(regions["west"]).read_entries()
    assert (by_up.kind, last) == ("up", begun)


def test_up_reports_a_silent_region_and_skips_a_lost_one(
    regions: dict[str, Place],
) -> None:
    regions["east"].answers = False
    (said,) = _report_promotion()
    assert "east" in said
    assert len(journal(regions["west"]).read_entries()) == 1
    regions["west"].maps.found.clear()
    assert _report_promotion(replace(PROMOTED, lost=["east"])) == []
    assert len(journal(regions["west"]).read_entries()) == 1


def test_up_continues_without_any_journal(regions: dict[str, Place]) -> None:
    def refuse() -> None:
        raise ApiError(403, "Forbidden", "no rights")

    for place in regions.values():
        place.maps.before_write = refuse
    assert len(_report_promotion()) == 2
    for place in regions.values():
        place.answers = False
    (said,) = _report_promotion()
    assert said.startswith("NOTE: no journal has the promotion of west")
