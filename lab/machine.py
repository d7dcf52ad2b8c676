"""What a region and each of its nodes have in common: processes in a network namespace, and a kubelet."""

from __future__ import annotations

import datetime
import shutil
import subprocess
from collections.abc import Callable
from pathlib import Path

from warren.lab import (
    cgroups,
    configuration,
    device_plugins,
    image_store,
    kubernetes_release,
    leftovers,
    locks,
)
from warren.lab.apiserver import ApiServer
from warren.lab.configuration import RegionPaths
from warren.lab.errors import LabError, wait_for
from warren.lab.identity import RegionAddresses
from warren.lab.parts import Parts, Progress
from warren.lab.prerequisites import cni_directory
from warren.lab.processes import Processes, kill_processes, pids_with_argument

NODE = ("containerd", "kubelet", "kube-proxy", "firewall")
"""The processes of a node."""


class Machine:
    """A network namespace with a disk, in which a node of Kubernetes can run."""

    def __init__(self, place: RegionAddresses, paths: RegionPaths) -> None:
        self.place = place
        self.paths = paths
        self.processes = Processes(paths.disk / "pids", paths.disk / "logs", place.namespace_name)

    @property
    def is_new(self) -> bool:
        """Whether it has no image store yet."""
        return not self.paths.images.exists()

    def _write_node_configuration(self) -> None:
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

    def _start_runtime(self, parts: Parts, progress: Progress, images: Path | None) -> None:
        """Starts containerd. A new machine gets the store `images`, or else imports the images."""
        if images is not None and self.is_new:
            for name, archive in parts.images.items():
                self._image_marker_path(name).write_text(str(archive))
            image_store.link_image_store(images, self.paths.images)
        self.processes.start(
            "containerd", ["containerd", "--config", f"{self.paths.run}/containerd.toml"]
        )
        self._wait_for_part("containerd", lambda: self._run_ctr("version") is not None, 30)
        self._import_images(parts, progress)

    def _import_images(self, parts: Parts, progress: Progress) -> None:
        """Gives containerd the images that it lacks or has of an older build."""
        present = self._run_ctr("images", "list", "-q") or ""
        for name, archive in parts.images.items():
            # The archive's path has a hash of its content: an image of an older build is replaced.
            marker = self._image_marker_path(name)
            if name in present.split() and marker.exists() and marker.read_text() == str(archive):
                continue
            progress(f"{self.place.node_name}: importing image {name}")
            if self._run_ctr("images", "import", str(archive)) is None:
                raise LabError(
                    f"containerd of {self.place.node_name} did not take the image {name} "
                    f"from {archive}.",
                    f"Remove {archive.parent} and run it again: it is built anew then.",
                )
            marker.write_text(str(archive))

    def _image_marker_path(self, image: str) -> Path:
        return self.paths.disk / f"image-{image.replace('/', '_')}"

    def _run_ctr(self, *arguments: str) -> str | None:
        done = subprocess.run(
            image_store.ctr_command(self.paths.containerd_socket, *arguments),
            capture_output=True,
            text=True,
            check=False,
            timeout=600,
        )
        return done.stdout if done.returncode == 0 else None

    def _start_part(self, parts: Parts, name: str, flags: list[str]) -> None:
        if name in kubernetes_release.PROGRAMS:
            self.processes.start(name, [str(parts.kubernetes / name), *flags])
        else:
            self.processes.start(name, [str(parts.binary), name, *flags])

    def _start_node(self, parts: Parts, progress: Progress) -> None:
        self._start_part(parts, "kube-proxy", configuration.proxy_flags(self.place, self.paths))
        self._start_part(parts, "firewall", [f"--kubeconfig={self.paths.pki}/admin.kubeconfig"])
        self._start_kubelet(parts, progress)

    def _start_kubelet(self, parts: Parts, progress: Progress) -> None:
        with locks.hold_lock(device_plugins.LOCK, progress, "another kubelet to start"):
            self._start_part(parts, "kubelet", configuration.kubelet_flags(self.place, self.paths))
            self._wait_for_part(
                "kubelet",
                lambda: device_plugins.has_bound_socket(self.processes.pid("kubelet")),
                90,
                description="the kubelet to bind its socket for device plugins",
            )

    def _wait_for_node(self, api: ApiServer, progress: Progress, began: float | None) -> None:
        """Waits until the node is ready.

        The API still has a restarted node's status from before it was killed, so only a heartbeat after
        `began` counts.

        Args:
            began: when the kubelet was started, in Unix time; None when it ran already.
        """

        def is_ready() -> bool:
            node = api.get(f"/api/v1/nodes/{self.place.node_name}") or {}
            conditions = node.get("status", {}).get("conditions", [])
            ready = next((item for item in conditions if item["type"] == "Ready"), {})
            if ready.get("status") != "True":
                return False
            heartbeat = datetime.datetime.fromisoformat(ready["lastHeartbeatTime"]).timestamp()
            return began is None or heartbeat >= int(began)  # heartbeats have whole seconds

        self._wait_for_part("kubelet", is_ready, 90, description="the node to be Ready")
        progress(f"{self.place.node_name}: node ready")

    def _check_parts(self, names: tuple[str, ...]) -> None:
        """Fails now, with its log, if a process died right after its start."""
        for name in names:
            self._wait_for_part(name, lambda name=name: self.processes.is_alive(name), 2)

    def _wait_for_part(
        self,
        name: str,
        condition: Callable[[], bool],
        seconds: float,
        description: str | None = None,
    ) -> None:
        wait_for(
            f"{self.place.node_name}: {description or name}",
            condition,
            seconds,
            log=self.processes.log_path(name),
            alive=lambda: self.processes.is_alive(name),
        )

    def _kill_processes(self) -> None:
        """Kills all that runs here, and removes what a machine loses when it restarts."""
        # The kubelet first, or it would restart the containers that are killed.
        for name in ("kubelet", *self.processes.names()):
            self.processes.stop(name, grace=0)
        kill_processes(pids_with_argument(str(self.paths.containerd_socket)))
        cgroups.remove_cgroup(self.place.cgroup)
        kill_processes(leftovers.pids_in_namespace(self.place.namespace_name))
        leftovers.unmount_region(self.paths)
        leftovers.remove_container_files(self.paths)
        shutil.rmtree(self.paths.run, ignore_errors=True)
