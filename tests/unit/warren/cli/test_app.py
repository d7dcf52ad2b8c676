"""What the command as a whole does: version, help, suggestions, interruption, faults, terminals."""

import importlib
import subprocess
import sys
import threading
from pathlib import Path

import pytest
from typer.testing import CliRunner

from tests.support.paths import PROJECT
from tests.support.patience import PATIENCE
from warren.cli import app as cli
from warren.clients.reasons import Reason, UnansweredError
from warren.components import __version__
from warren.deploy.engines.embedded.engine import EmbeddedEngine
from warren.errors import WarrenError
from warren.plan.model import Plan, Step
from warren.plan.sdk.program import ProgramRun
from warren.plan.text import format_plan_tree
from warren.project.project import read_project

ROOT = Path(__file__).parents[4]
COMMANDS = (
    "init",
    "template",
    "workflows",
    "docs",
    "up",
    "preview",
    "plan",
    "down",
    "status",
    "outputs",
    "client",
    "failover",
    "switchover",
    "failback",
    "drill",
    "history",
    "disconnect",
    "queues",
    "ui",
)


INTERRUPTED = "warren: interrupted; run the same command again to go on.\n"


def run_command(*arguments: str) -> tuple[int, str]:
    done = CliRunner().invoke(cli.app, list(arguments), env={"COLUMNS": "120"})
    return done.exit_code, done.output


def test_version_flag_prints_the_version_and_help_offers_completion():
    code, text = run_command("--version")
    assert (code, text) == (0, f"warren {__version__}\n")
    assert "--show-completion" in run_command("--help")[1]


@pytest.mark.parametrize("command", COMMANDS)
def test_each_help_has_exit_codes_and_an_example(command: str) -> None:
    code, text = run_command(command, "-h")
    assert code == 0
    assert "Exit codes: 0 " in text
    assert f"Example: warren {command}" in text


def test_misspelt_command_option_or_stack_gets_a_suggestion() -> None:
    assert "plan" in run_command("plann")[1].partition("Did you mean")[2]
    assert "--policies" in run_command("plan", "--polices")[1]
    with pytest.raises(WarrenError, match=r"Did you mean 'prod'\?"):
        read_project(PROJECT, "prd")


ANOTHER = """
import os, signal
from warren import cli
from warren.cli import app

def broken():
    try:
        os.kill(os.getpid(), signal.SIGINT)
        signal.pause()
    except KeyboardInterrupt:
        raise AttributeError("half there") from None

app.app = broken
cli.main()
"""
NOT_RAISED = """
import signal, time
import warren.cli.app as app
from warren.cli import main

class Last:
    def __del__(self):
        signal.raise_signal(signal.SIGINT)

def run(_interrupted):
    Last()
    time.sleep(600)

app.run = run
main()
"""


@pytest.mark.parametrize(
    "program", [ANOTHER, NOT_RAISED], ids=["as another fault", "where nothing can be raised"]
)
def test_interrupt_exits_with_130_even_if_masked_by_another_error(program):
    """It becomes another fault in a module that is only half there."""
    command = [sys.executable, "-c", program]
    done = subprocess.run(
        command, cwd=ROOT, capture_output=True, text=True, timeout=300, check=False
    )
    assert (done.returncode, done.stderr) == (130, INTERRUPTED)


AT_IMPORT = """
import contextlib, signal, sys
from warren.cli import main

def interrupt(event, arguments):
    if event == "import" and arguments[0] == {module!r}:
        with contextlib.suppress({caught}):
            signal.raise_signal(signal.SIGINT)

sys.addaudithook(interrupt)
main()
"""


@pytest.mark.parametrize(
    ("module", "caught"), [("typer", ""), ("typer", "BaseException"), ("pulumi", "")]
)
def test_interrupt_during_imports_prints_no_traceback(module, caught) -> None:
    command = [sys.executable, "-c", AT_IMPORT.format(module=module, caught=caught), "plan"]
    done = subprocess.run(
        command, cwd=PROJECT, capture_output=True, text=True, timeout=PATIENCE, check=False
    )
    assert done.returncode == 130
    assert "Traceback" not in done.stderr
    assert INTERRUPTED in done.stderr


@pytest.fixture
def fail_with(monkeypatch, capsys):
    """What is said when a command ends with an error of this kind."""

    def run(error):
        def broken():
            raise error

        monkeypatch.setattr(cli, "app", broken)
        with pytest.raises(SystemExit) as ended:
            cli.run()
        assert ended.value.code == 1
        return capsys.readouterr().err

    return run


def test_internal_error_is_one_line_unless_a_traceback_is_requested(fail_with, monkeypatch):
    said = fail_with(KeyError("x"))
    assert "internal error in test_app.py, line" in said
    assert "KeyError" not in said
    monkeypatch.setenv("WARREN_TRACEBACK", "1")
    with pytest.raises(KeyError):
        cli.run()


def test_unanswered_request_is_reported_without_a_traceback(fail_with):
    """Of whatever question of a command it was."""
    silent = UnansweredError("The API of east", Reason("did not answer within 5 s", "Is it up?"))
    assert fail_with(silent) == "warren: The API of east did not answer within 5 s. Is it up?\n"


@pytest.mark.parametrize(("op", "code"), [("create", 4), ("same", 0)])
def test_detailed_exitcode_is_4_only_with_changes(
    monkeypatch: pytest.MonkeyPatch, op: str, code: int
) -> None:
    type_ = "kubernetes:core/v1:Namespace"
    step = Step(op, "urn:x", type_, "x", "", custom=True)
    found = (Plan("dev", [step], {}), ProgramRun([], {}))
    monkeypatch.setattr("warren.plan.offline.make_plan_with_run", lambda *_, **__: found)
    embedded = ("--engine", "embedded")
    for command in (("plan",), ("preview", *embedded)):
        assert run_command(*command, "--cwd", str(PROJECT), "--detailed-exitcode")[0] == code
        assert run_command(*command, "--cwd", str(PROJECT))[0] == 0


def test_preview_refuses_what_up_would_refuse() -> None:
    with pytest.raises(WarrenError, match="does not support these resources: aws:"):
        EmbeddedEngine(read_project(PROJECT, "prod")).preview(lambda _text: None)


def test_a_plan_counts_resources_as_everything_else_does() -> None:
    steps = [
        Step("create", "urn:a", "warren:a:A", "a", "", custom=False),
        Step("create", "urn:b", "t:m:T", "b", "urn:a", custom=True),
    ]
    assert format_plan_tree(Plan("dev", steps, {})).endswith(
        "dev: 2 create (1 resources, 1 components)"
    )


def test_slow_status_prints_a_waiting_notice(monkeypatch: pytest.MonkeyPatch) -> None:
    module = importlib.import_module("warren.cli.status")

    print_progress, printed = module.print_progress, threading.Event()

    def print_notice(text):
        print_progress(text)
        printed.set()

    def slow(*_: object) -> object:
        printed.wait(PATIENCE)
        raise WarrenError("asked", "enough")

    monkeypatch.setattr(module, "PATIENCE_SECONDS", 0.1)
    monkeypatch.setattr(module, "print_progress", print_notice)
    monkeypatch.setattr(module, "load_program", lambda *_: None)
    monkeypatch.setattr(module, "fetch_deployed_status", slow)
    said = CliRunner().invoke(cli.app, ["status", "--cwd", str(PROJECT)]).stderr
    assert "for up to 15 s" in said
