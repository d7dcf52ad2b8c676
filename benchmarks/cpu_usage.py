"""Measures the CPU usage of the regions and the machine, to show what limits a benchmark."""

from __future__ import annotations

import os
import subprocess
import sys
import time
from collections.abc import Generator, Mapping
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field
from pathlib import Path

from warren.lab import cgroups

SATURATED = 0.95
"""A region or machine that uses this share of its CPUs counts as the bottleneck."""


@dataclass(frozen=True)
class RegionCpu:
    """A region's CPU usage during a measurement.

    Attributes:
        cores: the average number of cores used.
        share: its CPU limit in cores.
        throttled_share: the share of CFS periods in which it was throttled.
    """

    cores: float
    share: float
    throttled_share: float

    def __str__(self) -> str:
        return (
            f"{self.cores:.2f} of {self.share:.2f} cores, held back in "
            f"{self.throttled_share:.0%} of the periods"
        )


@dataclass
class CpuLoad:
    """The CPU usage of each region, and how busy the whole machine was (0 to 1)."""

    regions: dict[str, RegionCpu] = field(default_factory=dict[str, RegionCpu])
    machine: float = 0.0

    def describe_bottleneck(self) -> str:
        full = [
            f"{name}'s share"
            for name, used in self.regions.items()
            if used.cores >= SATURATED * used.share
        ]
        if self.machine >= SATURATED:
            full.append("the machine")
        return f"bounded by {' and '.join(full)}" if full else "no processor is used up"

    def __str__(self) -> str:
        regions = "; ".join(f"{name} {used}" for name, used in self.regions.items())
        return f"{regions}; machine {self.machine:.0%} busy: {self.describe_bottleneck()}"


def usage_between(
    before: cgroups.CpuUsage, after: cgroups.CpuUsage, seconds: float, share: float
) -> RegionCpu:
    """Returns the usage between two readings of a region's cgroup."""
    periods = after.periods - before.periods
    held_back = (after.throttled - before.throttled) / periods if periods else 0.0
    return RegionCpu((after.seconds - before.seconds) / seconds, share, held_back)


def busy_share(before: str, after: str) -> float:
    """Returns how busy the machine was, from two readings of the first line of /proc/stat."""
    one, two = ([int(word) for word in text.split()[1:9]] for text in (before, after))
    passed = [late - early for early, late in zip(one, two, strict=True)]
    # Idle and waiting for a disk.
    return 1 - (passed[3] + passed[4]) / sum(passed) if sum(passed) else 0.0


@contextmanager
def watch_cpu_load(groups: Mapping[str, str], share: float) -> Generator[CpuLoad]:
    """Measures CPU usage during the block. The yielded object is filled in when the block ends.

    Args:
        groups: cgroup names, by region.
        share: each region's CPU limit in cores.
    """
    load = CpuLoad()
    machine, began = _read_machine_counters(), time.monotonic()
    before = {name: cgroups.read_cpu_usage(group) for name, group in groups.items()}
    yield load
    seconds = time.monotonic() - began
    for name, group in groups.items():
        early, late = before[name], cgroups.read_cpu_usage(group)
        if early and late:
            load.regions[name] = usage_between(early, late, seconds, share)
    load.machine = busy_share(machine, _read_machine_counters())


def _read_machine_counters() -> str:
    return Path("/proc/stat").read_text().partition("\n")[0]


def cores_per_region() -> float:
    """Returns the CPU limit for each of two regions, which leaves a fifth of the machine to the client."""
    return round(0.4 * (os.cpu_count() or 2), 1)


@contextmanager
def keeping_processors_busy() -> Generator[None]:
    """Runs a busy loop for each processor until the block ends."""
    with ExitStack() as cleanup:
        for _ in range(os.cpu_count() or 1):
            loop = subprocess.Popen([sys.executable, "-c", "while True: pass"])
            cleanup.enter_context(loop)
            cleanup.callback(loop.kill)
        yield
