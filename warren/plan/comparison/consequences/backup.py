"""Consequences of changes to backups, which do not affect brokers."""

from __future__ import annotations

import json
from collections.abc import Iterator

from warren.components.settings.models.clouds import registry
from warren.components.shared.names.backup import BACKUP_OBJECT_NAME, STORAGE_KEY
from warren.plan.comparison.consequences.model import Consequence, ResourceChange


def is_of_backup_bucket(change: ResourceChange) -> bool:
    """Returns whether it is an existing cloud resource of `managed` storage."""
    return "BackupBucket$" in change.before.get("urn", "")


def describe_bucket(change: ResourceChange) -> Iterator[Consequence]:
    """Tells that a bucket outlives its removal from the stack."""
    if change.is_deleted and registry.data_holding_types().get(change.type) == "backups":
        yield Consequence(
            "It is retained with its backups, and costs money until you delete it. To use it again, write "
            "managed.exists: true."
        )


def is_backup_object(change: ResourceChange) -> bool:
    """Returns whether it is an existing Kubernetes object of a region's backups."""
    return (change.old.get("metadata") or {}).get("name") == BACKUP_OBJECT_NAME


def describe_backup_change(change: ResourceChange) -> Iterator[Consequence]:
    """Yields which backups are no longer taken, kept or restorable."""
    if change.type.endswith(":CronJob") and not change.is_region_removed:
        suspended = any(item.new for item in change.changes_matching(r"spec\.suspend$"))
        if change.kind == "removed" or suspended:
            yield Consequence(
                "Scheduled backups stop. Those that were taken stay.", is_dangerous=True
            )
    if not change.type.endswith(":ConfigMap") or change.kind == "removed":
        return
    files = [side["data"] for side in (change.old, change.new)]
    old, new = (json.loads(item["backup.json"]) for item in files)
    if new["keep_ms"] < old["keep_ms"]:
        yield Consequence(
            "The next backup deletes those older than the new limit.", is_dangerous=True
        )
    if started := sorted(set(new.get("replicas", ())) - set(old.get("replicas", ()))):
        yield Consequence(f"The storage gets the messages of the queues of {', '.join(started)}.")
    if ended := sorted(set(old.get("replicas", ())) - set(new.get("replicas", ()))):
        yield Consequence(
            f"The queues of {', '.join(ended)} are no longer backed up.", is_dangerous=True
        )
    elif old.get("queues") and new["queues"] not in (old["queues"], ".*"):
        yield Consequence(
            f"Only queues that match {new['queues']} are backed up.", is_dangerous=True
        )
    before, after = (json.loads(item[STORAGE_KEY])[old["region"]]["environment"] for item in files)
    locating = [key for item in registry.backup_facts().values() for key in item.locating_variables]
    if any(before.get(key) != after.get(key) for key in ("RESTIC_REPOSITORY", *locating)):
        yield Consequence(
            "Restores no longer find the backups in the old storage.", is_dangerous=True
        )
