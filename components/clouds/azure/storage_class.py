"""`warren:azure:StorageClass`: a class of managed disks, with the parameters that a region's has too."""

from __future__ import annotations

from collections.abc import Mapping
from typing import ClassVar, Unpack

import pulumi

from warren.components.clouds.storage_class import (
    StorageClassComponent,
    StorageClassSpec,
    parse_storage_arguments,
)
from warren.components.settings.models.clouds.azure.arguments import AzureStorageClassArguments
from warren.components.settings.models.clouds.azure.region import AzureDisks, AzureRegion
from warren.components.settings.validation.model import Model
from warren.components.shared.inputs import join_tags
from warren.components.types import AzureStorageClassKeywords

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
    storage: AzureDisks,
    disks: pulumi.Input[str] | None,
    tags: Mapping[str, pulumi.Input[str]],
    resource_group: pulumi.Input[str] | None = None,
) -> StorageClassSpec:
    """Returns the class of managed disks, encrypted by the set `disks` or else by Azure.

    There is no host cache, since quorum queues write their logs once, synchronously, and rarely read
    them.

    Without `resource_group` the driver uses the node resource group, which AKS deletes with the cluster
    and with all disks in it (AKS, "Frequently asked questions").
    """
    parameters: dict[str, pulumi.Input[str]] = {
        "skuName": storage.sku,
        "cachingMode": "None",
        **({} if disks is None else {"diskEncryptionSetID": disks}),
        "networkAccessPolicy": "DenyAll",
        **({"tags": join_tags(tags)} if tags else {}),
        "csi.storage.k8s.io/fstype": "ext4",
    }
    if resource_group is not None:
        parameters["resourceGroup"] = resource_group
    if storage.iops is not None:
        parameters["DiskIOPSReadWrite"] = str(storage.iops)
    if storage.throughput is not None:
        parameters["DiskMBpsReadWrite"] = str(storage.throughput)
    return StorageClassSpec(
        provisioner="disk.csi.azure.com", parameters=parameters, reclaim=storage.reclaim
    )


class StorageClass(StorageClassComponent):
    """A StorageClass of managed disks without a host cache, on any cluster that has Azure's disk driver.

    The class is named like the component. Volumes are created in the zone of their pod, can be expanded, and
    by default outlive their claim. A change replaces the class, and applies to new volumes only. Pulumi then
    also replaces a StatefulSet of yours that has `name` in its spec; to avoid that, write the name as text
    there, with `depends_on`.

    Example:
        on_cluster = pulumi.ResourceOptions(providers=[cluster.provider])
        fast = azure.StorageClass("fast", sku="PremiumV2_LRS", iops=6000, opts=on_cluster)

    Raises:
        ArgumentError: the name or an argument is wrong.
    """

    _ARGUMENTS: ClassVar[type[Model]] = AzureStorageClassArguments

    name: pulumi.Output[str]
    """The name of the class. A resource that uses it is created after the class."""

    def __init__(
        self,
        name: str,
        *,
        opts: pulumi.ResourceOptions | None = None,
        **arguments: Unpack[AzureStorageClassKeywords],
    ) -> None:
        settings = parse_storage_arguments(
            "azure.StorageClass", name, AzureStorageClassArguments, arguments
        )
        spec = storage_class_spec(settings, settings.key, settings.tags, settings.resource_group)
        super().__init__("warren:azure:StorageClass", name, spec, opts)
