"""A lost region is told from one whose API, brokers or links are in trouble, by who still hears it."""

from __future__ import annotations

import pytest

from warren.recover.detection.agent_reports import AgentReport
from warren.recover.detection.roles import Role
from warren.recover.detection.trouble import US, RegionSignals, collect_signals, diagnose_regions

WELL = RegionSignals(True, 3, 3, {"west": True, "north": True})
GONE = RegionSignals(False, 0, 3)
BEATS = "heartbeats from its brokers"


def estate(east: RegionSignals, west: bool | None, north: bool | None) -> dict[str, RegionSignals]:
    """East, and whether the two others hear it; None where they do not tell."""

    def hears(east: bool | None, other: str) -> dict[str, bool]:
        return {other: True} | ({} if east is None else {"east": east})

    return {
        "east": east,
        "west": RegionSignals(True, 3, 3, hears(west, "north")),
        "north": RegionSignals(True, 3, 3, hears(north, "west")),
    }


@pytest.mark.parametrize(
    ("east", "west", "north", "kind", "seen_from", "text"),
    [
        (GONE, False, False, "lost", [US, "north", "west"], "north, west receive no"),
        (GONE, False, None, "lost", [US, "west"], "west receives no heartbeats from it"),
        (
            GONE,
            True,
            True,
            "api",
            [US],
            f"north, west receive {BEATS}. If it has only just stopped answering, check again",
        ),
        (GONE, True, False, "api", [US], f"west receives {BEATS}"),
        (GONE, None, None, "unknown", [US], "no other region can tell"),
        (
            RegionSignals(True, 0, 3),
            False,
            False,
            "brokers",
            [US, "north", "west"],
            "only 0 of 3 brokers",
        ),
        (RegionSignals(True, 2, 3), True, True, "brokers", [US], "only 2 of 3 brokers are ready"),
        (WELL, True, False, "links", ["north"], "north receives no heartbeats from it"),
        (
            WELL,
            False,
            False,
            "links",
            ["north", "west"],
            "north, west receive no heartbeats from it",
        ),
    ],
)
def test_trouble_kind_follows_who_can_reach_the_region(
    east: RegionSignals,
    west: bool | None,
    north: bool | None,
    kind: str,
    seen_from: list[str],
    text: str,
) -> None:
    found = diagnose_regions(estate(east, west, north))
    assert set(found) == {"east"}
    assert (found["east"].kind, found["east"].seen_from) == (kind, seen_from)
    assert text in found["east"].text


@pytest.mark.parametrize(("west", "north"), [(True, True), (None, True), (None, None)])
def test_healthy_regions_have_no_trouble(west: bool | None, north: bool | None) -> None:
    assert diagnose_regions(estate(WELL, west, north)) == {}


def test_partitioned_pair_reports_link_trouble_for_both() -> None:
    found = diagnose_regions(
        {"a": RegionSignals(True, 1, 1, {"b": False}), "b": RegionSignals(True, 1, 1, {"a": False})}
    )
    assert {name: (item.kind, item.seen_from) for name, item in found.items()} == {
        "a": ("links", ["b"]),
        "b": ("links", ["a"]),
    }


@pytest.mark.parametrize(
    ("role", "late", "kind"),
    [
        (True, 0.4, "api"),
        (False, 0.4, "unknown"),  # roles are missed after 5 s, heartbeats of links after 10
        (True, 4.0, "unknown"),
        (None, 4.0, "unknown"),
        (True, 60.0, "api"),  # a slow link that brings some
    ],
)
def test_recently_heard_region_has_unknown_trouble(
    role: bool | None, late: float, kind: str
) -> None:
    fence = None if role is None else Role(1, "east", False, False, "", 0, {"east": role})
    west = collect_signals(
        True, 3, 3, AgentReport(True, peers={"east": True}, late={"east": late}), fence
    )
    found = diagnose_regions({"east": GONE, "west": west})["east"]
    assert found.kind == kind
    if kind == "unknown":
        assert "it may be lost; check again in 10 s" in found.text


def test_peer_counts_as_reachable_by_links_or_by_role() -> None:
    fence = Role(1, "a", True, True, "", 0, {"a": True, "b": False})
    measured = AgentReport(True, peers={"a": False, "b": False, "c": True})
    assert collect_signals(True, 3, 3, measured, fence).hears == {"a": True, "b": False, "c": True}
    assert collect_signals(True, 3, 3, AgentReport(), None).hears == {}
