"""What clients may lose is named with its count, and blocks nothing."""

from pathlib import Path

import pytest

from tests.unit.warren.recover.estate import KNOWN
from tests.unit.warren.recover.places import Place, answering
from warren.observe.status.unprotected import describe_client_losses
from warren.recover.detection.clients import list_client_losses
from warren.recover.promotion.failover import Failover
from warren.recover.promotion.switchover import Switchover
from warren.recover.promotion.text import format_failover_plan, format_switchover_plan

INVENTORY = {"at": 100_000, "queues": [], "more": [], "retained": 12}
RETAINED = "12 retained MQTT messages, which stay in east"
MISMATCHED = {"count": 9, "mismatches": [{"stream": "shop/log", "offset": 1509}], "mismatched": 3}


class Retaining(Place):
    @property
    def state(self):
        counted = {"inventory": {"west": INVENTORY}, "inventories": {"east": INVENTORY}}
        return super().state | counted


def build_states(east, west):
    reports = {"east": east, "west": west}
    return {
        name: {"replication": {"replicas": {"other": {}}} | ({"streams": one} if one else {})}
        for name, one in reports.items()
    }


def test_dry_runs_and_status_name_retained_messages(monkeypatch):
    places = answering(monkeypatch, "east", "west", make=Retaining)
    switchover = Switchover(KNOWN, "west", Path())
    preflight = switchover.run_preflight()
    text = format_switchover_plan(switchover.plan(preflight, force=False))
    assert (RETAINED in text, "Lost: nothing" in text, preflight.reasons) == (True, False, [])
    failover = Failover(KNOWN, "west", "east", Path())
    assert RETAINED in format_failover_plan(failover.plan(failover.run_preflight(), order=False))
    [note] = describe_client_losses(["east"], {name: one.state for name, one in places.items()})
    assert note.startswith(f"a promotion of west would not carry {RETAINED}")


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
