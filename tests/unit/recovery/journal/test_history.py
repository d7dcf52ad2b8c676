"""Where no agent journals a promotion by the stack file, `up` does: once, whoever made it first."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from tests.unit.recovery.estate import KNOWN
from tests.unit.recovery.places import Place, answering, journal
from warren.clients.kubernetes import ApiError
from warren.recovery.decision.received import given_to
from warren.recovery.journal.entry import merged
from warren.recovery.journal.history import report_promotion, table
from warren.recovery.journal.journal import entry, now

PROMOTED = replace(KNOWN, primary="west", epoch=2)


@pytest.fixture
def regions(monkeypatch: pytest.MonkeyPatch) -> dict[str, Place]:
    return answering(monkeypatch, "east", "west")


def _told(known: Any = PROMOTED) -> list[str]:
    said: list[str] = []
    report_promotion("east", known, Path(), said.append, fenced=False)
    return said


def test_a_change_of_the_primary_by_up_is_in_the_journal_of_every_region(
    regions: dict[str, Place],
) -> None:
    assert _told() == []
    for region in ("east", "west"):
        (found,) = journal(regions[region]).entries()
        assert (found.kind, found.lost, found.to, found.epoch) == ("up", "east", "west", 2)
    shown = table(merged([journal(regions[name]).entries() for name in regions]))
    assert "epoch 2  up, with dr.primary: west  by " in shown
    assert "west replaced east as primary, as the stack file declares" in shown
    assert "running" not in shown


def test_what_a_command_did_is_not_told_a_second_time(regions: dict[str, Place]) -> None:
    """It writes the stack file, and the next `up` finds another primary there; east was lost then."""
    made = replace(entry("west", "east", 2), ended=now(), outcome="done")
    journal(regions["west"]).change(lambda _: [made])
    assert _told() == []
    assert journal(regions["east"]).entries() == []
    assert journal(regions["west"]).entries() == [made]


def test_a_promotion_that_is_under_way_stays_so(regions: dict[str, Place]) -> None:
    begun = entry("east", "west", 3)
    journal(regions["west"]).change(lambda _: [begun])
    _told()
    by_up, last = journal(regions["west"]).entries()
    assert (by_up.kind, last) == ("up", begun)


def test_a_region_that_gets_nothing_of_it_is_told_and_a_lost_one_is_not_asked(
    regions: dict[str, Place],
) -> None:
    regions["east"].answers = False
    (said,) = _told()
    assert "east" in said
    assert len(journal(regions["west"]).entries()) == 1
    regions["west"].maps.found.clear()
    assert _told(replace(PROMOTED, lost=["east"])) == []
    assert len(journal(regions["west"]).entries()) == 1


def test_where_no_journal_can_be_used_up_goes_on(regions: dict[str, Place]) -> None:
    def refuse() -> None:
        raise ApiError(403, "Forbidden", "no rights")

    for place in regions.values():
        place.maps.before_write = refuse
    assert len(_told()) == 2
    for place in regions.values():
        place.answers = False
    (said,) = _told()
    assert said.startswith("NOTE: no journal has the promotion of west")


def test_it_delivers_nothing() -> None:
    """What was not settled in the old primary stays there, and the new one was given none of it."""
    by_up = replace(entry("west", "east", 2, "up"), ended=now())
    assert list(given_to([by_up], "west")) == []
