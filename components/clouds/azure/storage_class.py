"""Parameters of the StorageClass of brokers' volumes on Azure managed disks."""

from __future__ import annotations

from collections.abc import Mapping

import pulumi

from warren.components.settings.models.clouds.azure.region import AzureRegion, AzureStorage
from warren.components.storage.storage_class import StorageClassSpec

TAG_PARAMETERS = ("tags",)
"""The parameters that can hold tags."""


def list_ignored_parameters(settings: AzureRegion) -> list[str]:
    """Returns the parameters that an existing class keeps, since a change would replace it."""
    writes_group = "resource_group" in settings.storage.model_fields_set
    return [
        *(TAG_PARAMETERS if settings.has_tags_key() else ()),
        *(() if writes_group else ("resourceGroup",)),
    ]


def storage_class_spec(
    storage: AzureStorage,
    disks: pulumi.Input[str],
    tags: Mapping[str, str],
    resource_group: pulumi.Input[str] | None = None,
) -> StorageClassSpec:
    """Returns the class of managed disks, encrypted with the region's own key.

    There is no host cache, since quorum queues write their logs once, synchronously, and rarely read
    them.

    Without `resource_group` the driver uses the node resource group, which AKS deletes with the cluster
    and with all disks in it (AKS, "Frequently asked questions").
    """
    parameters: dict[str, pulumi.Input[str]] = {
        "skuName": storage.sku,
        "cachingMode": "None",
        "diskEncryptionSetID": disks,
        "networkAccessPolicy": "DenyAll",
        "tags": ",".join(f"{key}={value}" for key, value in sorted(tags.items())),
        "csi.storage.k8s.io/fstype": "ext4",
    }
    if resource_group is not None and storage.resource_group == "region":
        parameters["resourceGroup"] = resource_group
    if storage.iops is not None:
        parameters["DiskIOPSReadWrite"] = str(storage.iops)
    if storage.throughput is not None:
        parameters["DiskMBpsReadWrite"] = str(storage.throughput)
    return StorageClassSpec(
        provisioner="disk.csi.azure.com", parameters=parameters, reclaim=storage.reclaim
    )
