"""The StorageClass of brokers' volumes; only driver and parameters depend on the cloud.

Volumes are created when their pod is scheduled, in its zone. They can be expanded, and by default are
retained when their PersistentVolumeClaim is deleted. A StorageClass can't be changed, so a change replaces
it, and existing volumes keep their parameters.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

import pulumi
from pulumi_kubernetes import meta, storage

from warren.components.kubernetes import Workload

CLASS_NAME = "warren-brokers"
VOLUMES = Workload("rabbitmq", "storage")


@dataclass(frozen=True)
class StorageClassSpec:
    """The part of a StorageClass that depends on the cloud.

    Attributes:
        provisioner: the CSI driver; in-tree provisioners are gone from Kubernetes.
        reclaim: Retain or Delete.
    """

    provisioner: str
    parameters: Mapping[str, pulumi.Input[str]]
    reclaim: str


def create_storage_class(
    name: str,
    spec: StorageClassSpec,
    labels: Mapping[str, str],
    opts: pulumi.ResourceOptions,
    ignored_parameters: Sequence[str] = (),
) -> storage.v1.StorageClass:
    """Registers the class.

    Workloads must name it by `CLASS_NAME` and `depends_on`, not by one of its outputs: when Pulumi replaces
    the class, it first deletes every StatefulSet whose `spec` depends on it.

    An existing class keeps the parameters in `ignored_parameters`. This is for tags: a new class would not
    tag existing volumes.
    """
    class_options = pulumi.ResourceOptions(
        delete_before_replace=True,
        # Kubernetes refuses to change these, and the provider would try to.
        replace_on_changes=["reclaimPolicy", "volumeBindingMode"],
        ignore_changes=[f"parameters.{key}" for key in ignored_parameters] or None,
    )
    return storage.v1.StorageClass(
        name,
        metadata=meta.v1.ObjectMetaArgs(name=CLASS_NAME, labels=dict(labels)),
        provisioner=spec.provisioner,
        parameters=dict(spec.parameters),
        reclaim_policy=spec.reclaim,
        volume_binding_mode="WaitForFirstConsumer",
        allow_volume_expansion=True,
        opts=pulumi.ResourceOptions.merge(opts, class_options),
    )
