"""Whether a standby could take over now, from what its agents tell."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest

from tests.unit.warren.recover.brokers import CLOSED
from tests.unit.warren.recover.estate import KNOWN
from warren.observe.status.status_model import StackStatus
from warren.observe.status.text import format_status
from warren.recover.decision.readiness import Readiness
from warren.recover.promotion.delivery_method import assess_readiness

NOW = 100_000
ROLE = {**CLOSED, "epoch": 1, "primary": "east"}


def _watermark(queue: str, watermark: int = 99_000, age: float = 0.5) -> dict[str, Any]:
    return {
        "source": "east",
        "vhost": "shop",
        "queue": queue,
        "mark": watermark,
        "age_seconds": age,
    }


def _copy(exchange: str, complete: bool | None = True, *why: str) -> dict[str, Any]:
    told = {"source": "east", "vhost": "shop", "exchange": exchange, "complete": complete}
    return {**told, "why": list(why)}


def _west(**more: Any) -> dict[str, Any]:
    lag = {"link": "east.west:shop:copy", "lag_seconds": 0.4}
    return {
        "now": NOW,
        "role": ROLE,
        "marks": [_watermark("work"), _watermark("audit", 97_000)],
        "copies": [_copy("orders"), _copy("returns")],
        "links": [lag],
        "inventories": {"east": {"at": NOW, "queues": [], "more": []}},
        **more,
    }


def _readiness(**more: Any) -> Readiness:
    found = assess_readiness("west", "east", KNOWN.links, {"west": _west(**more), "east": None})
    assert found is not None
    return found


def test_ready_standby_reports_loss_and_repeat_seconds() -> None:
    # From the watermark of the queue that is furthest behind, and the margin before it.
    assert _readiness() == Readiness(True, [], 0.4, 4.5, 98_600, 0.0, [], True)


@pytest.mark.parametrize(
    ("more", "reason"),
    [
        ({"role": None}, "dr.fence is off"),
        (
            {"copies": [_copy("orders", False, "a hole")]},
            "the copy of orders in vhost shop: a hole",
        ),
        ({"copies": [_copy("orders", None)]}, "not known to be complete"),
        ({"marks": [_watermark("work")]}, "the watermark of queue shop/audit is unknown"),
        (
            {"marks": [_watermark("work"), _watermark("audit", age=11)]},
            "shop/audit arrived 11 s ago",
        ),
        ({"links": [{"link": "east.west:shop:copy", "lag_seconds": 30}]}, "30 s behind"),
    ],
)
def test_each_obstacle_is_given_as_a_reason(more: dict[str, Any], reason: str) -> None:
    found = _readiness(**more)
    assert not found.ready
    assert [reason in text for text in found.reasons] == [True]


def _lost(seconds: int, **more: Any) -> Readiness:
    """So long after the primary was lost, which told its role 0.7 s after the last that the copies have."""
    later = seconds * 1000
    return _readiness(
        now=NOW + later,
        links=[{"link": "east.west:shop:copy", "lag_seconds": 0.4 + seconds}],
        marks=[
            _watermark("work", age=0.5 + seconds),
            _watermark("audit", 97_000, age=0.5 + seconds),
        ],
        **{"told": {"east": 99_300}, "peers": {"east": False}, **more},
    )


def test_the_estimated_loss_does_not_grow_after_the_last_heartbeat() -> None:
    now, later = _lost(2), _lost(600)
    assert now.ready
    assert (now.lost_seconds, now.copied_until) == (0.7, 98_600)
    assert now.twice_seconds == pytest.approx(4.8)
    assert later == replace(now, silent_seconds=later.silent_seconds)
    shown = format_status(StackStatus("dev", "east", 1, {}, [], {"west": later}))
    until = "The copies in west have all messages that east confirmed until 00:01:38 UTC; "
    assert f"{until}they were 0.7 s behind at its last heartbeat." in shown


def test_an_agent_started_after_the_loss_knows_only_where_the_copies_end() -> None:
    found = _lost(600, told={})
    assert (found.ready, found.lost_seconds, found.copied_until) == (True, None, 98_600)
    shown = format_status(StackStatus("dev", "east", 1, {}, [], {"west": found}))
    assert "until 00:01:38 UTC; how far they were behind is unknown." in shown


def test_the_earliest_watermark_of_a_queue_counts() -> None:
    watermarks = [_watermark("work", 99_000), _watermark("work", 90_000), _watermark("audit")]
    assert _readiness(marks=watermarks).twice_seconds == 11.5


def test_duplicates_are_unknown_without_a_watermark() -> None:
    assert _readiness(marks=[_watermark("work")]).twice_seconds is None


def test_other_regions_watermarks_and_copies_do_not_count() -> None:
    other = {**_watermark("work", 1), "source": "north"}
    broken = {**_copy("orders", False, "a hole"), "source": "north"}
    found = _readiness(
        marks=[_watermark("work"), _watermark("audit"), other], copies=[_copy("orders"), broken]
    )
    assert found == Readiness(True, [], 0.4, 2.5, 98_600, 0.0, [], True)


def test_a_region_without_an_agent_is_not_ready() -> None:
    found = assess_readiness("west", "east", KNOWN.links, {"west": None})
    assert found is not None
    assert not found.ready
    assert "its agents do not answer" in found.reasons[0]


@pytest.mark.parametrize(("region", "primary"), [("east", "east"), ("east", "west")])
def test_a_region_without_copies_of_the_primary_is_no_standby(region: str, primary: str) -> None:
    assert assess_readiness(region, primary, KNOWN.links, {region: _west()}) is None


def test_status_prints_a_line_for_each_standby() -> None:
    standbys = {
        "west": Readiness(True, [], 0.4, 4.5, unprotected=[]),
        "north": Readiness(False, ["a hole", "far behind"], None, None),
    }
    shown = format_status(StackStatus("dev", "east", 1, {}, [], standbys)).splitlines()
    at = next(n for n, line in enumerate(shown) if line.startswith("failover to"))
    assert shown[at + 1].split() == ["north", "no", "unknown", "unknown", "a", "hole"]
    assert shown[at + 2].strip() == "far behind"
    assert shown[at + 3].split() == ["west", "yes", "last", "0.4", "s", "last", "4.5", "s"]
