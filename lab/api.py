"""The lab's Python API: starts and stops regions, and delays or cuts the network between them."""

from __future__ import annotations

import concurrent.futures
import contextlib
import json
import re
import shutil
from collections.abc import Generator, Sequence
from pathlib import Path
from typing import Any

from warren.lab import (
    COMMAND,
    cgroups,
    generic_archive,
    image_store,
    network,
    node_network,
    parts,
    pods,
    prerequisites,
)
from warren.lab.configuration import VOLUMES_SUFFIX, RegionPaths, merge_kubeconfigs
from warren.lab.errors import LabError
from warren.lab.identity import MAX_REGIONS, bridge_name, lab_identity
from warren.lab.images import DEFAULT_RABBITMQ
from warren.lab.kubernetes_release import check_series
from warren.lab.limits import check_limits
from warren.lab.monitoring import MONITORING
from warren.lab.parts import Progress
from warren.lab.private_files import write_private
from warren.lab.region import LabRegion
from warren.lab.restic import RESTIC
from warren.lab.state import LabState, load_state, lock_lab, save_state

DEFAULT_DIRECTORY = Path(".lab")


def _ignore_progress(_text: str) -> None:
    return


class Lab:
    """The lab whose state is kept in one directory.

    Args:
        directory: where the state is kept. The lab's identity is derived from this path.
    """

    def __init__(
        self, directory: Path = DEFAULT_DIRECTORY, progress: Progress | None = None
    ) -> None:
        self.directory = directory.resolve()
        self.progress = progress or _ignore_progress
        self.identity = lab_identity(self.directory)

    @property
    def kubeconfig(self) -> Path:
        """The path of the kubeconfig, which has a context `lab-<region>` for each region and no current
        one."""
        return self.directory / "kubeconfig"

    # -- up and down -----------------------------------------------------------------------

    def up(
        self,
        regions: Sequence[str],
        versions: Sequence[str] = (DEFAULT_RABBITMQ,),
        *,
        cpus: float | None = None,
        memory_volumes: int | None = None,
        nodes: int | None = None,
    ) -> bool:
        """Starts the regions that do not run. Idempotent.

        Args:
            regions: names of the regions; more may be added to a running lab.
            versions: RabbitMQ series whose images the regions get, and the names of other images.
            cpus: CPUs that each region may use from now on; 0 for no limit, None to keep the current one.
            memory_volumes: size in MiB of a tmpfs for each region's volumes, which only a new lab can set.
                With None, a new lab keeps volumes on disk.
            nodes: the number of nodes of each new region; one by default.

        Returns:
            Whether anything had to be done.

        Raises:
            LabError: what is missing or failed, and what to do.
        """
        unknown = [item for item in versions if item not in (*parts.SERIES, MONITORING, RESTIC.tag)]
        if unknown:
            raise LabError(
                f"There is no image of RabbitMQ {unknown[0]}.",
                f"Choose from {', '.join(parts.SERIES)}, or set {generic_archive.VARIABLE} to the path of "
                "that series' generic archive.",
            )
        for name in regions:
            if not re.fullmatch(r"[a-z]([a-z0-9-]{0,18}[a-z0-9])?", name):
                raise LabError(
                    f"'{name}' can't be the name of a region: it becomes a host name.",
                    "Use 1 to 20 lower-case letters, digits and dashes, a letter first.",
                )
        check_limits(cpus, memory_volumes, nodes)
        with lock_lab(self.directory):
            state = load_state(self.directory)
            if state is not None and nodes is not None:
                for name in set(regions) & set(state.regions):
                    self.region(name, state).check_node_count(nodes)
            limited = state is not None and self._apply_limits(state, cpus, memory_volumes)
            if state is not None and self._is_up(state, regions, versions):
                return limited
            for name in regions:
                check_series(name, self._paths(name).disk)
            prerequisites.check_and_install_prerequisites(
                self.directory, parts.cache_root(), self.progress
            )
            state = state or self._new_state(cpus, memory_volumes)
            added = [item for item in regions if item not in state.regions]
            state.regions += added
            state.versions = sorted({*state.versions, *versions})
            if len(state.regions) > MAX_REGIONS:
                raise LabError(
                    f"A lab has at most {MAX_REGIONS} regions.", "Take some out, or 'down' first."
                )
            if nodes is not None and nodes > 1:
                for name in added:
                    self.region(name, state).declare_node_pool(nodes)
            save_state(self.directory, state)
            built = parts.build_parts(self.progress, state.versions)
            self._start_regions(state, [item for item in state.regions if item in regions], built)
            return True

    def _is_up(self, state: LabState, regions: Sequence[str], versions: Sequence[str]) -> bool:
        is_recorded = set(regions) <= set(state.regions) and set(versions) <= set(state.versions)
        return (
            is_recorded
            and self.kubeconfig.exists()
            and all(self.region(item, state).is_healthy() for item in regions)
        )

    def _apply_limits(
        self, state: LabState, cpus: float | None, memory_volumes: int | None
    ) -> bool:
        """Applies a new CPU limit to a running lab, and returns whether it changed."""
        if memory_volumes is not None and (memory_volumes or None) != state.memory_volumes:
            medium = f"{state.memory_volumes} MiB of memory" if state.memory_volumes else "disk"
            raise LabError(
                f"The lab's volumes are on {medium} already, and can't be moved.",
                f"Run '{COMMAND} down' first.",
            )
        if cpus is None or (cpus or None) == state.cpus:
            return False
        state.cpus = cpus or None
        for name in state.regions:
            self.region(name, state).set_cpu_limit(state.cpus)
        save_state(self.directory, state)
        return True

    def _new_state(self, cpus: float | None, memory_volumes: int | None) -> LabState:
        wan = network.claim_wan(self.identity)
        return LabState(
            self.identity, str(wan), cpus=cpus or None, memory_volumes=memory_volumes or None
        )

    def _start_regions(self, state: LabState, regions: Sequence[str], built: parts.Parts) -> None:
        places = [state.place(item) for item in regions]
        if places:
            network.make_bridge(self.identity, places[0].wan)
        starting = [self.region(item, state) for item in regions]
        images = None
        if any(region.is_new for region in starting):
            images = image_store.build_image_store(built.images, parts.cache_root(), self.progress)
        with concurrent.futures.ThreadPoolExecutor() as pool:
            starts = [
                pool.submit(region.start, built, self.progress, images) for region in starting
            ]
            for start in starts:
                start.result()
        self._write_kubeconfig(state)
        self._apply_impairments(state)

    def _write_kubeconfig(self, state: LabState) -> None:
        merged = merge_kubeconfigs(
            [
                self.region(item, state).kubeconfig()
                for item in state.regions
                if (self._paths(item).pki / "admin.crt").exists()
            ]
        )
        write_private(self.kubeconfig, json.dumps(merged, indent=1).encode())

    def down(self, *, keep_disks: bool = False) -> bool:
        """Stops and removes the whole lab, including what a killed run has left.

        Args:
            keep_disks: leave etcd, volumes and keys, so that `up` brings the same regions back.

        Returns:
            Whether there was anything.
        """
        with lock_lab(self.directory):
            try:
                state = load_state(self.directory)
            except LabError:
                state = None
            # Without the state, directories and namespaces tell which regions there were.
            regions = state.regions if state else self._find_leftover_regions()
            existed = bool(regions) or Path(f"/sys/class/net/{bridge_name(self.identity)}").exists()
            effective_state = state or LabState(self.identity, "10.200.0.0/24", list(regions))
            with concurrent.futures.ThreadPoolExecutor() as pool:
                list(
                    pool.map(
                        lambda item: self._stop_region(item, effective_state, keep_disks), regions
                    )
                )
            network.remove_bridge(self.identity)
            if not keep_disks:
                for name in ("kubeconfig", "lab.json"):
                    (self.directory / name).unlink(missing_ok=True)
                shutil.rmtree(self.directory / "regions", ignore_errors=True)
                shutil.rmtree(self._run_directory, ignore_errors=True)
            return existed

    def _stop_region(self, name: str, state: LabState, keep_disks: bool) -> None:
        region = self.region(name, state)
        region.kill()
        if not keep_disks:
            region.purge()
        self.progress(f"{name}: ended")

    def _find_leftover_regions(self) -> list[str]:
        prefix = f"warren-{self.identity}-"
        disks = self.directory / "regions"
        names = {item.name for item in disks.iterdir()} if disks.is_dir() else set[str]()
        namespaces = Path("/run/netns")
        if namespaces.is_dir():
            names |= {
                item.name.removeprefix(prefix).partition(".")[0]
                for item in namespaces.iterdir()
                if item.name.startswith(prefix)
            }
        names |= {
            item.name.removesuffix(VOLUMES_SUFFIX)
            for item in self._run_directory.glob(f"*{VOLUMES_SUFFIX}")
        }
        for hierarchy in cgroups.hierarchies():
            names |= {item.name.removeprefix(prefix) for item in hierarchy.glob(f"{prefix}*")}
        return sorted(names)

    # -- one region ------------------------------------------------------------------------

    @property
    def _run_directory(self) -> Path:
        return Path("/run") / f"warren-{self.identity}"

    def _paths(self, region: str) -> RegionPaths:
        return RegionPaths(self.directory / "regions" / region, self._run_directory / region)

    def region(self, name: str, state: LabState | None = None) -> LabRegion:
        """Returns the region of this name.

        Raises:
            LabError: the lab has no such region.
        """
        effective_state = state or self.state()
        return LabRegion(
            effective_state.place(name),
            self._paths(name),
            effective_state.cpus,
            effective_state.memory_volumes,
        )

    def state(self) -> LabState:
        """Returns the lab's state.

        Raises:
            LabError: there is no lab.
        """
        state = load_state(self.directory)
        if state is None:
            raise LabError("The lab is not up.", f"Start it: {COMMAND} up.")
        return state

    def kill(self, region: str) -> None:
        """Ends a region at once, as when a data centre loses power. Its disks stay."""
        with lock_lab(self.directory):
            self.region(region).kill()

    def start(self, region: str) -> None:
        """Brings a killed region back on its disks, with the addresses that it had."""
        with lock_lab(self.directory):
            state = self.state()
            check_series(region, self._paths(region).disk)
            built = parts.build_parts(self.progress, state.versions)
            self._start_regions(state, [region], built)

    # -- the WAN ---------------------------------------------------------------------------

    def delay(self, a: str, b: str, round_trip_ms: float) -> None:
        """Sets the round trip time between two regions, in milliseconds."""
        if a == b:
            raise LabError(f"'{a}' is named twice.", "A delay is between two regions.")
        if not 0 <= round_trip_ms <= 10_000:
            raise LabError(
                f"{round_trip_ms} ms is no round trip time.", "Give 0 to 10000 milliseconds."
            )
        with self._edit_and_apply_wan() as state:
            for region in (a, b):
                state.place(region)  # raises for an unknown region
            state.round_trips["|".join(sorted((a, b)))] = round_trip_ms

    def lose(self, region: str, share: float) -> None:
        """Drops a share (0 to 1) of all packets of a region."""
        with self._edit_and_apply_wan() as state:
            state.place(region)
            state.loss[region] = share

    def cut(self, region: str) -> None:
        """Makes all packets of a region vanish, in both directions. Nothing is refused."""
        with self._edit_and_apply_wan() as state:
            state.place(region)
            state.cut = sorted({*state.cut, region})

    def heal(self, region: str) -> None:
        """Ends the cut of a region, and those of its nodes and pods."""
        with self._edit_and_apply_wan() as state:
            cgroup = state.place(region).namespace_name
            state.cut = [item for item in state.cut if item != region]
        for pod in pods.list_cut_pods(cgroup):
            pods.heal_pod(cgroup, pod)
        for node in self.region(region).list_nodes():
            node_network.heal_node(node.addresses)

    def cut_pod(self, region: str, pod: str) -> None:
        """Makes all packets of one pod vanish. No socket is closed."""
        pods.cut_pod(self.state().place(region).namespace_name, pod)

    def heal_pod(self, region: str, pod: str) -> None:
        pods.heal_pod(self.state().place(region).namespace_name, pod)

    @contextlib.contextmanager
    def _edit_and_apply_wan(self) -> Generator[LabState]:
        with lock_lab(self.directory):
            state = self.state()
            yield state
            self._apply_impairments(state)
            save_state(self.directory, state)

    def _apply_impairments(self, state: LabState) -> None:
        places = {item: state.place(item) for item in state.regions}
        for name in state.regions:
            region = self.region(name, state)
            if not region.host_processes.is_alive("cable"):
                continue
            trips: dict[str, float] = {}
            for pair, milliseconds in state.round_trips.items():
                ends = pair.split("|")
                if name in ends:
                    trips[ends[1] if ends[0] == name else ends[0]] = milliseconds
            network.apply_impairment(
                region.paths.cable_socket,
                network.Impairment(trips, state.loss.get(name, 0.0), name in state.cut),
                places,
            )

    # -- status ----------------------------------------------------------------------------

    def status(self) -> dict[str, Any]:
        """Returns the health and addresses of each region, and the impairments of the WAN."""
        state = load_state(self.directory)
        if state is None:
            return {"up": False, "regions": {}}
        regions = {
            name: self.region(name, state).read_status() | {"cut": name in state.cut}
            for name in state.regions
        }
        return {
            "up": all(item["healthy"] for item in regions.values()),
            "kubeconfig": str(self.kubeconfig),
            "network": state.wan,
            "round_trips_ms": state.round_trips,
            "cpus": state.cpus,
            "memory_volumes": state.memory_volumes,
            "regions": regions,
        }
