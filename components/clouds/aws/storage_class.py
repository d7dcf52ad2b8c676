"""`warren:aws:StorageClass`: a class of EBS volumes, with the parameters that a region's class has too."""

from __future__ import annotations

from collections.abc import Mapping
from typing import ClassVar, Unpack

import pulumi

from warren.components.clouds.storage_class import (
    StorageClassComponent,
    StorageClassSpec,
    parse_storage_arguments,
)
from warren.components.settings.models.clouds.aws.arguments import AwsStorageClassArguments
from warren.components.settings.models.clouds.aws.region import AwsStorage
from warren.components.settings.models.clouds.aws.rules import TAGS
from warren.components.settings.models.clouds.tags import OWN_TAGS
from warren.components.settings.validation.model import Model
from warren.components.shared.inputs import join_tags
from warren.components.types import AwsStorageClassKeywords

TAG_PARAMETERS = tuple(
    f"tagSpecification_{number + 1}" for number in range(len(OWN_TAGS) + TAGS.max_tags)
)
"""The parameters that can hold tags."""


def storage_class_spec(
    storage: AwsStorage, key: pulumi.Input[str] | None, tags: Mapping[str, pulumi.Input[str]]
) -> StorageClassSpec:
    """Returns the class of EBS volumes, encrypted with `key` or else with the account's default key."""
    parameters: dict[str, pulumi.Input[str]] = {
        "type": storage.type,
        "iops": str(storage.iops),
        "encrypted": "true",
        **({} if key is None else {"kmsKeyId": key}),
        "csi.storage.k8s.io/fstype": "ext4",
        **{
            f"tagSpecification_{number}": join_tags({tag: tags[tag]})
            for number, tag in enumerate(sorted(tags), start=1)
        },
    }
    if storage.type == "gp3" and storage.throughput is not None:
        parameters["throughput"] = str(storage.throughput)
    return StorageClassSpec(
        provisioner="ebs.csi.aws.com", parameters=parameters, reclaim=storage.reclaim
    )


class StorageClass(StorageClassComponent):
    """A StorageClass of encrypted EBS volumes, on any cluster that has the EBS CSI driver.

    The class is named like the component. Volumes are created in the zone of their pod, can be expanded, and
    by default outlive their claim. A change replaces the class, and applies to new volumes only. Pulumi then
    also replaces a StatefulSet of yours that has `name` in its spec; to avoid that, write the name as text
    there, with `depends_on`.

    Example:
        on_cluster = pulumi.ResourceOptions(providers=[cluster.provider])
        fast = aws.StorageClass("fast", iops=6000, throughput=250, key=cluster.volume_key, opts=on_cluster)

    Raises:
        ArgumentError: the name or an argument is wrong.
    """

    _ARGUMENTS: ClassVar[type[Model]] = AwsStorageClassArguments

    name: pulumi.Output[str]
    """The name of the class. A resource that uses it is created after the class."""

    def __init__(
        self,
        name: str,
        *,
        opts: pulumi.ResourceOptions | None = None,
        **arguments: Unpack[AwsStorageClassKeywords],
    ) -> None:
        settings = parse_storage_arguments(
            "aws.StorageClass", name, AwsStorageClassArguments, arguments
        )
        spec = storage_class_spec(settings, settings.key, settings.tags)
        super().__init__("warren:aws:StorageClass", name, spec, opts)
