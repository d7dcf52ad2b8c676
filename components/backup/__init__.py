"""Backups of a region's definitions, and of its replicas of other regions' queues."""

from warren.components.backup.backup import Backup, BackupArgs
from warren.components.backup.buckets import ManagedBucket, create_buckets

__all__ = ["Backup", "BackupArgs", "ManagedBucket", "create_buckets"]
