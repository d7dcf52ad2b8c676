"""`warren:gcp:StorageClass`: a class of persistent disks, with the parameters that a region's has too."""

from __future__ import annotations

from collections.abc import Mapping
from typing import ClassVar, Unpack

import pulumi

from warren.components.clouds.storage_class import (
    StorageClassComponent,
    StorageClassSpec,
    parse_storage_arguments,
)
from warren.components.settings.models.clouds.gcp.arguments import GcpStorageClassArguments
from warren.components.settings.models.clouds.gcp.region import GcpStorage
from warren.components.settings.validation.model import Model
from warren.components.shared.inputs import join_tags
from warren.components.types import GcpStorageClassKeywords

TAG_PARAMETERS = ("labels",)
"""The parameters that can hold tags."""


def storage_class_spec(
    storage: GcpStorage, key: pulumi.Input[str] | None, labels: Mapping[str, pulumi.Input[str]]
) -> StorageClassSpec:
    """Returns the class of persistent disks, encrypted with `key` or else by Google."""
    parameters: dict[str, pulumi.Input[str]] = {
        "type": storage.type,
        **({} if key is None else {"disk-encryption-kms-key": key}),
        **({"labels": join_tags(labels)} if labels else {}),
        "csi.storage.k8s.io/fstype": "ext4",
    }
    if storage.iops is not None:
        parameters["provisioned-iops-on-create"] = str(storage.iops)
    if storage.throughput is not None:
        parameters["provisioned-throughput-on-create"] = f"{storage.throughput}Mi"
    return StorageClassSpec(
        provisioner="pd.csi.storage.gke.io", parameters=parameters, reclaim=storage.reclaim
    )


class StorageClass(StorageClassComponent):
    """A StorageClass of persistent disks or Hyperdisks, on any cluster that has Google's disk driver.

    The class is named like the component. Volumes are created in the zone of their pod, can be expanded, and
    by default outlive their claim. A change replaces the class, and applies to new volumes only. Pulumi then
    also replaces a StatefulSet of yours that has `name` in its spec; to avoid that, write the name as text
    there, with `depends_on`.

    Example:
        on_cluster = pulumi.ResourceOptions(providers=[cluster.provider])
        fast = gcp.StorageClass("fast", type="pd-ssd", key=cluster.volume_key, opts=on_cluster)

    Raises:
        ArgumentError: the name or an argument is wrong.
    """

    _ARGUMENTS: ClassVar[type[Model]] = GcpStorageClassArguments

    name: pulumi.Output[str]
    """The name of the class. A resource that uses it is created after the class."""

    def __init__(
        self,
        name: str,
        *,
        opts: pulumi.ResourceOptions | None = None,
        **arguments: Unpack[GcpStorageClassKeywords],
    ) -> None:
        settings = parse_storage_arguments(
            "gcp.StorageClass", name, GcpStorageClassArguments, arguments
        )
        spec = storage_class_spec(settings, settings.key, settings.tags)
        super().__init__("warren:gcp:StorageClass", name, spec, opts)
