"""A lab that holds its regions to limits: a share of the processors, volumes in memory."""

import contextlib
import subprocess
from dataclasses import dataclass, field
from pathlib import Path

import pytest

from warren.lab import cgroups, image_store, leftovers, network, parts, prerequisites, tmpfs
from warren.lab.api import Lab
from warren.lab.configuration import RegionPaths
from warren.lab.errors import LabError
from warren.lab.images import DEFAULT_RABBITMQ
from warren.lab.region import LabRegion
from warren.lab.state import LabState, save_state

TABLE = """\
warren-lab /run/warren-x/east.volumes tmpfs rw,size=65536k 0 0
tmpfs /run/warren-x/west/containerd tmpfs rw 0 0
"""


def test_mount_is_matched_by_its_exact_path() -> None:
    names = ("east.volumes", "east", "west.volumes")
    found = [name for name in names if tmpfs.is_mounted(Path("/run/warren-x", name), TABLE)]
    assert found == ["east.volumes"]


def test_volumes_in_memory_stay_when_a_region_loses_power() -> None:
    paths = RegionPaths(Path("/state/regions/east"), Path("/run/warren-x/east"))
    assert str(paths.memory_volumes) in TABLE
    assert leftovers.region_mounts(TABLE, paths) == []


@dataclass
class Mounts:
    """A made-up `mount` and `umount`, and the table that they lead to."""

    points: list[str] = field(default_factory=list)
    commands: list[list[str]] = field(default_factory=list)
    refuses: str = ""

    def run(self, command, **_options):
        self.commands.append(command)
        if self.refuses:
            return subprocess.CompletedProcess(command, 32, "", self.refuses)
        if command[0] == "mount":
            self.points.append(command[-1])
        else:
            self.points.remove(command[-1])
        return subprocess.CompletedProcess(command, 0, "", "")

    def table(self) -> str:
        return "".join(f"warren-lab {point} tmpfs rw 0 0\n" for point in self.points)


@pytest.fixture
def mounts(monkeypatch: pytest.MonkeyPatch) -> Mounts:
    made = Mounts()
    monkeypatch.setattr(tmpfs.subprocess, "run", made.run)
    monkeypatch.setattr(tmpfs, "_read_mount_table", made.table)
    return made


def test_tmpfs_is_mounted_once_with_its_size_and_unmounted(tmp_path, mounts):
    point = tmp_path / "run" / "east.volumes"
    tmpfs.mount(point, 512)
    tmpfs.mount(point, 512)
    (command,) = mounts.commands
    assert command[:4] == ["mount", "-t", "tmpfs", "-o"]
    assert "size=512m" in command[4]
    assert point.is_dir()
    tmpfs.unmount(point)
    assert mounts.points == []
    assert not point.exists()
    tmpfs.unmount(point)
    assert len(mounts.commands) == 2, "what is not mounted was unmounted"


def test_refused_mount_is_reported_with_a_remedy(tmp_path: Path, mounts: Mounts) -> None:
    mounts.refuses = "mount: permission denied"
    with pytest.raises(LabError, match=r"permission denied\. Leave --memory-volumes out"):
        tmpfs.mount(tmp_path / "east.volumes", 512)


@dataclass
class Machine:
    """A lab of nothing: what it would have asked of the machine."""

    lab: Lab
    run: Path
    bounds: list[tuple[str, float | None]] = field(default_factory=list)
    adopted: list[tuple[str, list[int]]] = field(default_factory=list)
    provisioners: list[str] = field(default_factory=list)

    def key(self, region: str) -> str:
        return f"warren-{self.lab.identity}-{region}"

    def state(self, **more):
        save_state(self.lab.directory, LabState(self.lab.identity, "10.200.0.0/24", **more))


@pytest.fixture
def machine(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, mounts: Mounts) -> Machine:
    del mounts
    found = Machine(Lab(tmp_path / "lab"), tmp_path / "run")

    def nothing(*_arguments, **_options):
        return None

    def part(_region, _parts, name, flags):
        if name == "provisioner":
            found.provisioners.append(flags[-1])

    for name in ("make_bridge", "make_namespace", "connect_region", "remove_bridge"):
        monkeypatch.setattr(network, name, nothing)
    steps = "_write_configuration _start_runtime _start_api_server _apply_base_objects"
    for name in (*steps.split(), "_start_kubelet", "_wait_until_ready", "kill"):
        monkeypatch.setattr(LabRegion, name, nothing)
    monkeypatch.setattr(LabRegion, "_wait_for_part", nothing)
    for name in ("_write_kubeconfig", "_apply_impairments"):
        monkeypatch.setattr(Lab, name, nothing)
    monkeypatch.setattr(Lab, "_run_directory", found.run)
    monkeypatch.setattr(LabRegion, "_start_part", part)
    monkeypatch.setattr(LabRegion, "is_healthy", lambda _region: False)
    monkeypatch.setattr(prerequisites, "check_and_install_prerequisites", nothing)
    monkeypatch.setattr(network, "networks_in_use", list)
    monkeypatch.setattr(network, "CLAIM_LOCK", tmp_path / "claims")
    monkeypatch.setattr(
        parts, "build_parts", lambda *_arguments: parts.Parts(Path("lab"), Path(), {})
    )
    monkeypatch.setattr(image_store, "build_image_store", nothing)
    monkeypatch.setattr(cgroups, "hierarchies", list)
    monkeypatch.setattr(cgroups, "create_cgroup", nothing)
    monkeypatch.setattr(cgroups, "set_cpu_limit", lambda *bound: found.bounds.append(bound))
    monkeypatch.setattr(cgroups, "adopt_processes", lambda *adopted: found.adopted.append(adopted))
    return found


