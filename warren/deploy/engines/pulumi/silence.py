"""Prints a line now and then while pulumi is silent, as when it starts the program and its providers."""

from __future__ import annotations

import contextlib
import threading
import time
from collections.abc import Generator

from warren.project.progress import Progress

SILENCE_SECONDS = 15.0
"""The interval at which a line is printed while pulumi is silent."""


@contextlib.contextmanager
def report_during_silence(
    progress: Progress, doing: str, seconds: float = SILENCE_SECONDS
) -> Generator[Progress]:
    """Yields a progress callback, and prints a line whenever it has not been called for a while.

    Args:
        doing: what pulumi does before its first output.
        seconds: the length of the silence after which a line is printed.
    """
    over, lock = threading.Event(), threading.Lock()
    began = last = time.monotonic()
    activity = doing

    def report(text: str) -> None:
        nonlocal last, activity
        with lock:
            last, activity = time.monotonic(), f"last: {text}"
        progress(text)

    def watch() -> None:
        nonlocal last
        while not over.wait(seconds / 5):
            with lock:
                now = time.monotonic()
                due = now - last >= seconds
                text = f"pulumi is running for {now - began:.0f} s; {activity}"
                last = now if due else last
            if due:
                progress(text)

    thread = threading.Thread(target=watch, daemon=True, name="silence")
    thread.start()
    try:
        yield report
    finally:
        over.set()
        thread.join()
