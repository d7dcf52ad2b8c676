"""Measures the agent at 200 quorum queues: its CPU time, its memory, and its effect on publishing."""

from __future__ import annotations

import os
import signal
import statistics
import sys
import time
from collections.abc import Generator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from benchmarks import testbed
from benchmarks.client import LatencySummary
from benchmarks.publishing import format_result, publish_and_watch_cpu
from benchmarks.testbed import REGIONS, UNLINKED, Testbed
from warren.lab import cgroups

QUEUES = 200
SECONDS = 30.0
PUBLISH_SECONDS = 8.0
ROUNDS = 2


@dataclass(frozen=True)
class AgentCost:
    """The resources that one agent uses.

    Attributes:
        cores: the share of a core that the active agent uses.
        waiting: the share of a core that an inactive agent uses.
        memory: the resident bytes of the largest agent.
    """

    cores: float
    waiting: float
    memory: int


def is_agent_process(name: str, arguments: Sequence[bytes]) -> bool:
    """Returns whether a process is an agent, and not a broker or the shell around it."""
    at = arguments.index(b"-s") if b"-s" in arguments else len(arguments)
    return name == "beam.smp" and arguments[at + 1 : at + 2] == [b"warden"]


def agent_pids(bed: Testbed, region: str) -> list[int]:
    """Returns the pids of a region's agents, in the order of their brokers."""
    pid_by_broker: dict[bytes, int] = {}
    for pid in cgroups.member_pids(bed.cgroup_names[region]):
        try:
            name = Path(f"/proc/{pid}/comm").read_text().strip()
            arguments = Path(f"/proc/{pid}/cmdline").read_bytes().split(b"\0")
        except OSError:
            continue
        if is_agent_process(name, arguments):
            pid_by_broker[next(item for item in arguments if item.startswith(b"rabbit@"))] = pid
    return [pid_by_broker[broker] for broker in sorted(pid_by_broker)]


def parse_process_usage(stat: str, status: str) -> tuple[float, int]:
    """Returns CPU seconds and resident bytes from the texts of /proc/PID/stat and /proc/PID/status."""
    fields = stat.rpartition(")")[2].split()
    ticks = int(fields[11]) + int(fields[12])
    resident = next(row for row in status.splitlines() if row.startswith("VmRSS:"))
    return ticks / os.sysconf("SC_CLK_TCK"), int(resident.split()[1]) * 1024


def _read_process_usage(pid: int) -> tuple[float, int]:
    process_directory = Path(f"/proc/{pid}")
    return parse_process_usage(
        (process_directory / "stat").read_text(), (process_directory / "status").read_text()
    )


@contextmanager
def agents_paused(bed: Testbed) -> Generator[None]:
    """Suspends all agents. Keep the block under a minute, after which a broker misses its agent."""
    pids = [pid for region in REGIONS for pid in agent_pids(bed, region)]
    try:
        for pid in pids:
            os.kill(pid, signal.SIGSTOP)
        yield
    finally:
        for pid in pids:
            os.kill(pid, signal.SIGCONT)


def measure_agent_cost(bed: Testbed) -> AgentCost:
    """Deploys the extra queues, then measures and prints what the agents use."""
    bed.bring_up(QUEUES)
    end = time.monotonic() + 180
    while (seen := _count_watched_queues(bed)) < QUEUES:
        if time.monotonic() > end:
            sys.exit(f"the agent sees {seen} of {QUEUES} queues")
        time.sleep(2)
    pids = agent_pids(bed, "east")
    before, began = [_read_process_usage(pid) for pid in pids], time.monotonic()
    time.sleep(SECONDS)
    after, seconds = [_read_process_usage(pid) for pid in pids], time.monotonic() - began
    # The active agent is the one that uses the most CPU time.
    shares = sorted(
        ((late[0] - early[0]) / seconds for early, late in zip(before, after, strict=True)),
        reverse=True,
    )
    measured = AgentCost(shares[0], shares[1], max(memory for _, memory in after))
    print(
        f"agent, {QUEUES} quorum queues: {measured.cores:.1%} of a core (one that waits "
        f"{measured.waiting:.1%}), {measured.memory / 2**20:.0f} MiB"
    )
    return measured


def compare_with_agents_paused(bed: Testbed) -> None:
    """Publishes with running and with suspended agents in turns, at full and at half rate."""
    print(f"publish to east with its agents and while they are stopped, {QUEUES} queues more:")
    bed.client.publish(UNLINKED, 3)
    full: dict[bool, list[float]] = {True: [], False: []}
    half: dict[bool, list[float]] = {True: [], False: []}
    rate = 0.0
    for _ in range(ROUNDS):
        for running in (True, False):
            bed.drain_and_purge()
            result = _measure_publishing(bed, running, 0)
            full[running].append(result.rate)
            rate = rate or result.rate / 2
            half[running].append(_measure_publishing(bed, running, rate).p99_ms)
    for running, text in ((True, "with"), (False, "without")):
        print(
            f"  {text} agents: {statistics.mean(full[running]):.0f}/s; p99 at {rate:.0f}/s "
            f"{statistics.mean(half[running]):.1f} ms"
        )


def _measure_publishing(bed: Testbed, running: bool, rate: float) -> LatencySummary:
    if running:
        result, load = publish_and_watch_cpu(bed, UNLINKED, PUBLISH_SECONDS, rate)
    else:
        with agents_paused(bed):
            result, load = publish_and_watch_cpu(bed, UNLINKED, PUBLISH_SECONDS, rate)
    print(
        f"  {'with' if running else 'without'}: {format_result(result)}; {load.describe_bottleneck()}"
    )
    return result.published


def _count_watched_queues(bed: Testbed) -> int:
    report = bed.status()["regions"]["east"]["warden"] or {"oldest": []}
    extra_queues = {testbed.extra_queue_name(number) for number in range(QUEUES)}
    return sum(item["queue"] in extra_queues for item in report["oldest"])
