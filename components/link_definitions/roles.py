"""RabbitMQ definitions for the heartbeats by which regions exchange their roles.

    source                                       target
    warren.role.to.<target>  ==== shovel ====>   warren.role.from.<source>

They do not use the links' queues, where a heartbeat could wait behind hours of messages, although regions
need to know the primary within a second. Both queues keep only the latest message. They are in warren's own
vhost, since the default exchange lets an application publish to each queue of its vhosts. The shovel uses
the user and certificate of one of the links between the two regions. While it brings nothing, the agent
reads its definition and fetches them itself (`warren_agent_role_fallback.erl`).
"""

from __future__ import annotations

import re

from warren.components.link_definitions.contract import (
    DefinitionAdditions,
    LinkContext,
    LinkPermission,
)
from warren.components.link_definitions.objects import define_queue
from warren.components.link_definitions.parameters import build_shovel_end, define_shovel, local_uri
from warren.components.settings.models.fence import Fence
from warren.components.settings.models.link_options import LinkOptions
from warren.components.settings.models.links.base import LinkBase
from warren.components.settings.models.links.replication import VHOST
from warren.components.shared.json_types import Definition

ROLE_QUEUE_PREFIX = "warren.role."

PROBE_QUEUE = "warren.primary"
"""A region's own queue, by which its agents test whether brokers confirm messages while the region is
open."""

HEARTBEAT = 5
"""Heartbeat timeout in seconds; a broken connection is detected after two to three times this."""

_SHOVEL_OPTIONS = LinkOptions(prefetch=1, reconnect_delay="1s")


def outgoing_role_queue(region: str) -> str:
    """Returns the name of the queue that holds this region's role for `region`."""
    return f"{ROLE_QUEUE_PREFIX}to.{region}"


def incoming_role_queue(region: str) -> str:
    """Returns the name of the queue that receives the role of `region`, and of the shovel that fills it."""
    return f"{ROLE_QUEUE_PREFIX}from.{region}"


def build_additions(region: str, fence: Fence, stack: LinkContext) -> DefinitionAdditions:
    """Returns what the role heartbeats add to the definitions of `region`."""
    if region not in fence.members:
        return DefinitionAdditions()
    return DefinitionAdditions(
        vhosts=[VHOST],
        permissions=[
            LinkPermission(stack.link_user(link), VHOST, read=[re.escape(outgoing_role_queue(to))])
            for to, link in fence.outbound_links(region).items()
        ],
        queues=[
            define_latest_only_queue(vhost, name)
            for vhost, name in (
                *list_outgoing_queues(region, fence),
                *list_incoming_queues(region, fence),
                (VHOST, PROBE_QUEUE),
            )
        ],
        parameters=[
            _define_shovel(link.model_copy(update={"vhost": VHOST}), stack)
            for link in fence.inbound_links(region).values()
        ],
    )


def list_outgoing_queues(region: str, fence: Fence) -> list[tuple[str, str]]:
    """Returns vhost and name of the queues with a region's role for the other regions."""
    return [(VHOST, outgoing_role_queue(target)) for target in fence.outbound_links(region)]


def list_incoming_queues(region: str, fence: Fence) -> list[tuple[str, str]]:
    """Returns vhost and name of the queues in which a region receives the other regions' roles."""
    return [(VHOST, incoming_role_queue(source)) for source in fence.inbound_links(region)]


def _define_shovel(link: LinkBase, stack: LinkContext) -> Definition:
    incoming = incoming_role_queue(link.from_)
    source = build_shovel_end(stack.upstream_uri(link, HEARTBEAT), outgoing_role_queue(link.to))
    destination = build_shovel_end(local_uri(link.vhost), incoming)
    return define_shovel(link.vhost, incoming, source, destination, _SHOVEL_OPTIONS)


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
