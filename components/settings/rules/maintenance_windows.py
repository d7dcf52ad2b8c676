"""Warns of regions whose clouds may upgrade their nodes at the same time."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import combinations
from typing import get_args

from warren.components.settings.models.clouds.base import Maintenance, Weekday
from warren.components.settings.models.stack import Settings
from warren.components.shared.argument_names import name_key

_WEEK_MINUTES = 7 * 24 * 60


def list_window_warnings(settings: Settings) -> Iterator[str]:
    """Yields a warning for each two regions that stand in for each other, and whose windows overlap."""
    dr = settings.dr
    windows = {
        name: window
        for name in sorted(settings.regions if dr.shape == "active-active" else dr.voters)
        if isinstance(window := getattr(settings.regions[name], "maintenance", None), Maintenance)
    }
    for (first, one), (second, other) in combinations(windows.items(), 2):
        if _is_open_at_start(one, other) or _is_open_at_start(other, one):
            yield (
                f"{name_key('regions', second, 'maintenance')}: overlaps the window of '{first}' "
                f"({one.day} {one.start} UTC, {one.hours} hours), so the clouds may restart the brokers of "
                "both at once; write another day"
            )


def _is_open_at_start(window: Maintenance, other: Maintenance) -> bool:
    """Returns whether a window is open when the other one starts."""
    return (_count_minutes(other) - _count_minutes(window)) % _WEEK_MINUTES < window.hours * 60


def _count_minutes(window: Maintenance) -> int:
    """Returns the minutes from the start of the week to that of the window."""
    hour, minute = map(int, window.start.split(":"))
    return (get_args(Weekday).index(window.day) * 24 + hour) * 60 + minute
