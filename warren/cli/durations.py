"""Options that take a duration, such as `30s` or `5m`. A number without a unit is seconds."""

from __future__ import annotations

from typing import Any

import typer

from warren.components.shared.durations import (
    LONGEST_SECONDS,
    format_duration,
    parse_option_duration,
)

METAVAR = "DURATION"


def duration_option(
    text: str | None, *, minimum: float = 0, maximum: float = LONGEST_SECONDS, whole: bool = False
) -> Any:
    """An option whose value reaches the command as seconds.

    Args:
        text: the option's help; None leaves the option out of `--help`.
        whole: whether it refuses fractions of a second, and returns an `int`.
    """

    def parse_option(value: str | float) -> float:
        try:
            seconds = parse_option_duration(str(value))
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

    return typer.Option(parser=parse_option, metavar=METAVAR, description=text, hidden=text is None)
