"""`make bench`: measures the offline plan, then publish rates, link lag and the agent's cost in its own
lab."""

from __future__ import annotations

import os
import sys
from dataclasses import dataclass

from benchmarks import agent, plan, publishing
from benchmarks.testbed import (
    VOLUME_MEBIBYTES,
    describe_machine,
    running_testbed,
)
from warren.errors import WarrenError
from warren.lab.errors import LabError

MAX_LAG_MS = 300.0
MAX_CORES = 0.03
MAX_MEMORY = 100 * 2**20


@dataclass(frozen=True)
class Aim:
    """A performance target, and the value that was measured for it."""

    text: str
    met: bool
    measured: str

    def __str__(self) -> str:
        return f"  {'met' if self.met else 'MISSED'}: {self.text} ({self.measured})"


def evaluate_aims(lag_ms: float, cost: agent.AgentCost) -> tuple[Aim, ...]:
    return (
        Aim(
            f"age in west with federation under {MAX_LAG_MS:.0f} ms at half the rate, p99",
            lag_ms < MAX_LAG_MS,
            f"{lag_ms:.1f} ms",
        ),
        Aim(
            f"agent under {MAX_CORES:.0%} of a core",
            cost.cores < MAX_CORES,
            f"{cost.cores:.1%}",
        ),
        Aim(
            f"agent under {MAX_MEMORY >> 20} MiB",
            cost.memory < MAX_MEMORY,
            f"{cost.memory / 2**20:.0f} MiB",
        ),
    )


def measure_regions() -> None:
    """Starts a testbed, and prints its measurements and the aims."""
    load = os.getloadavg()[0]
    if load > 0.5 * (os.cpu_count() or 1):
        print(f"NOTE: something else runs on this machine (load {load:.1f}); it is in the figures")
    with running_testbed(_print_progress) as bed:
        print(
            f"each region is held to {bed.cpus:.1f} cores, its control plane included; volumes are in "
            f"memory ({VOLUME_MEBIBYTES} MiB a region at most); 60 ms of round trip"
        )
        rates = publishing.measure_publish_rates(bed)
        lag_ms = publishing.measure_federation_lag(bed, rates)
        cost = agent.measure_agent_cost(bed)
        agent.compare_with_agents_paused(bed)
    print("aims:")
    for aim in evaluate_aims(lag_ms, cost):
        print(aim)


def _print_progress(text: str) -> None:
    print(f"[{text}]", file=sys.stderr, flush=True)


def main() -> None:
    """Measures everything in one run, so that the results are comparable."""
    sys.stdout.reconfigure(line_buffering=True)  # pyright: ignore[reportAttributeAccessIssue]
    print(f"machine: {describe_machine()}")
    try:
        if "--regions" not in sys.argv[1:]:
            plan.measure_plans()
        measure_regions()
    except (LabError, WarrenError) as error:
        sys.exit(f"benchmarks: {error}")
    except KeyboardInterrupt:
        sys.exit(130)


if __name__ == "__main__":
    main()
