"""RabbitMQ definitions of standby copies.

    upstream                                               downstream
    exchange -> outbound queue == shovel, mutual TLS ====> exchange (fanout) -> stream
                 | dropped or expired messages             run by the downstream
                 v
                holes (quorum, the latest only)

The outbound queue gets what the exchange routes, like the application's queues. The shovel
acknowledges messages there once the stream has confirmed them. Dropped messages go to the queue `holes`:
while it has one, the copy has a gap. It expires when the stream would have deleted it too.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from warren.components.legacy.copies.link_kind import CopyLink, copy_stream_name
from warren.components.link_definitions.contract import (
    SEGMENT_BYTES,
    DefinitionAdditions,
    LinkContext,
    LinkPermission,
)
from warren.components.link_definitions.objects import (
    build_backlog_limits,
    define_queue,
    define_queue_policy,
)
from warren.components.link_definitions.outbound_queues import (
    define_outbound_bindings,
    define_queue_binding,
)
from warren.components.link_definitions.parameters import (
    build_shovel_end,
    build_shovel_probe,
    define_shovel,
    local_uri,
)
from warren.components.settings.models.link_options import BacklogOptions, LinkOptions
from warren.components.settings.models.topology.routing import reachable_queues
from warren.components.settings.models.topology.topology import topology_in_region
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.settings.rabbitmq.names import LINK_NAMES_BYTES, build_bounded_name_pattern
from warren.components.settings.values import duration_ms, duration_seconds, parse_quantity
from warren.components.shared.json_types import Definition
from warren.components.shared.link_monitoring import (
    BacklogQueue,
    CopiedExchange,
    HeartbeatRoute,
    LinkMonitoring,
    RequiredBinding,
)


def outbound_queue_name(to: str, exchange: str) -> str:
    """Returns the name of the outbound queue for the copy in `to`. A region's name has no dot."""
    return f"warren.tee.{to}.{exchange}"


def gap_queue_name(to: str, exchange: str) -> str:
    """Returns the name of the upstream queue that keeps the latest message missing from the copy in `to`."""
    return f"warren.holes.{to}.{exchange}"


def _upstream_vhost(link: CopyLink, stack: LinkContext) -> Vhost:
    """Returns the vhost as the upstream region has it, since some objects exist in some regions only."""
    return topology_in_region(stack.topology, link.from_).vhosts[link.vhost]


def build_additions(
    region: str, links: Sequence[CopyLink], stack: LinkContext
) -> DefinitionAdditions:
    """Returns what the links add to the definitions of `region`."""
    outgoing = [link for link in links if link.from_ == region]
    incoming = [link for link in links if link.to == region]
    upstream = {link.vhost: _upstream_vhost(link, stack) for link in outgoing}
    return DefinitionAdditions(
        permissions=[_build_permission(link, stack) for link in outgoing],
        exchanges=[
            {
                "vhost": link.vhost,
                "name": copy_stream_name(link.from_, exchange),
                "type": "fanout",
                "durable": True,
                "auto_delete": False,
                # Not internal, or the shovel could not publish to it.
                "internal": False,
                "arguments": {},
            }
            for link, exchange in _iterate_copied_exchanges(incoming, stack)
        ],
        queues=[
            *(
                queue
                for link, exchange in _iterate_copied_exchanges(outgoing, stack)
                for queue in _define_upstream_queues(link, exchange)
            ),
            *(
                define_queue(
                    link.vhost, copy_stream_name(link.from_, exchange), {"x-queue-type": "stream"}
                )
                for link, exchange in _iterate_copied_exchanges(incoming, stack)
            ),
        ],
        bindings=[
            *(
                binding
                for link, exchange in _iterate_copied_exchanges(outgoing, stack)
                for binding in define_outbound_bindings(
                    link.vhost,
                    exchange,
                    outbound_queue_name(link.to, exchange),
                    upstream[link.vhost],
                )
            ),
            *(
                define_queue_binding(link.vhost, name, name, "", {})
                for link, exchange in _iterate_copied_exchanges(incoming, stack)
                for name in [copy_stream_name(link.from_, exchange)]
            ),
        ],
        parameters=[
            define_shovel(
                link.vhost,
                copy_stream_name(link.from_, exchange),
                build_shovel_end(
                    stack.upstream_uri(link, link.heartbeat), outbound_queue_name(link.to, exchange)
                ),
                build_shovel_end(
                    local_uri(link.vhost), exchange=copy_stream_name(link.from_, exchange)
                ),
                LinkOptions(prefetch=link.prefetch, reconnect_delay=link.reconnect_delay),
            )
            for link, exchange in _iterate_copied_exchanges(incoming, stack)
        ],
        policies=[
            *(policy for link in outgoing for policy in _define_upstream_policies(link, stack)),
            *(_define_stream_policy(link, stack) for link in incoming),
        ],
    )


