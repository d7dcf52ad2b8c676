"""CPU time and peak memory of one command, which other load on the machine hardly changes."""

from __future__ import annotations

import os
import subprocess
import sys
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path


@dataclass(frozen=True)
class Usage:
    """What a command has used, with the processes that it has waited for.

    Attributes:
        seconds: CPU time, in user and system mode.
        megabytes: peak resident memory of the largest process.
        output: what it has printed, errors included.
    """

    seconds: float
    megabytes: float
    output: str


def measure_command(
    command: Sequence[str],
    directory: Path,
    exit_code: int = 0,
) -> Usage:
    """Runs a command without a kubeconfig. Ends the benchmark unless it exits with `exit_code`."""
    with subprocess.Popen(
        command,
        cwd=directory,
        env={**os.environ, "KUBECONFIG": os.devnull},
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    ) as process:
        output = process.stdout.read() if process.stdout else ""
        _, status, used = os.wait4(process.pid, 0)
        process.returncode = os.waitstatus_to_exitcode(status)
    if process.returncode != exit_code:
        sys.exit(f"{' '.join(command)} exited with {process.returncode}: {output[-1500:]}")
    return Usage(used.ru_utime + used.ru_stime, used.ru_maxrss * 1024 / 1e6, output)
