"""RabbitMQ definitions by which a linked third region hears roles, and answers a primary that has restarted.

The messages and queues are those of `roles.py`. A third region may be linked in one direction only, so the
region that runs the link both fetches the other's role and delivers its own. Neither needs a new certificate
or a new open port. The vhost is warren's own, where no limit of an application's vhost applies.
"""

from __future__ import annotations

import re

from warren.components.link_definitions.contract import (
    DefinitionAdditions,
    LinkContext,
    LinkPermission,
)
from warren.components.link_definitions.outbound_queues import define_queue_binding
from warren.components.link_definitions.parameters import build_shovel_end, define_shovel, local_uri
from warren.components.link_definitions.replication import define_fanout_exchange
from warren.components.link_definitions.roles import (
    HEARTBEAT,
    define_latest_only_queue,
    incoming_role_queue,
    outgoing_role_queue,
)
from warren.components.settings.models.fence import Fence, ObserverRoute
from warren.components.settings.models.link_options import LinkOptions
from warren.components.settings.models.links.replication import VHOST
from warren.components.shared.json_types import Definition

_SHOVEL_OPTIONS = LinkOptions(prefetch=1, reconnect_delay="5s")
"""These shovels reconnect slowly: no lease depends on them, and a lost region fails each attempt."""


def _name_inbox(source: str) -> str:
    """Returns the exchange to which `source` delivers its role; the default one would reach every queue."""
    return f"warren.role.inbox.{source}"


def build_additions(region: str, fence: Fence, stack: LinkContext) -> DefinitionAdditions:
    """Returns what the roles to and from third regions add to the definitions of `region`."""
    outgoing = [route for route in fence.observer_routes if route.source == region]
    incoming = [route for route in fence.observer_routes if route.target == region]
    delivering = [route.source for route in incoming if route.is_pushed]
    return DefinitionAdditions(
        vhosts=[VHOST] if incoming else [],
        permissions=[
            _define_permission(route, stack)
            for route in fence.observer_routes
            if route.link.from_ == region
        ],
        exchanges=[define_fanout_exchange(_name_inbox(source)) for source in delivering],
        queues=[
            *(define_latest_only_queue(VHOST, outgoing_role_queue(x.target)) for x in outgoing),
            *(define_latest_only_queue(VHOST, incoming_role_queue(x.source)) for x in incoming),
        ],
        bindings=[
            define_queue_binding(VHOST, _name_inbox(source), incoming_role_queue(source), "", {})
            for source in delivering
        ],
        parameters=[
            _define_shovel(route, stack)
            for route in fence.observer_routes
            if route.link.to == region
        ],
    )


def _define_permission(route: ObserverRoute, stack: LinkContext) -> LinkPermission:
    user = stack.link_user(route.link)
    if route.is_pushed:
        return LinkPermission(user, VHOST, write=[re.escape(_name_inbox(route.source))])
    return LinkPermission(user, VHOST, read=[re.escape(outgoing_role_queue(route.target))])


def _define_shovel(route: ObserverRoute, stack: LinkContext) -> Definition:
    remote = stack.upstream_uri(route.link.model_copy(update={"vhost": VHOST}), HEARTBEAT)
    outgoing, incoming = outgoing_role_queue(route.target), incoming_role_queue(route.source)
    if route.is_pushed:
        source = build_shovel_end(local_uri(VHOST), outgoing)
        destination = build_shovel_end(remote, exchange=_name_inbox(route.source))
        return define_shovel(VHOST, outgoing, source, destination, _SHOVEL_OPTIONS)
    source = build_shovel_end(remote, outgoing)
    destination = build_shovel_end(local_uri(VHOST), incoming)
    return define_shovel(VHOST, incoming, source, destination, _SHOVEL_OPTIONS)
