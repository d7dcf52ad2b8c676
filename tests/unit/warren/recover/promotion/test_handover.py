"""A handover is awaited for as long as it makes progress, by a simulated clock."""

from types import SimpleNamespace
from typing import Any

import pytest

from tests.support.clock import simulate_time
from warren.recover.promotion import handover


@pytest.fixture
def hand_over(monkeypatch):
    """Waits for east, whose count and replica are functions of the time."""
    clock = simulate_time(monkeypatch, handover)
    monkeypatch.setattr(handover, "POLL_SECONDS", 1)

    def build_region(name, other, unreleased, replica) -> Any:
        def read_state():
            now = int(clock.now)
            assert now < 5000, "the wait never ends"
            report = {
                "replicas": {other: {"complete_until": now, **replica(now)}},
                "unreleased": {"messages": unreleased(now), "counted": now},
            }
            return {"now": now, "replication": report}

        return SimpleNamespace(name=name, require_agent_state=read_state)

    def wait(unreleased, replica=lambda _: {}):
        east, printed = build_region("east", "west", unreleased, replica), []
        west = build_region("west", "east", lambda _: 0, lambda _: {})
        return handover.wait_until_handed_over(east, west, printed.append), printed

    return wait


def test_a_late_count_and_a_slow_release_are_awaited(hand_over):
    result, printed = hand_over(lambda now: None if now < 300 else 15 - now // 100)
    assert (result.left, result.stall) == (0, "")
    assert printed[:2] == [
        "east removes its duplicates of what west has restored: counting them",
        "east removes its duplicates of what west has restored: 12 messages left",
    ]


def test_a_count_that_comes_and_goes_is_no_progress(hand_over):
    result, _ = hand_over(lambda now: 5 if now % 2 else None)
    assert result.left == 5
    assert result.stall.startswith("No progress for 120 s")


def test_traffic_beside_an_unreadable_queue_is_no_progress(hand_over):
    result, _ = hand_over(lambda _: 0, lambda now: {"waiting": now, "unreadable": ["v/q"]})
    assert result.left is None
    assert "queue v/q of west has no leader" in result.stall
