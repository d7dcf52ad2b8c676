"""`make bench-vhosts`: what 20 more `VirtualHost`s cost an update and a failover, with the real Pulumi."""

from __future__ import annotations

import shutil
import subprocess
import sys
import time
from collections.abc import Callable, Generator
from contextlib import contextmanager
from typing import Any

from benchmarks.failover import open_lab_directory, print_progress
from benchmarks.generated_stacks import ROOT
from benchmarks.own_programs import OwnProject, time_failover
from benchmarks.pipeline import PipelineError
from benchmarks.testbed import REGIONS, describe_machine
from warren.lab.api import Lab
from warren.lab.errors import LabError

RELEASE = "14edfc7e"
"""The commit of 0.11.0, with which this checkout is compared."""
TEAMS = [f"team-{number}" for number in range(20)]


@contextmanager
def deploy_pair(
    commit: str | None = None, **config: object
) -> Generator[tuple[OwnProject, Lab, dict[str, Any]]]:
    """Deploys a primary and a standby with one vhost in a new lab; the last item is the stack's outputs."""
    with open_lab_directory() as directory:
        print_progress(f"deploying {commit or 'this checkout'}")
        if commit:
            archive = directory / "release.tar"
            subprocess.run(["git", "archive", "--output", archive, commit], cwd=ROOT, check=True)
            shutil.unpack_archive(archive, directory / commit)
        lab = Lab(directory / ".lab", print_progress)
        lab.up(REGIONS)
        project = OwnProject(directory, lab, directory / commit if commit else None)
        project.create_stack("west", list(REGIONS))
        yield project, lab, project.deploy("west", **config)


def time_added_vhosts(project: OwnProject) -> float:
    """Returns the seconds of the update that adds them."""
    print_progress(f"adding {len(TEAMS)} vhosts")
    project.configure("west", teams=TEAMS)
    began = time.monotonic()
    project.finish(project.start("west", "up", "--yes", "--skip-preview"))
    return time.monotonic() - began


def compare_runs() -> None:
    with deploy_pair(RELEASE) as (project, _, _):
        before = time_added_vhosts(project)
    with deploy_pair() as (project, lab, outputs):
        added, many = time_added_vhosts(project), time_failover(project, lab, outputs).first_confirm
    with deploy_pair() as deployed:
        one = time_failover(*deployed).first_confirm
    print(
        f"failover to the first confirm: {many:.1f} s with {len(TEAMS) + 1} vhosts, {one:.1f} s with one; "
        f"ratio {many / one:.2f} (aim: 1.2)",
        flush=True,
    )
    print(
        f"adding {len(TEAMS)} vhosts: {added:.0f} s, and {before:.0f} s with {RELEASE}; "
        f"ratio {added / before:.2f}"
    )


def run_with_pulumi(benchmark: Callable[[], None]) -> None:
    if shutil.which("pulumi") is None:
        sys.exit("benchmarks: there is no pulumi on PATH (pulumi.com/docs/install)")
    print(f"machine: {describe_machine()}", flush=True)
    try:
        benchmark()
    except (LabError, PipelineError, subprocess.CalledProcessError) as error:
        sys.exit(f"benchmarks: {error}")


if __name__ == "__main__":
    run_with_pulumi(compare_runs)
