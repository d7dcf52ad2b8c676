"""Waits for a condition by asking again and again."""

from __future__ import annotations

import math
import time
from collections.abc import Iterator

from warren.project.progress import Progress
from warren.project.stopping import Stop


def poll(
    seconds: float = math.inf, *, every: float, stop: Stop | None = None, pause_first: bool = False
) -> Iterator[None]:
    """Yields at once, and again after each pause, until an attempt ends after the time limit.

    The caller leaves the loop when its condition holds; what follows the loop handles the timeout.

    Args:
        seconds: the time limit.
        every: the seconds between the end of an attempt and the next one.
        stop: ends a pause with a `WarrenError` after Ctrl-C.
        pause_first: begin with a pause, for a caller that has just looked.
    """
    end = time.monotonic() + seconds
    if not pause_first:
        yield
    while time.monotonic() < end:
        (stop or time).sleep(every)
        yield


def skip_repeats(progress: Progress) -> Progress:
    """Returns a function that prints a line only if it differs from the previous one."""
    previous = ""

    def print_if_new(line: str) -> None:
        nonlocal previous
        if line != previous:
            previous = line
            progress(line)

    return print_if_new
