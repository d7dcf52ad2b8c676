"""Options and output functions that the commands share."""

from __future__ import annotations

import json
import re
import sys
import time
from pathlib import Path
from typing import Annotated, Any, NoReturn

import typer

from warren import IS_CHECKOUT
from warren.cli.durations import duration_option
from warren.cli.terminal import format_for_stream, make_printable
from warren.project.suggestions import suggest_command

StackName = Annotated[
    str,
    typer.Option(
        "--stack",
        "-s",
        description="The stack, with its settings in Pulumi.<stack>.yaml.",
        show_default="dev; without it Pulumi's selected stack, or the only one",
    ),
]
NewStackName = Annotated[
    str,
    typer.Option(
        "--stack", "-s", description="The stack, with its settings in Pulumi.<stack>.yaml."
    ),
]
Cwd = Annotated[Path, typer.Option("--cwd", description="The project directory.")]
Json = Annotated[bool, typer.Option("--json", description="Print the result as JSON.")]
EngineName = Annotated[
    str, typer.Option("--engine", description="auto (pulumi if it is on PATH), pulumi or embedded.")
]
ShowUnchanged = Annotated[
    bool, typer.Option("--all", description="Also show resources that do not change.")
]
DetailedExitCode = Annotated[
    bool,
    typer.Option(
        "--detailed-exitcode", description="Exit with 4 if there are changes, 0 if there are none."
    ),
]
Rebuilt = Annotated[
    bool,
    typer.Option(
        "--rebuilt",
        description="A cluster was rebuilt: create the resources again in the one that its context "
        "points to.",
    ),
]
Margin = Annotated[float, duration_option(None)]
"""It has an effect only on a backup of standby copies (docs/backup.md)."""
KeepFile = Annotated[
    bool,
    typer.Option(
        "--keep-file", description="Print the change to the stack file instead of writing it."
    ),
]
DryRun = Annotated[
    bool, typer.Option("--dry-run", description="Show what would be done, and change nothing.")
]
Yes = Annotated[bool, typer.Option("--yes", "-y", description="Do not ask for confirmation.")]

_START = time.monotonic()


def print_progress(text: str) -> None:
    """Prints progress on standard error, so that the result can be piped."""
    line = f"[{time.monotonic() - _START:6.1f} s] {text}"
    typer.echo(format_for_stream(line, sys.stderr), err=True)


def print_notice(text: str) -> None:
    """Prints a line on standard error, so that the result can be piped."""
    typer.echo(make_printable(text), err=True)


def print_result(text: str) -> None:
    """Prints a result as text on standard output."""
    typer.echo(format_for_stream(text))


def print_error(message: str) -> None:
    """Prints an error. Where warren is installed there is no folder `docs`, so it adds how to read a page."""
    typer.echo(f"warren: {make_printable(message)}", err=True)
    if not IS_CHECKOUT and (page := re.search(r"(?<![\w/'])docs/[a-z-]+\.md", message)):
        typer.echo(f"To read the page: {suggest_command(f'warren docs {page[0]}')}", err=True)


def exit_with_error(message: str, code: int) -> NoReturn:
    print_error(message)
    raise typer.Exit(code)


def confirm_by_name(name: str, effect: str, aim: str, *, yes: bool) -> None:
    """Has the user type a name, and exits with code 2 otherwise.

    Args:
        name: what to type.
        effect: what the command does, as a sentence; printed if there is no terminal.
        aim: what follows "Type NAME to".
        yes: do not ask.
    """
    if yes:
        return
    if not sys.stdin.isatty():
        exit_with_error(f"{effect}. Add --yes to confirm.", 2)
    if typer.prompt(f"Type {name} to {aim}", err=True) != name:
        exit_with_error("The name does not match. Nothing was changed.", 2)


def print_json(value: Any) -> None:
    """Prints a result as JSON on standard output, with sorted keys."""
    typer.echo(json.dumps(value, indent=1, sort_keys=True))
