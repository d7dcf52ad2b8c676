"""Handles Ctrl-C during a run: stops waiting, and starts nothing new."""

from __future__ import annotations

import contextlib
import os
import signal
import threading
import time
from collections.abc import Generator
from types import FrameType

from warren.errors import WarrenError
from warren.project.progress import Progress
from warren.project.suggestions import suggest_command

INTERRUPTED = 130
"""Exit code after SIGINT, as a shell has it."""


class Stop:
    """Stops a run, with all its waits. Safe for several threads.

    Args:
        command: the command that continues the work when it is run again.
    """

    def __init__(self, command: str = "up") -> None:
        self._command = command
        self._event = threading.Event()

    def set(self) -> None:
        self._event.set()

    def raise_if_stopped(self) -> None:
        """Checks whether the run was stopped.

        Raises:
            WarrenError: it was.
        """
        if self._event.is_set():
            raise WarrenError(
                "Interrupted.",
                f"Run `{suggest_command(f'warren {self._command}')}` again to continue.",
                exit_code=INTERRUPTED,
            )

    def sleep(self, seconds: float) -> None:
        """Waits, unless the run is stopped.

        Raises:
            WarrenError: the run was stopped.
        """
        self._event.wait(seconds)
        self.raise_if_stopped()


@contextlib.contextmanager
def stop_on_signals(stop: Stop, progress: Progress) -> Generator[None]:
    """Makes the first SIGINT or SIGTERM stop the run, and a second one end the process at once.

    That is safe too, since the state is written before and after each object: the next run finishes what was
    interrupted. Does nothing outside of the main thread, where handlers cannot be set.
    """
    if threading.current_thread() is not threading.main_thread():
        yield
        return

    asked = 0.0

    def handle(number: int, frame: FrameType | None) -> None:
        nonlocal asked
        del frame
        now = time.monotonic()
        if not asked:
            asked = now
            stop.set()
            progress(f"{signal.Signals(number).name}: stopping; repeat to stop at once")
        elif now - asked > 0.3:  # a terminal's Ctrl-C may arrive twice: once through a wrapper
            progress("stopped at once; the next run finishes what was interrupted")
            os._exit(INTERRUPTED)

    before = {number: signal.signal(number, handle) for number in (signal.SIGINT, signal.SIGTERM)}
    try:
        yield
    finally:
        for number, handler in before.items():
            signal.signal(number, handler)


@contextlib.contextmanager
def interrupt_on_termination() -> Generator[None]:
    """SIGTERM and SIGHUP raise KeyboardInterrupt, so that cleanup runs as it does after Ctrl-C.

    A signal that is ignored, as under nohup, stays so. Does nothing outside of the main thread.
    """
    with contextlib.ExitStack() as handlers:
        if threading.current_thread() is threading.main_thread():
            for number in (signal.SIGTERM, signal.SIGHUP):
                if signal.getsignal(number) is signal.SIG_DFL:
                    handlers.callback(signal.signal, number, signal.SIG_DFL)
                    signal.signal(number, signal.default_int_handler)
        yield
