"""Whether a standby could take over now, from what its agents tell."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest

from tests.unit.warren.recover.estate import KNOWN
from tests.unit.warren.recover.places import Place
from warren.observe.status.status_model import StackStatus
from warren.observe.status.text import format_status
from warren.recover.decision.readiness import Readiness, assess_readiness
from warren.recover.detection.replicas import Replica


def _assess(replica: dict[str, Any] | None = None, **more: Any) -> Readiness:
    west = Place("west")
    west.replica |= replica or {}
    found = assess_readiness("west", "east", KNOWN.links, {"west": west.state | more, "east": None})
    assert found is not None
    return found


def test_ready_standby_reports_loss_and_repeat_seconds() -> None:
    replica = Replica(**Place("west").replica)
    assert _assess() == Readiness(True, [], 0.4, 0.6, 100_000, 0.0, [], True, replica)


@pytest.mark.parametrize(
    ("replica", "more", "reason"),
    [
        ({}, {"role": None}, "fencing is inactive"),
        ({}, {"inventories": {}}, "which messages of east are unprotected is unknown"),
        ({"complete_until": None}, {}, "the replica of east is not complete yet"),
        ({"behind_seconds": 30}, {}, "30 s behind"),
        ({}, {"told": {"east": 160_000}}, "which messages of east are unprotected is unknown"),
    ],
)
def test_each_obstacle_is_given_as_a_reason(
    replica: dict[str, Any], more: dict[str, Any], reason: str
) -> None:
    found = _assess(replica, **more)
    assert not found.ready
    assert [reason in text for text in found.reasons] == [True]


def test_the_agents_obstacles_are_the_reasons_but_for_a_handover_that_the_command_waits_for() -> (
    None
):
    obstacles = [{"kind": kind, "text": f"{kind}\x1b"} for kind in ("unprotected", "handover")]
    found = _assess({"obstacles": obstacles, "behind_seconds": 30})
    assert (found.ready, found.copies_ready, found.reasons) == (False, True, ["unprotected\\x1B"])


def test_the_estimated_loss_does_not_grow_after_the_last_heartbeat() -> None:
    now, later = _assess({"silent_seconds": 2}), _assess({"silent_seconds": 600})
    assert now.ready
    assert later == replace(now, silent_seconds=600, replica=later.replica)
    shown = format_status(StackStatus("dev", "east", 1, {}, [], {"west": later}))
    assert "The replica in west has 7 messages: all that east confirmed until 00:01:40 UTC" in shown


def test_a_replica_whose_lag_is_unknown_is_ready() -> None:
    found = _assess({"silent_seconds": 600, "behind_seconds": None, "repeat_seconds": None})
    assert (found.ready, found.lost_seconds, found.twice_seconds) == (True, None, None)


def test_replicas_of_other_regions_do_not_count() -> None:
    replicas = {"east": Place("west").replica, "north": {"complete_until": None, "paused": True}}
    assert _assess(replication={"replicas": replicas}) == _assess()


def test_a_region_without_an_agent_is_not_ready() -> None:
    found = assess_readiness("west", "east", KNOWN.links, {"west": None})
    assert found is not None
    assert not found.ready
    assert "the agents do not answer" in found.reasons[0]


@pytest.mark.parametrize(("region", "primary"), [("east", "east"), ("east", "west")])
def test_a_region_without_a_replica_of_the_primary_is_no_standby(region: str, primary: str) -> None:
    assert assess_readiness(region, primary, KNOWN.links[:1], {region: Place(region).state}) is None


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
