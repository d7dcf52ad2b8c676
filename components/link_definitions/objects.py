"""Builds the queues and policies of links, in the format of RabbitMQ's definitions."""

from __future__ import annotations

from warren.components.settings.models.link_options import BacklogOptions
from warren.components.settings.rabbitmq.names import build_names_pattern
from warren.components.settings.values import duration_ms, parse_quantity
from warren.components.shared.json_types import Definition
from warren.components.topology.definitions import OWN_PRIORITY

FEDERATION_POLICY_PREFIX = "warren.federation."
"""The topology Job finds the policies of federated exchanges by this prefix."""


def define_queue(vhost: str, name: str, arguments: Definition) -> Definition:
    return {
        "vhost": vhost,
        "name": name,
        "durable": True,
        "auto_delete": False,
        "arguments": arguments,
    }


def define_queue_policy(
    vhost: str, name: str, pattern: str, definition: Definition, priority: int = OWN_PRIORITY
) -> Definition:
    """Returns a policy for the queues whose whole name matches `pattern`."""
    return {
        "vhost": vhost,
        "name": name,
        "pattern": f"^{pattern}$",
        "apply-to": "queues",
        "priority": priority,
        "definition": definition,
    }


def define_federation_policy(vhost: str, exchange: str, upstream_set: str) -> Definition:
    return {
        "vhost": vhost,
        "name": f"{FEDERATION_POLICY_PREFIX}{exchange}",
        "pattern": build_names_pattern([exchange]),
        "apply-to": "exchanges",
        "priority": OWN_PRIORITY,
        "definition": {"federation-upstream-set": upstream_set},
    }


def build_backlog_limits(options: BacklogOptions, default_bytes: int) -> Definition:
    """Returns the keys of the policy that limits the size and the age of waiting messages.

    The topology Job does not lower the size below what waits (`warren_topology_backlogs.erl`).
    """
    size = options.max_backlog
    limits: Definition = {
        "max-length-bytes": default_bytes if size is None else int(parse_quantity(size)),
        "overflow": options.overflow,
    }
    if options.message_ttl is not None:
        limits["message-ttl"] = duration_ms(options.message_ttl)
    return limits