def test_cpu_limit_applies_to_new_and_restarted_regions(machine: Machine) -> None:
    machine.lab.up(["east"], cpus=0.8)
    assert machine.bounds == [(machine.key("east"), 0.8)]
    machine.lab.up(["west"])
    assert machine.bounds[1:] == [(machine.key("west"), 0.8)]
    assert [key for key, _ in machine.adopted] == [machine.key("east"), machine.key("west")]
    machine.lab.start("west")
    assert machine.bounds[2:] == [(machine.key("west"), 0.8)], "back from the dead, and free"


def test_lab_without_a_cpu_limit_adopts_no_process(machine: Machine) -> None:
    machine.lab.up(["east"])
    assert machine.adopted == []
    assert machine.bounds == [(machine.key("east"), None)]


def test_cpu_limit_can_be_changed_and_removed_while_regions_run(machine, monkeypatch):
    machine.state(regions=["east", "west"], cpus=0.8, versions=[DEFAULT_RABBITMQ])
    machine.lab.kubeconfig.touch()
    monkeypatch.setattr(LabRegion, "is_healthy", lambda _region: True)
    assert not machine.lab.up(["east", "west"])
    assert not machine.lab.up(["east", "west"], cpus=0.8)
    assert machine.bounds == []
    assert machine.lab.up(["east", "west"], cpus=0.5)
    assert machine.bounds == [(machine.key("east"), 0.5), (machine.key("west"), 0.5)]
    assert machine.lab.up(["east", "west"], cpus=0)
    assert machine.bounds[2:] == [(machine.key("east"), None), (machine.key("west"), None)]
    assert machine.lab.state().cpus is None


def test_failed_cpu_limit_is_not_saved(machine, monkeypatch):
    machine.state(regions=["east"])

    def refuses(*_arguments):
        raise LabError("No.", "Give --cpus 0.")

    monkeypatch.setattr(cgroups, "set_cpu_limit", refuses)
    with pytest.raises(LabError, match="No"):
        machine.lab.up(["east"], cpus=0.5)
    assert machine.lab.state().cpus is None


def test_memory_volumes_are_used_for_every_region(machine: Machine, mounts: Mounts) -> None:
    machine.lab.up(["east"], memory_volumes=512)
    assert mounts.points == [str(machine.run / "east.volumes")]
    machine.lab.up(["west"])
    assert machine.provisioners == [
        f"--root={machine.run}/{region}.volumes" for region in ("east", "west")
    ]


def test_volumes_are_on_disk_by_default(machine: Machine, mounts: Mounts) -> None:
    machine.lab.up(["east"], memory_volumes=0)
    assert mounts.commands == []
    assert machine.provisioners == [f"--root={machine.lab.directory}/regions/east/volumes"]


@pytest.mark.parametrize(
    ("was", "asked", "refused"),
    [
        (None, 512, "disk"),
        (512, 0, "512 MiB"),
        (512, 1024, "512 MiB"),
        (None, 0, ""),
        (512, 512, ""),
        (512, None, ""),
        (None, None, ""),
    ],
)
def test_changing_the_volume_medium_of_a_running_lab_is_refused(machine, was, asked, refused):
    machine.state(regions=["east"], memory_volumes=was)
    told = pytest.raises(LabError, match=rf"volumes are on {refused}.*python -m lab down")
    with told if refused else contextlib.nullcontext():
        assert machine.lab.up(["east"], memory_volumes=asked)


def test_down_unmounts_memory_volumes_unless_disks_are_kept(machine, mounts):
    machine.lab.up(["east", "west"], memory_volumes=512)
    machine.lab.down(keep_disks=True)
    assert len(mounts.points) == 2
    machine.lab.down()
    assert mounts.points == []
    assert not machine.run.exists()


def test_down_unmounts_memory_volumes_without_a_state_file(
    machine: Machine, mounts: Mounts
) -> None:
    tmpfs.mount(machine.run / "east.volumes", 512)
    assert machine.lab.down()
    assert mounts.points == []
    assert not machine.run.exists()


def test_status_shows_cpu_and_memory_limits(machine: Machine) -> None:
    machine.state(regions=[], cpus=0.8, memory_volumes=512)
    status = machine.lab.status()
    assert (status["cpus"], status["memory_volumes"]) == (0.8, 512)
