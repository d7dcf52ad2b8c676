"""Rules between backups, the topology, and the clouds of the regions."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from warren.components.settings.models.backup import (
    Backup,
    ManagedBuckets,
)
from warren.components.settings.models.clouds import registry
from warren.components.settings.models.clouds.values import is_known
from warren.components.settings.models.region import RegionBase
from warren.components.settings.models.stack import Settings
from warren.components.settings.rabbitmq.patterns import validate_match_time
from warren.components.settings.validation.model import Finding, Loc
from warren.components.shared.argument_names import is_stack_shaped, name_key


def validate_backup(settings: Settings) -> Iterator[Finding]:
    """Reports storage for a region that does not exist, and a pattern that takes too long."""
    if (backup := settings.backup) is None:
        return
    queues = (name for vhost in settings.topology.vhosts.values() for name in vhost.queues)
    yield from validate_match_time(
        ("backup", "queues"), backup.queues or "", ("orders.work", *queues)
    )
    for name in backup.regions:
        if name not in settings.regions:
            regions = ", ".join(settings.regions)
            yield ("backup", "regions", name), f"is not a region; write one of {regions}"


def find_unsaved_messages(settings: Settings) -> Iterator[Finding]:
    """Reports a backup that selects messages, and would have none of the stack or of one region."""
    if (backup := settings.backup) is None or not backup.queues:
        return
    if any(link.kind == "replication" for link in settings.links):
        yield from _find_regions_without_standby(settings, backup)
    else:
        standby, null = (
            ("write dr.standby", "null")
            if is_stack_shaped()
            else ("pass a Failover as `failover`", "None")
        )
        yield (
            ("backup", "queues"),
            f"selects messages, but only a standby with a replica can back those up; {standby}, or write "
            f"queues: {null} in backup to back up the definitions alone",
        )


def _find_regions_without_standby(settings: Settings, backup: Backup) -> Iterator[Finding]:
    alone = sorted(settings.regions.keys() - {*settings.dr.candidates, settings.bare_witness})
    if sorted(set(backup.definitions_only)) != alone:
        yield (
            ("backup", "definitions_only"),
            "has to name the regions whose messages are in no backup, since they have no standby; write "
            f"definitions_only: [{', '.join(alone)}] in backup",
        )


def validate_storage(settings: Settings) -> Iterator[Finding]:
    """Yields errors for storage that a region can't have, or can't log in to."""
    if (backup := settings.backup) is None:
        return
    for name, region in settings.regions.items():
        storage, path = backup.storage_for_region(name), _locate_storage(backup, name)
        if storage.managed is not None:
            yield from _validate_managed(storage.managed, name, region, (*path, "managed"))
        if (existing := storage.find_object_storage()) is None:
            continue
        key, bucket = existing
        if bucket.cluster_login and _is_on_other_cloud(region, key):
            yield (
                (*path, key),
                f"needs {bucket.cluster_login}, and {name} is on {registry.cloud_facts(region.cloud).title}; "
                f"write {name_key('backup.regions', name)} with storage of that cloud, such as managed",
            )


def _validate_managed(
    managed: ManagedBuckets, name: str, region: RegionBase, path: Loc
) -> Iterator[Finding]:
    cloud = region.cloud
    if cloud not in registry.backup_facts():
        reason = f"cloud: {cloud}" if is_stack_shaped() else "no kubernetes="
        yield (
            path,
            f"warren creates no cloud resources for {name}, which has {reason}; write "
            f"{name_key('backup.regions', name)} with a bucket or volume of your own",
        )
        return
    if not all(map(is_known, region.owner_and_realm())):
        yield (
            path,
            f"the name of the bucket is derived from the account, subscription or project of {name}, which "
            "is an Output; write a plain value there, and for the tenant, or use a bucket of your own",
        )
    facts = registry.cloud_facts(cloud)
    place, own, title = managed.find_location(cloud), region.cloud_location() or "", facts.title
    if place is None:
        yield (*path, cloud), f"missing, and {name} is on {title}; write another region than {own}"
    elif place == own:
        yield (
            (*path, cloud),
            f"{name} runs in {own} itself, and would be lost with its backups; write another region",
        )
    elif facts.find_partition(place) != facts.find_partition(own):
        yield (
            (*path, cloud),
            f"{place} is in another partition of {title} than {own}, where {name} runs; write a region of "
            f"the same, under {name_key('backup.regions', name)} if other regions need this one",
        )


def list_identity_warnings(backup: Backup, regions: Mapping[str, RegionBase]) -> Iterator[Finding]:
    """Yields warnings for storage whose login works only if the user has added something to the cluster."""
    for name, region in regions.items():
        storage, path = backup.storage_for_region(name), _locate_storage(backup, name)
        if (existing := storage.find_object_storage()) is None:
            continue
        key, bucket = existing
        if bucket.needs_workload_identity and _is_on_other_cloud(region, key):
            cloud = next(cloud for cloud, own in registry.backup_facts().items() if own.key == key)
            yield (
                (*path, key),
                f"needs the workload identity of {registry.cloud_facts(cloud).title}, which the "
                f"cluster of {name} "
                f"lacks unless you add it; write {name_key('backup.regions', name)} with storage of its "
                "own cloud",
            )
        elif region.cloud not in registry.backup_facts() and (
            warning := bucket.warn_of_existing_cluster(name)
        ):
            yield (*path, key), warning


def _is_on_other_cloud(region: RegionBase, storage_key: str) -> bool:
    """Returns whether the region's cloud has another kind of object storage than that of this key."""
    own = registry.backup_facts().get(region.cloud)
    return own is not None and own.key != storage_key


def _locate_storage(backup: Backup, region: str) -> Loc:
    return ("backup", "regions", region) if region in backup.regions else ("backup", "to")
