"""The primary is lost that took a lost one's place: what it had been given is in no copy of it."""

from __future__ import annotations

import itertools
import json
from collections.abc import Mapping
from dataclasses import replace
from pathlib import Path

import pytest

from tests.unit.warren.recover.estate import KNOWN, copied, with_north
from tests.unit.warren.recover.places import Place, answering, journal, quiet
from warren.components.shared.stack_outputs import StackOutputs
from warren.recover.journal.entry import PromotionKind
from warren.recover.journal.journal import create_entry, format_utc_now
from warren.recover.promotion.failover import Failover
from warren.recover.promotion.failover_steps import FailoverResult
from warren.recover.promotion.preflight import FailoverPreflight
from warren.recover.promotion.text import format_failover_plan, format_failover_result

PAIRS = itertools.permutations(("east", "west", "north"), 2)
THREE: StackOutputs[str] = replace(
    with_north(KNOWN), links=[copied(*pair, orders=["audit", "work"]) for pair in PAIRS]
)


@pytest.fixture
def north(monkeypatch: pytest.MonkeyPatch) -> Place:
    """East was lost, west took its place, and is lost as well."""
    found = answering(monkeypatch, "north")["north"]
    found.parameters["warren_role"] = {"epoch": 2, "primary": "west"}
    found.marked = []
    found.watermarks = {("east", queue): 40_000 for queue in ("work", "audit")} | {
        ("west", "work"): 79_000,
        ("west", "audit"): 90_000,
    }
    return found


def _journal_promotion(
    place: Place,
    to: str,
    lost: str,
    clock: int = 80_000,
    kind: PromotionKind = "failover",
    given: Mapping[str, Mapping[str, int]] | None = None,
) -> None:
    """An earlier promotion, as the place's journal has it."""
    found = replace(
        create_entry(to, lost, 2, kind), clock=clock, ended=format_utc_now(), given=given or {}
    )
    journal(place).update_entries(lambda known: [*known, found])


def _run_preflight(lost: str = "west") -> tuple[Failover, FailoverPreflight]:
    operation = Failover(THREE, "north", lost, Path(), [] if lost == "east" else ["east"])
    return operation, operation.run_preflight()


def _run(where: Failover, before: FailoverPreflight, *, order: bool = False) -> FailoverResult:
    return where.plan(before, 2000, order=order).run(quiet, quiet)


def _read_requested_watermarks(place: Place, source: str) -> dict[str, int | None]:
    order = json.loads(place.parameters[f"warren_replay_{source}"])
    return {item["queue"]: item["mark"] for item in order["queues"]}


def test_messages_from_an_earlier_failover_are_replayed_too(north: Place) -> None:
    """Of the queue alone of which it had not settled all until then."""
    _journal_promotion(
        north, "west", "east", given={"east": {"shop/work": 30_000, "shop/audit": 30_000}}
    )
    where, before = _run_preflight()
    text = format_failover_plan(where.plan(before, 2000, order=False))
    assert "messages of east that west received by an earlier failover" in text
    assert "shop/work: the last 72.0 s" in text, "from the watermark of that time, not of now"
    assert "2. start the replay of the copies of east and west in north" in text
    result = _run(where, before)
    assert _read_requested_watermarks(north, "east") == {"work": 30_000}
    assert json.loads(north.parameters["warren_replay_east"])["again"] is False
    assert _read_requested_watermarks(north, "west") == {"work": 79_000, "audit": 90_000}
    assert sum(job["delivered"] for job in result.to_json()["earlier"]["east"]) == 7
    told = format_failover_result(result)
    assert "messages of east from west: replayed into shop/work: 7" in told
    (_, last) = journal(north).read_entries()
    assert set(last.given) == {"east", "west"}, "a third loss knows of all before"


def test_acknowledged_messages_of_an_earlier_failover_are_not_replayed(north: Place) -> None:
    _journal_promotion(north, "west", "east", clock=79_000)
    where, before = _run_preflight()
    assert before.earlier == []
    _run(where, before)
    assert "warren_replay_east" not in north.parameters


def test_an_unfinished_earlier_replay_is_repeated_in_full(north: Place) -> None:
    """West was lost in the middle of it, and told no end."""
    found = replace(create_entry("west", "east", 2), process=2**22 + 1)
    journal(north).update_entries(lambda _: [found])
    where, before = _run_preflight()
    _run(where, before)
    assert _read_requested_watermarks(north, "east") == {"audit": 40_000, "work": 40_000}


def test_order_flag_replays_the_oldest_source_first(north: Place) -> None:
    _journal_promotion(north, "west", "east")
    where, before = _run_preflight()
    _run(where, before, order=True)
    assert north.puts == [
        "warren_promotion_request",
        "warren_replay_east",
        "warren_replay_west",
        "warren_role",
    ]


def test_messages_that_a_failback_recovered_are_replayed_too(north: Place) -> None:
    """East was back, and was to be primary again; west was lost before the epoch moved."""
    tail = {"east": {"shop/work": 60_000}}
    _journal_promotion(north, "east", "west", kind="failback", given=tail)
    assert [one.source for one in _run_preflight()[1].earlier] == ["east"]


def test_missing_copies_of_the_first_lost_region_are_reported(north: Place) -> None:
    _journal_promotion(north, "west", "east")
    links = [link for link in THREE.links if (link.from_, link.to) != ("east", "north")]
    before = Failover(
        replace(THREE, links=links), "north", "west", Path(), ["east"]
    ).run_preflight()
    assert before.earlier == []
    assert before.lacking == [
        "unacknowledged messages of east that west received by an earlier failover: north has no "
        "copies of east"
    ]


def test_messages_already_in_the_promoted_region_are_reported(north: Place) -> None:
    """It was primary, was lost, and is back: consumers get what west has delivered since."""
    north.queues = {"work": 35, "warren.leftovers.work": 12}
    _journal_promotion(north, "west", "north")
    where, before = _run_preflight()
    text = format_failover_plan(where.plan(before, 2000, order=False))
    assert "shop/work: 35 messages" in text
    assert "12 quarantined messages of shop/work in north" in text
    assert "leftovers --region north --bring-back --queue shop/work" in text
    _run(where, before)
    assert "warren_replay_north" not in north.parameters, "it keeps no copies of itself"
