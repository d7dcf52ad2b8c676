"""Options that take a duration, such as `30s` or `5m`. A number without a unit is seconds."""

from __future__ import annotations

import re
from typing import Any

import typer

METAVAR = "DURATION"
_UNIT_SECONDS = {"d": 86_400, "h": 3600, "m": 60, "s": 1, "ms": 0.001}
_LONGEST_SECONDS = 36_500 * _UNIT_SECONDS["d"]
_DURATION = re.compile(r"(?P<number>.*?)(?P<unit>ms|[smhd])?", re.DOTALL)


def duration_option(
    text: str | None, *, minimum: float = 0, maximum: float = _LONGEST_SECONDS, whole: bool = False
) -> Any:
    """An option whose value reaches the command as seconds.

    Args:
        text: the option's help; None leaves the option out of `--help`.
        whole: whether it refuses fractions of a second, and returns an `int`.
    """

    def parse_option(value: str | float) -> float:
        try:
            seconds = parse_duration(str(value))
        except ValueError:
            raise typer.BadParameter(
                f"'{value}' is not a duration. Write a number and ms, s, m, h or d: 30s, 5m."
            ) from None
        if not minimum <= seconds <= maximum:
            upper = "or more" if seconds < minimum else f"to {format_duration(maximum)}"
            raise typer.BadParameter(f"'{value}'. Use {format_duration(minimum)} {upper}.")
        if whole and seconds % 1:
            raise typer.BadParameter(f"'{value}' is not a whole number of seconds.")
        return int(seconds) if whole else seconds

    return typer.Option(parser=parse_option, metavar=METAVAR, help=text, hidden=text is None)


def parse_duration(text: str) -> float:
    """The seconds of a duration.

    Raises:
        ValueError: the text is not a duration.
    """
    match = _DURATION.fullmatch(text)
    if match is None:
        raise ValueError(text)
    return round(float(match["number"]) * _UNIT_SECONDS[match["unit"] or "s"], 6)


def format_duration(seconds: float) -> str:
    """A duration in the largest unit that divides it, or else in seconds."""
    unit = next((unit for unit in "dhm" if seconds and not seconds % _UNIT_SECONDS[unit]), "s")
    return f"{seconds / _UNIT_SECONDS[unit]:g}{unit}"
