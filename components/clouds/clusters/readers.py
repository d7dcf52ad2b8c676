"""Lets the identities of `readers` read a cluster's objects, as a search for drift does.

The clouds' own reading roles leave out Secrets, which a refresh reads. The role has no wildcard, since `get`
on subresources such as `pods/exec` and `nodes/proxy` runs commands. Drift inside the brokers shows only in
their management API, so the role may forward ports of the brokers' pods, and of no others.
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


@dataclass(frozen=True)
class Readers:
    """The readers of a cluster, as its API server knows them."""

    kind: Literal["Group", "User"]
    names: Sequence[str]


def grant_read_access(
    name: str, context: Context, readers: Readers, opts: pulumi.ResourceOptions
) -> None:
    """Registers the readers' ClusterRole and its binding; nothing if there are no readers."""
    if not readers.names:
        return
    metadata = meta.v1.ObjectMetaArgs(name=READERS, labels=_ACCESS.labels(context, name))
    rbac.v1.ClusterRole(
        f"{name}-readers",
        metadata=metadata,
        rules=[
            rbac.v1.PolicyRuleArgs(
                api_groups=[group], resources=list(resources), verbs=["get", "list", "watch"]
            )
            for group, resources in _RESOURCES.items()
        ]
        + [build_rule("pods/portforward", ["get", "create"], BROKER_PODS)],
        opts=opts,
    )
    rbac.v1.ClusterRoleBinding(
        f"{name}-readers",
        metadata=metadata,
        role_ref=rbac.v1.RoleRefArgs(api_group=_RBAC, kind="ClusterRole", name=READERS),
        subjects=[
            rbac.v1.SubjectArgs(api_group=_RBAC, kind=readers.kind, name=as_input(item))
            for item in readers.names
        ],
        opts=opts,
    )
