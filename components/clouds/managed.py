"""What the clouds have in common in which warren creates the cluster."""

from __future__ import annotations

from collections.abc import Sequence

import pulumi

from warren.components.clouds.contract import Cloud
from warren.components.clusters.provider import create_kubernetes_provider
from warren.components.context import Context
from warren.components.storage.storage_class import (
    CLASS_NAME,
    VOLUMES,
    StorageClassSpec,
    create_storage_class,
)


class ManagedCloud(pulumi.ComponentResource, Cloud):
    """The base of a component that creates a region's cluster."""

    pods = ()
    fixed_annotations = ()
    storage_class = CLASS_NAME

    def _connect_cluster(
        self,
        name: str,
        context: Context,
        cluster_name: str,
        kubeconfig: pulumi.Input[str],
        *,
        after: Sequence[pulumi.Resource],
        storage: StorageClassSpec,
        ignored_parameters: Sequence[str],
    ) -> None:
        """Registers the cluster's Kubernetes provider, its storage class and the component's outputs."""
        self.kubeconfig, self.kube_context = kubeconfig, cluster_name
        self.provider = create_kubernetes_provider(
            name,
            context=cluster_name,
            kubeconfig=kubeconfig,
            cluster_identifier=context.cluster_name(name),
            opts=pulumi.ResourceOptions(parent=self, depends_on=list(after)),
        )
        labels = VOLUMES.labels(context, name)
        opts = pulumi.ResourceOptions(parent=self, provider=self.provider)
        self.volumes_after = [create_storage_class(name, storage, labels, opts, ignored_parameters)]
        self.register_outputs({"cluster": cluster_name, "egress": self.egress})
