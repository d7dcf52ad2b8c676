"""The backups of a `RabbitMQCluster`, or of the members of a `Failover`, which read each other's."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace

import pulumi

from warren.components.backup import Backup, create_buckets
from warren.components.regions.region import RegionResources
from warren.components.regions.shared_parts import SharedParts
from warren.components.settings.models.backup import Backup as BackupSettings
from warren.components.settings.models.backup import BackupStorage, BackupVolume
from warren.components.settings.validation.model import Finding

_UNREADABLE = BackupStorage(volume=BackupVolume(claim="unknown"))
"""Stands for storage that only its own region knows."""


def validate_password(arguments: Mapping[str, object], password: object) -> Iterator[Finding]:
    if arguments.get("backup") is None:
        if password is not None:
            yield "backup_password", "has no effect without backup; remove it"
    elif password in (None, ""):
        yield (
            "backup_password",
            'missing; pass config.require_secret("backupPassword"), and keep a copy outside the stack',
        )


def assume_storage(backup: BackupSettings, own: str, members: Iterable[str]) -> BackupSettings:
    """Returns a member's settings with storage for the others that passes the rules of any cloud."""
    others = {name: _UNREADABLE for name in members if name != own}
    return backup.model_copy(update={"regions": {**backup.regions, **others}})


def create_backups(clusters: Sequence[RegionResources]) -> None:
    """Creates the backups once all clusters exist. A member of another stack is taken to share a bucket."""
    declared = {cluster.region: cluster.settings.backup for cluster in clusters}
    storage = {name: backup.storage_for_region(name) for name, backup in declared.items() if backup}
    if not storage:
        return
    last = clusters[-1].stack
    shared = storage[clusters[-1].region]
    storage = (
        dict.fromkeys(last.settings.regions, _UNREADABLE if shared.managed else shared) | storage
    )

    def complete(stack: SharedParts) -> SharedParts:
        backup = stack.settings.backup and stack.settings.backup.model_copy(
            update={"regions": storage}
        )
        settings = stack.settings.model_copy(
            update={"backup": backup, "regions": last.settings.regions}
        )
        return replace(stack, settings=settings)

    clouds = {cluster.region: cluster.cloud for cluster in clusters}
    buckets = create_buckets(last.context, complete(last).settings, clouds)
    for cluster in clusters:
        stack = replace(complete(cluster.stack), buckets=buckets)
        if args := stack.build_backup_args(cluster.region):
            after = pulumi.ResourceOptions(depends_on=[cluster.services.topology])
            Backup(cluster.region, args, cluster.added_options.merge(cluster.inside).merge(after))
