"""What a lost region had not told is delivered by no command of itself: `warren status` asks for it."""

from __future__ import annotations

import json
from dataclasses import replace
from typing import Any

import pytest

from tests.unit.warren.observe.status.regions import Estate, estate
from warren.legacy.copies import unreplicated
from warren.observe.status import region_query as module
from warren.observe.status.text import format_status
from warren.recover.journal.entry import (
    Entry,
    PromotionKind,
    StepRecord,
    parse_entries,
    serialize_newest_entries,
)
from warren.recover.journal.journal import create_entry

__all__ = ["estate"]
MAPS = "/api/v1/namespaces/rabbitmq/configmaps/warren-journal"


def _make_entry(to: str, lost: str, kind: PromotionKind = "failover", **more: Any) -> Entry:
    return replace(create_entry(to, lost, 2, kind), steps=(StepRecord("epoch", 1.0, ""),), **more)


@pytest.mark.parametrize(
    ("entries", "left"),
    [
        ([], set[str]()),
        ([_make_entry("west", "east")], {"east"}),
        ([_make_entry("west", "east", tail=True)], set[str]()),
        ([_make_entry("west", "east"), _make_entry("east", "west", "failback")], set[str]()),
        (
            [_make_entry("west", "east"), replace(_make_entry("east", "west", "up"), steps=())],
            set[str](),
        ),
        ([_make_entry("west", "east"), _make_entry("north", "west")], {"east", "west"}),
        ([_make_entry("west", "east", "switchover")], set[str]()),
        ([replace(_make_entry("west", "east"), steps=())], set[str]()),
    ],
)
def test_regions_with_undelivered_messages_follow_from_the_journal(
    entries: list[Entry], left: set[str]
) -> None:
    assert unreplicated.find_undelivered_regions(entries) == left
    assert (
        unreplicated.find_undelivered_regions(parse_entries(serialize_newest_entries(entries)))
        == left
    )


def test_a_returned_region_is_reported_until_its_messages_are_delivered(
    estate: Estate, monkeypatch: pytest.MonkeyPatch
) -> None:
    role = {
        **{"epoch": 7, "primary": "east", "open": True, "reachable": True, "why": ""},
        **{"connections": 0, "peers": {}},
    }
    monkeypatch.setattr(module.agent, "fetch_state", lambda *_: {"active": True, "role": role})

    def kept(*entries: Entry) -> None:
        estate.east.objects[MAPS] = {"data": {"journal.json": serialize_newest_entries(entries)}}

    kept(_make_entry("east", "west"))
    found = estate.status()
    (problem,) = (text for text in found.regions["west"].problems if "it is back" in text)
    assert "failback --to west" in problem
    assert "replay --of west --region east" in problem
    assert f"  west: {problem}" in format_status(found).splitlines()
    assert not any("it is back" in text for text in found.transient_problems), "no waiting mends it"
    kept(_make_entry("east", "west", tail=True))
    assert not any("it is back" in text for text in estate.status().problems)
    kept(_make_entry("east", "west"))
    estate.east.refused[MAPS] = 403
    assert not any("it is back" in text for text in estate.status().problems)
    assert json.dumps(found.to_json())
