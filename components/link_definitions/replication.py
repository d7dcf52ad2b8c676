"""RabbitMQ definitions for the replication of queues, which the plugin in `components/replication` does.

    source                                                                     target
    exchange warren.requests.<target> -> queue warren.replication.<target>  <== the plugin, over mutual TLS
    the plugin reads the queues' logs, and answers by direct reply-to        ==>

`warren_replication_config.erl` reads the global parameter, version 1.
"""

from __future__ import annotations

import json
import re
from collections.abc import Sequence

from warren.components.link_definitions.contract import (
    SEGMENT_BYTES,
    DefinitionAdditions,
    LinkContext,
    LinkPermission,
)
from warren.components.link_definitions.objects import define_queue, define_queue_policy
from warren.components.link_definitions.outbound_queues import define_queue_binding
from warren.components.link_definitions.roles import define_latest_only_queue
from warren.components.settings.models.dr import group_queue_patterns
from warren.components.settings.models.links.replication import PARAMETER, VHOST, ReplicationLink
from warren.components.settings.rabbitmq.arguments import MIN_SEGMENT_BYTES
from warren.components.settings.values import duration_ms
from warren.components.shared.json_types import Definition
from warren.components.shared.link_monitoring import LinkMonitoring

HEARTBEAT = 2
"""Heartbeat timeout in seconds. A connection to a lost broker is given up after two to three times this."""


def request_exchange(target: str) -> str:
    """Returns the name of the exchange for a region's requests."""
    return f"warren.requests.{target}"


def request_queue(target: str) -> str:
    """Returns the name of the queue for a region's requests. It differs from the exchange's, or a
    permission would cover both.
    """
    return f"warren.replication.{target}"


def history_stream_name(source: str) -> str:
    """Returns the name of the stream with what a region's replica has stored and dropped, for backups."""
    return f"warren.replication.{source}.history"


def build_additions(
    region: str, links: Sequence[ReplicationLink], stack: LinkContext
) -> DefinitionAdditions:
    """Returns what the links add to the definitions of `region`."""
    outgoing = [link for link in links if link.from_ == region]
    incoming = [link for link in links if link.to == region]
    if not outgoing:
        return DefinitionAdditions()
    targets = [link.to for link in outgoing]
    configuration: dict[str, object] = {
        "v": 1,
        "region": region,
        "vhost": VHOST,
        "peers": {link.from_: stack.upstream_uris(link, HEARTBEAT) for link in incoming},
        "excluded": stack.exclusions,
        "clusters": sorted(stack.cluster_names[link.from_] for link in incoming),
        # Also when empty: the key tells the plugin that all brokers know converted queues.
        "converting": sorted(
            name for name, vhost in stack.topology.vhosts.items() if vhost.converts_classic_queues
        ),
    }
    if stack.linked_queues:
        configuration["linked"] = stack.linked_queues
    if stack.ordered:
        configuration["ordered"] = stack.ordered
    if stack.synchronous is not None:
        configuration["synchronous"] = {
            "queues": group_queue_patterns(stack.synchronous.queues),
            "without_standby": stack.synchronous.without_standby,
            "timeout_ms": duration_ms(stack.synchronous.timeout),
        }
    histories = [history_stream_name(link.from_) for link in incoming if link.backed_up is not None]
    if histories:
        configuration["backed_up"] = incoming[0].backed_up
    return DefinitionAdditions(
        vhosts=[VHOST],
        # An exchange for each region, since the default one would let it publish to every queue.
        permissions=[
            LinkPermission(
                stack.link_user(link), VHOST, write=[re.escape(request_exchange(link.to))]
            )
            for link in outgoing
        ],
        exchanges=[define_fanout_exchange(request_exchange(to)) for to in targets],
        queues=[
            *(define_latest_only_queue(VHOST, request_queue(to)) for to in targets),
            *(define_queue(VHOST, name, {"x-queue-type": "stream"}) for name in histories),
        ],
        policies=[
            _define_history_policy(name, stack.max_stream_bytes[region]) for name in histories
        ],
        bindings=[
            define_queue_binding(VHOST, request_exchange(to), request_queue(to), "", {})
            for to in targets
        ],
        # As a text, since RabbitMQ does not keep the difference between an empty list and an empty object.
        global_parameters=[{"name": PARAMETER, "value": json.dumps(configuration, sort_keys=True)}],
    )


def describe_monitoring(link: ReplicationLink, stack: LinkContext) -> LinkMonitoring:
    """Returns no states or queues to query, since the agents report on replicas."""
    del link, stack
    return LinkMonitoring(things="queues")


def define_fanout_exchange(name: str) -> Definition:
    return {
        "vhost": VHOST,
        "name": name,
        "type": "fanout",
        "durable": True,
        "auto_delete": False,
        "internal": False,
        "arguments": {},
    }


def _define_history_policy(name: str, size: int) -> Definition:
    segment = min(SEGMENT_BYTES, max(size // 10, MIN_SEGMENT_BYTES))
    limits = {"max-length-bytes": size, "stream-max-segment-size-bytes": segment}
    return define_queue_policy(VHOST, name, re.escape(name), limits)
