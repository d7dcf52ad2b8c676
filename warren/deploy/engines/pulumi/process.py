"""The `pulumi` process that the Automation API drives: its environment, and Ctrl-C while it runs."""

from __future__ import annotations

import contextlib
import os
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Generator, Mapping
from types import FrameType
from typing import IO, Any

from pulumi.automation import CommandResult, PulumiCommand
from pulumi.automation.errors import create_command_error

from warren.deploy.engines.pulumi.state import PASSPHRASE, PASSPHRASE_FILE
from warren.errors import WarrenError
from warren.project.progress import Progress
from warren.project.stopping import INTERRUPTED

_BOUNCE_SECONDS = 0.3
"""A terminal's Ctrl-C may arrive twice within this time: once through a wrapper."""


class InterruptiblePulumi(PulumiCommand):
    """Runs `pulumi` in a session of its own, and forwards signals to it.

    A terminal would interrupt both processes, and the Automation API would stop listening while pulumi is
    still cancelling. Here the first SIGINT or SIGTERM is forwarded, and pulumi finishes current operations
    and writes its state; the second stops it at once; the third kills it.

    Args:
        progress: prints what an interruption does.
    """

    def __init__(self, progress: Progress) -> None:
        super().__init__()
        self._progress = progress

    def run(
        self,
        args: list[str],
        cwd: str,
        additional_env: Mapping[str, str],
        on_output: Callable[[str], Any] | None = None,
        on_error: Callable[[str], Any] | None = None,
    ) -> CommandResult:
        """Runs one command to its end.

        Raises:
            WarrenError: it was interrupted.
            CommandError: it failed.
        """
        process = subprocess.Popen(
            [self.command, "--non-interactive", *args],
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.PIPE,
            cwd=cwd,
            env=_environment(additional_env),
            encoding="utf-8",
            start_new_session=True,
        )
        output, errors = (
            _StreamReader(process.stdout, on_output),
            _StreamReader(process.stderr, on_error),
        )
        with _forward_signals(process, self._progress) as interrupted:
            for reader in (output, errors):
                reader.join()
            code = process.wait()
        if interrupted:
            raise WarrenError(
                "Interrupted; pulumi has cancelled the update and kept its state.",
                "Run the same command again to continue.",
                exit_code=INTERRUPTED,
            )
        result = CommandResult(stdout=output.text, stderr=errors.text, code=code)
        if code != 0:
            raise create_command_error(result)
        return result


def _environment(additional: Mapping[str, str]) -> dict[str, str]:
    env = {
        "PULUMI_SKIP_UPDATE_CHECK": "true",
        **os.environ,
        **additional,
        "PULUMI_AUTOMATION_API": "true",
    }
    if PASSPHRASE_FILE in additional:
        env.pop(PASSPHRASE, None)  # pulumi would prefer it, and it is another stack's
    return env


class _StreamReader(threading.Thread):
    def __init__(self, stream: IO[str] | None, on_line: Callable[[str], Any] | None) -> None:
        super().__init__(daemon=True)
        self._stream = stream
        self._told = on_line
        self._lines: list[str] = []
        self.start()

    def run(self) -> None:
        for line in self._stream or ():
            stripped = line.rstrip()
            self._lines.append(stripped)
            if self._told is not None:
                self._told(stripped)

    @property
    def text(self) -> str:
        return "\n".join(self._lines)


@contextlib.contextmanager
def _forward_signals(process: subprocess.Popen[str], progress: Progress) -> Generator[list[float]]:
    """Forwards SIGINT and SIGTERM to the process, and yields the times at which they arrived."""
    times: list[float] = []
    if threading.current_thread() is not threading.main_thread():
        yield times
        return

    def handle(number: int, frame: FrameType | None) -> None:
        del frame
        now = time.monotonic()
        if times and now - times[-1] < _BOUNCE_SECONDS:
            return
        times.append(now)
        if process.poll() is not None:
            return
        if len(times) > 2:
            progress("pulumi was killed; the next run handles its pending operations")
            os.killpg(process.pid, signal.SIGKILL)
            return
        progress(
            f"{signal.Signals(number).name}: pulumi is cancelling the update; repeat to stop at once"
            if len(times) == 1
            else "stopping pulumi at once"
        )
        process.send_signal(signal.SIGINT)

    before = {number: signal.signal(number, handle) for number in (signal.SIGINT, signal.SIGTERM)}
    try:
        yield times
    finally:
        for number, handler in before.items():
            signal.signal(number, handler)
        if process.poll() is None and sys.exc_info()[0] is not None:
            os.killpg(process.pid, signal.SIGKILL)
