"""Outbound queues, which get all messages that an application's exchange routes."""

from __future__ import annotations

import re

from warren.components.link_definitions.objects import (
    build_backlog_limits,
    define_queue,
    define_queue_policy,
)
from warren.components.settings.models.link_options import BacklogOptions
from warren.components.settings.models.topology.routing import (
    bindings_from,
    find_alternate_exchange,
)
from warren.components.settings.models.topology.vhost import Vhost, exchange_type
from warren.components.shared.json_types import Definition
from warren.components.topology.definitions import BACKLOG_PRIORITY

_CATCH_ALL = {"topic": "#", "fanout": "", "headers": ""}
"""Routing key that matches all messages, by exchange type. A headers exchange routes all messages to a
binding without arguments."""


def define_outbound_queue(vhost: str, name: str) -> Definition:
    """Each reconnect counts as a delivery, and a quorum queue drops messages after 20 by default."""
    return define_queue(vhost, name, {"x-queue-type": "quorum", "x-delivery-limit": -1})


def define_outbound_policy(
    vhost: str, queue: str, options: BacklogOptions, default_bytes: int
) -> Definition:
    limits = build_backlog_limits(options, default_bytes)
    return define_queue_policy(vhost, queue, re.escape(queue), limits, BACKLOG_PRIORITY)


def define_outbound_bindings(
    vhost: str, exchange: str, queue: str, upstream: Vhost
) -> list[Definition]:
    """Returns the bindings of an outbound queue. That is one catch-all binding, so that the application's
    bindings can change. They are copied instead if the exchange type has no catch-all, or if the exchange
    has an alternate exchange, which would get no more messages.

    Args:
        exchange: a declared exchange of the vhost, or one of RabbitMQ's own.
        queue: the outbound queue.
        upstream: the vhost in the upstream region.
    """
    key = _CATCH_ALL.get(exchange_type(upstream, exchange) or "")
    if key is not None and find_alternate_exchange(upstream, exchange) is None:
        return [define_queue_binding(vhost, exchange, queue, key, {})]
    bindings: list[Definition] = []
    for item in bindings_from(upstream, exchange):
        binding = define_queue_binding(
            vhost, exchange, queue, item.routing_key, dict(item.arguments)
        )
        if binding not in bindings:
            bindings.append(binding)
    return bindings


def define_queue_binding(
    vhost: str, source: str, queue: str, key: str, arguments: Definition
) -> Definition:
    """Returns a binding of a queue, in RabbitMQ's format."""
    return {
        "vhost": vhost,
        "source": source,
        "destination": queue,
        "destination_type": "queue",
        "routing_key": key,
        "arguments": arguments,
    }
