"""`make bench-failover-update`: a failover by the real Pulumi, and the state's size, beside 0.8.0."""

from __future__ import annotations

from benchmarks.own_programs import time_failover
from benchmarks.vhosts import deploy_pair, run_with_pulumi

RELEASE = "8d7e81a3"
"""The commit of 0.8.0, with which this checkout is compared."""


def measure_failover(commit: str | None) -> dict[str, float]:
    """Returns the figures of a release or of this checkout, by what they measure."""
    with deploy_pair(commit) as (project, lab, outputs):
        state = project.finish(project.start("west", "stack", "export"))
        failover = time_failover(project, lab, outputs)
    return {
        "seconds to the first confirm (aim: 0.7)": failover.first_confirm,
        "seconds of the whole update": failover.update,
        "seconds of its preview": failover.preview,
        "lines that the update prints": failover.lines,
        "MB of the exported state (aim: 0.5)": len(state.encode()) / 1e6,
    }


def compare_runs() -> None:
    before = measure_failover(RELEASE)
    for name, now in measure_failover(None).items():
        print(
            f"{name}: {now:.1f}, and {before[name]:.1f} with {RELEASE}; ratio {now / before[name]:.2f}"
        )


if __name__ == "__main__":
    run_with_pulumi(compare_runs)
