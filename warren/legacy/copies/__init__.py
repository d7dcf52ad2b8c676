"""Standby copies in a running stack: their replay, the quarantine of leftovers, their status and backups.

They are deprecated for RabbitMQ 4.3 and later (docs/replay.md). Other code imports this package only
through `components/shared/standby_copies.py`.
"""
