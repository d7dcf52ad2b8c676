"""Changes to running brokers, one at a time: scale, upgrade, restart, rotate, forget; and backups."""
