"""One region: a whole Kubernetes control plane and its one node, in a network namespace."""

from __future__ import annotations

import base64
import datetime
import json
import shutil
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from warren.lab import (
    cgroups,
    configuration,
    device_plugins,
    image_store,
    kubernetes_release,
    leftovers,
    locks,
    network,
    tmpfs,
)
from warren.lab.apiserver import ApiServer
from warren.lab.configuration import RegionPaths
from warren.lab.errors import LabError, wait_for
from warren.lab.identity import RegionAddresses, read_cluster_domain
from warren.lab.objects import base_objects
from warren.lab.parts import Parts, Progress
from warren.lab.prerequisites import cni_directory
from warren.lab.private_files import write_private
from warren.lab.processes import Processes, kill_processes, pids_with_argument

CONTROL_PLANE = ("etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler")
NODE = ("containerd", "kubelet", "kube-proxy", "firewall", "balancer", "provisioner")

_USERS = {
    "admin": ("admin", "system:masters"),
    "kube-scheduler": ("system:kube-scheduler", None),
    "kube-proxy": ("system:kube-proxy", None),
}


class LabRegion:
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
        self.place = place
        self.paths = paths
        self._cpus, self._memory_volumes = cpus, memory_volumes
        base = paths.disk
        self.processes = Processes(base / "pids", base / "logs", place.namespace_name)
        # The cable works on the host's side of the namespace.
        self.host_processes = Processes(base / "pids-outside", base / "logs")

    # -- starting --------------------------------------------------------------------------

    @property
    def is_new(self) -> bool:
        """Whether it has no image store yet."""
        return not self.paths.images.exists()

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
        if images is not None and self.is_new:
            for name, archive in parts.images.items():
                self._image_marker_path(name).write_text(str(archive))
            image_store.link_image_store(images, paths.images)
        self._start_runtime(parts)
        self._import_images(parts, progress)
        self._start_control_plane(parts)
        began = None if self.processes.is_alive("kubelet") else time.time()
        self._start_node(parts)
        self._start_kubelet(parts, progress)
        self._apply_base_objects()
        self._wait_until_ready(progress, began)
        self.set_cpu_limit(self._cpus)

    def set_cpu_limit(self, cpus: float | None) -> None:
        """Limits the whole region to `cpus`; None removes the limit."""
        if cpus is not None:
            pids = [self.processes.pid(name) for name in self.processes.names()]
            cgroups.adopt_processes(
                self.place.namespace_name, [pid for pid in pids if pid is not None]
            )
        cgroups.set_cpu_limit(self.place.namespace_name, cpus)

    def _write_configuration(self) -> None:
        place, paths = self.place, self.paths
        plugins = cni_directory()
        if plugins is None:
            raise LabError("The CNI plugins are gone.", "Install containernetworking-plugins.")
        (paths.run / "containerd.toml").write_text(configuration.containerd_config(paths, plugins))
        (paths.run / "cni" / "10-lab.conflist").write_text(configuration.cni_config(place, paths))
        (paths.run / "kubelet.json").write_text(configuration.kubelet_config(place, paths))
        if paths.kubelet.parent == paths.run and not paths.kubelet.is_symlink():
            (paths.disk / "kubelet").mkdir(exist_ok=True)
            paths.kubelet.symlink_to(paths.disk / "kubelet")
        # Nothing answers there: a pod that asks for a name outside gets an error at once.
        (paths.run / "resolv.conf").write_text(f"nameserver {place.node_ip}\n")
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

        def data(file: str) -> str:
            return base64.b64encode((self.paths.pki / file).read_bytes()).decode()

        credentials = {
            "client-certificate-data": data(f"{user}.crt"),
            "client-key-data": data(f"{user}.key"),
        }
        return configuration.build_kubeconfig(
            f"lab-{self.place.region}",
            f"https://{self.place.node_ip}:6443",
            credentials,
            data("ca.crt"),
        )

    def _start_runtime(self, parts: Parts) -> None:
        paths = self.paths
        self.processes.start(
            "containerd", ["containerd", "--config", f"{paths.run}/containerd.toml"]
        )
        self.processes.start("etcd", ["etcd", *configuration.etcd_flags(paths)])
        self._start_part(parts, "kube-apiserver", configuration.apiserver_flags(self.place, paths))
        self._wait_for_part("containerd", lambda: self._run_ctr("version") is not None, 30)

    def _import_images(self, parts: Parts, progress: Progress) -> None:
        """Gives containerd the images that it lacks or has of an older build."""
        present = self._run_ctr("images", "list", "-q") or ""
        for name, archive in parts.images.items():
            # The archive's path has a hash of its content: an image of an older build is replaced.
            marker = self._image_marker_path(name)
            if name in present.split() and marker.exists() and marker.read_text() == str(archive):
                continue
            progress(f"{self.place.region}: importing image {name}")
            if self._run_ctr("images", "import", str(archive)) is None:
                raise LabError(
                    f"containerd of region {self.place.region} did not take the image {name} "
                    f"from {archive}.",
                    f"Remove {archive.parent} and run it again: it is built anew then.",
                )
            marker.write_text(str(archive))

    def _image_marker_path(self, image: str) -> Path:
        return self.paths.disk / f"image-{image.replace('/', '_')}"

    def _start_part(self, parts: Parts, name: str, flags: list[str]) -> None:
        if name in kubernetes_release.PROGRAMS:
            self.processes.start(name, [str(parts.kubernetes / name), *flags])
        else:
            self.processes.start(name, [str(parts.binary), name, *flags])

    def _start_control_plane(self, parts: Parts) -> None:
        self._wait_for_part("kube-apiserver", self.api.is_ready, 90)
        self._start_part(
            parts, "kube-controller-manager", configuration.controller_manager_flags(self.paths)
        )
        self._start_part(parts, "kube-scheduler", configuration.scheduler_flags(self.paths))

    def _start_node(self, parts: Parts) -> None:
        place, paths, pki = self.place, self.paths, self.paths.pki
        self._start_part(parts, "kube-proxy", configuration.proxy_flags(place, paths))
        self._start_part(parts, "firewall", [f"--kubeconfig={pki}/admin.kubeconfig"])
        self._start_part(
            parts,
            "balancer",
            [
                f"--kubeconfig={pki}/admin.kubeconfig",
                f"--pool={place.pool}",
                "--device=wan0",
            ],
        )
        self._start_part(
            parts,
            "provisioner",
            [f"--kubeconfig={pki}/admin.kubeconfig", f"--root={self._volumes}"],
        )

    def _start_kubelet(self, parts: Parts, progress: Progress) -> None:
        with locks.hold_lock(
            device_plugins.LOCK, progress, "the kubelet of another region to start"
        ):
            self._start_part(parts, "kubelet", configuration.kubelet_flags(self.place, self.paths))
            self._wait_for_part(
                "kubelet",
                lambda: device_plugins.has_bound_socket(self.processes.pid("kubelet")),
                90,
                description="the kubelet to bind its socket for device plugins",
            )

    @property
    def _volumes(self) -> Path:
        return self.paths.volumes if self._memory_volumes is None else self.paths.memory_volumes

    def _apply_base_objects(self) -> None:
        """Applies the lab's own objects, with retries while the API server is slow."""
        self._wait_for_part(
            "kube-apiserver",
            lambda: self.api.apply(base_objects(self.place)),
            120,
            description="the API server to take the lab's objects",
        )

    def _wait_until_ready(self, progress: Progress, began: float | None) -> None:
        """Waits until the node and the cluster DNS work.

        A restarted region's API still has the status from before it was killed, so only a heartbeat after
        `began` counts.

        Args:
            began: when the kubelet was started, in Unix time; None when it ran already.
        """
        region = self.place.region

        def is_node_ready() -> bool:
            node = self.api.get(f"/api/v1/nodes/{region}") or {}
            conditions = node.get("status", {}).get("conditions", [])
            ready = next((item for item in conditions if item["type"] == "Ready"), {})
            if ready.get("status") != "True":
                return False
            heartbeat = datetime.datetime.fromisoformat(ready["lastHeartbeatTime"]).timestamp()
            return began is None or heartbeat >= int(began)  # heartbeats have whole seconds

        def is_dns_ready() -> bool:
            return network.can_resolve(
                self.place.namespace_name,
                self.place.dns_ip,
                f"kubernetes.default.svc.{read_cluster_domain()}",
            )

        self._wait_for_part("kubelet", is_node_ready, 90, description="the node to be Ready")
        progress(f"{region}: node ready")
        self._wait_for_part("kubelet", is_dns_ready, 120, description="the cluster DNS to be ready")
        progress(f"{region}: cluster DNS ready")
        for name in (*CONTROL_PLANE, *NODE):
            # Fail now, with its log, if a process died right after its start.
            self._wait_for_part(name, lambda name=name: self.processes.is_alive(name), 2)

    def _wait_for_part(
        self,
        name: str,
        condition: Callable[[], bool],
        seconds: float,
        description: str | None = None,
    ) -> None:
        wait_for(
            f"region {self.place.region}: {description or name}",
            condition,
            seconds,
            log=self.processes.log_path(name),
            alive=lambda: self.processes.is_alive(name),
        )

    # -- status ----------------------------------------------------------------------------

    def is_healthy(self) -> bool:
        """Returns whether every process of the region runs."""
        return all(self.processes.is_alive(name) for name in (*CONTROL_PLANE, *NODE)) and (
            self.host_processes.is_alive("cable")
        )

    @property
    def api(self) -> ApiServer:
        return ApiServer(self.place.namespace_name, self.place.node_ip, self.paths.pki)

    def _run_ctr(self, *arguments: str) -> str | None:
        done = subprocess.run(
            image_store.ctr_command(self.paths.containerd_socket, *arguments),
            capture_output=True,
            text=True,
            check=False,
            timeout=600,
        )
        return done.stdout if done.returncode == 0 else None

    # -- ending ----------------------------------------------------------------------------

    def kill(self) -> None:
        """Kills every process at once, as in a power failure. The disks stay."""
        # The kubelet first, or it would restart the containers that are killed.
        for name in ("kubelet", *NODE, *CONTROL_PLANE):
            self.processes.stop(name, grace=0)
        for name in self.processes.names():
            self.processes.stop(name, grace=0)
        kill_processes(pids_with_argument(str(self.paths.containerd_socket)))
        cgroups.remove_cgroup(self.place.namespace_name)
        kill_processes(leftovers.pids_in_namespace(self.place.namespace_name))
        network.disconnect_region(self.place, self.host_processes, self.paths.cable_socket)
        leftovers.unmount_region(self.paths)
        leftovers.remove_container_files(self.paths)
        network.remove_namespace(self.place)
        shutil.rmtree(self.paths.run, ignore_errors=True)

    def purge(self) -> None:
        """Deletes the region's disks. The region must not be running."""
        leftovers.remove_log_links(self.paths.disk)
        tmpfs.unmount(self.paths.memory_volumes)
        shutil.rmtree(self.paths.disk, ignore_errors=True)
