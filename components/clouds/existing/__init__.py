"""A region on an existing Kubernetes cluster."""

from __future__ import annotations

import pulumi

from warren.components.clouds.existing.cluster import ExistingCluster, ExistingClusterArgs
from warren.components.clouds.existing.given import read_storage_class
from warren.components.settings.models.clouds.existing import ExistingRegion
from warren.components.shared.context import Context
from warren.components.shared.inputs import as_input

__all__ = ["ExistingCluster", "ExistingClusterArgs", "build_region"]


def build_region(
    name: str, context: Context, settings: ExistingRegion, opts: pulumi.ResourceOptions | None
) -> ExistingCluster:
    return ExistingCluster(
        name,
        ExistingClusterArgs(
            context=as_input(settings.context),
            kubeconfig=as_input(settings.kubeconfig),
            cluster_identifier=context.cluster_name(name),
            storage_class=read_storage_class(settings),
            egress=settings.egress,
        ),
        opts,
    )
