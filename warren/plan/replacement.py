"""Changes that replace a resource.

Kubernetes: immutable fields, after pulumi-kubernetes' list (`provider/pkg/provider/diff.go`). random and tls:
every input, since the value depends on all of them.
"""

from __future__ import annotations

import re
from collections.abc import Sequence

from warren.components.settings.models.clouds import registry
from warren.plan.differences import PropertyChange

_ALWAYS_IMMUTABLE = (r"apiVersion", r"kind", r"metadata\.name", r"metadata\.namespace")

_IMMUTABLE_BY_KIND: dict[str, tuple[str, ...]] = {
    "Job": (
        r"spec\.template.*",
        r"spec\.selector.*",
        r"spec\.completions",
        r"spec\.completionMode",
    ),
    "StatefulSet": (
        r"spec\.serviceName",
        r"spec\.podManagementPolicy",
        r"spec\.selector.*",
        r"spec\.volumeClaimTemplates.*",
    ),
    "Deployment": (r"spec\.selector.*",),
    "DaemonSet": (r"spec\.selector.*",),
    "RoleBinding": (r"roleRef.*",),
    "ClusterRoleBinding": (r"roleRef.*",),
    "StorageClass": (r"provisioner", r"parameters.*", r"reclaimPolicy", r"volumeBindingMode"),
    "Service": (
        r"spec\.clusterIP",
        r"spec\.loadBalancerClass",
        *(
            rf"metadata\.annotations\..*/{re.escape(key.rpartition('/')[2])}"
            for cloud in registry.list_clouds()
            for key in cloud.load_balancer.creation_only
        ),
    ),
    "Secret": (r"type",),
    "PersistentVolumeClaim": (
        r"spec\.storageClassName",
        r"spec\.accessModes.*",
        r"spec\.volumeName",
    ),
    "PriorityClass": (r"value", r"preemptionPolicy"),
}


def paths_hidden_from_plan(ignored: Sequence[str]) -> list[str]:
    """Returns the `ignore_changes` paths that plans hide.

    They show claim templates, which `up` changes itself, and AKS' pools, which Pulumi's previews ignore.
    """
    return [
        path for path in ignored if path not in ("spec.volumeClaimTemplates", "agentPoolProfiles")
    ]


def changes_outside(
    changes: Sequence[PropertyChange], paths: Sequence[str]
) -> list[PropertyChange]:
    """Returns the changes that are neither at nor below any of the paths."""
    return [
        item
        for item in changes
        if not any(re.match(rf"{re.escape(path)}($|[.\[])", item.path) for path in paths)
    ]


def replacement_paths(
    type_: str, changes: Sequence[PropertyChange], ignored: Sequence[str] = ()
) -> list[str]:
    """Returns the paths of the changes that replace a resource of this type, except ignored ones."""
    changes = changes_outside(changes, ignored)
    if type_.startswith(("random:", "tls:")):
        return [change.path for change in changes]
    if not type_.startswith("kubernetes:"):
        return []
    kind = type_.rpartition(":")[2]
    patterns = (*_ALWAYS_IMMUTABLE, *_IMMUTABLE_BY_KIND.get(kind, ()))
    return [
        change.path
        for change in changes
        if any(re.fullmatch(pattern, change.path) for pattern in patterns)
    ]
