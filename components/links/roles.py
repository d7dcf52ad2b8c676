"""RabbitMQ definitions for the heartbeats by which regions exchange their roles.

    source                                       target
    warren.role.to.<target>  ==== shovel ====>   warren.role.from.<source>

They do not use the links' queues, where a heartbeat could wait behind hours of messages, although regions
need to know the primary within a second. Both queues keep only the latest message. The shovel uses the user,
certificate and vhost of one of the links between the two regions. While it brings nothing, the agent reads
its definition and fetches them itself (`warren_agent_role_fallback.erl`).
"""

from __future__ import annotations

import re
from collections.abc import Iterator

from warren.components.links.contract import DefinitionAdditions, LinkContext, LinkPermission
from warren.components.links.objects import define_queue
from warren.components.links.shovel_parameters import (
    DestinationEndpoint,
    SourceEndpoint,
    define_shovel,
)
from warren.components.settings.models.fence import Fence
from warren.components.shared.json_types import Definition

PROBE_QUEUE = "warren.primary"
"""A region's own queue, by which its agents test whether brokers confirm messages while the region is
open."""

HEARTBEAT = 5
"""Heartbeat timeout in seconds; a broken connection is detected after two to three times this."""
RECONNECT_DELAY = 1
"""Seconds before a shovel reconnects."""


def outgoing_role_queue(region: str) -> str:
    """Returns the name of the queue that holds this region's role for `region`."""
    return f"warren.role.to.{region}"


def incoming_role_queue(region: str) -> str:
    """Returns the name of the queue that receives the role of `region`, and of the shovel that fills it."""
    return f"warren.role.from.{region}"


def build_additions(region: str, fence: Fence, stack: LinkContext) -> DefinitionAdditions:
    """Returns what the role heartbeats add to the definitions of `region`."""
    if region not in fence.members:
        return DefinitionAdditions()
    sources, targets = fence.inbound_links(region), fence.outbound_links(region)
    return DefinitionAdditions(
        permissions=[
            LinkPermission(
                stack.link_user(link), link.vhost, read=[re.escape(outgoing_role_queue(to))]
            )
            for to, link in targets.items()
        ],
        queues=list(_define_queues(region, fence)),
        parameters=[
            define_shovel(
                incoming_role_queue(source),
                SourceEndpoint(
                    stack.upstream_uri(link, HEARTBEAT), outgoing_role_queue(region), prefetch=1
                ),
                DestinationEndpoint(link.vhost, queue=incoming_role_queue(source)),
                reconnect_delay=RECONNECT_DELAY,
            )
            for source, link in sources.items()
        ],
    )


def _define_queues(region: str, fence: Fence) -> Iterator[Definition]:
    for to, link in fence.outbound_links(region).items():
        yield define_latest_only_queue(link.vhost, outgoing_role_queue(to))
    for source, link in fence.inbound_links(region).items():
        yield define_latest_only_queue(link.vhost, incoming_role_queue(source))
    yield define_latest_only_queue(fence.probe_vhost(region), PROBE_QUEUE)


def define_latest_only_queue(vhost: str, name: str) -> Definition:
    """Returns a queue that keeps one message. It is replicated, or the loss of its node would look like the
    loss of a region."""
    arguments = {
        "x-queue-type": "quorum",
        "x-max-length": 1,
        "x-overflow": "drop-head",
        # By default it would drop a message after 20 deliveries; here the latest must stay.
        "x-delivery-limit": -1,
    }
    return define_queue(vhost, name, arguments)
