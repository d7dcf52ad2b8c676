"""Settings of backups: when they are taken, of what, and where they are stored."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Annotated, Literal
from urllib.parse import urlsplit

from pydantic import AfterValidator, Field

from warren.components.settings.models.clouds import registry
from warren.components.settings.models.clouds.aws.facts import arn_partition
from warren.components.settings.models.clouds.aws.region import AwsRegionName
from warren.components.settings.models.clouds.gcp.region import GcpRegionName
from warren.components.settings.models.region import RegionBase
from warren.components.settings.rabbitmq.images import Image
from warren.components.settings.rabbitmq.patterns import matches_pattern
from warren.components.settings.validation.model import Finding, Model
from warren.components.settings.values import CaCertificates, Label, ObjectRef, Regex, Seconds

_S3_DOMAINS = {"aws-cn": "amazonaws.com.cn", "aws-eusc": "amazonaws.eu"}
_FIELD = r"[A-Za-z0-9*?/,-]+"


def _require_format(pattern: str, expected: str) -> AfterValidator:
    def check(value: str) -> str:
        if re.fullmatch(pattern, value) is None:
            raise ValueError(f"write {expected}")
        return value

    return AfterValidator(check)


Bucket = Annotated[
    str,
    _require_format(
        r"[a-z0-9][a-z0-9._-]{1,220}[a-z0-9]",
        "its name alone, such as shop-backups; a folder in it goes under prefix",
    ),
]
Schedule = Annotated[
    str,
    _require_format(
        rf"@(hourly|daily|midnight|weekly|monthly)|{_FIELD}( +{_FIELD}){{4}}",
        'the five fields of a crontab, in quotes, such as "*/15 * * * *"',
    ),
]
Endpoint = Annotated[
    str,
    _require_format(
        r"https://[A-Za-z0-9.-]+(:[1-9][0-9]{0,3}|:[1-5][0-9]{4})?/?",
        "https://, host and port alone, such as https://s3.example.com:9000",
    ),
]
RoleArn = Annotated[
    str,
    _require_format(
        r"arn:[a-z-]+:iam::[0-9]{12}:role/\S+",
        "a role's ARN, such as arn:aws:iam::111122223333:role/backup",
    ),
]
Folder = Annotated[
    str, _require_format(r"[\w-][\w.-]*(/[\w-][\w.-]*)*/?", "a folder, such as backups/rabbitmq")
]


class S3(Model):
    """An existing bucket of Amazon S3, or of a compatible server."""

    bucket: Bucket = Field(description="Name of the bucket.")
    region: Label = Field(default="us-east-1", description="Region of the bucket.")
    role_arn: RoleArn | None = Field(
        default=None,
        description="Role to assume, by IAM roles for service accounts. Leave it out with EKS Pod Identity.",
    )
    endpoint: Endpoint | None = Field(
        default=None, description="URL of a compatible server; Amazon's by default."
    )
    ca: CaCertificates | None = Field(
        default=None,
        description="CA certificates (PEM) of `endpoint`; the public ones by default.",
    )
    secret_name: ObjectRef | None = Field(
        default=None,
        description="For an `endpoint` without workload identity: a Secret in the brokers' namespace with "
        "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.",
    )
    namespace: Label | None = Field(
        default=None,
        description="Namespace of `endpoint`, if it runs in the region's Kubernetes cluster: network "
        "policies then allow connections to the pods there.",
    )

    def find_errors(self) -> Iterator[Finding]:
        for key in ("ca", "secret_name", "namespace"):
            if self.endpoint is None and getattr(self, key) is not None:
                yield key, "is only for a server other than Amazon's; write endpoint, or remove it"

    @property
    def uses_pod_identity(self) -> bool:
        """Whether it names no other way to log in than EKS Pod Identity."""
        return self.secret_name is None and self.role_arn is None

    @property
    def url(self) -> str:
        domain = _S3_DOMAINS.get(arn_partition(self.region), "amazonaws.com")
        return (self.endpoint or f"https://s3.{self.region}.{domain}").removesuffix("/")

    @property
    def port(self) -> int:
        return urlsplit(self.url).port or 443


class AzureBlob(Model):
    """An existing container of Azure Blob Storage."""

    account: Annotated[
        str, _require_format("[a-z0-9]{3,24}", "3 to 24 lower-case letters and digits")
    ] = Field(description="Name of the storage account.")
    container: Bucket = Field(description="Name of the container.")
    client_id: Annotated[
        str, _require_format("[0-9A-Fa-f-]{36}", "the identity's client ID, a UUID")
    ] = Field(description="Client ID of the managed identity, for Microsoft Entra Workload ID.")
    endpoint_suffix: (
        Literal["core.windows.net", "core.chinacloudapi.cn", "core.usgovcloudapi.net"] | None
    ) = Field(
        default=None,
        description="Domain of the account; by default that of the region's location, or the global one.",
    )


class CloudStorage(Model):
    """An existing bucket of Google Cloud Storage."""

    bucket: Bucket = Field(description="Name of the bucket.")
    service_account: Annotated[str, _require_format(r"\S+@\S+", "its email address")] | None = (
        Field(
            default=None,
            description="Google service account to impersonate. Leave it out if the Kubernetes "
            "ServiceAccount has the rights itself.",
        )
    )


class BackupVolume(Model):
    """An existing volume."""

    claim: ObjectRef = Field(description="A PersistentVolumeClaim in the brokers' namespace.")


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
        return {"aws": self.aws, "azure": self.azure, "gcp": self.gcp}.get(cloud)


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
        kinds = (self.managed, self.s3, self.azure, self.gcs, self.volume)
        if sum(kind is not None for kind in kinds) != 1:
            yield (), "write exactly one of managed, s3, azure, gcs and volume"


class Backup(Model):
    """Backups of definitions and messages, encrypted with the stack's secret `warren:backup-password`."""

    to: BackupStorage = Field(description="Where the regions store their backups.")
    regions: dict[Label, BackupStorage] = Field(
        default_factory=dict, description="Other storage than `to`, by region."
    )
    schedule: Schedule | None = Field(
        default="0 * * * *",
        description="When backups are taken, as in a crontab, in UTC; null for `warren backup` alone. Take "
        "them before a standby's history, or its standby copies, run out of room.",
    )
    keep: Seconds = Field(
        default="14d",
        description="How far back a restore can go. Older backups are deleted, unless a restore to "
        "this time needs them.",
    )
    queues: Regex | None = Field(
        default=".*",
        description="Replicated queues whose messages are backed up; null for none. None by default if "
        "`exchanges` leaves anything out.",
    )
    exchanges: Regex | None = Field(
        default=".*",
        description="Exchanges whose messages are backed up, among those with a standby copy; null for "
        "definitions alone.",
    )
    image: Image = Field(
        default="restic/restic:0.18.1",
        description="An image with a shell and restic 0.17.1 or later, statically linked.",
    )
    image_pull_policy: Literal["IfNotPresent", "Always", "Never"] = Field(
        default="IfNotPresent", description="Pull policy of that image."
    )

    @property
    def queue_pattern(self) -> str | None:
        """The replicated queues whose messages are backed up."""
        return self.queues if "queues" in self.model_fields_set or self.exchanges == ".*" else None

    def includes_exchange(self, exchange: str) -> bool:
        """Returns whether the messages in an exchange's standby copy are backed up."""
        return self.exchanges is not None and matches_pattern(self.exchanges, exchange)

    def storage_for_region(self, region: str) -> BackupStorage:
        return self.regions.get(region, self.to)


CONTAINER = "backups"
"""The container in a storage account of Azure."""

OLD_VERSION_DAYS = 30
"""How long a bucket keeps what was deleted or overwritten."""

_NAME_LIMIT = 24
"""Azure's storage accounts have the strictest names: this many letters and digits."""

STORAGE_KEYS = {"aws": "s3", "azure": "azure", "gcp": "gcs"}
"""The clouds that can have managed buckets, each with the key of its kind of storage."""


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

    @property
    def kind(self) -> str:
        """The key that such storage has in a stack file."""
        return STORAGE_KEYS[self.cloud]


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
