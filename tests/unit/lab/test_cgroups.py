"""A region's group of processes, and how the kernel holds it to its share of the processors."""

import errno
import ipaddress
from pathlib import Path

import pytest

from warren.lab import cgroups
from warren.lab.errors import LabError
from warren.lab.identity import RegionAddresses

GROUP = "warren-x-east"


def _v2(root):
    """A made-up machine with cgroup v2, and the region's group."""
    (root / GROUP).mkdir()
    (root / "cgroup.controllers").write_text("cpu memory")
    (root / GROUP / "cpu.max").write_text("max 100000")
    return root / GROUP


def _v1(root):
    """The same with cgroup v1."""
    (root / "cpuacct" / GROUP).mkdir(parents=True)
    (root / "cpu" / GROUP).mkdir(parents=True)
    (root / "cpu" / GROUP / "cpu.cfs_quota_us").write_text("-1")
    (root / "cpu" / GROUP / "cpu.cfs_period_us").write_text("100000")
    return root / "cpu" / GROUP


BOTH = pytest.mark.parametrize("make", [_v1, _v2])


def refusing(monkeypatch, error):
    """A kernel that takes nothing, and what it was told."""
    told = []

    def refuses(_path, text):
        told.append(text)
        raise error

    monkeypatch.setattr(Path, "write_text", refuses)
    return told


def test_region_key_is_its_cgroup_name() -> None:
    assert (
        RegionAddresses("east", 0, "x", ipaddress.IPv4Network("10.200.0.0/24")).namespace_name
        == GROUP
    )


def test_cgroup_v1_and_v2_are_distinguished(tmp_path: Path) -> None:
    (tmp_path / "unified").mkdir()
    assert cgroups.cgroup_version(tmp_path) == 1, "a hybrid one"
    (tmp_path / "cgroup.controllers").write_text("cpu memory pids")
    assert cgroups.cgroup_version(tmp_path) == 2
    assert cgroups.hierarchies(tmp_path) == [tmp_path]


def test_v2_cgroup_enables_the_available_controllers(tmp_path: Path) -> None:
    (tmp_path / "cgroup.controllers").write_text("cpu memory pids misc")
    switched = tmp_path / "cgroup.subtree_control"
    switched.write_text("cpu memory pids")
    switched.chmod(0o444)  # what is on is left alone
    cgroups.create_cgroup(GROUP, tmp_path)
    assert switched.read_text() == "cpu memory pids"
    assert (tmp_path / GROUP / "cgroup.subtree_control").read_text() == "+cpu +memory +pids"


def test_refused_v2_controllers_are_reported(tmp_path, monkeypatch):
    (tmp_path / "cgroup.controllers").write_text("cpu memory")
    refusing(monkeypatch, OSError(errno.EBUSY, "Device or resource busy"))
    with pytest.raises(LabError, match=r"controllers cpu, memory could not be switched on"):
        cgroups.create_cgroup("g", tmp_path)


def test_a_v1_cpuset_is_not_left_empty(tmp_path: Path) -> None:
    (tmp_path / "cpuset").mkdir()
    for file, text in (("cpuset.cpus", "0-1"), ("cpuset.mems", "0")):
        (tmp_path / "cpuset" / file).write_text(text)
    cgroups.create_cgroup("g", tmp_path)
    assert (tmp_path / "cpuset" / "g" / "cpuset.cpus").read_text() == "0-1"


def test_members_of_a_region_are_those_of_its_groups_in_every_hierarchy(tmp_path: Path) -> None:
    for group, pid in (
        ("memory/warren-x-east/kubepods/pod1", 11),
        ("pids/warren-x-east/kubepods/pod1", 12),
        ("memory/warren-x-west", 13),
        ("memory", 1),
        ("pids", 1),
    ):
        (tmp_path / group).mkdir(parents=True, exist_ok=True)
        (tmp_path / group / "cgroup.procs").write_text(f"{pid}\n")
    assert cgroups.member_pids(GROUP, tmp_path) == [11, 12]


