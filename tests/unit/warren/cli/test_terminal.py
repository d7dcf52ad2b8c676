"""What is printed for people fits their terminal, in colour; a pipe gets plain lines."""

import io
import re
import sys

import pytest

from tests.support.paths import PROJECT
from tests.unit.warren.cli.fake_engine import SAME, ends_with, estate
from warren.cli.app import app
from warren.cli.terminal import format_for_stream, wrap_and_colour
from warren.deploy.engines.base import EngineResult
from warren.values import mark_secret

COLUMNS = 48
LONG = "word " * 40


def narrow(monkeypatch):
    """A narrow one, as the standard output (set in the test: pytest sets its own after fixtures)."""
    found = io.StringIO()
    found.isatty = lambda: True
    monkeypatch.setattr(sys, "stdout", found)
    monkeypatch.setenv("COLUMNS", str(COLUMNS))
    monkeypatch.delenv("NO_COLOR", raising=False)
    return found


def printed(monkeypatch: pytest.MonkeyPatch, *arguments: str) -> list[str]:
    terminal = narrow(monkeypatch)
    app([*arguments, "--cwd", str(PROJECT)], standalone_mode=False)
    return terminal.getvalue().splitlines()


def fit(lines: list[str]) -> bool:
    return max(len(re.sub(r"\x1b\[\d*m", "", line)) for line in lines) <= COLUMNS


def test_terminal_output_is_wrapped_and_coloured(monkeypatch: pytest.MonkeyPatch) -> None:
    terminal = narrow(monkeypatch)
    for stream in (None, terminal):
        *lines, gone, plain, new = format_for_stream(
            f"{LONG}\n- b\nplain\n+ a", stream
        ).splitlines()
        assert fit(lines)
        assert (gone[:5], plain, new[:5]) == ("\x1b[31m", "plain", "\x1b[32m")
    monkeypatch.setenv("NO_COLOR", "1")
    assert "\x1b" not in format_for_stream("+ a", terminal)


@pytest.mark.parametrize(("word", "colour"), [("HEALTHY", 32), ("DEGRADED", 33), ("DOWN", 31)])
def test_verdict_is_coloured_and_bold(word: str, colour: int) -> None:
    said = wrap_and_colour(f"dev: {word}   primary east\nDOWNTOWN is DOWN", 80, colour=True)
    assert said == f"dev: \x1b[{colour}m\x1b[1m{word}\x1b[0m   primary east\nDOWNTOWN is DOWN"


def test_piped_output_is_unchanged() -> None:
    assert format_for_stream(f"{LONG}\n+ a", io.StringIO()) == f"{LONG}\n+ a"


def test_up_output_fits_the_terminal(monkeypatch):
    ends_with(monkeypatch, SAME, estate(lasting=[LONG]), [LONG])
    lines = printed(monkeypatch, "up")
    assert fit(lines)
    assert any(line.startswith("Repaired") for line in lines)
    assert any(line.startswith("To check the stack") for line in lines)


def test_down_output_is_formatted_for_the_terminal(monkeypatch):
    ends_with(monkeypatch, EngineResult({"delete": 3}, (), {}), name="pulumi")
    monkeypatch.setattr("warren.project.labs.delete_lab", lambda *_: True)
    monkeypatch.setattr("warren.cli.common.format_for_stream", lambda text: f"({text})")
    lines = printed(monkeypatch, "down", "--yes", "--lab", "--stack", "dev")
    assert lines == ["(3 resources of 'dev' deleted.)", "(The lab is deleted.)"]


def test_outputs_text_fits_the_terminal_and_json_is_not_wrapped(monkeypatch):
    outputs = {"note": LONG, "ca": mark_secret("-----BEGIN")}
    monkeypatch.setattr("warren.cli.outputs.read_stack_outputs", lambda *_: outputs)
    assert fit(printed(monkeypatch, "outputs"))
    assert any(LONG in line for line in printed(monkeypatch, "outputs", "--json"))
