"""One region: a whole Kubernetes control plane in a network namespace.

By default that namespace is also the region's one node. A region with a node pool has its nodes apart.
"""

from __future__ import annotations

import json
import shutil
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from warren.lab import (
    COMMAND,
    cgroups,
    configuration,
    kubernetes_release,
    leftovers,
    network,
    node_network,
    pods,
    tmpfs,
)
from warren.lab.apiserver import ApiServer
from warren.lab.configuration import RegionPaths
from warren.lab.errors import LabError
from warren.lab.identity import MAX_NODE_NUMBER, RegionAddresses, read_cluster_domain
from warren.lab.machine import NODE, Machine
from warren.lab.node import LabNode
from warren.lab.objects import base_objects
from warren.lab.parts import Parts, Progress
from warren.lab.private_files import write_private
from warren.lab.processes import Processes

CONTROL_PLANE = ("etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler")
CLOUD = ("balancer", "provisioner")

ZONES = "abc"
HEALTH_CHECK_SECONDS = 10
"""Two checks in a row change a node's health, so the load balancer follows after 10 to 20 s."""

_USERS = {
    "admin": ("admin", "system:masters"),
    "kube-scheduler": ("system:kube-scheduler", None),
    "kube-proxy": ("system:kube-proxy", None),
}


