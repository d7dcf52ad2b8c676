"""Starts a failover's Jobs as the deployed brokers start: with their image, pull secrets and tolerations."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, cast

from pulumi_kubernetes import batch, core

from warren.components.hold.outage import get_outage
from warren.components.state.deployed import get_known_state
from warren.components.state.resources import (
    BROKERS,
    JOB,
    STATEFUL_SET,
    TOPOLOGY,
    ResourceKey,
    read_property,
)


def hold_job_pod(region: str, spec: batch.v1.JobSpecArgs) -> batch.v1.JobSpecArgs:
    """Gives a failover's Job what a pod needs to start, and returns the spec.

    That comes from the region's last topology Job, which ran only after the brokers were ready. If that Job
    has vanished, it comes from the brokers' own template.

    Args:
        region: the region's name in the state.
    """
    if not get_outage().is_failover:
        return spec
    job = _read_pod(ResourceKey((TOPOLOGY, JOB), f"{region}-topology"))
    deployed = job or _read_pod(ResourceKey((BROKERS, STATEFUL_SET), region))
    if not deployed:
        return spec
    pod = cast("core.v1.PodSpecArgs", cast("core.v1.PodTemplateSpecArgs", spec.template).spec)
    pod.image_pull_secrets = deployed.get("imagePullSecrets")
    pod.tolerations = deployed.get("tolerations")
    pod.security_context = deployed.get("securityContext")
    container = cast("Sequence[core.v1.ContainerArgs]", pod.containers)[0]
    before = deployed["containers"][0]
    container.image_pull_policy = before.get("imagePullPolicy")
    container.env = before.get("env") if job else _select_variables(container, before)
    # A caller's transform that has put a mirror before the same image would do so a second time.
    if not (isinstance(container.image, str) and before["image"].endswith(f"/{container.image}")):
        container.image = before["image"]
    return spec


def _read_pod(workload: ResourceKey) -> Mapping[str, Any]:
    return read_property(get_known_state().find_inputs(workload), "spec", "template", "spec") or {}


def _select_variables(container: core.v1.ContainerArgs, broker: Mapping[str, Any]) -> list[Any]:
    """A variable from a Secret that is not deployed would keep the pod from starting."""
    sourced = {item["name"]: item for item in broker.get("env", ()) if item.get("valueFrom")}
    return [
        item if item.value_from is None else sourced[item.name]
        for item in cast("Sequence[core.v1.EnvVarArgs]", container.env or ())
        if item.value_from is None or item.name in sourced
    ]
