"""Restores messages from the backups of standby copies."""
