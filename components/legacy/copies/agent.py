"""The part of the agents' configuration that is about standby copies (`CopiesAgentHooks`)."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import asdict
from typing import Any

from warren.components.legacy.copies.replay_routes import build_replay_routes
from warren.components.settings.models.dr import Dr, list_application_exchanges
from warren.components.settings.models.topology.routing import reachable_nodes, reachable_queues
from warren.components.settings.models.topology.topology import Topology, topology_in_region
from warren.components.shared.link_monitoring import CopiedExchange, WatchedLink


def serialize_links(
    region: str, topology: Topology, links: Sequence[WatchedLink]
) -> list[dict[str, Any]]:
    """Returns the copies from and to a region, with the routes of a replay."""
    via = find_entry_exchanges(topology, _list_outgoing_copies(region, links))
    return [
        {
            "link": link.name,
            **_serialize_copy(copy),
            "routes": _build_copy_routes(region, topology, copy, links),
            **({"via": via[copy]} if via.get(copy) else {}),
        }
        for link in links
        for copy in link.watch.copies
        if region in (copy.source, copy.target)
    ]


def list_left_out(
    region: str, topology: Topology, dr: Dr, links: Sequence[WatchedLink]
) -> list[dict[str, Any]]:
    """Returns what the stack leaves out of a region's copies on purpose."""
    return list_uncopied_queues(region, topology, dr, _list_outgoing_copies(region, links))


def _list_outgoing_copies(region: str, links: Sequence[WatchedLink]) -> list[CopiedExchange]:
    return [copy for link in links for copy in link.watch.copies if copy.source == region]


def find_entry_exchanges(
    topology: Topology, copies: Sequence[CopiedExchange]
) -> dict[CopiedExchange, list[str]]:
    """Returns, for each copy, the other exchanges whose messages reach its queues through the copied one.

    A message records only the exchange that it was published to. An exchange that is not copied is left
    out if it also reaches a queue without passing a copied one, since a message's route is then unknown.
    """
    groups: defaultdict[tuple[str, str], dict[str, CopiedExchange]] = defaultdict(dict)
    for copy in copies:
        groups[copy.target, copy.vhost][copy.exchange] = copy
    entry_exchanges: defaultdict[CopiedExchange, list[str]] = defaultdict(list)
    for (_, name), copied in groups.items():
        if (vhost := topology.vhosts.get(name)) is None:
            continue
        for entry in sorted({*vhost.exchanges, *copied}):
            if entry in copied or not reachable_queues(vhost, entry, copied):
                for kind, passed in reachable_nodes(vhost, ("exchange", entry)):
                    if kind == "exchange" and passed != entry and passed in copied:
                        entry_exchanges[copied[passed]].append(entry)
    return dict(entry_exchanges)


def list_uncopied_queues(
    region: str, topology: Topology, dr: Dr, copies: Sequence[CopiedExchange]
) -> list[dict[str, Any]]:
    """Returns the vhosts and queues of a region that the stack keeps from a standby on purpose.

    These are vhosts that `dr.copies` does not name, queues behind exchanges that a pattern leaves out, and
    queues that are declared for other regions than the standby. An item without `queues` is a whole vhost.

    Args:
        region: the copies' source.
    """
    uncopied: list[dict[str, Any]] = []
    named = {item.vhost for item in dr.copies}
    source_vhosts = topology_in_region(topology, region).vhosts
    for target in sorted({copy.target for copy in copies}):
        target_vhosts = topology_in_region(topology, target).vhosts
        for name, vhost in sorted(source_vhosts.items()):
            copied = {one.exchange for one in copies if (one.target, one.vhost) == (target, name)}
            if name not in target_vhosts or (named and name not in named and not copied):
                uncopied.append({"target": target, "vhost": name})
                continue
            queues = {
                queue
                for one in set(list_application_exchanges(vhost)) - copied
                for queue in reachable_queues(vhost, one)
            }
            if queues:
                queues -= {queue for one in copied for queue in reachable_queues(vhost, one)}
            if queues := queues | (vhost.queues.keys() - target_vhosts[name].queues.keys()):
                uncopied.append({"target": target, "vhost": name, "queues": sorted(queues)})
    return uncopied


def _build_copy_routes(
    region: str, topology: Topology, copy: CopiedExchange, links: Sequence[WatchedLink]
) -> list[dict[str, Any]]:
    """Returns the routes of a copy's messages into this region's queues, if the region has the copy."""
    if copy.target != region or copy.vhost not in topology.vhosts:
        return []
    copied = {
        other.exchange
        for link in links
        for other in link.watch.copies
        if (other.source, other.target, other.vhost) == (copy.source, region, copy.vhost)
    }
    return build_replay_routes(
        copy.source, copy.exchange, copy.queues, topology.vhosts[copy.vhost], copied
    )


def _serialize_copy(item: CopiedExchange) -> dict[str, Any]:
    """Returns a copy for the agent's configuration, without its retention, which RabbitMQ applies."""
    return {key: value for key, value in asdict(item).items() if key != "max_age"}