@pytest.mark.parametrize(
    ("make", "cpus", "bound", "free"),
    [
        (_v2, 0.8, {"cpu.max": "8000 10000"}, {"cpu.max": "max 10000"}),
        (_v2, 2, {"cpu.max": "20000 10000"}, {"cpu.max": "max 10000"}),
        (_v1, 0.8, {"cpu.cfs_quota_us": "8000"}, {"cpu.cfs_quota_us": "-1"}),
    ],
)
def test_cpu_limit_is_written_and_removed(tmp_path, make, cpus, bound, free):
    group = make(tmp_path)
    for share, files in ((cpus, bound), (None, free)):
        cgroups.set_cpu_limit(GROUP, share, tmp_path)
        assert {name: (group / name).read_text() for name in files} == files


def test_quota_is_cleared_before_the_period_changes(tmp_path, monkeypatch):
    """100 ms of 100 ms, with a period of 10 ms, would be ten processors, and the parent may not have them."""
    _v1(tmp_path)
    written = []
    monkeypatch.setattr(Path, "write_text", lambda path, text: written.append((path.name, text)))
    cgroups.set_cpu_limit(GROUP, 0.5, tmp_path)
    quota = "cpu.cfs_quota_us"
    assert written == [(quota, "-1"), ("cpu.cfs_period_us", "10000"), (quota, "5000")]


@pytest.mark.parametrize(("make", "file"), [(_v1, "cpu.cfs_quota_us"), (_v2, "cpu.max")])
def test_cpu_limit_without_kernel_support_is_refused(tmp_path, make, file):
    (make(tmp_path) / file).unlink()
    cgroups.set_cpu_limit(GROUP, None, tmp_path)
    with pytest.raises(LabError, match=rf"{file} is not there\. Give --cpus 0"):
        cgroups.set_cpu_limit(GROUP, 0.8, tmp_path)


def test_cpu_limit_rejected_by_the_kernel_is_reported(tmp_path, monkeypatch):
    _v2(tmp_path)
    refusing(monkeypatch, OSError(errno.EINVAL, "Invalid argument"))
    with pytest.raises(LabError, match=r"held to 0\.8 processors \(Invalid argument\)"):
        cgroups.set_cpu_limit(GROUP, 0.8, tmp_path)


@BOTH
def test_stopped_region_is_skipped(tmp_path, make):
    make(tmp_path)
    cgroups.set_cpu_limit("warren-x-west", 0.8, tmp_path)
    cgroups.adopt_processes("warren-x-west", [1], tmp_path)
    assert not list(tmp_path.rglob("warren-x-west"))


@BOTH
def test_region_processes_join_the_regions_cgroup(tmp_path, make):
    """Below the region's group: on v2 one with groups below it can have no processes itself."""
    group = make(tmp_path)
    cgroups.adopt_processes(GROUP, [41], tmp_path)
    for each in (group, tmp_path / "cpuacct" / GROUP) if make is _v1 else (group,):
        assert (each / "parts" / "cgroup.procs").read_text() == "41"
        assert not (each / "cgroup.procs").exists()
    assert cgroups.member_pids(GROUP, tmp_path) == [41], "and ended with them"


def test_exited_process_is_skipped(tmp_path, monkeypatch):
    _v2(tmp_path)
    told = refusing(monkeypatch, ProcessLookupError())
    cgroups.adopt_processes(GROUP, [41, 42], tmp_path)
    assert told == ["41", "42"]


@pytest.mark.parametrize(
    ("make", "told"),
    [(_v1, "throttled_time 1500000000"), (_v2, "throttled_usec 1500000\nusage_usec 2500000")],
)
def test_cpu_usage_and_throttling_are_read(tmp_path, make, told):
    (make(tmp_path) / "cpu.stat").write_text(f"nr_periods 333\nnr_throttled 243\n{told}\n")
    if make is _v1:
        (tmp_path / "cpuacct" / GROUP / "cpuacct.usage").write_text("2500000000\n")
    wanted = cgroups.CpuUsage(seconds=2.5, periods=333, throttled=243)
    assert cgroups.read_cpu_usage(GROUP, tmp_path) == wanted
    assert cgroups.read_cpu_usage("warren-x-west", tmp_path) is None
