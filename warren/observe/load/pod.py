"""The load client in a region: a temporary pod of the brokers' image, into which the binary is copied."""

from __future__ import annotations

import base64
import gzip
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import Any

from warren.clients.objects import ObjectRef
from warren.clients.stack.region import LiveRegion
from warren.clients.stack.workloads import Workload
from warren.clients.streams import ExecResult, exec_in_pod
from warren.components.shared.quantities import parse_quantity_or_zero
from warren.errors import WarrenError
from warren.project.stopping import Stop
from warren.project.suggestions import suggest_kubectl

START_SECONDS = 300
"""For a node to be found and to pull the image."""

_CONTAINER = "load"
_PROGRAM = "/load/client"
_ARCHITECTURES = {"x86_64": "amd64", "aarch64": "arm64"}
_INHERITED = (
    "securityContext",
    "imagePullSecrets",
    "tolerations",
    "nodeSelector",
    "serviceAccountName",
)


def build_pod_manifest(name: str, template: Mapping[str, Any], seconds: int) -> dict[str, Any]:
    """Returns the manifest of a pod that ends by itself after `seconds`.

    From the brokers' pod `template` it takes what a cluster may require to admit it, but no volume, token or
    priority. The label `part-of` lets it through the network policies.
    """
    spec, metadata = template["spec"], template["metadata"]
    broker = next(item for item in spec["containers"] if item["name"] == "rabbitmq")
    own = {"name": "warren-load", "component": "load", "managed-by": "warren"}
    labels = metadata["labels"] | {f"app.kubernetes.io/{key}": text for key, text in own.items()}
    apart = {
        "topologyKey": "kubernetes.io/hostname",
        "labelSelector": {"matchLabels": metadata["labels"]},
    }
    container = {
        "name": _CONTAINER,
        **{key: broker[key] for key in ("image", "imagePullPolicy", "securityContext")},
        "command": ["sleep", str(seconds)],
        "resources": {
            "requests": {"cpu": "100m", "memory": "128Mi"},
            "limits": {"memory": "512Mi", **_choose_cpu_limit(spec["containers"])},
        },
        "volumeMounts": [{"name": "load", "mountPath": "/load"}],
    }
    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {
            "name": name,
            "labels": labels,
            "annotations": metadata.get("annotations", {}),
        },
        "spec": {
            **{key: spec[key] for key in _INHERITED if key in spec},
            "restartPolicy": "Never",
            "activeDeadlineSeconds": seconds,
            "terminationGracePeriodSeconds": 0,
            "automountServiceAccountToken": False,
            "enableServiceLinks": False,
            "affinity": {
                "podAntiAffinity": {
                    "preferredDuringSchedulingIgnoredDuringExecution": [
                        {"weight": 100, "podAffinityTerm": apart}
                    ]
                }
            },
            "containers": [container],
            "volumes": [{"name": "load", "emptyDir": {"sizeLimit": "64Mi"}}],
        },
    }


def _choose_cpu_limit(containers: Sequence[Mapping[str, Any]]) -> dict[str, str]:
    """Returns the highest CPU limit of the brokers' containers if each has one, as a quota demands."""
    limits = [item.get("resources", {}).get("limits", {}).get("cpu") for item in containers]
    return {"cpu": max("100m", *limits, key=parse_quantity_or_zero)} if all(limits) else {}


class ClientPod:
    """The pod of a run, which `scratch` deletes. Raises `WarrenError` and a region's `FAILURES`."""

    def __init__(self, region: LiveRegion, name: str) -> None:
        self._cluster = region.cluster
        self._ref = ObjectRef("v1", "Pod", region.namespace, name)

    def start(self, seconds: int, stop: Stop) -> str:
        """Creates the pod, waits until it runs, and returns Go's name of its architecture."""
        brokers = ObjectRef("apps/v1", "StatefulSet", self._ref.namespace, "rabbitmq")
        template = self._cluster.request("GET", brokers.path())["spec"]["template"]
        body = build_pod_manifest(self._ref.name, template, seconds)
        phase = "Pending"
        for status in Workload(self._cluster, self._ref.namespace, body).watch(START_SECONDS, stop):
            if (phase := status["phase"]) != "Pending":
                break
        if phase != "Running":
            raise WarrenError(
                f"{self._ref} did not start: it is {phase}.",
                f"See why with `{suggest_kubectl(self._cluster, self._ref.namespace, 'get events')}`, "
                "or add --outside.",
            )
        machine = self._run_shell("uname -m").strip()
        return _ARCHITECTURES.get(machine, machine)

    def install_client(self, binary: Path) -> None:
        packed = base64.b64encode(gzip.compress(binary.read_bytes(), 1)).decode()
        self._run_shell(
            f"head -c {len(packed)} | base64 -d | gzip -d >{_PROGRAM} && chmod +x {_PROGRAM}",
            packed,
        )

    def run_client(
        self, orders: str, reply: Callable[[bytes], bytes], seconds: float
    ) -> ExecResult:
        """Runs the client, as `exec_in_pod` does."""
        place = (self._cluster, self._ref.namespace, self._ref.name)
        return exec_in_pod(
            *place, [_PROGRAM], container=_CONTAINER, stdin=orders, seconds=seconds, reply=reply
        )

    def _run_shell(self, script: str, given: str = "") -> str:
        place = (self._cluster, self._ref.namespace, self._ref.name)
        done = exec_in_pod(
            *place, ["sh", "-c", script], container=_CONTAINER, stdin=given, seconds=START_SECONDS
        )
        if done.code:
            raise WarrenError(
                f"Cannot copy the load client into {self._ref}: {done.stderr.strip()[-300:]}.",
                "The brokers' image needs uname, head, base64 and gzip. Without them, add --outside.",
            )
        return done.stdout
