"""Parameters of the StorageClass of brokers' volumes on Google's persistent disks."""

from __future__ import annotations

from collections.abc import Mapping

import pulumi

from warren.components.settings.models.clouds.gcp.region import GcpStorage
from warren.components.storage.storage_class import StorageClassSpec

TAG_PARAMETERS = ("labels",)
"""The parameters that can hold tags."""


def storage_class_spec(
    storage: GcpStorage, key: pulumi.Input[str], labels: Mapping[str, str]
) -> StorageClassSpec:
    """Returns the class of persistent disks, encrypted with the region's own key."""
    parameters: dict[str, pulumi.Input[str]] = {
        "type": storage.type,
        "disk-encryption-kms-key": key,
        "labels": ",".join(f"{name}={value}" for name, value in sorted(labels.items())),
        "csi.storage.k8s.io/fstype": "ext4",
    }
    if storage.iops is not None:
        parameters["provisioned-iops-on-create"] = str(storage.iops)
    if storage.throughput is not None:
        parameters["provisioned-throughput-on-create"] = f"{storage.throughput}Mi"
    return StorageClassSpec(
        provisioner="pd.csi.storage.gke.io", parameters=parameters, reclaim=storage.reclaim
    )
