"""Standby copies in a running stack: their replay, the quarantine of leftovers, their status and backups.

They are deprecated for RabbitMQ 4.3 and later (docs/replay.md). Nothing imports this package:
`components/shared/legacy_hooks.py` registers it.
"""
