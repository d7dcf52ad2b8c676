"""The outbound queues and the monitoring of links with a broker outside."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from warren.components.link_definitions.contract import DefinitionAdditions
from warren.components.link_definitions.outbound_queues import (
    define_outbound_bindings,
    define_outbound_policy,
    define_outbound_queue,
    define_queue_binding,
)
from warren.components.link_definitions.parameters import build_shovel_probe, build_upstream_probe
from warren.components.settings.models.links.outside import (
    OutsideFederation,
    OutsideLink,
    OutsideShovel,
)
from warren.components.settings.models.topology.topology import Topology, topology_in_region
from warren.components.settings.rabbitmq.names import build_names_pattern
from warren.components.settings.rules.outside_links import list_outbound_copies
from warren.components.shared.link_monitoring import (
    BacklogQueue,
    LinkMonitoring,
    RequiredBinding,
    WatchedLink,
)


def define_outbound_objects(
    link: OutsideShovel, topology: Topology, default_bytes: int
) -> DefinitionAdditions:
    """Returns the outbound queue of a copied exchange, with its bindings and limits."""
    shovel = link.shovel
    queue = link.outbound_queue
    exchange = shovel.source.exchange
    if queue is None or exchange is None:
        return DefinitionAdditions()
    key = shovel.source.routing_key
    if key is None:
        vhost = topology_in_region(topology, link.region).vhosts[link.vhost]
        bindings = define_outbound_bindings(link.vhost, exchange, queue, vhost)
    else:
        bindings = [define_queue_binding(link.vhost, exchange, queue, key, {})]
    policy = define_outbound_policy(link.vhost, queue, shovel, default_bytes)
    return DefinitionAdditions(
        queues=[define_outbound_queue(link.vhost, queue)], bindings=bindings, policies=[policy]
    )


def list_replicated_backlogs(links: Sequence[OutsideLink]) -> dict[str, list[str]]:
    """Returns by vhost the patterns of the outbound queues whose messages the next primary gets."""
    patterns: dict[str, set[str]] = {}
    for link in list_outbound_copies(links):
        if link.only_while_open and link.outbound_queue:
            patterns.setdefault(link.vhost, set()).add(build_names_pattern([link.outbound_queue]))
    return {vhost: sorted(of_vhost) for vhost, of_vhost in patterns.items()}


def watch_outside_link(link: OutsideLink, topology: Topology) -> WatchedLink:
    """Returns what the link's own region can measure. No agent runs at the other end."""
    watch = LinkMonitoring("links")
    if isinstance(link, OutsideShovel):
        watch = _watch_shovel(link, topology)
    elif isinstance(link, OutsideFederation):
        watch = _watch_federation(link)
    watch = replace(watch, only_while_open=link.only_while_open)
    # No region's name has a colon.
    peer = f"external:{link.broker}"
    source = peer if link.is_inbound else link.region
    target = link.region if link.is_inbound else peer
    vhost, name = link.parameter
    return WatchedLink(
        f"{source}.{target}:{vhost}:{link.kind}:{name}", link.kind, source, target, watch
    )


def _watch_shovel(link: OutsideShovel, topology: Topology) -> LinkMonitoring:
    vhost, name = link.parameter
    state = build_shovel_probe(link.region, vhost, name, f"shovel {name}")
    watch = LinkMonitoring("shovels", states=(state,))
    source = link.shovel.source
    if link.outbound_queue and source.exchange:
        feed = RequiredBinding(link.region, link.vhost, source.exchange, link.outbound_queue)
        backlog = BacklogQueue(link.region, link.vhost, link.outbound_queue)
        return replace(watch, backlog=(backlog,), feeds=(feed,))
    queues = link.find_vhost(topology.vhosts).queues
    # Only a quorum queue's log has the age of its messages.
    if source.queue and not link.is_inbound and queues[source.queue].type == "quorum":
        return replace(watch, backlog=(BacklogQueue(link.region, link.vhost, source.queue),))
    return watch


def _watch_federation(link: OutsideFederation) -> LinkMonitoring:
    vhost, name = link.parameter
    states = tuple(
        build_upstream_probe(link.region, vhost, name, kind, federated)
        for kind, names in (("exchange", link.exchanges), ("queue", link.queues))
        for federated in names
    )
    return LinkMonitoring("exchanges", states=states)
