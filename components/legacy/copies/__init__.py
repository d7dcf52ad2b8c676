"""Standby copies in a plan: the rules of their settings, their links, agent configuration and monitoring.

They are deprecated for RabbitMQ 4.3 and later (docs/replay.md). Nothing imports this package:
`components/shared/legacy_hooks.py` registers it.
"""
