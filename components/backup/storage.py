"""How restic accesses a backup's storage: repository, workload identity and network rules.

Source: restic, "Preparing a new repository".
"""

from __future__ import annotations

import posixpath
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

import pulumi

from warren.components.backup.buckets import ManagedBucket
from warren.components.kubernetes.network_rules import (
    EVERYWHERE,
    METADATA_SERVICE,
    POD_IDENTITY_AGENT,
    Egress,
    allow_to,
    select_ip_blocks,
    select_namespace,
    select_ports,
)
from warren.components.settings.models.backup import CONTAINER, S3, BackupStorage, CloudStorage
from warren.components.settings.models.clouds.azure.facts import azure_environment

REPOSITORY_MOUNT_PATH = "/warren/volume"

_GKE_METADATA = "169.254.169.252/32"
"""The GKE metadata server, on port 988; with Dataplane V2 it is `METADATA`, on port 80."""
_BLOB_SUFFIXES = {"china": "core.chinacloudapi.cn", "usgovernment": "core.usgovcloudapi.net"}
"""The endpoint suffix of each Azure cloud; restic defaults to that of the public one."""


@dataclass(frozen=True)
class StorageAccess:
    """What a pod needs for one repository.

    Attributes:
        environment: the variables that tell restic the repository; none is secret.
        annotations: the ServiceAccount's annotations for workload identity.
        labels: the pod's labels for workload identity.
        egress: the rules that allow connections to the storage and to its token service.
    """

    environment: Mapping[str, str]
    annotations: Mapping[str, pulumi.Input[str]] = field(
        default_factory=dict[str, pulumi.Input[str]]
    )
    labels: Mapping[str, str] = field(default_factory=dict[str, str])
    egress: Sequence[Egress] = ()


def resolve_storage_access(
    storage: BackupStorage,
    cluster_name: str,
    place: str | None = None,
    bucket: ManagedBucket | None = None,
) -> StorageAccess:
    """Returns what a pod needs for a region's repository.

    Args:
        cluster_name: the repository's folder, so that stacks can share a bucket.
        place: the cloud's region or location that the brokers are in.
        bucket: the region's bucket, if its storage is `managed`.

    Raises:
        ValueError: the storage is `managed`, and there is no bucket.
    """
    folder = posixpath.join(storage.prefix or "", cluster_name)
    if storage.managed is not None:
        if bucket is None:
            raise ValueError(
                "backup: managed storage needs the result of create_buckets; pass buckets"
            )
        return _build_managed_access(bucket, folder)
    if storage.s3 is not None:
        return _build_s3_access(storage.s3, folder)
    if (azure := storage.azure) is not None:
        suffix = azure.endpoint_suffix or _BLOB_SUFFIXES.get(azure_environment(place or ""))
        return _build_blob_access(azure.account, azure.container, azure.client_id, suffix, folder)
    if storage.gcs is not None:
        return _build_gcs_access(storage.gcs, folder)
    return StorageAccess({"RESTIC_REPOSITORY": f"{REPOSITORY_MOUNT_PATH}/{folder}"})


def _build_managed_access(bucket: ManagedBucket, folder: str) -> StorageAccess:
    name, place = bucket.planned.name, bucket.planned.location
    if bucket.planned.kind == "s3":
        return _build_s3_access(S3(bucket=name, region=place), folder)
    if bucket.client_id is not None:
        return _build_blob_access(
            name, CONTAINER, bucket.client_id, _BLOB_SUFFIXES.get(azure_environment(place)), folder
        )
    return _build_gcs_access(CloudStorage(bucket=name), folder)


def _build_blob_access(
    account: str, container: str, client_id: pulumi.Input[str], suffix: str | None, folder: str
) -> StorageAccess:
    return StorageAccess(
        {
            "RESTIC_REPOSITORY": f"azure:{container}:/{folder}",
            "AZURE_ACCOUNT_NAME": account,
            **({"AZURE_ENDPOINT_SUFFIX": suffix} if suffix else {}),
        },
        {"azure.workload.identity/client-id": client_id},
        {"azure.workload.identity/use": "true"},
        [_allow_internet_egress(443)],
    )


def _build_gcs_access(gcs: CloudStorage, folder: str) -> StorageAccess:
    account = gcs.service_account
    return StorageAccess(
        {"RESTIC_REPOSITORY": f"gs:{gcs.bucket}:/{folder}"},
        {"iam.gke.io/gcp-service-account": account} if account else {},
        egress=[
            _allow_internet_egress(443),
            allow_to(select_ip_blocks([METADATA_SERVICE]), select_ports(80)),
            allow_to(select_ip_blocks([_GKE_METADATA]), select_ports(988)),
        ],
    )


def _build_s3_access(s3: S3, folder: str) -> StorageAccess:
    egress = [_allow_internet_egress(s3.port)]
    if s3.uses_pod_identity:
        egress.append(allow_to(select_ip_blocks([POD_IDENTITY_AGENT]), select_ports(80)))
    if s3.namespace is not None:
        egress.append(allow_to([select_namespace(s3.namespace)], select_ports(s3.port)))
    return StorageAccess(
        {
            "RESTIC_REPOSITORY": f"s3:{s3.url}/{s3.bucket}/{folder}",
            "AWS_DEFAULT_REGION": s3.region,
            # Without it restic asks the global STS, which knows no role in China or GovCloud.
            **({"AWS_REGION": s3.region} if s3.role_arn else {}),
        },
        {"eks.amazonaws.com/role-arn": s3.role_arn} if s3.role_arn else {},
        egress=egress,
    )


def _allow_internet_egress(port: int) -> Egress:
    """Allows a port at any address, since object stores have no fixed ones."""
    return allow_to(select_ip_blocks([EVERYWHERE], without=[METADATA_SERVICE]), select_ports(port))
