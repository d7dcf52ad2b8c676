"""`make bench-failover-update`: a failover by the real Pulumi, with and without objects of the user's."""

from __future__ import annotations

from benchmarks.own_programs import time_failover
from benchmarks.vhosts import deploy_pair, run_with_pulumi


def measure_failover(*, has_applications: bool) -> dict[str, float]:
    """Returns the figures by what they measure. An application is a Namespace and a Secret that changes."""
    with deploy_pair(applications=has_applications) as (project, lab, outputs):
        state = project.finish(project.start("west", "stack", "export"))
        failover = time_failover(project, lab, outputs)
    return {
        "seconds to the first confirm (aim: 1.2)": failover.first_confirm,
        "seconds of the whole update": failover.update,
        "seconds of its preview": failover.preview,
        "lines that the update prints": failover.lines,
        "MB of the exported state": len(state.encode()) / 1e6,
    }


def compare_runs() -> None:
    alone = measure_failover(has_applications=False)
    for name, own in measure_failover(has_applications=True).items():
        print(
            f"{name}: {alone[name]:.1f}, and {own:.1f} with applications; ratio {own / alone[name]:.2f}"
        )


if __name__ == "__main__":
    run_with_pulumi(compare_runs)
