"""Wraps lines and adds colour on a terminal. Control characters are escaped, for a pipe too.

`NO_COLOR` (https://no-color.org) disables colour on a terminal too.
"""

from __future__ import annotations

import os
import re
import shutil
import sys
import textwrap
from typing import TextIO

import typer

from warren.project.printable import escape_controls

NARROWEST = 40
"""On terminals with fewer columns lines are not wrapped."""

_COLOURS = (
    ("!!", typer.colors.RED),
    ("- ", typer.colors.RED),
    ("+ ", typer.colors.GREEN),
    ("~ ", typer.colors.YELLOW),
    ("± ", typer.colors.YELLOW),
    ("wrong:", typer.colors.RED),
    ("UNFINISHED:", typer.colors.RED),
)
_VERDICT = re.compile(r"(?<=: )(HEALTHY|DEGRADED|DOWN)\b")
_VERDICTS = {
    "HEALTHY": typer.colors.GREEN,
    "DEGRADED": typer.colors.YELLOW,
    "DOWN": typer.colors.RED,
}


def make_printable(text: str) -> str:
    return escape_controls(text, keep="\n\t")


def format_for_stream(text: str, stream: TextIO | None = None) -> str:
    """The text, formatted if the stream is a terminal; standard output by default."""
    target = sys.stdout if stream is None else stream
    text = make_printable(text)
    if not target.isatty():
        return text
    return wrap_and_colour(
        text, shutil.get_terminal_size().columns, colour=not os.environ.get("NO_COLOR")
    )


def wrap_and_colour(text: str, columns: int, *, colour: bool) -> str:
    """The text wrapped to a number of columns, with changes and verdicts in colour."""
    return "\n".join(
        _colour_line(part, line) if colour else part
        for line in text.splitlines()
        for part in _wrap_line(line, columns)
    )


def _wrap_line(line: str, columns: int) -> list[str]:
    if len(line) <= columns or columns < NARROWEST:
        return [line]
    indent = len(line) - len(line.lstrip())
    rest = " " * min(indent + 4, columns // 2)
    return textwrap.wrap(
        line,
        columns,
        subsequent_indent=rest,
        break_on_hyphens=False,
        break_long_words=True,
        drop_whitespace=True,
        replace_whitespace=False,
    )


def _colour_line(part: str, line: str) -> str:
    for mark, colour in _COLOURS:
        if line.startswith(mark):
            return typer.style(part, fg=colour, bold=mark == "!!")
    return _VERDICT.sub(lambda word: typer.style(word[0], fg=_VERDICTS[word[0]], bold=True), part)