class LabRegion(Machine):
    """A region of the lab on this machine.

    Args:
        cpus: the CPUs that it may use; None for no limit.
        memory_volumes: MiB of memory that its volumes are kept in; None for the disk.
    """

    def __init__(
        self,
        place: RegionAddresses,
        paths: RegionPaths,
        cpus: float | None = None,
        memory_volumes: int | None = None,
    ) -> None:
        super().__init__(place, paths)
        self._cpus, self._memory_volumes = cpus, memory_volumes
        # The cable works on the host's side of the namespace.
        self.host_processes = Processes(paths.disk / "pids-outside", paths.disk / "logs")

    # -- the node pool ---------------------------------------------------------------------

    @property
    def has_node_pool(self) -> bool:
        return (self.paths.disk / "nodes.json").exists()

    def _read_zones(self) -> list[str | None]:
        """Returns the zone of each node that the region has had, and None for one that is removed."""
        return (
            json.loads((self.paths.disk / "nodes.json").read_text()) if self.has_node_pool else []
        )

    def _write_zones(self, zones: list[str | None]) -> None:
        self.paths.disk.mkdir(parents=True, exist_ok=True)
        new = self.paths.disk / "nodes.new"
        new.write_text(json.dumps(zones))
        new.replace(self.paths.disk / "nodes.json")

    def list_nodes(self) -> list[LabNode]:
        """Returns the nodes of the node pool; none if the region is its own one node."""
        return [
            LabNode(self.place, self.paths, number, zone)
            for number, zone in enumerate(self._read_zones(), 1)
            if zone is not None
        ]

    def declare_node_pool(self, count: int) -> None:
        """Gives a new region this many nodes, in the zones in turn. `start` starts them."""
        self._write_zones([ZONES[number % len(ZONES)] for number in range(count)])

    def check_node_count(self, wanted: int) -> None:
        """Raises a `LabError` if the region has another number of nodes."""
        if (count := len(self.list_nodes()) or 1) != wanted:
            raise LabError(
                f"The region {self.place.region} exists, and its number of nodes is {count}.",
                f"Run '{COMMAND} down' first, or leave --nodes out.",
            )

    def declare_node(self, zone: str) -> LabNode:
        """Adds a node to the pool, and returns it without starting it.

        Raises:
            LabError: the region has used up its addresses.
        """
        zones = self._read_zones()
        if len(zones) >= MAX_NODE_NUMBER:
            raise LabError(
                f"{self.place.region} has had {len(zones)} nodes, and has no address for another.",
                f"Run '{COMMAND} down' and then 'up'.",
            )
        self._write_zones([*zones, zone])
        return self.list_nodes()[-1]

    def forget_node(self, node: LabNode) -> None:
        zones = self._read_zones()
        zones[node.addresses.number - 1] = None
        self._write_zones(zones)

    def _list_live_nodes(self) -> list[LabNode]:
        return [node for node in self.list_nodes() if not node.is_killed]

    # -- starting --------------------------------------------------------------------------

    @property
    def is_new(self) -> bool:
        """Whether one of its nodes has no image store yet."""
        if self.has_node_pool:
            return any(node.is_new for node in self.list_nodes())
        return super().is_new

    def start(self, parts: Parts, progress: Progress, images: Path | None = None) -> None:
        """Starts whatever is not running, on the existing disks. Idempotent.

        Args:
            images: the image store to link into a new region; without one, the region imports the images.
        """
        place, paths = self.place, self.paths
        for directory in (paths.disk, paths.volumes, paths.disk / "etcd"):
            directory.mkdir(parents=True, exist_ok=True)
        # etcd refuses a data directory that others may read.
        (paths.disk / "etcd").chmod(0o700)
        kubernetes_release.record_series(paths.disk)
        for directory in (paths.run, paths.run / "cni"):
            directory.mkdir(parents=True, exist_ok=True)
        network.make_bridge(place.lab, place.wan)
        network.make_namespace(place)
        network.connect_region(place, self.host_processes, parts.binary, paths.cable_socket)
        cgroups.create_cgroup(place.namespace_name)
        if self._memory_volumes is not None:
            tmpfs.mount(paths.memory_volumes, self._memory_volumes)
        self._write_configuration()
        self._start_api_server(parts)
        began = None if self.processes.is_alive("kubelet") else time.time()
        if self.has_node_pool:
            self._start_control_plane(parts)
            self._start_node_pool(parts, progress, images)
        else:
            self._start_runtime(parts, progress, images)
            self._start_control_plane(parts)
            self._start_node(parts, progress)
        self._apply_base_objects()
        self._wait_until_ready(progress, began)
        self.set_cpu_limit(self._cpus)

    def set_cpu_limit(self, cpus: float | None) -> None:
        """Limits the whole region to `cpus`; None removes the limit."""
        if cpus is not None:
            groups = [machine.processes for machine in (self, *self.list_nodes())]
            pids = [group.pid(name) for group in groups for name in group.names()]
            cgroups.adopt_processes(
                self.place.namespace_name, [pid for pid in pids if pid is not None]
            )
        cgroups.set_cpu_limit(self.place.namespace_name, cpus)

    def _write_configuration(self) -> None:
        place, paths = self.place, self.paths
        self._write_node_configuration()
        # Only a region that starts makes keys, and the library for them takes long to import.
        from warren.lab.pki import CertificateAuthority

        authority = CertificateAuthority(paths.pki, place.namespace_name)
        authority.ensure_service_account_key()
        authority.issue(
            "apiserver",
            "kube-apiserver",
            names=[
                "localhost",
                "kubernetes",
                "kubernetes.default",
                "kubernetes.default.svc",
                f"kubernetes.default.svc.{read_cluster_domain()}",
            ],
            addresses=["127.0.0.1", place.node_ip, place.api_service_ip],
        )
        authority.issue(
            "kubelet",
            f"system:node:{place.region}",
            "system:nodes",
            names=[place.region],
            addresses=[place.node_ip],
        )
        for file, (name, group) in _USERS.items():
            authority.issue(file, name, group)
        for user in (*_USERS, "kubelet"):
            text = json.dumps(self.kubeconfig(user) | {"current-context": f"lab-{place.region}"})
            write_private(paths.pki / f"{user}.kubeconfig", text.encode())

    def kubeconfig(self, user: str = "admin") -> dict[str, Any]:
        """Returns a kubeconfig of this region, with context `lab-<region>`."""
        return configuration.read_kubeconfig(self.place, self.paths.pki, user)

    def _start_api_server(self, parts: Parts) -> None:
        paths = self.paths
        self.processes.start("etcd", ["etcd", *configuration.etcd_flags(paths)])
        self._start_part(parts, "kube-apiserver", configuration.apiserver_flags(self.place, paths))

    def _start_control_plane(self, parts: Parts) -> None:
        self._wait_for_part("kube-apiserver", self.api.is_ready, 90)
        self._start_part(
            parts, "kube-controller-manager", configuration.controller_manager_flags(self.paths)
        )
        self._start_part(parts, "kube-scheduler", configuration.scheduler_flags(self.paths))
        self._start_cloud(parts)

    def _start_cloud(self, parts: Parts) -> None:
        admin = f"--kubeconfig={self.paths.pki}/admin.kubeconfig"
        checks = [f"--check-interval={HEALTH_CHECK_SECONDS}s"] if self.has_node_pool else []
        self._start_part(
            parts, "balancer", [admin, f"--pool={self.place.pool}", "--device=wan0", *checks]
        )
        self._start_part(parts, "provisioner", [admin, f"--root={self.volumes}"])

    def _start_node_pool(self, parts: Parts, progress: Progress, images: Path | None) -> None:
        node_network.make_router(self.place)
        nodes = [node for node in self._list_live_nodes() if not node.is_cut]
        with ThreadPoolExecutor() as pool:
            for start in [pool.submit(node.start, parts, progress, images) for node in nodes]:
                start.result()

    @property
    def volumes(self) -> Path:
        """The directory that has a directory for each persistent volume."""
        return self.paths.volumes if self._memory_volumes is None else self.paths.memory_volumes

    def _apply_base_objects(self) -> None:
        """Applies the lab's own objects, with retries while the API server is slow."""
        self._wait_for_part(
            "kube-apiserver",
            lambda: self.api.apply(base_objects(self.place, has_node_pool=self.has_node_pool)),
            120,
            description="the API server to take the lab's objects",
        )

    def _wait_until_ready(self, progress: Progress, began: float | None) -> None:
        """Waits until the node and the cluster DNS work.

        Args:
            began: when the region's own kubelet was started, in Unix time; None when it ran already.
        """
        if not self.has_node_pool:
            self._wait_for_node(self.api, progress, began)

        def is_dns_ready() -> bool:
            return any(
                network.can_resolve(
                    machine.place.namespace_name,
                    self.place.dns_ip,
                    f"kubernetes.default.svc.{read_cluster_domain()}",
                )
                for machine in self._list_live_nodes() or [self]
            )

        part = "kube-controller-manager" if self.has_node_pool else "kubelet"
        self._wait_for_part(part, is_dns_ready, 120, description="the cluster DNS to be ready")
        progress(f"{self.place.region}: cluster DNS ready")
        self._check_parts(self._parts)

    # -- status ----------------------------------------------------------------------------

    @property
    def _parts(self) -> tuple[str, ...]:
        return (*CONTROL_PLANE, *CLOUD, *(() if self.has_node_pool else NODE))

    def is_healthy(self) -> bool:
        """Returns whether every process of the region runs, except those of nodes that were killed."""
        return (
            all(self.processes.is_alive(name) for name in self._parts)
            and self.host_processes.is_alive("cable")
            and all(node.is_healthy() for node in self._list_live_nodes())
        )

    def read_status(self) -> dict[str, Any]:
        """Returns the region's health and addresses, and those of its nodes."""
        place, has_cable = self.place, self.host_processes.is_alive("cable")
        return {
            "healthy": self.is_healthy(),
            "cut_pods": pods.list_cut_pods(place.namespace_name),
            "nodes": {
                node.name: {
                    "zone": node.place.zone,
                    "healthy": node.is_healthy(),
                    "cut": node.is_cut,
                }
                for node in self.list_nodes()
            },
            "context": f"lab-{place.region}",
            "address": place.node_ip,
            "pool": place.pool,
            "down": [name for name in self.processes.names() if not self.processes.is_alive(name)],
            "cable": network.cable_report(self.paths.cable_socket) if has_cable else None,
        }

    @property
    def api(self) -> ApiServer:
        return ApiServer(self.place.namespace_name, self.place.node_ip, self.paths.pki)

    # -- ending ----------------------------------------------------------------------------

    def kill(self) -> None:
        """Kills every process at once, as in a power failure. The disks stay."""
        with ThreadPoolExecutor() as pool:
            list(pool.map(LabNode.halt, self.list_nodes()))
        self._kill_processes()
        network.disconnect_region(self.place, self.host_processes, self.paths.cable_socket)
        network.remove_namespace(self.place)

    def purge(self) -> None:
        """Deletes the region's disks. The region must not be running."""
        leftovers.remove_log_links(self.paths.disk)
        tmpfs.unmount(self.paths.memory_volumes)
        shutil.rmtree(self.paths.disk, ignore_errors=True)
