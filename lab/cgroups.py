"""A cgroup for each region, on machines with cgroup v1, hybrid or v2."""

from __future__ import annotations

import time
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from warren.lab.errors import LabError
from warren.lab.processes import kill_processes

ROOT = Path("/sys/fs/cgroup")
CONTROLLERS = ("cpuset", "cpu", "io", "memory", "pids", "hugetlb")


def cgroup_version(root: Path = ROOT) -> int:
    """Returns 2 if the unified hierarchy holds the controllers, else 1 (also in hybrid mode)."""
    controllers = root / "cgroup.controllers"
    return 2 if controllers.exists() and controllers.read_text().strip() else 1


def hierarchies(root: Path = ROOT) -> list[Path]:
    """Returns the directories that a region's cgroup must be made in."""
    if cgroup_version(root) == 2:
        return [root]
    return sorted(item for item in root.iterdir() if item.is_dir() and not item.is_symlink())


def create_cgroup(name: str, root: Path = ROOT) -> None:
    """Makes the region's cgroup, ready to hold pods."""
    if cgroup_version(root) == 2:
        available = (root / "cgroup.controllers").read_text().split()
        wanted = [item for item in CONTROLLERS if item in available]
        _enable_controllers(root, wanted)
        (root / name).mkdir(exist_ok=True)
        _enable_controllers(root / name, wanted)
        return
    for hierarchy in hierarchies(root):
        group = hierarchy / name
        group.mkdir(exist_ok=True)
        # A cpuset begins empty, and nothing can run in an empty one.
        for file in ("cpuset.cpus", "cpuset.mems"):
            if (hierarchy / file).exists():
                (group / file).write_text((hierarchy / file).read_text())


PERIOD_MICROSECONDS = 10_000
"""The CFS period. It is short because a throttled region waits for the rest of it, which adds to
latencies."""

PARTS = "parts"
"""The child cgroup for a region's own processes: in cgroup v2, a group with children can't have processes."""


def set_cpu_limit(name: str, cpus: float | None, root: Path = ROOT) -> None:
    """Limits all processes of a region together to `cpus`; None removes the limit.

    A region without a cgroup is not running, and gets its limit when it starts.

    Raises:
        LabError: this kernel has no controller for it, or refuses.
    """
    group = _cpu_cgroup(name, root)
    if not group.is_dir():
        return
    quota = None if cpus is None else round(cpus * PERIOD_MICROSECONDS)
    if cgroup_version(root) == 2:
        settings = [("cpu.max", f"{'max' if quota is None else quota} {PERIOD_MICROSECONDS}")]
    else:
        # Remove an existing quota first: the kernel checks the new period against it.
        settings = [("cpu.cfs_quota_us", "-1"), ("cpu.cfs_period_us", str(PERIOD_MICROSECONDS))]
        if quota is not None:
            settings.append(("cpu.cfs_quota_us", str(quota)))
    if missing := [file for file, _ in settings if not (group / file).exists()]:
        if quota is None:
            return
        raise LabError(
            "This machine's kernel can't hold a region to a share of the processors: "
            f"{group / missing[0]} is not there.",
            "Give --cpus 0.",
        )
    try:
        for file, text in settings:
            (group / file).write_text(text)
    except OSError as error:
        raise LabError(
            f"{group} could not be held to {cpus} processors ({error.strerror}).",
            "Give --cpus 0, or more than a pod in it is limited to.",
        ) from error


def adopt_processes(name: str, pids: Sequence[int], root: Path = ROOT) -> None:
    """Moves a region's own processes into its cgroup, so that the CPU limit covers them too.

    Raises:
        LabError: the kernel refuses.
    """
    parents = [_cpu_cgroup(name, root)]
    if cgroup_version(root) == 1 and (root / "cpuacct").is_dir():
        parents.append(root / "cpuacct" / name)  # the same directory on most machines
    for parent in parents:
        if not parent.is_dir():
            continue
        group = parent / PARTS
        group.mkdir(exist_ok=True)
        for pid in pids:
            try:
                (group / "cgroup.procs").write_text(str(pid))
            except ProcessLookupError:
                continue
            except OSError as error:
                raise LabError(
                    f"Process {pid} could not be put into {group} ({error.strerror}).",
                    "Give --cpus 0.",
                ) from error


@dataclass(frozen=True)
class CpuUsage:
    """A region's CPU usage since its cgroup was created.

    Attributes:
        seconds: CPU time of its pods and its own processes.
        periods: the number of CFS periods in which it ran under a limit.
        throttled: the number of periods in which it was throttled.
    """

    seconds: float
    periods: int
    throttled: int


def read_cpu_usage(name: str, root: Path = ROOT) -> CpuUsage | None:
    """Returns a region's CPU usage so far; None if it has no cgroup, or the kernel does not count."""
    group = _cpu_cgroup(name, root)
    try:
        counters = {
            key: int(value)
            for key, value in (
                line.split() for line in (group / "cpu.stat").read_text().splitlines()
            )
        }
        seconds = (
            counters["usage_usec"] / 1e6
            if cgroup_version(root) == 2
            else int((root / "cpuacct" / name / "cpuacct.usage").read_text()) / 1e9
        )
    except OSError, KeyError, ValueError:
        return None
    return CpuUsage(seconds, counters.get("nr_periods", 0), counters.get("nr_throttled", 0))


def _cpu_cgroup(name: str, root: Path) -> Path:
    """Returns the region's cgroup in the hierarchy of the cpu controller."""
    return root / name if cgroup_version(root) == 2 else root / "cpu" / name


def _enable_controllers(group: Path, wanted: Sequence[str]) -> None:
    """Switches a v2 group's controllers on for the groups below it."""
    file = group / "cgroup.subtree_control"
    present = file.read_text().split() if file.exists() else []
    missing = [item for item in wanted if item not in present]
    if not missing:
        return
    try:
        file.write_text(" ".join(f"+{item}" for item in missing))
    except OSError as error:
        raise LabError(
            f"The cgroup controllers {', '.join(missing)} could not be switched on in {group} "
            f"({error.strerror}), and pods need them.",
            "Inside a container, give it the host's cgroup namespace, or move its processes to a "
            "cgroup below the root first: a group that has processes can't hand out controllers.",
        ) from error


def member_pids(name: str, root: Path = ROOT) -> list[int]:
    """Returns the pids in the region's cgroup and its children."""
    pids: set[int] = set()
    for group in _existing_cgroups(name, root):
        for file in group.rglob("cgroup.procs"):
            pids.update(_read_pids(file))
    return sorted(pids)


def remove_cgroup(name: str, root: Path = ROOT, seconds: float = 10) -> None:
    """Kills the processes in the region's cgroup, and removes it."""
    limit = time.monotonic() + seconds
    while time.monotonic() < limit:
        pids = member_pids(name, root)
        if pids:
            kill_processes(pids)
        groups = _existing_cgroups(name, root)
        if not groups:
            return
        for group in groups:
            below = [item for item in group.rglob("*") if item.is_dir()]
            for item in (*sorted(below, key=lambda path: -len(path.parts)), group):
                try:
                    item.rmdir()
                except OSError:
                    time.sleep(0.02)


def _existing_cgroups(name: str, root: Path) -> Sequence[Path]:
    return [item / name for item in hierarchies(root) if (item / name).is_dir()]


def _read_pids(file: Path) -> list[int]:
    try:
        return [int(line) for line in file.read_text().split()]
    except OSError:
        return []
