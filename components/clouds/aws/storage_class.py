"""Parameters of the StorageClass of brokers' volumes on EBS."""

from __future__ import annotations

from collections.abc import Mapping

import pulumi

from warren.components.settings.models.clouds.aws.region import AwsStorage
from warren.components.settings.models.clouds.aws.rules import TAGS
from warren.components.settings.models.clouds.tags import OWN_TAGS
from warren.components.storage.storage_class import StorageClassSpec

TAG_PARAMETERS = tuple(
    f"tagSpecification_{number + 1}" for number in range(len(OWN_TAGS) + TAGS.max_tags)
)
"""The parameters that can hold tags."""


def storage_class_spec(
    storage: AwsStorage, key: pulumi.Input[str], tags: Mapping[str, str]
) -> StorageClassSpec:
    """Returns the class of EBS volumes, encrypted with the region's own key."""
    parameters: dict[str, pulumi.Input[str]] = {
        "type": storage.type,
        "iops": str(storage.iops),
        "encrypted": "true",
        "kmsKeyId": key,
        "csi.storage.k8s.io/fstype": "ext4",
        **{
            f"tagSpecification_{number}": f"{tag}={value}"
            for number, (tag, value) in enumerate(sorted(tags.items()), start=1)
        },
    }
    if storage.type == "gp3" and storage.throughput is not None:
        parameters["throughput"] = str(storage.throughput)
    return StorageClassSpec(
        provisioner="ebs.csi.aws.com", parameters=parameters, reclaim=storage.reclaim
    )
