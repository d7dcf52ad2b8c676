"""Runs targets of the Makefile, and ends by saying how each went and how long it took.

    python -m scripts.stages lint test-unit test-walk

All are run, whatever fails: one after another, or `--jobs` at a time. Exit code: 0 where all passed, else 1;
130 after Ctrl-C.
"""

from __future__ import annotations

import argparse
import os
import subprocess
import sys
import tempfile
import threading
import time
from collections import Counter
from collections.abc import Callable
from concurrent.futures import Future, ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from warren.components.settings.rabbitmq.tested_series import TESTED_SERIES
from warren.lab.generic_archive import VARIABLE
from warren.lab.images import DEFAULT_RABBITMQ

MAKE = ("make", "--no-print-directory")
STATISTICS = Path("/proc/stat")
HUNDREDTHS = 100
"""Ticks per second in /proc/stat (USER_HZ)."""


@dataclass(frozen=True)
class Stage:
    """The result of a target. `cpu_seconds` is the CPU seconds of the whole machine, if they are known."""

    name: str
    passed: bool
    seconds: float
    cpu_seconds: float | None


def machine_cpu_seconds() -> float | None:
    """Returns the CPU time of the whole machine since boot: a lab's processes are not our children."""
    if not STATISTICS.exists():
        return None
    user, nice, system, _idle, _waiting, *rest = map(int, STATISTICS.read_text().split()[1:9])
    return (user + nice + system + sum(rest[:2])) / HUNDREDTHS


def measure_stage(name: str, work: Callable[[], bool]) -> Stage:
    """Measures work that returns whether it passed."""
    began, before = time.monotonic(), machine_cpu_seconds()
    passed = work()
    after = machine_cpu_seconds()
    spent = None if before is None or after is None else after - before
    return Stage(name, passed, time.monotonic() - began, spent)


def run_target(name: str) -> Stage:
    """Runs a target."""
    print(f"--- make {name}", flush=True)
    return measure_stage(name, lambda: subprocess.run([*MAKE, name], check=False).returncode == 0)


def run_together(names: list[str], jobs: int) -> list[Stage]:
    """Runs targets side by side, with the name before each line. Processor time is not measured."""

    def run_with_prefix(name: str) -> Stage:
        began = time.monotonic()
        with subprocess.Popen(
            [*MAKE, name], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, errors="replace"
        ) as process:
            for line in process.stdout or ():
                print(f"{name}: {line.rstrip()}\n", end="", flush=True)
        return Stage(name, process.returncode == 0, time.monotonic() - began, None)

    free, started = threading.Semaphore(jobs), list[Future[Stage]]()
    with ThreadPoolExecutor(jobs) as pool:
        for name in names:
            # None is queued: only this thread sees a Ctrl-C, after which no target may start.
            free.acquire()
            started.append(pool.submit(run_with_prefix, name))
            started[-1].add_done_callback(lambda _: free.release())
    return [stage.result() for stage in started]


def format_minutes(seconds: float) -> str:
    """Formats seconds as `2 min 5 s`."""
    whole = round(seconds)
    return f"{whole // 60} min {whole % 60} s" if whole >= 60 else f"{whole} s"


def format_summary(stages: list[Stage]) -> str:
    """Formats the results, with one line for each target."""
    lines, width = [""], max(len(stage.name) for stage in stages)
    for stage in stages:
        busy = (
            ""
            if stage.cpu_seconds is None
            else f" (the machine's processors: {format_minutes(stage.cpu_seconds)})"
        )
        said = "passed" if stage.passed else "FAILED"
        lines.append(f"{stage.name:<{width}}  {said} in {format_minutes(stage.seconds)}{busy}")
    return "\n".join(lines)


def main() -> int:
    """Runs the targets; the exit code."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("names", nargs="+", metavar="TARGET")
    parser.add_argument("--jobs", type=int, default=1, help="targets at a time (default: 1)")
    parser.add_argument(
        "--alone", action="append", default=[], metavar="TARGET", help="never beside another"
    )
    options = parser.parse_args()
    stages: list[Stage] = []

    def run_all() -> bool:
        together = [
            name for name in options.names if options.jobs > 1 and name not in options.alone
        ]
        stages.extend(run_target(name) for name in options.names if name not in together)
        stages.extend(run_together(together, options.jobs))
        return all(stage.passed for stage in stages)

    try:
        with tempfile.NamedTemporaryFile("r", encoding="utf-8") as reasons:
            os.environ["WARREN_SKIPPED"] = reasons.name  # for tests/support/skipped.py
            whole = measure_stage("all", run_all)
            skipped = Counter(reasons.read().splitlines())
    except KeyboardInterrupt:
        return 130
    print(format_summary([*stages, whole]), flush=True)
    for reason, count in skipped.most_common():
        print(f"{count} skipped: {reason}")
    if any(name.startswith("test") for name in options.names):
        for series in sorted({*TESTED_SERIES} - {DEFAULT_RABBITMQ}):
            print(
                f"not tested: RabbitMQ {series}. The brokers ran {DEFAULT_RABBITMQ}; see {VARIABLE}"
            )
    return 0 if whole.passed else 1


if __name__ == "__main__":
    sys.exit(main())
