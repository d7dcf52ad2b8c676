"""Names that the backup's Kubernetes objects share with the commands `backup` and `restore`."""

from __future__ import annotations

BACKUP_OBJECT_NAME = "rabbitmq-backup"
"""The name of the CronJob, its ServiceAccount, its ConfigMap and the Secret with the password."""

STORAGE_KEY = "storage.json"
"""Key of the ConfigMap with all regions' repositories, and with the regions whose messages each one has."""

RESTIC_PATH = "/warren/bin/restic"
"""Path of restic in the CronJob's pods."""