def describe_monitoring(link: CopyLink, stack: LinkContext) -> LinkMonitoring:
    """Returns the monitoring data of the outbound queues, the shovels and the copies."""
    vhost = _upstream_vhost(link, stack)
    copied = _copied_exchanges(link, stack)
    return LinkMonitoring(
        things="exchanges",
        backlog=tuple(
            BacklogQueue(link.from_, link.vhost, outbound_queue_name(link.to, name))
            for name in copied
        ),
        states=tuple(
            build_shovel_probe(
                link.to, link.vhost, copy_stream_name(link.from_, name), f"copy of {name}"
            )
            for name in copied
        ),
        feeds=tuple(
            RequiredBinding(link.from_, link.vhost, name, outbound_queue_name(link.to, name))
            for name in copied
        ),
        beats=tuple(
            HeartbeatRoute(
                source=link.from_,
                vhost=link.vhost,
                exchange="",
                routing_key=outbound_queue_name(link.to, name),
                target=link.to,
                queue=copy_stream_name(link.from_, name),
                stream=True,
            )
            for name in copied
        ),
        copies=tuple(
            CopiedExchange(
                source=link.from_,
                target=link.to,
                vhost=link.vhost,
                exchange=name,
                tee=outbound_queue_name(link.to, name),
                stream=copy_stream_name(link.from_, name),
                holes=gap_queue_name(link.to, name),
                max_age=duration_seconds(link.max_age),
                # Messages that pass another copied exchange are in its copy, and would be delivered twice.
                queues=tuple(
                    queue
                    for queue in reachable_queues(vhost, name, copied)
                    if _is_quorum(vhost, queue)
                ),
            )
            for name in copied
        ),
    )


def _iterate_copied_exchanges(
    links: Sequence[CopyLink], stack: LinkContext
) -> Iterator[tuple[CopyLink, str]]:
    for link in links:
        for exchange in link.copied_exchanges(stack.topology.vhosts[link.vhost]):
            yield link, exchange


def _is_quorum(vhost: Vhost, queue: str) -> bool:
    return queue in vhost.queues and vhost.queues[queue].type == "quorum"


def _build_permission(link: CopyLink, stack: LinkContext) -> LinkPermission:
    """Lets the link's user read its own outbound queues, and nothing else."""
    return LinkPermission(
        user=stack.link_user(link),
        vhost=link.vhost,
        read=[_name_pattern(outbound_queue_name(link.to, ""), link, stack)],
    )


def _copied_exchanges(link: CopyLink, stack: LinkContext) -> Sequence[str]:
    return link.copied_exchanges(stack.topology.vhosts[link.vhost])


def _name_pattern(prefix: str, link: CopyLink, stack: LinkContext) -> str:
    """Returns the pattern of the link's own queues or streams with this prefix, without anchors."""
    names = build_bounded_name_pattern(_copied_exchanges(link, stack), LINK_NAMES_BYTES)
    return f"{re.escape(prefix)}({names})"


def _define_upstream_queues(link: CopyLink, exchange: str) -> list[Definition]:
    """Returns the outbound queue and the queue of dropped messages. Fixed settings are arguments, so that
    no policy can override them.

    The outbound queue has no delivery limit, since quorum queues drop messages after 20 deliveries by
    default, and each reconnect of the link counts. It dead-letters to the default exchange, which can't be
    deleted. It has a single active consumer: after a short network failure the link reconnects before the
    broker has closed the old connection, which still has the oldest messages, and newer ones must not
    overtake them.
    """
    return [
        define_queue(
            link.vhost,
            outbound_queue_name(link.to, exchange),
            {
                "x-queue-type": "quorum",
                "x-delivery-limit": -1,
                "x-single-active-consumer": True,
                "x-dead-letter-exchange": "",
                "x-dead-letter-routing-key": gap_queue_name(link.to, exchange),
            },
        ),
        define_queue(
            link.vhost,
            gap_queue_name(link.to, exchange),
            {"x-queue-type": "quorum", "x-max-length": 1, "x-overflow": "drop-head"},
        ),
    ]


def _define_upstream_policies(link: CopyLink, stack: LinkContext) -> list[Definition]:
    """Limits the backlog. A gap is reported until the stream would have deleted the message too."""
    waiting = build_backlog_limits(
        BacklogOptions(
            max_backlog=link.max_backlog, message_ttl=link.message_ttl, overflow="drop-head"
        ),
        stack.max_backlog_bytes[link.from_],
    )
    return [
        define_queue_policy(
            link.vhost,
            f"warren.tee.{link.to}",
            _name_pattern(outbound_queue_name(link.to, ""), link, stack),
            waiting,
        ),
        define_queue_policy(
            link.vhost,
            f"warren.holes.{link.to}",
            _name_pattern(gap_queue_name(link.to, ""), link, stack),
            {"message-ttl": duration_ms(link.max_age)},
        ),
    ]


def _define_stream_policy(link: CopyLink, stack: LinkContext) -> Definition:
    max_bytes = (
        int(parse_quantity(link.max_bytes))
        if link.max_bytes is not None
        else stack.max_stream_bytes[link.to]
    )
    return define_queue_policy(
        link.vhost,
        f"warren.copy.{link.from_}",
        _name_pattern(copy_stream_name(link.from_, ""), link, stack),
        {
            "max-age": f"{duration_seconds(link.max_age)}s",
            "max-length-bytes": max_bytes,
            "stream-max-segment-size-bytes": min(SEGMENT_BYTES, max(max_bytes // 10, 1)),
        },
    )
