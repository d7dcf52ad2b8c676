"""The command's part of a replay: it asks the target alone, and finds what is under way."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest

from tests.unit.warren.recover.estate import KNOWN
from tests.unit.warren.recover.places import Place, answering, quiet
from warren.clients.stack import region
from warren.errors import WarrenError
from warren.legacy.copies.replay import target as module
from warren.legacy.copies.replay.target import ReplayTarget


@pytest.fixture
def west(monkeypatch: pytest.MonkeyPatch) -> Place:
    """The region that keeps the copies; whoever dialled the lost one would get a KeyError."""
    return answering(monkeypatch, "west")["west"]


def _target() -> ReplayTarget:
    return ReplayTarget(KNOWN, "east", "west", Path())


def test_preflight_lists_watermarks_and_incomplete_copies(west: Place) -> None:
    copy = {"source": "east", "vhost": "shop", "exchange": "orders", "complete": True}
    west.copies = [
        copy,
        {**copy, "exchange": "returns", "complete": False, "why": ["a hole"]},
        {**copy, "source": "north", "complete": False},
    ]
    found = _target().run_preflight()
    assert [(item.name, item.mark, item.since) for item in found.queues] == [
        ("shop/audit", None, None),
        ("shop/work", 90_000, 10.0),
    ]
    assert found.under_way == ""
    assert found.lacking == ["the copy of returns in vhost shop: a hole"]


def test_replay_is_watched_until_done(west: Place) -> None:
    target = _target()
    identity = target.request_replay(target.run_preflight().queues, 2000, again=False)
    assert json.loads(west.parameters["warren_replay_east"])["id"] == identity

    def tell(state: str, delivered: int) -> None:
        job = {"vhost": "shop", "exchange": "orders", "queues": ["work"], "state": state}
        progress = {"v": 1, "id": identity, "jobs": [{**job, "delivered": delivered}]}
        west.parameters["warren_replayed_east"] = json.dumps(progress)

    seen: list[int] = []

    def say(found: Any) -> None:
        seen.append(found.delivered)
        tell("done", 2)

    tell("carrying", 1)
    assert target.run_preflight().under_way == identity
    assert target.wait_for_replay(identity, say).delivered == 2
    assert seen == [1, 2]
    assert target.run_preflight().under_way == ""


@pytest.mark.parametrize(
    ("ordered", "silent", "text"),
    [
        ("one", 10_000, "The replay continues without this command"),
        ("one", 0, "No agent of west has started the replay"),
        ("two", 0, "Another replay has replaced this one"),
    ],
)
def test_watching_fails_when_agents_are_silent_or_never_start(
    west: Place, monkeypatch: pytest.MonkeyPatch, ordered: str, silent: int, text: str
) -> None:
    monkeypatch.setattr(region, "SILENT_SECONDS", 0)
    monkeypatch.setattr(module, "TAKEN_SECONDS", 0)
    target = _target()
    west.parameters["warren_replay_east"] = json.dumps({"v": 1, "id": ordered})
    west.silent = silent
    with pytest.raises(WarrenError, match=text):
        target.wait_for_replay("one", quiet)


def test_replay_is_refused_when_agents_do_not_answer(
    west: Place, monkeypatch: pytest.MonkeyPatch
) -> None:
    del west
    monkeypatch.setattr(region.agent, "fetch_state", lambda *_: None)
    with pytest.raises(WarrenError, match="The agents of west do not answer"):
        _target().run_preflight()


@pytest.mark.parametrize(
    ("source", "target", "text"),
    [
        ("east", "south", "There is no region 'south'"),
        ("west", "east", "east has no copies of west.*Existing copies: of east in west"),
    ],
)
def test_unknown_region_or_missing_copies_are_refused(source: str, target: str, text: str) -> None:
    with pytest.raises(WarrenError, match=text) as told:
        ReplayTarget(KNOWN, source, target, Path())
    assert told.value.exit_code == 2
