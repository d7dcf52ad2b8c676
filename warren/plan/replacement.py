"""Changes that replace a resource.

Kubernetes: the fields of pulumi-kubernetes' list (`provider/pkg/provider/diff.go`). An immutable field that
the list lacks needs `replace_on_changes`, or its change fails. random and tls: every input, since the value
depends on all of them.
"""

from __future__ import annotations

import re
from collections.abc import Sequence

from warren.components.shared.engine_protocol import ALL_PROPERTIES
from warren.plan.differences import PropertyChange

_ALWAYS_IMMUTABLE = (r"apiVersion", r"kind", r"metadata\.name", r"metadata\.namespace")

_IMMUTABLE_BY_KIND: dict[str, tuple[str, ...]] = {
    "Job": (
        r"spec\.template.*",
        r"spec\.selector.*",
        r"spec\.completions",
        r"spec\.parallelism",
    ),
    "StatefulSet": (
        r"spec\.serviceName",
        r"spec\.podManagementPolicy",
        r"spec\.revisionHistoryLimit",
        r"spec\.selector.*",
        r"spec\.volumeClaimTemplates.*",
    ),
    "Deployment": (r"spec\.selector.*",),
    "DaemonSet": (r"spec\.selector.*",),
    "RoleBinding": (r"roleRef.*",),
    "ClusterRoleBinding": (r"roleRef.*",),
    "StorageClass": (r"provisioner", r"parameters.*"),
    "Service": (r"spec\.clusterIP",),
    "Secret": (r"type",),
    "PersistentVolumeClaim": (
        r"spec\.storageClassName",
        r"spec\.accessModes.*",
        r"spec\.volumeName",
    ),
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
    return [item for item in changes if not _is_within(item.path, paths)]


def _is_within(path: str, paths: Sequence[str]) -> bool:
    # Pulumi writes a key with dots as `annotations["a.b/c"]`, and a change's path has no brackets for it.
    plain = (re.sub(r'\["([^"]*)"\]', r".\1", one) for one in paths)
    return any(re.match(rf"{re.escape(one)}($|[.\[])", path) for one in plain)


def replacement_paths(
    type_: str,
    changes: Sequence[PropertyChange],
    ignored: Sequence[str] = (),
    replacing: Sequence[str] = (),
) -> list[str]:
    """Returns the paths of the changes that replace a resource of this type.

    Args:
        ignored: the resource's `ignore_changes`.
        replacing: its `replace_on_changes`.
    """
    paths = [change.path for change in changes_outside(changes, ignored)]
    if type_.startswith(("random:", "tls:")) or ALL_PROPERTIES in replacing:
        return paths
    patterns: Sequence[str] = ()
    if type_.startswith("kubernetes:"):
        patterns = (*_ALWAYS_IMMUTABLE, *_IMMUTABLE_BY_KIND.get(type_.rpartition(":")[2], ()))
    return [
        path
        for path in paths
        if _is_within(path, replacing) or any(re.fullmatch(one, path) for one in patterns)
    ]
