"""Commands that documents show are such as the command line takes: verbs, options and kinds of values."""

from __future__ import annotations

import re
import shlex
from pathlib import Path
from typing import Any

import pytest
from typer.main import get_command

from warren.cli.app import app as warren
from warren.lab.cli import app as lab

ROOT = Path(__file__).parents[3]
PAGES = [
    ROOT / "README.md",
    ROOT / "CONTRIBUTING.md",
    ROOT / "lab" / "README.md",
    *sorted((ROOT / "docs").glob("*.md")),
    *ROOT.glob("examples/*/*.md"),
]
LINE = re.compile(
    r"^(?:    |\$ )?((?:\.venv/bin/)?(?:python -m )?(?:warren|lab) .+)$", re.MULTILINE
)
INLINE = re.compile(r"`((?:\.venv/bin/)?(?:python -m )?(?:warren|lab) [^`]+)`")
OUTPUT = re.compile(r"^```text\n.*?^```", re.MULTILINE | re.DOTALL)
GROUPS: dict[str, Any] = {"warren": get_command(warren), "lab": get_command(lab)}


def shown(pattern: re.Pattern[str]) -> list[tuple[str, str]]:
    return sorted(
        {
            (page.name, found.partition(" #")[0].strip())
            for page in PAGES
            for found in pattern.findall(OUTPUT.sub("", page.read_text("utf-8")))
        }
    )


def refusal(command: str, *, whole: bool = True) -> str | None:
    """Why the command line would not take it.

    Args:
        command: as it is typed.
        whole: whether it is; a mention in a sentence may leave out what it must have.
    """
    words = shlex.split(command.removeprefix(".venv/bin/").removeprefix("python -m "))
    group = GROUPS[words[0]]
    # A pipe, a redirection or a dash of prose ends it.
    rest = words[1:]
    for end in ("|", ">", "&&", "...", "…", ";"):
        rest = rest[: rest.index(end)] if end in rest else rest
    if rest == ["--install-completion"]:
        return None  # Typer's own, which does it as soon as it is read
    try:
        above = group.make_context(words[0], list(rest))
        name, sub, left = group.resolve_command(above, rest)
        sub.make_context(name, left, parent=above)
    except Exception as error:
        # Of Typer's own copy of click, which has no public name.
        kind = type(error).__name__
        if kind == "Exit" or (not whole and kind in ("MissingParameter", "BadOptionUsage")):
            return None
        if hasattr(error, "format_message"):
            return f"{kind}: {error.format_message()}"  # pyright: ignore[reportAttributeAccessIssue]
        raise
    return None


TYPED, MENTIONED = shown(LINE), shown(INLINE)


def test_commands_are_extracted_from_the_pages() -> None:
    assert len(TYPED) > 25
    assert len(MENTIONED) > 70


@pytest.mark.parametrize(("page", "command"), TYPED)
def test_documented_command_line_parses(page: str, command: str) -> None:
    assert refusal(command) is None, f"{page}: {command}"


@pytest.mark.parametrize(("page", "command"), MENTIONED)
def test_command_mentioned_in_prose_exists(page: str, command: str) -> None:
    assert refusal(command, whole=False) is None, f"{page}: {command}"


@pytest.mark.parametrize(
    "command",
    [
        "warren failovr --to west",
        "warren failover --to west --looser east",
        "warren failover --to west --lost",
        "lab cut",
    ],
)
def test_invalid_command_line_is_detected(command: str) -> None:
    assert refusal(command) is not None


@pytest.mark.parametrize(
    "page", ["disaster-recovery", "failback", "drills", "lost-state", "automatic-failover"]
)
def test_runbook_command_names_its_stack(page: str) -> None:
    text = (ROOT / "docs" / f"{page}.md").read_text("utf-8")
    commands = re.findall(r"(?:^|^    |\| )((?:warren|pulumi) [a-z]+\b.*)", text, re.M)
    assert commands
    assert [x for x in commands if "--stack " not in x and "--break-glass " not in x] == []


def test_page_with_a_local_state_exports_the_passphrase_that_warren_needs() -> None:
    following = [
        line
        for page in PAGES
        for line in re.findall(r"^ *pulumi login --local\n(.*)", page.read_text("utf-8"), re.M)
    ]
    assert following
    assert [line for line in following if "export PULUMI_CONFIG_PASSPHRASE=" not in line] == []
