"""How restic accesses a backup's storage: repository, workload identity and network rules."""

from __future__ import annotations

import posixpath
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

import pulumi

from warren.components.backup.buckets import ManagedBucket
from warren.components.settings.models.backup import BackupStorage
from warren.components.settings.models.clouds import registry
from warren.components.settings.models.clouds.object_storage import ObjectStorage, Repository
from warren.components.shared.inputs import apply_nested
from warren.components.shared.kubernetes.network_rules import (
    EVERYWHERE,
    METADATA_SERVICE,
    Egress,
    allow_to,
    allow_to_namespace,
    select_ip_blocks,
    select_ports,
)
from warren.components.shared.pending import Pending

REPOSITORY_MOUNT_PATH = "/warren/volume"


@dataclass(frozen=True)
class StorageAccess:
    """What a pod needs for one repository.

    Attributes:
        environment: the variables that tell restic the repository; none is secret.
        annotations: the ServiceAccount's annotations for workload identity.
        labels: the pod's labels for workload identity.
        egress: the rules that allow connections to the storage and to its token service.
        ca: the storage's CA certificates, unless they are public ones.
        secret_variables: by variable, the Secret that has its value under the variable's name.
    """

    environment: Mapping[str, str]
    annotations: Mapping[str, pulumi.Input[str]] = field(
        default_factory=dict[str, pulumi.Input[str]]
    )
    labels: Mapping[str, str] = field(default_factory=dict[str, str])
    egress: Sequence[Egress] = ()
    ca: str | None = None
    secret_variables: Mapping[str, str] = field(default_factory=dict[str, str])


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
        planned = bucket.planned
        describe = registry.backup_facts()[planned.cloud].describe_managed
        return _build_access(describe(planned.name, planned.location, bucket.client_id, folder))
    if (existing := storage.find_object_storage()) is not None:
        return _build_access(_describe_repository(existing[1], folder, place or ""))
    return StorageAccess({"RESTIC_REPOSITORY": f"{REPOSITORY_MOUNT_PATH}/{folder}"})


def _describe_repository(bucket: ObjectStorage, folder: str, place: str) -> Repository:
    """Returns the repository in an existing bucket. Its variables stand for Outputs if the bucket has any."""
    repository = bucket.describe_repository(folder, place)
    known = apply_nested(lambda one: one.describe_repository(folder, place).environment, bucket)
    if not isinstance(known, pulumi.Output):
        return repository
    environment = {key: Pending(text, known[key]) for key, text in repository.environment.items()}
    return replace(repository, environment=environment)


def _build_access(repository: Repository) -> StorageAccess:
    # Object stores have no fixed addresses.
    anywhere = select_ip_blocks([EVERYWHERE], without=[METADATA_SERVICE])
    egress = [allow_to(anywhere, select_ports(repository.port))]
    egress += [
        allow_to(select_ip_blocks([block]), select_ports(port))
        for block, port in repository.token_services
    ]
    if repository.namespace is not None:
        egress.append(allow_to_namespace(repository.namespace))
    return StorageAccess(
        repository.environment,
        repository.annotations,
        repository.labels,
        egress,
        repository.ca,
        repository.secret_variables,
    )
