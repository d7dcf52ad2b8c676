"""`warren failover` and a region that goes on: it loses nothing for want of a question."""

from __future__ import annotations

import json
from types import SimpleNamespace

import pytest

from tests.unit.warren.recover.fake_stack import Estate, fake_stack
from warren.cli import failover as command
from warren.errors import WarrenError
from warren.recover.promotion import failover

__all__ = ["fake_stack"]

OVER = "failover --to west --lost east --yes"


def test_failover_is_refused_while_the_primary_sends_heartbeats(fake_stack: Estate) -> None:
    refused = fake_stack.type(OVER)
    assert isinstance(refused.exception, WarrenError)
    assert refused.exception.exit_code == 2
    assert refused.exception.message == "east is not lost: west receives heartbeats from it."
    assert "warren switchover --to west --stack prod" in str(refused.exception)
    assert fake_stack.declared == ("east", 1, [])
    assert fake_stack.regions["west"].puts == []


def test_a_forced_failover_does_not_list_a_healthy_region_as_lost(fake_stack: Estate) -> None:
    """As where applications can't reach it, and the other region does."""
    done = fake_stack.type(f"{OVER} --force --json")
    assert done.exit_code == 0, done.output
    assert fake_stack.declared == ("west", 2, [])
    assert fake_stack.type("status").exit_code == 0, "west restores what came late by itself"


def test_a_region_that_was_just_lost_needs_no_force(
    fake_stack: Estate, monkeypatch: pytest.MonkeyPatch
) -> None:
    """It counts as heard for some seconds more, and nothing comes of it any more."""
    monkeypatch.setattr(failover, "HEARTBEAT_SILENCE_SECONDS", 0.1)
    fake_stack.regions["east"].lost = fake_stack.regions["west"].echo = True
    done = fake_stack.type(f"{OVER} --json")
    assert done.exit_code == 0, done.output
    assert fake_stack.declared == ("west", 2, ["east"])
    found = json.loads(done.stdout[done.stdout.index("{") :])
    assert found["stack_file_written"]
    assert found["summary"].startswith("Lost until east is back: messages that it confirmed after ")


@pytest.mark.parametrize(("typed", "done"), [("force\nwest\n", True), ("west\n", False)])
def test_a_terminal_asks_for_the_word_force(
    fake_stack: Estate, monkeypatch: pytest.MonkeyPatch, typed: str, *, done: bool
) -> None:
    terminal = SimpleNamespace(stdin=SimpleNamespace(isatty=lambda: True), stderr=None)
    monkeypatch.setattr(command, "sys", terminal)
    monkeypatch.setattr("warren.cli.common.sys", terminal)
    shown = fake_stack.type("failover --to west --lost east", typed)
    assert "A planned switchover loses nothing" in shown.output
    assert fake_stack.declared[0] == ("west" if done else "east")
