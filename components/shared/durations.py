"""Parses and formats durations, for stack files, options and messages."""

from __future__ import annotations

import re

DURATION = r"^([0-9]{1,12})(ms|s|m|h|d)$"
"""A duration in a stack file."""

LONGEST_SECONDS = 36_500 * 86_400
"""A hundred years."""

LARGE_UNITS = ((86_400, "d"), (3600, "h"), (60, "min"))
"""The units above a second as messages name them, each with its seconds."""

_UNIT_MS = {"d": 86_400_000, "h": 3_600_000, "m": 60_000, "s": 1_000, "ms": 1}


def duration_ms(value: str) -> int:
    """Returns the milliseconds of a stack file's duration, such as `500ms`, `30s`, `5m`, `12h` or `7d`."""
    match = re.fullmatch(DURATION, value)
    if match is None:
        raise ValueError(
            f"'{value}' is not a duration; write a number and ms, s, m, h or d: 30s, 12h"
        )
    milliseconds = int(match[1]) * _UNIT_MS[match[2]]
    if milliseconds > LONGEST_SECONDS * 1000:
        raise ValueError(f"'{value}' is too long; write 36500d (a hundred years) or less")
    return milliseconds


def duration_seconds(value: str) -> int:
    """Returns the seconds of a stack file's duration; fractions are refused."""
    milliseconds = duration_ms(value)
    if milliseconds % 1000:
        raise ValueError(f"'{value}' is not a whole number of seconds; write for example 1s")
    return milliseconds // 1000


def parse_option_duration(text: str) -> float:
    """Returns the seconds of an option's duration, which may have a fraction, and is in seconds by default.

    Raises:
        ValueError: the text is not a duration.
    """
    unit = next((unit for unit in ("ms", *"smhd") if text.endswith(unit)), "")
    return round(float(text.removesuffix(unit)) * _UNIT_MS[unit or "s"] / 1000, 6)


def parse_go_duration(text: str) -> float:
    """Returns the seconds of a duration as Pulumi writes it, such as `90s` or `1h30m`; 0 for other texts."""
    parts = re.findall(r"([0-9]+(?:\.[0-9]+)?)(ms|[smh])", text)
    return sum(float(number) * _UNIT_MS[unit] for number, unit in parts) / 1000


def format_duration(seconds: float) -> str:
    """Returns a duration as one types it: in the largest unit that divides it, or else in seconds."""
    unit = next((unit for unit in "dhm" if seconds and not seconds * 1000 % _UNIT_MS[unit]), "s")
    return f"{seconds * 1000 / _UNIT_MS[unit]:g}{unit}"


def describe_duration(milliseconds: int) -> str:
    """Returns a setting's exact duration for a message, such as `7 d` or `90 min`."""
    for seconds, unit in (*LARGE_UNITS, (1, "s")):
        count, rest = divmod(milliseconds, seconds * 1000)
        if count > 0 and not rest:
            return f"{count} {unit}"
    return f"{milliseconds} ms"


def describe_elapsed(seconds: float) -> str:
    """Returns a measured time for a message, such as `9.0 s` or `1 min 10 s`."""
    if seconds >= 60:
        return f"{int(seconds) // 60} min {int(seconds) % 60} s"
    return f"{seconds:.0f} s" if seconds >= 10 else f"{seconds:.1f} s"
