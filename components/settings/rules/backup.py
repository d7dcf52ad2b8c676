"""Rules between backups, the topology, and the clouds of the regions."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from warren.components.settings.models.backup import (
    STORAGE_KEYS,
    Backup,
    BackupStorage,
    ManagedBuckets,
)
from warren.components.settings.models.clouds import registry
from warren.components.settings.models.clouds.aws.facts import arn_partition
from warren.components.settings.models.clouds.azure.facts import azure_environment
from warren.components.settings.models.clouds.values import is_known
from warren.components.settings.models.region import RegionBase
from warren.components.settings.models.stack import Settings
from warren.components.settings.models.topology.exchanges import BUILT_IN_EXCHANGES
from warren.components.settings.rabbitmq.patterns import validate_match_time
from warren.components.settings.validation.model import Finding, Loc


def validate_backup(settings: Settings) -> Iterator[Finding]:
    """Reports storage for a region that does not exist, and a pattern that takes too long."""
    if (backup := settings.backup) is None:
        return
    exchanges = (name for vhost in settings.topology.vhosts.values() for name in vhost.exchanges)
    yield from validate_match_time(
        ("backup", "exchanges"), backup.exchanges or "", (*exchanges, *BUILT_IN_EXCHANGES)
    )
    queues = (name for vhost in settings.topology.vhosts.values() for name in vhost.queues)
    yield from validate_match_time(
        ("backup", "queues"), backup.queues or "", ("orders.work", *queues)
    )
    for name in backup.regions:
        if name not in settings.regions:
            regions = ", ".join(settings.regions)
            yield ("backup", "regions", name), f"is not a region; write one of {regions}"


def validate_storage(settings: Settings) -> Iterator[Finding]:
    """Yields errors for storage that a region can't have, or can't log in to."""
    if (backup := settings.backup) is None:
        return
    for name, region in settings.regions.items():
        storage, path = backup.storage_for_region(name), _locate_storage(backup, name)
        if storage.managed is not None:
            yield from _validate_managed(storage.managed, name, region, (*path, "managed"))
        s3 = storage.s3
        if s3 and s3.uses_pod_identity and STORAGE_KEYS.get(region.cloud, "s3") != "s3":
            yield (
                (*path, "s3"),
                f"needs EKS Pod Identity, and {name} is on {registry.cloud_facts(region.cloud).title}; write "
                f"backup.regions.{name} with storage of that cloud, such as managed",
            )


def _validate_managed(
    managed: ManagedBuckets, name: str, region: RegionBase, path: Loc
) -> Iterator[Finding]:
    cloud = region.cloud
    if cloud not in STORAGE_KEYS:
        yield (
            path,
            f"warren creates no cloud resources for {name}, which has cloud: {cloud}; write "
            f"backup.regions.{name} with a bucket or volume of your own",
        )
        return
    if not all(map(is_known, region.owner_and_realm())):
        yield (
            path,
            f"the name of the bucket is derived from the account, subscription or project of {name}, which "
            "is an Output; write a plain value there, and for the tenant, or use a bucket of your own",
        )
    place, own, title = (
        managed.find_location(cloud),
        region.cloud_location() or "",
        registry.cloud_facts(cloud).title,
    )
    if place is None:
        yield (*path, cloud), f"missing, and {name} is on {title}; write another region than {own}"
    elif place == own:
        yield (
            (*path, cloud),
            f"{name} runs in {own} itself, and would be lost with its backups; write another region",
        )
    elif cloud != "gcp" and (find := arn_partition if cloud == "aws" else azure_environment)(
        place
    ) != find(own):
        yield (
            (*path, cloud),
            f"{place} is in another partition of {title} than {own}, where {name} runs; write a region of "
            f"the same, under backup.regions.{name} if other regions need this one",
        )


def list_identity_warnings(backup: Backup, regions: Mapping[str, RegionBase]) -> Iterator[Finding]:
    """Yields warnings for storage whose login works only if the user has added something to the cluster."""
    for name, region in regions.items():
        storage, path = backup.storage_for_region(name), _locate_storage(backup, name)
        key, cloud = _find_issuer(storage)
        if cloud and region.cloud in STORAGE_KEYS and region.cloud != cloud:
            yield (
                (*path, key),
                f"needs the workload identity of {registry.cloud_facts(cloud).title}, which the "
                f"cluster of {name} "
                f"lacks unless you add it; write backup.regions.{name} with storage of its own cloud",
            )
        elif (s3 := storage.s3) and s3.uses_pod_identity and region.cloud not in STORAGE_KEYS:
            yield (
                (*path, key),
                f"works only if {name} is an EKS cluster with a Pod Identity association; otherwise write "
                "role_arn, or endpoint and secret_name",
            )


def _find_issuer(storage: BackupStorage) -> tuple[str, str | None]:
    """Returns the storage's key, and the cloud whose workload identity it needs."""
    if storage.s3 is not None:
        return "s3", "aws" if storage.s3.secret_name is None else None
    if storage.azure is not None:
        return "azure", "azure"
    return ("gcs", "gcp") if storage.gcs is not None else ("", None)


def _locate_storage(backup: Backup, region: str) -> Loc:
    return ("backup", "regions", region) if region in backup.regions else ("backup", "to")
