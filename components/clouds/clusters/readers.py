"""The Kubernetes roles of `readers`, who search for drift, and of `previewers`, who run a branch's code.

The clouds' own reading roles leave out Secrets, which a refresh reads. The role has no wildcard, since `get`
on subresources such as `pods/exec` and `nodes/proxy` runs commands. Drift inside the brokers shows only in
their management API, so the role may forward ports of the brokers' pods, and of no others.

A preview without a refresh compares the program with the state, and so needs neither.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Literal

import pulumi
from pulumi_kubernetes import meta, rbac

from warren.components.rabbitmq.broker.api_job import BROKER_PODS, build_rule
from warren.components.shared.context import Context
from warren.components.shared.inputs import as_input
from warren.components.shared.kubernetes import Workload

READERS = "warren-readers"
"""The name of the ClusterRole and its binding, and on EKS that of the readers' group."""

PREVIEWERS = "warren-previewers"
"""The same for the previewers."""

_ACCESS = Workload("rabbitmq", "readers")
_RBAC = "rbac.authorization.k8s.io"
_RESOURCES: Mapping[str, Sequence[str]] = {
    "": (
        "configmaps",
        "endpoints",
        "events",
        "namespaces",
        "persistentvolumeclaims",
        "pods",
        "secrets",
        "serviceaccounts",
        "services",
    ),
    "apps": ("deployments", "replicasets", "statefulsets"),
    "autoscaling": ("horizontalpodautoscalers",),
    "batch": ("cronjobs", "jobs"),
    "cert-manager.io": ("certificates",),
    "discovery.k8s.io": ("endpointslices",),
    "monitoring.coreos.com": ("alertmanagerconfigs", "podmonitors", "prometheusrules"),
    "networking.istio.io": ("destinationrules", "virtualservices"),
    "networking.k8s.io": ("ingresses", "networkpolicies"),
    "policy": ("poddisruptionbudgets",),
    _RBAC: ("clusterrolebindings", "clusterroles", "rolebindings", "roles"),
    "storage.k8s.io": ("storageclasses",),
}
"""What warren creates, and what Pulumi reads to tell whether that is ready, by API group."""
_LOOKED_UP: Mapping[str, Sequence[str]] = {
    "": ("namespaces", "services"),
    "storage.k8s.io": ("storageclasses",),
}
"""What programs commonly look up by `get`, and what holds no credentials."""


@dataclass(frozen=True)
class Readers:
    """The readers and the previewers of a cluster, as its API server knows them."""

    kind: Literal["Group", "User"]
    names: Sequence[str]
    previewers: Sequence[str]


def grant_read_access(
    name: str, context: Context, readers: Readers, opts: pulumi.ResourceOptions
) -> None:
    """Registers a ClusterRole and its binding for the readers, and for the previewers, if there are any."""

    def bind_role(
        role: str, subjects: Sequence[str], rules: Sequence[rbac.v1.PolicyRuleArgs]
    ) -> None:
        resource_name = f"{name}-{role.removeprefix('warren-')}"
        metadata = meta.v1.ObjectMetaArgs(name=role, labels=_ACCESS.labels(context, name))
        rbac.v1.ClusterRole(resource_name, metadata=metadata, rules=rules, opts=opts)
        rbac.v1.ClusterRoleBinding(
            resource_name,
            metadata=metadata,
            role_ref=rbac.v1.RoleRefArgs(api_group=_RBAC, kind="ClusterRole", name=role),
            subjects=[
                rbac.v1.SubjectArgs(api_group=_RBAC, kind=readers.kind, name=as_input(subject))
                for subject in subjects
            ],
            opts=opts,
        )

    if readers.names:
        reading = _build_rules(_RESOURCES, ["get", "list", "watch"])
        forwarding = build_rule("pods/portforward", ["get", "create"], BROKER_PODS)
        bind_role(READERS, readers.names, [*reading, forwarding])
    if readers.previewers:
        bind_role(PREVIEWERS, readers.previewers, _build_rules(_LOOKED_UP, ["get"]))


def _build_rules(
    resources: Mapping[str, Sequence[str]], verbs: Sequence[str]
) -> list[rbac.v1.PolicyRuleArgs]:
    return [
        rbac.v1.PolicyRuleArgs(api_groups=[group], resources=list(names), verbs=verbs)
        for group, names in resources.items()
    ]
