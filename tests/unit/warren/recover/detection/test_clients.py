"""What clients may lose is named with its count, and blocks nothing."""

from pathlib import Path

import pytest

from tests.unit.warren.recover.estate import KNOWN
from tests.unit.warren.recover.places import answering
from warren.recover.detection.clients import list_client_losses
from warren.recover.promotion.failover import Failover
from warren.recover.promotion.switchover import Switchover
from warren.recover.promotion.text import format_failover_plan, format_switchover_plan

MISMATCHED = {"count": 9, "mismatches": [{"stream": "shop/log", "offset": 1509}], "mismatched": 3}


def build_states(east, west):
    reports = {"east": east, "west": west}
    return {
        name: {"replication": {"replicas": {"other": {}}} | ({"streams": one} if one else {})}
        for name, one in reports.items()
    }


def test_dry_runs_name_an_applications_hash_ring(monkeypatch):
    places = answering(monkeypatch, "east", "west")
    places["west"].replica["rings"] = ["shop/shards"]
    switchover, failover = (
        Switchover(KNOWN, "west", Path()),
        Failover(KNOWN, "west", "east", Path()),
    )
    preflight = switchover.run_preflight()
    text = format_switchover_plan(switchover.plan(preflight))
    assert ("shop/shards" in text, "Lost: nothing" in text, preflight.reasons) == (True, False, [])
    assert "shop/shards" in format_failover_plan(
        failover.plan(failover.run_preflight(), order=False)
    )


def test_streams_with_equal_offsets_are_not_named():
    assert list_client_losses("east", "west", build_states({"count": 9}, {"count": 9})) == []


@pytest.mark.parametrize(
    ("west", "is_active_active", "said"),
    [
        (MISMATCHED, False, "in west: shop/log up to 1509, and 2 more streams"),
        ({"count": 9}, True, "in 9 streams, since each region of an active-active stack"),
    ],
    ids=["mismatch", "active-active"],
)
def test_streams_whose_readers_could_lose_their_place_are_named(west, is_active_active, said):
    states = build_states({"count": 9}, west)
    [loss] = list_client_losses("east", "west", states, is_active_active=is_active_active)
    assert said in loss
