"""Standby copies in a plan: the rules of their settings, their links, agent configuration and monitoring.

They are deprecated for RabbitMQ 4.3 and later (docs/replay.md). Other code imports this package only
through `components/shared/standby_copies.py`.
"""
