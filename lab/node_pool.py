"""What happens to the nodes of a region that has several: upgrades, cuts and losses."""

from __future__ import annotations

import shutil
from pathlib import Path

from warren.lab import COMMAND, image_store, node_network, parts
from warren.lab.api import Lab
from warren.lab.errors import LabError
from warren.lab.network import run_command
from warren.lab.node import LabNode
from warren.lab.state import lock_lab

DRAIN_MINUTES = 15
"""As long as EKS waits for the pods of a node."""


class NodePool:
    """The nodes of one region of a lab.

    Raises:
        LabError: the lab has no such region, or the region is one node.
    """

    def __init__(self, lab: Lab, region: str) -> None:
        self._lab, self._region = lab, lab.region(region)
        if not self._region.has_node_pool:
            raise LabError(
                f"The region {region} is a single node.",
                f"Run '{COMMAND} down', and then '{COMMAND} up --nodes 3'.",
            )

    def list_names(self) -> list[str]:
        return [node.name for node in self._region.list_nodes()]

    def find_node(self, name: str) -> LabNode:
        """Returns the node of this name.

        Raises:
            LabError: the region has no such node.
        """
        for node in self._region.list_nodes():
            if node.name == name:
                return node
        raise LabError(
            f"The region {self._region.place.region} has no node '{name}'.",
            f"Its nodes are: {', '.join(self.list_names())}.",
        )

    def cut(self, name: str) -> None:
        """Makes all packets of a node vanish. No socket is closed."""
        node_network.cut_node(self.find_node(name).addresses)

    def heal(self, name: str) -> None:
        """Ends the cut of a node."""
        node_network.heal_node(self.find_node(name).addresses)

    def kill(self, name: str, *, with_volumes: bool = False) -> None:
        """Ends a node at once. Its Node object stays.

        Args:
            with_volumes: whether the data of the volumes that its pods mount is lost too.
        """
        with lock_lab(self._lab.directory):
            node = self.find_node(name)
            mounted = node.paths.kubelet.glob("pods/*/volumes/kubernetes.io~local-volume/*")
            lost = [item.name for item in mounted] if with_volumes else []
            node.kill()
            for volume in lost:
                for directory in self._region.volumes.glob(f"*_{volume}"):
                    shutil.rmtree(directory)

    def start(self, name: str) -> None:
        """Brings a killed node back, with its disk and its address."""
        with lock_lab(self._lab.directory):
            self._start_node(self.find_node(name))

    def add(self, zone: str) -> str:
        """Starts a new node in a zone, such as `east-b`, and returns the node's name."""
        with lock_lab(self._lab.directory):
            node = self._region.declare_node(zone.removeprefix(f"{self._region.place.region}-"))
            self._start_node(node)
            return node.name

    def _start_node(self, node: LabNode) -> None:
        progress, state = self._lab.progress, self._lab.state()
        built = parts.build_parts(progress, state.versions)
        images: Path | None = None
        if node.is_new:
            images = image_store.build_image_store(built.images, parts.cache_root(), progress)
        node.start(built, progress, images)
        self._region.set_cpu_limit(state.cpus)

    def drain(self, name: str) -> None:
        """Cordons a node, and evicts its pods as far as their disruption budgets allow.

        Raises:
            LabError: a pod is still there after `DRAIN_MINUTES`.
        """
        node = self.find_node(name)
        self._lab.progress(f"{name}: draining")
        try:
            self._run_kubectl(
                "drain",
                node.name,
                "--ignore-daemonsets",
                "--delete-emptydir-data",
                "--force",
                f"--timeout={DRAIN_MINUTES}m",
            )
        except LabError as error:
            raise LabError(
                f"{name} is not drained: {error.message[-600:]}",
                f"See '{COMMAND} kubectl {node.place.region} get pods,pdb -A'.",
            ) from None

    def remove(self, name: str) -> None:
        """Deletes a node's machine and its Node object, whatever runs on it."""
        with lock_lab(self._lab.directory):
            node = self.find_node(name)
            node.purge()
            self._run_kubectl("delete", "node", name, "--ignore-not-found")
            self._region.forget_node(node)

    def replace(self, name: str) -> str:
        """Adds a node, drains the old one and deletes it, as a managed upgrade does.

        A node that is killed or cut off is not drained, since its pods would never end. Returns the name of
        the new node.
        """
        old = self.find_node(name)
        new = self.add(old.place.zone)
        if old.is_healthy() and not old.is_cut:
            self.drain(name)
        self.remove(name)
        return new

    def _run_kubectl(self, *arguments: str) -> None:
        region = self._region
        run_command(
            str(parts.fetch_kubernetes(self._lab.progress) / "kubectl"),
            f"--kubeconfig={region.paths.pki}/admin.kubeconfig",
            f"--cache-dir={region.paths.disk}/kubectl-cache",
            *arguments,
            namespace=region.place.namespace_name,
        )
