"""Settings of backups: when they are taken, of what, and where they are stored."""

from __future__ import annotations

import hashlib
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Annotated, Literal

from pydantic import AfterValidator, Field

from warren.components.settings.models.clouds import registry
from warren.components.settings.models.clouds.aws.backup import S3
from warren.components.settings.models.clouds.aws.region import AwsRegionName
from warren.components.settings.models.clouds.azure.backup import AzureBlob
from warren.components.settings.models.clouds.gcp.backup import CloudStorage
from warren.components.settings.models.clouds.gcp.region import GcpRegionName
from warren.components.settings.models.clouds.object_storage import ObjectStorage, require_format
from warren.components.settings.models.region import RegionBase
from warren.components.settings.rabbitmq.images import Image
from warren.components.settings.validation.model import Finding, Model
from warren.components.settings.values import Label, ObjectRefInput, Regex, Seconds

_FIELD = r"[A-Za-z0-9*?/,-]+"


Schedule = Annotated[
    str,
    require_format(
        rf"@(hourly|daily|midnight|weekly|monthly)|{_FIELD}( +{_FIELD}){{4}}",
        'the five fields of a crontab, in quotes, such as "*/15 * * * *"',
    ),
]
Folder = Annotated[
    str, require_format(r"[\w-][\w.-]*(/[\w-][\w.-]*)*/?", "a folder, such as backups/rabbitmq")
]


class BackupVolume(Model):
    """An existing volume."""

    claim: ObjectRefInput = Field(description="A PersistentVolumeClaim in the brokers' namespace.")


class ManagedBuckets(Model):
    """A bucket for each region, which warren creates in that region's cloud, with identity and rights."""

    aws: AwsRegionName | None = Field(
        default=None, description="AWS region of the buckets of regions on AWS; not their own."
    )
    azure: (
        Annotated[str, AfterValidator(lambda value: registry.validate_location(value, "azure"))]
        | None
    ) = Field(
        default=None,
        description="Location of the storage accounts of regions on Azure; not their own.",
    )
    gcp: GcpRegionName | None = Field(
        default=None,
        description="Google Cloud region of the buckets of regions on Google Cloud; not their own.",
    )
    exists: bool = Field(
        default=False,
        description="Uses the buckets that a destroyed or lost stack of the same name has left, and "
        "creates only identities and rights.",
    )

    def find_location(self, cloud: str) -> str | None:
        """Returns where the buckets of a cloud's regions are."""
        return getattr(self, cloud, None)


class BackupStorage(Model):
    """Where backups are stored: one of `managed`, `s3`, `azure`, `gcs` and `volume`."""

    managed: ManagedBuckets | None = Field(
        default=None, description="Buckets that warren creates, and that outlive the stack."
    )
    s3: S3 | None = Field(default=None, description="Amazon S3, or a compatible server.")
    azure: AzureBlob | None = Field(default=None, description="Azure Blob Storage.")
    gcs: CloudStorage | None = Field(default=None, description="Google Cloud Storage.")
    volume: BackupVolume | None = Field(default=None, description="A volume in the region.")
    prefix: Folder | None = Field(
        default=None, description="Folder with the regions' repositories; the top by default."
    )

    def find_errors(self) -> Iterator[Finding]:
        *keys, last = (key for key in type(self).model_fields if key != "prefix")
        if sum(getattr(self, key) is not None for key in (*keys, last)) != 1:
            yield (), f"write exactly one of {', '.join(keys)} and {last}"

    def find_object_storage(self) -> tuple[str, ObjectStorage] | None:
        """Returns the key and the settings of an existing bucket, if the backups go to one."""
        return next(((key, item) for key, item in self if isinstance(item, ObjectStorage)), None)


class Backup(Model):
    """Backups of definitions and messages, encrypted with the stack's secret `warren:backup-password`."""

    to: BackupStorage = Field(description="Where the regions store their backups.")
    regions: dict[Label, BackupStorage] = Field(
        default_factory=dict, description="Other storage than `to`, by region."
    )
    schedule: Schedule | None = Field(
        default="0 * * * *",
        description="When backups are taken, as in a crontab, in UTC; null for `warren backup` alone. Take "
        "them before a standby's history runs out of room.",
    )
    keep: Seconds = Field(
        default="14d",
        description="How far back a restore can go. Older backups are deleted, unless a restore to "
        "this time needs them.",
    )
    queues: Regex | None = Field(
        default=".*",
        description="Replicated queues whose messages are backed up; null for none, which a stack or a "
        "cluster without a standby has to write.",
    )
    definitions_only: list[Label] = Field(
        default_factory=list,
        description="A stack's further regions, which have applications and can't become primary. "
        "Their messages can't be backed up, so a backup of messages is refused until it names them here.",
    )
    image: Image = Field(
        default="restic/restic:0.18.1",
        description="An image with a shell and restic 0.17.1 or later, statically linked.",
    )
    image_pull_policy: Literal["IfNotPresent", "Always", "Never"] = Field(
        default="IfNotPresent", description="Pull policy of that image."
    )

    def storage_for_region(self, region: str) -> BackupStorage:
        return self.regions.get(region, self.to)


OLD_VERSION_DAYS = 30
"""How long a bucket keeps what was deleted or overwritten."""

_NAME_LIMIT = 24
"""Azure's storage accounts have the strictest names: this many letters and digits."""


@dataclass(frozen=True)
class PlannedBucket:
    """The bucket of one region.

    Attributes:
        cloud: the key of the region's cloud.
        name: the bucket's name; on Azure that of the storage account and of its resource group.
        realm: regions with the same realm can read each other's buckets.
        exists: whether an earlier stack has left it, so that it is not created.
    """

    cloud: str
    name: str
    location: str
    realm: str
    exists: bool


def plan_buckets(
    backup: Backup | None,
    regions: Mapping[str, RegionBase],
    project: str,
    stack: str,
    prefix: str = "",
) -> dict[str, PlannedBucket]:
    """Returns the buckets of the regions with `managed` storage.

    A name is not random, since a stack that has lost its state must find the bucket again.

    Args:
        prefix: begins the names of an estate's resources, if the program has several estates.
    """
    buckets: dict[str, PlannedBucket] = {}
    for name, region in regions.items():
        managed = backup.storage_for_region(name).managed if backup else None
        place = managed.find_location(region.cloud) if managed else None
        if managed is None or place is None:
            continue
        owner, realm = region.owner_and_realm()
        identity = "/".join((owner, project, stack, f"{prefix}{name}", place))
        digest = hashlib.sha256(identity.encode()).hexdigest()
        bucket = f"warrenbackup{digest}"[:_NAME_LIMIT]
        buckets[name] = PlannedBucket(region.cloud, bucket, place, realm, managed.exists)
    return buckets
