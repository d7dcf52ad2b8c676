"""RabbitMQ definitions of shovels between regions.

    mode move:  queue ======================= shovel, mutual TLS ===> queue or exchange
    mode copy:  stream ====================== shovel, mutual TLS ===> queue or exchange
                exchange -> outbound queue == shovel, mutual TLS ===> queue or exchange

The downstream region runs the shovel. The outbound queue is a quorum queue that is bound to the
exchange: it keeps messages while the shovel is down, and takes none away from other queues.
"""

from __future__ import annotations

import re
from collections.abc import Sequence

from warren.components.link_definitions.contract import (
    DefinitionAdditions,
    LinkContext,
    LinkPermission,
)
from warren.components.link_definitions.outbound_queues import (
    define_outbound_bindings,
    define_outbound_policy,
    define_outbound_queue,
)
from warren.components.link_definitions.parameters import (
    build_shovel_end,
    build_shovel_probe,
    define_shovel,
    local_uri,
)
from warren.components.settings.models.links import ShovelLink
from warren.components.settings.models.topology.topology import topology_in_region
from warren.components.shared.json_types import Definition
from warren.components.shared.link_monitoring import BacklogQueue, LinkMonitoring, RequiredBinding


def shovel_name(link: ShovelLink) -> str:
    return f"warren.shovel.{link.from_}.{link.name_}"


def build_additions(
    region: str, links: Sequence[ShovelLink], stack: LinkContext
) -> DefinitionAdditions:
    """Returns what the links add to the definitions of `region`."""
    outgoing = [link for link in links if link.from_ == region]
    copying = [
        (link, link.source.exchange)
        for link in outgoing
        # The links to all regions that can become primary share one outbound queue.
        # Each that is applied alone declares it.
        if link.source.exchange is not None and (stack.owner or link.to == link.targets[0])
    ]
    return DefinitionAdditions(
        permissions=[
            LinkPermission(
                user=stack.link_user(link), vhost=link.vhost, read=[re.escape(_source_queue(link))]
            )
            for link in outgoing
        ],
        queues=[define_outbound_queue(link.vhost, link.outbound_queue) for link, _ in copying],
        bindings=[
            binding
            for link, exchange in copying
            for binding in define_outbound_bindings(
                link.vhost,
                exchange,
                link.outbound_queue,
                topology_in_region(stack.topology, region).vhosts[link.vhost],
            )
        ],
        parameters=[_define_link_shovel(link, stack) for link in links if link.to == region],
        policies=[
            define_outbound_policy(
                link.vhost, link.outbound_queue, link, stack.choose_backlog_bytes(link)
            )
            for link, _ in copying
        ],
    )


def describe_monitoring(link: ShovelLink, stack: LinkContext) -> LinkMonitoring:
    """Returns the monitoring data: waiting messages, bindings, and the shovel's state in the downstream
    region. A stream has no waiting messages, since consuming removes none.
    """
    del stack
    exchange = link.source.exchange
    has_backlog = exchange is not None or link.mode == "move"
    return LinkMonitoring(
        things="shovels",
        only_while_open=link.primary_end == "to",
        backlog=(BacklogQueue(link.from_, link.vhost, _source_queue(link)),) if has_backlog else (),
        states=(
            build_shovel_probe(
                link.to,
                link.vhost,
                shovel_name(link),
                f"shovel {link.name_}",
                ends=link.deletes_itself,
            ),
        ),
        feeds=(RequiredBinding(link.from_, link.vhost, exchange, link.outbound_queue),)
        if exchange is not None
        else (),
    )


def _source_queue(link: ShovelLink) -> str:
    return link.outbound_queue if link.source.queue is None else link.source.queue


def _define_link_shovel(link: ShovelLink, stack: LinkContext) -> Definition:
    end = link.destination
    source = build_shovel_end(stack.upstream_uri(link, link.heartbeat), _source_queue(link))
    destination = build_shovel_end(local_uri(link.vhost), end.queue, end.exchange, end.routing_key)
    return define_shovel(link.vhost, shovel_name(link), source, destination, link)
