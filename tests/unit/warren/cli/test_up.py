"""What `up`, `down` and `outputs` say once the engine is done, and the exit code that scripts go by."""

import json
import sys
from pathlib import Path
from types import SimpleNamespace

import pytest
from typer.testing import CliRunner

from tests.support.paths import PROJECT
from tests.unit.warren.cli.fake_engine import SAME, ends_with, estate
from warren.cli.app import app
from warren.deploy.engines.base import EngineResult
from warren.values import mark_secret


@pytest.fixture
def run_up(monkeypatch):
    def up(status, *arguments, result=SAME):
        ends_with(monkeypatch, result, status)
        return CliRunner().invoke(app, ["up", "--cwd", str(PROJECT), *arguments])

    return up


@pytest.mark.parametrize("form", [(), ("--json",)], ids=["text", "json"])
def test_unhealthy_stack_fails_up_in_text_and_json(run_up, form):
    assert run_up(estate(), *form).exit_code == 0
    assert run_up(estate("exchange orders: it is error"), *form).exit_code == 1


def test_lasting_problem_is_reported_without_failing_up(run_up):
    """No waiting solves it, so it is no failure of an `up`."""
    gap = "messages of shop/readings can't be decoded"
    found = run_up(estate(lasting=[gap]))
    assert found.exit_code == 0
    assert "dev: DEGRADED" in found.stdout
    assert "not waiting for: east.west:shop: messages of shop/readings" in found.stderr
    assert run_up(estate("exchange orders: it is error", lasting=[gap])).exit_code == 1


def end_with_primary_east(monkeypatch, was, ready=3):
    """Returns the engine's result, and a list that gets the earlier primary of each journaled promotion."""
    monkeypatch.setattr(
        "warren.clients.stack.outputs.parse_stack_outputs", lambda found: SimpleNamespace(**found)
    )
    journaled = []
    monkeypatch.setattr(
        "warren.recover.promotion.by_update.ensure_promotion_journaled",
        lambda before, *_, **__: journaled.append(before),
    )
    brokers = SimpleNamespace(list_ready=lambda: range(ready), fetch_replica_count=lambda: 3)
    monkeypatch.setattr("warren.deploy.deploy.open_cluster", lambda *_: None)
    monkeypatch.setattr("warren.deploy.deploy.Brokers", lambda *_: brokers)
    outputs = {"primary": "east", "namespace": "rabbitmq"}
    return EngineResult({}, (), outputs, previous_primary=was), journaled


@pytest.mark.parametrize(("was", "written"), [("west", ["west"]), ("east", []), ("", [])])
def test_up_journals_a_change_of_primary(run_up, monkeypatch, was, written):
    result, journaled = end_with_primary_east(monkeypatch, was)
    assert run_up(estate(), result=result).exit_code == 0
    assert journaled == written


@pytest.mark.parametrize(("was", "ready", "code"), [("west", 2, 0), ("west", 1, 1), ("east", 2, 1)])
def test_only_a_promotion_succeeds_with_a_majority_of_brokers(
    run_up, monkeypatch, was, ready, code
):
    result, _ = end_with_primary_east(monkeypatch, was, ready)
    done = run_up(estate("a broker is away"), result=result)
    assert done.exit_code == code
    assert ("east is primary with 2 of 3 brokers" in done.stderr) == (code == 0)


def test_json_is_complete_for_an_unhealthy_stack(run_up):
    found = json.loads(run_up(estate("exchange orders: it is error"), "--json").stdout)
    assert found["status"]["verdict"] == "degraded"
    assert found["counts"] == {"same": 3}


def test_the_summary_ends_with_what_to_try_next(run_up, monkeypatch):
    monkeypatch.setenv("PATH", "/nowhere")
    monkeypatch.chdir(PROJECT)
    printed = run_up(estate()).stdout
    assert "No changes: 3 resources" in printed
    assert "dev: HEALTHY" in printed
    own = Path(sys.executable).parent
    lines = [line.strip() for line in printed.splitlines()]
    assert f"{own}/warren client --user USER --show-secrets --json --stack dev" in lines
    assert f"{own}/warren status --stack dev" in lines
    assert f"{own}/python -m lab cut east" in lines, "dev has a lab"
    assert "python -m lab" not in run_up(estate(), "--stack", "prod").stdout
    half = estate()
    half.regions["west"].nodes_ready = 0
    assert "python -m lab" not in run_up(half).stdout, "nobody cuts the only region that is left"


def test_next_steps_include_cwd_for_a_project_elsewhere(run_up, monkeypatch, tmp_path):
    monkeypatch.chdir(tmp_path)
    steps = run_up(estate()).stdout.splitlines()
    assert sum(f"--stack dev --cwd {PROJECT}" in line for line in steps) == 2
    assert any(line.endswith(f"cut east --state-dir {PROJECT}/.lab") for line in steps)


RUNS = (
    (
        EngineResult(
            {"same": 3, "delete": 2},
            ("update b", "create a"),
            {"regions": {"b": 1, "a": 2}, "ca": mark_secret("pem")},
        ),
        ["west: b", "east: a"],
    ),
    (
        EngineResult(
            {"delete": 2, "same": 3},
            ("create a", "update b"),
            {"ca": mark_secret("pem"), "regions": {"a": 2, "b": 1}},
        ),
        ["east: a", "west: b"],
    ),
)
"""One result as two runs may tell it: what is done side by side ends in any order."""


@pytest.mark.parametrize(
    ("schema", "arguments"),
    [
        ("warren.up/1", ("up",)),
        ("warren.down/1", ("down", "--yes")),
        ("warren.outputs/1", ("outputs",)),
        ("warren.outputs/1", ("outputs", "--show-secrets")),
    ],
)
def test_json_has_its_schema_and_is_deterministic(monkeypatch, schema, arguments):
    told = []
    monkeypatch.setattr("warren.project.timing.Stopwatch.to_json", lambda _: {})
    for result, repaired in RUNS:
        ends_with(monkeypatch, result, None, repaired)
        monkeypatch.setattr(
            "warren.cli.outputs.read_stack_outputs", lambda *_, of=result: of.outputs
        )
        done = CliRunner().invoke(app, [*arguments, "--json", "--cwd", str(PROJECT)])
        assert done.exit_code == 0, done.output
        told.append(done.stdout)
    assert told[0] == told[1]
    found = json.loads(told[0])
    assert found["schema"] == schema
    assert list(found) == sorted(found)
    assert ("pem" in told[0]) is ("--show-secrets" in arguments)
