"""Backups of a region's definitions, and of the standby copies that it keeps."""

from components.backup.backup import Backup, BackupArgs

__all__ = ["Backup", "BackupArgs"]
