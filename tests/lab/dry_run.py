"""Kubernetes objects for an API server that checks them and keeps none."""

from __future__ import annotations

import copy
from dataclasses import replace
from pathlib import Path
from typing import Any

from tests.lab.conftest import DRY_RUN, ROOT
from warren.clients.kubernetes import Cluster
from warren.clients.objects import make_reference
from warren.deploy.engines.embedded.objects import build_body
from warren.plan import offline
from warren.plan.state import StackState
from warren.project.project import read_project
from warren.values import is_unknown

UNKNOWN = "unknowns"
"""Stands for what is not known yet: text, a name, and base64 as well."""


def render_kubernetes_objects(file: Path, directory: Path) -> list[dict[str, Any]]:
    """Kubernetes objects of a stack's file, planned in a directory of its own."""
    (directory / "Pulumi.yaml").symlink_to(ROOT / "Pulumi.yaml")
    (directory / file.name).symlink_to(file)
    stack = file.name.split(".")[1]
    project = replace(read_project(directory, stack), directory=ROOT)
    plan = offline.make_plan(project, StackState(directory))
    return [
        _move_to_dry_run_namespace(_fill_unknowns(build_body(step.type, step.inputs)))
        for step in plan.steps
        if step.type.startswith("kubernetes:")
    ]


def _fill_unknowns(value: Any, key: str = "") -> Any:
    """What is unknown before `up` becomes something of its kind."""
    if is_unknown(value) and key in ("stringData", "data"):
        # Of a certificate's secret the server wants these two.
        return dict.fromkeys(("tls.crt", "tls.key"), UNKNOWN)
    if is_unknown(value):
        return "192.0.2.1/32" if key in ("cidr", "loadBalancerSourceRanges") else UNKNOWN
    if isinstance(value, dict):
        return {name: _fill_unknowns(item, name) for name, item in value.items()}
    return [_fill_unknowns(item, key) for item in value] if isinstance(value, list) else value


def _move_to_dry_run_namespace(body: dict[str, Any]) -> dict[str, Any]:
    if body["metadata"].get("namespace"):
        body["metadata"]["namespace"] = DRY_RUN
    return body


def pod_of(body: dict[str, Any]) -> dict[str, Any] | None:
    """The pod that a workload would make, on its own: only pods are admitted by their security."""
    template = copy.deepcopy((body.get("spec") or {}).get("template"))
    if template is None:
        return None
    template["spec"].pop("serviceAccountName", None)
    template["spec"].pop("priorityClassName", None)
    claims = [item["metadata"]["name"] for item in body["spec"].get("volumeClaimTemplates") or []]
    volumes = template["spec"].setdefault("volumes", [])
    volumes += [{"name": name, "emptyDir": {}} for name in claims]
    if template["spec"].get("restartPolicy") is None:
        template["spec"]["restartPolicy"] = "Always"
    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {**template["metadata"], "name": "checked", "namespace": DRY_RUN},
        "spec": template["spec"],
    }


def dry_run_objects(api: Cluster, bodies: list[dict[str, Any]]) -> int:
    """Has the server check objects, and the pods that they would make; how many pods there are.

    Raises:
        ApiError: the server refuses one.
    """
    pods = 0
    for body in bodies:
        api.apply(make_reference(body), body, dry_run=True)
        if (pod := pod_of(body)) is not None:
            api.apply(make_reference(pod), pod, dry_run=True)
            pods += 1
    return pods
