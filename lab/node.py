"""One node of a region that has several: a machine in a zone, with its own address, kubelet and images."""

from __future__ import annotations

import json
import shutil
import time
from pathlib import Path

from warren.lab import cgroups, configuration, leftovers, node_network
from warren.lab.apiserver import ApiServer
from warren.lab.configuration import RegionPaths
from warren.lab.identity import NodeAddresses, RegionAddresses
from warren.lab.machine import NODE, Machine
from warren.lab.parts import Parts, Progress
from warren.lab.private_files import write_private


class LabNode(Machine):
    """A node that lives in a directory of its region's disk.

    Args:
        number: the node's number, which no other node of the region has had.
        zone: the letter of its zone.
    """

    def __init__(self, region: RegionAddresses, paths: RegionPaths, number: int, zone: str) -> None:
        self.addresses = NodeAddresses(
            region.region, region.index, region.lab, region.wan, number, zone
        )
        directory = f"node{number}"
        super().__init__(self.addresses, RegionPaths(paths.disk / directory, paths.run / directory))
        self._region, self._region_paths = region, paths

    @property
    def name(self) -> str:
        return self.place.node_name

    @property
    def is_killed(self) -> bool:
        """Whether it was killed by itself, and so stays down when its region starts."""
        return (self.paths.disk / "killed").exists()

    @property
    def is_cut(self) -> bool:
        return node_network.is_cut(self.addresses)

    def is_healthy(self) -> bool:
        """Returns whether every process of the node runs."""
        return all(self.processes.is_alive(name) for name in NODE)

    def start(self, parts: Parts, progress: Progress, images: Path | None = None) -> None:
        """Starts whatever is not running, and waits until the node is ready. Idempotent."""
        for directory in (self.paths.disk, self.paths.run / "cni"):
            directory.mkdir(parents=True, exist_ok=True)
        (self.paths.disk / "killed").unlink(missing_ok=True)
        node_network.connect_node(self._region, self.addresses)
        cgroups.create_cgroup(self.place.cgroup)
        self._write_node_configuration()
        self._write_credentials()
        self._start_runtime(parts, progress, images)
        began = None if self.processes.is_alive("kubelet") else time.time()
        self._start_node(parts, progress)
        region = self._region
        api = ApiServer(region.namespace_name, region.node_ip, self._region_paths.pki)
        self._wait_for_node(api, progress, began)
        self._check_parts(NODE)

    def _write_credentials(self) -> None:
        # The library for keys takes long to import.
        from warren.lab.pki import CertificateAuthority

        shared, own = self._region_paths.pki, self.paths.pki
        own.mkdir(exist_ok=True, mode=0o700)
        certificate, key = CertificateAuthority(shared, self._region.namespace_name).issue(
            self.name,
            f"system:node:{self.name}",
            "system:nodes",
            names=[self.name],
            addresses=[self.place.node_ip],
        )
        shutil.copy(certificate, own / "kubelet.crt")
        shutil.copy(key, own / "kubelet.key")
        for file in ("ca.crt", "admin.kubeconfig", "kube-proxy.kubeconfig"):
            shutil.copy(shared / file, own)
        kubeconfig = configuration.read_kubeconfig(self._region, own, "kubelet")
        current = {"current-context": f"lab-{self.place.region}"}
        write_private(own / "kubelet.kubeconfig", json.dumps(kubeconfig | current).encode())

    def halt(self) -> None:
        """Ends the node as a power failure does: no peer hears that a socket has closed."""
        node_network.disconnect_node(self._region, self.addresses)
        self._kill_processes()
        node_network.remove_namespace(self.addresses)

    def kill(self) -> None:
        """Halts the node until it is started by its name."""
        (self.paths.disk / "killed").touch()
        self.halt()

    def purge(self) -> None:
        """Halts the node, and deletes its own disk. Volumes belong to the zone, and stay."""
        self.halt()
        leftovers.remove_log_links(self.paths.disk)
        shutil.rmtree(self.paths.disk, ignore_errors=True)
