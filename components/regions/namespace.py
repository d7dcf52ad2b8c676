"""The resource that everything in a region's namespace depends on."""

from __future__ import annotations

import pulumi
from pulumi_kubernetes import core, meta

from warren.components.rabbitmq.mesh import mesh_namespace_labels
from warren.components.settings.models.mesh import Mesh
from warren.components.settings.models.region import RegionBase
from warren.components.shared.context import Context
from warren.components.shared.kubernetes import Workload
from warren.components.shared.names.cluster import REGION_MARKER

_POD_SECURITY = {
    f"pod-security.kubernetes.io/{mode}": "restricted" for mode in ("enforce", "audit", "warn")
}


def create_namespace_or_marker(
    region: str, context: Context, spec: RegionBase, mesh: Mesh, opts: pulumi.ResourceOptions
) -> pulumi.Resource:
    """Creates the region's Namespace, or its marker in an existing one.

    The guards know a deployed region and its cluster by either. Reading an existing Namespace would not do:
    that fails in the preview of a program that creates the Namespace itself.
    """
    name = context.resource_name(region)
    labels = Workload("rabbitmq", "namespace").labels(context, region)
    if spec.has_existing_namespace():
        metadata = meta.v1.ObjectMetaArgs(
            name=REGION_MARKER, namespace=context.namespace, labels=labels
        )
        return core.v1.ConfigMap(name, metadata=metadata, opts=opts)
    metadata = meta.v1.ObjectMetaArgs(
        name=context.namespace, labels={**labels, **mesh_namespace_labels(mesh), **_POD_SECURITY}
    )
    return core.v1.Namespace(name, metadata=metadata, opts=opts)
