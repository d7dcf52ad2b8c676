"""Restores stored backups of standby copies: streams of all that a region's exchanges received."""
