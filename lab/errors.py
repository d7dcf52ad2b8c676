"""The lab's error type, and polling with a timeout."""

from __future__ import annotations

import contextlib
import signal
import time
from collections.abc import Callable, Generator
from pathlib import Path

from warren.lab import COMMAND


class LabError(Exception):
    """An error for the user, with a `remedy` that says what to do."""

    def __init__(self, message: str, remedy: str) -> None:
        super().__init__(f"{message} {remedy}")
        self.message = message
        self.remedy = remedy


@contextlib.contextmanager
def interrupt_as_error(remedy: str) -> Generator[None]:
    """Turns Ctrl-C and SIGTERM into a `LabError` with this remedy."""

    def stop(_number: int, _frame: object) -> None:
        raise KeyboardInterrupt

    before = signal.signal(signal.SIGTERM, stop)
    try:
        yield
    except KeyboardInterrupt:
        raise LabError("Interrupted.", remedy) from None
    finally:
        signal.signal(signal.SIGTERM, before)


def last_log_line(log: Path) -> str:
    """Returns the last non-empty line of a log, for error messages."""
    try:
        lines = [line for line in log.read_text(errors="replace").splitlines() if line.strip()]
    except OSError:
        return "(no log)"
    return lines[-1][-400:] if lines else "(the log is empty)"


def wait_for(
    description: str,
    condition: Callable[[], bool],
    seconds: float,
    *,
    log: Path | None = None,
    alive: Callable[[], bool] | None = None,
    interval: float = 0.2,
) -> None:
    """Polls `condition` every `interval` seconds until it holds, for at most `seconds`.

    Args:
        description: what is waited for, for the error message.
        log: the log of the process that is waited for; its last line goes into the error.
        alive: returns whether that process still runs. The wait fails at once if it does not.

    Raises:
        LabError: the time ran out, or the process died.
    """
    end = time.monotonic() + seconds
    while True:
        dead = alive is not None and not alive()
        if condition():
            return
        if dead or time.monotonic() > end:
            why = "its process ended" if dead else f"not within {seconds:.0f} s"
            tail = f" Last line of {log.name}: {last_log_line(log)}" if log else ""
            raise LabError(
                f"{description}: {why}.{tail}",
                f"Run '{COMMAND} down' and then 'up' again; if it happens again, read the log"
                + (f" {log}." if log else "."),
            )
        time.sleep(interval)
