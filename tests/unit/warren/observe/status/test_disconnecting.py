"""A user's connections are ended in every region, and one that hangs keeps no other open."""

from __future__ import annotations

import json
from typing import Any

import pytest
from typer.testing import CliRunner

from tests.unit.warren.observe.status.administered import OUTPUTS, brokers
from warren.cli.app import app
from warren.components.shared.stack_outputs import parse_stack_outputs

__all__ = ["brokers"]


@pytest.fixture(autouse=True)
def stack_outputs(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(
        "warren.cli.disconnect.load_outputs", lambda *_: parse_stack_outputs(OUTPUTS)
    )


def connected(*names: str, user: str = "producer") -> list[dict[str, Any]]:
    return [{"name": name, "user": user, "node": "a@b"} for name in names]


def run_disconnect(*arguments: str) -> tuple[int, list[str]]:
    done = CliRunner().invoke(app, ["disconnect", *arguments])
    return done.exit_code, done.stdout.splitlines()


def test_disconnect_closes_only_the_users_connections(brokers: dict[str, Any]) -> None:
    many = [str(number) for number in range(9)]
    brokers["east"].connections = connected(*many) + connected("w", user="worker")
    brokers["west"].connections = connected("hangs", "other")
    assert run_disconnect("--user", "producer", "--dry-run") == (
        0,
        ["east: 9 open", "north: 0 open", "west: 2 open"],
    )
    assert brokers["east"].deleted == []
    assert run_disconnect("--user", "producer") == (
        0,
        [
            "east: 9 closed",
            "north: 0 closed",
            "west: 1 closed",
            "west: hangs is disconnected, but RabbitMQ lists it until a@b restarts",
        ],
    )
    assert sorted(brokers["east"].deleted) == [f"/api/connections/{name}" for name in many]
    assert brokers["west"].deleted == ["/api/connections/other"]


def test_json_lists_only_the_chosen_regions(brokers: dict[str, Any]) -> None:
    brokers["west"].connections = connected("hangs")
    code, lines = run_disconnect("--user", "producer", "--region", "west", "--json")
    (region,) = json.loads("".join(lines))["regions"]
    assert (code, region["region"], region["hanging"]) == (0, "west", {"hangs": "a@b"})


def test_unreachable_region_is_reported_and_exits_with_1(brokers: dict[str, Any]) -> None:
    """A refusal is no connection that hangs."""
    brokers["west"].answers = False
    brokers["east"].connections = connected("refused")
    code, lines = run_disconnect("--user", "producer")
    silent = "connections may still be open, since the region did not answer: "
    assert code == 1
    assert lines[0].startswith(f"east: {silent}RabbitMQ denied access (403)")
    assert lines[2].startswith(f"west: {silent}no answer")


@pytest.mark.parametrize(
    "wrong", [("--user", "produce"), ("--user", "producer", "--region", "est")]
)
def test_unknown_user_or_region_exits_with_2(
    brokers: dict[str, Any], wrong: tuple[str, ...]
) -> None:
    del brokers
    assert run_disconnect(*wrong)[0] == 2
