"""What the links of a whole stack need to know, and what monitoring needs to know of them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from warren.components.link_definitions.assemble import describe_link_monitoring
from warren.components.link_definitions.contract import LinkContext, Upstream
from warren.components.link_definitions.outside import list_replicated_backlogs, watch_outside_link
from warren.components.settings import Settings
from warren.components.settings.models.dr import group_queue_patterns, list_exclusions
from warren.components.settings.models.fence import (
    build_fence,
)
from warren.components.settings.models.links import LinkBase
from warren.components.settings.rules.disk_budget import default_backlog_bytes, default_stream_bytes
from warren.components.settings.rules.outside_links import list_outside_links
from warren.components.shared.context import Context
from warren.components.shared.link_monitoring import WatchedLink
from warren.components.shared.stack_outputs import (
    LinkOutputs,
)


def build_link_context(
    context: Context, settings: Settings, upstreams: Mapping[str, Upstream] | None = None
) -> LinkContext:
    """Returns what links need to know about the stack. `upstreams` may be left out if no URI is needed."""
    links: Sequence[LinkBase] = settings.links
    return LinkContext(
        topology=settings.topology,
        upstreams=upstreams or {},
        cluster_names={name: context.cluster_name(name) for name in settings.regions},
        max_backlog_bytes=default_backlog_bytes(settings.regions, links, settings.topology),
        max_stream_bytes=default_stream_bytes(settings.regions, links, settings.topology),
        generations=settings.tls.link_generations,
        fence=build_fence(settings.dr, links, settings.regions),
        exclusions=list_exclusions(settings.dr, settings.topology),
        ordered=group_queue_patterns(settings.dr.ordered),
        synchronous=settings.dr.synchronous,
        linked_queues=list_replicated_backlogs(list_outside_links(settings)),
        brokers=settings.brokers,
    )


def list_watched_links(context: Context, settings: Settings) -> list[WatchedLink]:
    """Returns the links of a stack that carry messages, with their monitoring data."""
    link_context = build_link_context(context, settings)
    return [
        WatchedLink(
            link.name, link.kind, link.from_, link.to, describe_link_monitoring(link, link_context)
        )
        for link in settings.message_links
    ]


def list_watched_outside_links(settings: Settings) -> list[WatchedLink]:
    """Returns the stack's links with external clusters likewise."""
    return [watch_outside_link(link, settings.topology) for link in list_outside_links(settings)]


def build_link_outputs(link: WatchedLink, vhost: str) -> LinkOutputs:
    """Returns a link as the stack's outputs have it."""
    waiting = [item.queue for item in link.watch.backlog if item.region == link.source]
    return LinkOutputs(
        name=link.name,
        kind=link.kind,
        from_=link.source,
        to=link.target,
        vhost=vhost,
        watch=link.watch,
        upstream_queues=waiting,
    )
