"""`warren leftovers`: what it asks, what it refuses, what it prints."""

import importlib
import json
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import pytest
from typer.testing import CliRunner

from tests.support.clock import simulate_time
from tests.support.paths import PROJECT
from tests.unit.warren.recover.brokers import East, answering
from tests.unit.warren.recover.estate import KNOWN
from warren.cli.app import app
from warren.legacy.copies import unreplicated
from warren.legacy.copies.leftovers import shovels
from warren.legacy.copies.leftovers.queues import expired_queue_name, quarantine_queue_name
from warren.recover.journal.entry import StepRecord
from warren.recover.journal.history import History
from warren.recover.journal.journal import create_entry

MODULE = importlib.import_module("warren.legacy.copies.commands.leftovers")


@pytest.fixture
def east(monkeypatch: pytest.MonkeyPatch) -> East:
    monkeypatch.setattr(MODULE, "load_outputs", lambda *_: KNOWN)
    monkeypatch.setattr(unreplicated, "read_history", lambda *_: History([], []))
    found = answering(monkeypatch)
    found.fill("work", 12)
    return found


def asked(*arguments, answer=None):
    every = ["leftovers", "--in", "east", *arguments, "--cwd", str(PROJECT)]
    return CliRunner().invoke(app, every, input=answer)


def read_json_answer(*arguments):
    done = asked(*arguments, "--json")
    assert done.exit_code == 0, done.output
    return dict(json.loads(done.stdout))


def test_quarantine_is_refused_until_the_lost_regions_tail_is_replayed(east, monkeypatch):
    """Emptied queues tell later watermarks, so that no replay would deliver it."""
    lost = replace(create_entry("west", "east", 2), steps=(StepRecord("epoch", 1.0, ""),))
    asked_of: list[str] = []

    def told_by(_known: object, without: list[str], _directory: Path) -> History:
        asked_of.extend(without)
        return History([lost], [])

    monkeypatch.setattr(unreplicated, "read_history", told_by)
    refused = asked("--set-aside", "--yes")
    assert refused.exit_code == 1
    assert "were not delivered yet" in str(refused.exception)
    assert "replay --of east --region west" in str(refused.exception)
    assert len(east.queues["work"]) == 12
    assert asked_of == ["east"]
    assert asked("--set-aside", "--yes", "--anyway").exit_code == 0
    assert east.queues["work"] == []


def test_leftovers_without_an_action_only_lists_queues(east: East) -> None:
    text = asked().stdout
    assert "east, closed to applications" in text
    assert ["shop/work", "quorum", "12", "0"] in [line.split() for line in text.splitlines()]
    assert "Streams, which are not touched: shop/log" in text
    found = read_json_answer()
    assert (found["schema"], found["in"], found["closed"]) == ("warren.leftovers/1", "east", True)
    assert [item["messages"] for item in found["queues"]] == [0, 12]
    assert len(east.queues["work"]) == 12


def test_unknown_queue_depth_is_not_shown_as_zero(east, monkeypatch):
    monkeypatch.setattr(
        East, "_queue", lambda _, name: {"vhost": "shop", "name": name, "state": "down"}
    )
    east.queues[expired_queue_name("work")] = []
    text = asked().stdout
    assert ["shop/work", "quorum", "?", "?"] in [line.split() for line in text.splitlines()]
    assert "the queue has no leader" in text


@pytest.mark.parametrize(
    "action", [["--set-aside"], ["--bring-back"], ["--discard"], ["--discard", "--json"]]
)
def test_actions_change_nothing_without_confirmation(east: East, action: list[str]) -> None:
    read_json_answer("--set-aside", "--yes", "--queue", "shop/work")
    east.fill("work", 1)
    before = {name: list(messages) for name, messages in east.queues.items()}
    dry = asked(*action, "--dry-run")
    assert (dry.exit_code, "work" in dry.stdout) == (0, True)
    done = asked(*action)
    assert (done.exit_code, "Add --yes" in done.stderr) == (2, True)
    assert east.queues == before


@pytest.mark.parametrize(("answer", "code", "left"), [("east\n", 0, 0), ("west\n", 2, 12)])
def test_quarantine_is_confirmed_by_typing_the_region(east, monkeypatch, answer, code, left):
    terminal = SimpleNamespace(stdin=SimpleNamespace(isatty=lambda: True), stderr=None)
    monkeypatch.setattr("warren.cli.common.sys", terminal)
    done = asked("--set-aside", answer=answer)
    assert "Type east to quarantine 12 messages" in done.stderr
    assert (done.exit_code, len(east.queues["work"])) == (code, left)


def test_quarantine_show_bring_back_and_discard_in_sequence(east: East) -> None:
    (found,) = read_json_answer("--set-aside", "--yes")["results"]
    assert (found["name"], found["left"], found["arrived"]) == ("shop/work", 12, 12)
    assert "  work-0   a.0   3 bytes" in asked("--show", "2").stdout
    assert [
        item["message_id"] for item in read_json_answer("--show", "2")["messages"]["shop/work"]
    ] == [
        "work-0",
        "work-1",
    ]
    assert "shop/work: 12 moved" in asked("--bring-back", "--yes").stdout
    assert len(east.queues["work"]) == 12
    read_json_answer("--set-aside", "--yes")
    assert "shop/work: 12 deleted" in asked("--discard", "--yes").stdout
    assert quarantine_queue_name("work") not in east.queues
    assert "Nothing to do." in asked("--discard", "--yes").stdout


@pytest.mark.parametrize(
    ("arguments", "text"),
    [
        (["--set-aside", "--discard"], "only one of --set-aside and --discard"),
        (["--queue", "shop/log"], "Streams are not moved"),
        (["--queue", "shop/other"], "Queues: shop/audit, shop/work"),
    ],
)
def test_invalid_arguments_exit_with_2(east: East, arguments: list[str], text: str) -> None:
    done = asked(*arguments)
    assert (done.exit_code, text in done.stderr) == (2, True)
    assert len(east.queues["work"]) == 12


def test_an_open_region_is_refused_also_dry(east: East) -> None:
    assert east.role is not None
    east.role["open"] = True
    for arguments in (["--set-aside", "--yes"], ["--set-aside", "--dry-run"]):
        done = asked(*arguments)
        assert "open to applications" in str(done.exception)
    assert "not closed: east is open to applications" in asked().stdout
    assert len(east.queues["work"]) == 12


def test_an_interruption_leaves_the_move_to_the_brokers(east, monkeypatch):
    def interrupted(*_: object, **__: object) -> None:
        raise KeyboardInterrupt

    monkeypatch.setattr("warren.legacy.copies.leftovers.quarantine.run_moves", interrupted)
    done = asked("--set-aside", "--yes")
    assert done.exit_code == 130
    assert "the brokers finish the move" in done.stderr
    assert east.queues[quarantine_queue_name("work")] == []


@pytest.mark.parametrize("seconds_per_reading", [0, 0.5, 1, 2, 5])
def test_unmoved_messages_exit_with_1_after_the_last_round(east, monkeypatch, seconds_per_reading):
    """A count that settles between two readings of the clock must not start another round."""
    simulate_time(monkeypatch, shovels).seconds_per_reading = seconds_per_reading
    monkeypatch.setattr(shovels, "ROUNDS", 1)
    east.on_look.append(
        lambda: east.shovels.update({name: (2, given) for name, (_, given) in east.shovels.items()})
    )
    done = asked("--set-aside", "--yes")
    assert done.exit_code == 1
    assert "10 were not moved: run the command again" in done.stdout
