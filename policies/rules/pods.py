"""Pods: privileges, resources, images."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any

from warren.policies.inputs import (
    as_integer,
    as_mappings,
    as_strings,
    is_monitoring,
    is_true_or_unknown,
    is_unknown,
    value_at,
)
from warren.policies.model import RegisteredResource, Rule

WORKLOADS = (
    "kubernetes:apps/v1:StatefulSet",
    "kubernetes:apps/v1:Deployment",
    "kubernetes:apps/v1:DaemonSet",
    "kubernetes:batch/v1:Job",
    "kubernetes:batch/v1:CronJob",
    "kubernetes:core/v1:Pod",
)


def pod_spec(resource: RegisteredResource) -> dict[str, Any]:
    """Returns the pod spec of a workload, or an empty mapping if it is unknown."""
    path = {
        "kubernetes:core/v1:Pod": "spec",
        "kubernetes:batch/v1:CronJob": "spec.jobTemplate.spec.template.spec",
    }.get(resource.type, "spec.template.spec")
    spec = value_at(resource.inputs, path)
    return spec if isinstance(spec, dict) else {}


def _list_containers(pod: dict[str, Any]) -> Iterator[tuple[str, dict[str, Any]]]:
    for kind in ("initContainers", "containers", "ephemeralContainers"):
        for container in as_mappings(pod.get(kind)):
            yield f"container '{container.get('name', '?')}'", container


def _check_privileges(resource: RegisteredResource, _: bool) -> Iterator[str]:
    for name, container in _list_containers(pod_spec(resource)):
        if is_true_or_unknown(value_at(container, "securityContext.privileged")):
            yield f"{name} is privileged"
        if value_at(container, "securityContext.allowPrivilegeEscalation") is not False:
            yield f"{name} may gain privileges: allowPrivilegeEscalation is not false"


def _check_non_root(resource: RegisteredResource, _: bool) -> Iterator[str]:
    pod = pod_spec(resource)
    for name, container in _list_containers(pod):
        own = value_at(container, "securityContext.runAsNonRoot")
        if not is_true_or_unknown(
            value_at(pod, "securityContext.runAsNonRoot") if own is None else own
        ):
            yield f"{name} may run as root: runAsNonRoot is not true"
        user = value_at(container, "securityContext.runAsUser")
        if as_integer(value_at(pod, "securityContext.runAsUser") if user is None else user) == 0:
            yield f"{name} runs as user 0"


def _check_seccomp(resource: RegisteredResource, _: bool) -> Iterator[str]:
    pod = pod_spec(resource)
    for name, container in _list_containers(pod):
        profile = value_at(container, "securityContext.seccompProfile.type") or value_at(
            pod, "securityContext.seccompProfile.type"
        )
        if profile not in {"RuntimeDefault", "Localhost"}:
            yield f"{name} has no seccomp profile"


def _check_capabilities(resource: RegisteredResource, _: bool) -> Iterator[str]:
    for name, container in _list_containers(pod_spec(resource)):
        if "ALL" not in as_strings(value_at(container, "securityContext.capabilities.drop")):
            yield f"{name} keeps Linux capabilities"
        added = set(as_strings(value_at(container, "securityContext.capabilities.add")))
        for capability in sorted(added - {"NET_BIND_SERVICE"}):
            yield f"{name} adds the capability {capability}"


def _check_host_access(resource: RegisteredResource, _: bool) -> Iterator[str]:
    pod = pod_spec(resource)
    for key in ("hostNetwork", "hostPID", "hostIPC"):
        if is_true_or_unknown(pod.get(key)):
            yield f"the pod uses its node's namespaces: {key} is true"
    for volume in as_mappings(pod.get("volumes")):
        if volume.get("hostPath") is not None:
            yield f"volume '{volume.get('name', '?')}' is a hostPath volume"


def _check_resources(resource: RegisteredResource, _: bool) -> Iterator[str]:
    for name, container in _list_containers(pod_spec(resource)):
        for path in ("requests.cpu", "requests.memory", "limits.memory"):
            if value_at(container, f"resources.{path}") is None:
                yield f"{name} has no resources.{path}"


def _check_image_pinned(resource: RegisteredResource, production: bool) -> Iterator[str]:
    for name, container in _list_containers(pod_spec(resource)):
        image = container.get("image")
        if not isinstance(image, str) or is_unknown(image) or "@sha256:" in image:
            continue
        tag = image.rsplit("/", 1)[-1].partition(":")[2]
        if tag in {"", "latest"}:
            yield f"{name} runs '{image}', whose tag can refer to a different image at every pull"
        elif production:
            yield f"{name} runs '{image}' without a digest, so the image of that tag can be replaced"


def _check_replica_count(resource: RegisteredResource, production: bool) -> Iterator[str]:
    count = as_integer(value_at(resource.inputs, "spec.replicas"))
    if count is None or is_monitoring(resource):
        return
    if count and count % 2 == 0:
        yield f"{count} brokers tolerate no more failures than {count - 1}"
    elif production and count == 1:
        yield "one broker: a restart of its node is an outage, and the loss of its volume loses data"


def _check_environment_secrets(resource: RegisteredResource, _: bool) -> Iterator[str]:
    for name, container in _list_containers(pod_spec(resource)):
        for entry in as_mappings(container.get("env")):
            key, value = str(entry.get("name", "")), entry.get("value")
            secret = re.search(r"(PASSWORD|SECRET|TOKEN|ERLANG_COOKIE|PRIVATE_KEY)$", key)
            if secret and isinstance(value, str) and value:
                yield f"{name} has the plaintext value of {key} in its environment"


RULES = (
    Rule(
        "pod-no-privilege",
        "mandatory",
        "Containers are not privileged and can't gain privileges.",
        "Set privileged and allowPrivilegeEscalation to false in the container's securityContext.",
        WORKLOADS,
        _check_privileges,
    ),
    Rule(
        "pod-not-root",
        "mandatory",
        "Containers do not run as root.",
        "Set runAsNonRoot: true and a runAsUser other than 0.",
        WORKLOADS,
        _check_non_root,
    ),
    Rule(
        "pod-seccomp",
        "mandatory",
        "Containers run under a seccomp profile.",
        "Set securityContext.seccompProfile.type to RuntimeDefault.",
        WORKLOADS,
        _check_seccomp,
    ),
    Rule(
        "pod-capabilities",
        "mandatory",
        "Containers drop all Linux capabilities, and add only NET_BIND_SERVICE.",
        "Set securityContext.capabilities.drop to [ALL].",
        WORKLOADS,
        _check_capabilities,
    ),
    Rule(
        "pod-not-on-host",
        "mandatory",
        "Pods do not use their node's namespaces or paths.",
        "Remove hostNetwork, hostPID, hostIPC and hostPath volumes.",
        WORKLOADS,
        _check_host_access,
    ),
    Rule(
        "pod-resources",
        "mandatory",
        "Containers have CPU and memory requests, and a memory limit.",
        "Set resources.requests.cpu, resources.requests.memory and resources.limits.memory.",
        WORKLOADS,
        _check_resources,
    ),
    Rule(
        "image-pinned",
        "mandatory",
        "Images have a tag other than latest; in production a digest.",
        "Set broker.image, or backup.image for restic, with patch release and digest: "
        "rabbitmq:4.4.2-management@sha256:...",
        WORKLOADS,
        _check_image_pinned,
    ),
    Rule(
        "odd-replicas",
        "mandatory",
        "Clusters have an odd number of nodes, and in production more than one.",
        "Set broker.replicas to 3 or 5.",
        ("kubernetes:apps/v1:StatefulSet",),
        _check_replica_count,
    ),
    Rule(
        "no-secret-in-environment",
        "mandatory",
        "Pods have no plaintext secrets in their environment.",
        "Mount a Secret as a file, or use secretKeyRef.",
        WORKLOADS,
        _check_environment_secrets,
    ),
)
