"""`up` waits until what was put right shows, and closes what a link's restart left behind."""

from __future__ import annotations

from collections.abc import Sequence
from pathlib import Path

import pytest

from tests.support.clock import Clock
from warren.observe.status import waiting
from warren.observe.status.links import LinkStatus
from warren.observe.status.status_model import StackStatus
from warren.project.project import Project

CONTENDED = "2 connections consume 'q' in east"


class World(Clock):
    """An estate whose states follow one another by its own clock."""

    def __init__(self, states: Sequence[tuple[float, str]], relinked: Sequence[str] = ()) -> None:
        super().__init__()
        self.states = states
        self.relinked = list(relinked)
        self.closed: list[float] = []

    def status(self, *_: object, **__: object) -> StackStatus:
        problem = next(text for since, text in reversed(self.states) if since <= self.now)
        link = LinkStatus("east.west:shop", "federation", "east", "west", "running", 0)
        link.problems = [problem] if problem else []
        return StackStatus("dev", "east", 1, {}, [link])

    def close_orphans(self, _status: StackStatus) -> None:
        self.closed.append(self.now)


def _settled(world: World, monkeypatch: pytest.MonkeyPatch) -> StackStatus | None:
    monkeypatch.setattr(waiting, "time", world)
    monkeypatch.setattr("warren.project.polling.time", world)
    monkeypatch.setattr(waiting, "fetch_status", world.status)
    monkeypatch.setattr(waiting, "parse_outputs", lambda *_: None)
    monkeypatch.setattr(waiting, "OrphanCloser", lambda *_: world)
    monkeypatch.setattr(waiting.link_repairs, "restart_silent_links", lambda *_: world.relinked)
    _, status = waiting.repair_and_wait(
        Project(Path(), "warren", "dev", {}), {}, lambda _: None, lambda *_: []
    )
    return status


def test_healthy_stack_returns_at_once(monkeypatch: pytest.MonkeyPatch) -> None:
    world = World([(0, "")])
    _settled(world, monkeypatch)
    assert world.now == 0


def test_orphaned_connection_after_a_link_restart_is_awaited(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    """It was well for three seconds; then the former link's connection showed."""
    world = World([(0, ""), (3, CONTENDED), (17, "")], relinked=["east.west:shop"])
    status = _settled(world, monkeypatch)
    assert status is not None
    assert status.transient_problems == []
    assert world.now == 17
    assert world.closed == [11]


def test_no_settling_delay_without_a_link_restart(monkeypatch: pytest.MonkeyPatch) -> None:
    world = World([(0, ""), (3, CONTENDED)])
    _settled(world, monkeypatch)
    assert world.now == 0
