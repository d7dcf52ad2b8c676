"""The fields whose change replaces a Kubernetes object, for the guards and for plans.

The provider decides that, by its list in `provider/pkg/provider/diff.go` of pulumi-kubernetes. It replaces
a StatefulSet also for `revisionHistoryLimit`, which Kubernetes itself lets change
(`ValidateStatefulSetUpdate`). An immutable field that the list lacks needs `replace_on_changes`, or its
change fails.
"""

from __future__ import annotations

CLAIM_TEMPLATES = "spec.volumeClaimTemplates"

_OF_ALL_KINDS = ("apiVersion", "kind", "metadata.name", "metadata.namespace")
_BY_KIND = {
    "Job": ("spec.template", "spec.selector", "spec.completions", "spec.parallelism"),
    "StatefulSet": (
        "spec.serviceName",
        "spec.podManagementPolicy",
        "spec.revisionHistoryLimit",
        "spec.selector",
        CLAIM_TEMPLATES,
    ),
    "Deployment": ("spec.selector",),
    "DaemonSet": ("spec.selector",),
    "RoleBinding": ("roleRef",),
    "ClusterRoleBinding": ("roleRef",),
    "StorageClass": ("provisioner", "parameters"),
    "Service": ("spec.clusterIP",),
    "Secret": ("type",),
    "PersistentVolumeClaim": ("spec.storageClassName", "spec.accessModes", "spec.volumeName"),
}


def list_replacing_fields(type_: str) -> tuple[str, ...]:
    """Returns the paths at or below which a change replaces a resource of this Pulumi type; none for a
    type of another provider."""
    if not type_.startswith("kubernetes:"):
        return ()
    return (*_OF_ALL_KINDS, *_BY_KIND.get(type_.rpartition(":")[2], ()))
