"""What follows from `dr.fence`: the fenced regions and users, and the links that carry heartbeats."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

from warren.components.settings.models.broker.broker import Broker, enabled_protocols
from warren.components.settings.models.dr import Dr, list_application_exchanges
from warren.components.settings.models.links.base import LinkBase
from warren.components.settings.models.topology.topology import Topology
from warren.components.settings.models.topology.users import User


@dataclass(frozen=True)
class Fence:
    """Which regions receive heartbeats from which, and by which link's user and vhost.

    Attributes:
        members: the regions that can become primary, and a witness.
        heartbeat_links: by source and target, the link whose user and vhost the heartbeats use.
    """

    members: tuple[str, ...]
    heartbeat_links: Mapping[tuple[str, str], LinkBase]

    def inbound_links(self, region: str) -> dict[str, LinkBase]:
        """Returns the links by which `region` receives heartbeats, by their source."""
        return {source: link for (source, to), link in self.heartbeat_links.items() if to == region}

    def outbound_links(self, region: str) -> dict[str, LinkBase]:
        """Returns the links by which other regions receive heartbeats from `region`, by their target."""
        return {to: link for (source, to), link in self.heartbeat_links.items() if source == region}

    def probe_vhost(self, region: str) -> str:
        """Returns the vhost of the queue that tests whether the region's brokers confirm messages."""
        ends = (*self.inbound_links(region).values(), *self.outbound_links(region).values())
        return min(link.vhost for link in ends)

    def list_queue_vhosts(self, region: str) -> list[str]:
        """Returns the vhost of each queue that fencing needs in a region."""
        links = [*self.inbound_links(region).values(), *self.outbound_links(region).values()]
        return [*(link.vhost for link in links), self.probe_vhost(region)] if links else []


def build_fence(dr: Dr, links: Sequence[LinkBase]) -> Fence | None:
    """Returns the stack's fence; None if fencing is off."""
    return (
        Fence(fenced_regions(dr), choose_heartbeat_links(fenced_regions(dr), links))
        if dr.fence
        else None
    )


def fenced_regions(dr: Dr) -> tuple[str, ...]:
    """Returns the regions that can become primary, and a witness; empty if fencing is off."""
    return dr.voters if dr.fence else ()


def has_watchdog(dr: Dr, region: str, broker: Broker) -> bool:
    """Returns whether a region's brokers have the fence inside them, beside the users' limits.

    The automatic failover needs it for the lease. So do logins and protocols that those limits do not hold.
    """
    if not (dr.fence and dr.replicates_queues and region in dr.candidates):
        return False
    return (
        dr.automatic is not None
        or broker.authentication is not None
        or any(protocol.connection_limit_key is None for protocol in enabled_protocols(broker))
    )


def choose_heartbeat_links(
    regions: Sequence[str], links: Sequence[LinkBase]
) -> dict[tuple[str, str], LinkBase]:
    """Returns the link whose user and vhost carry heartbeats, by source and target."""
    chosen: dict[tuple[str, str], LinkBase] = {}
    for link in sorted(links, key=lambda link: link.name):
        if {link.from_, link.to} <= set(regions):
            chosen.setdefault((link.from_, link.to), link)
    return chosen


def fenced_users(users: Mapping[str, User]) -> dict[str, User]:
    """Returns the users that a closed region refuses."""
    return {name: user for name, user in users.items() if user.fenced and not user.is_operator}


def list_application_only_exchanges(
    topology: Topology, links: Iterable[LinkBase]
) -> list[tuple[str, str]]:
    """Returns the vhost and name of the exchanges that only applications publish to.

    Args:
        topology: one region's topology.
        links: the links that lead to the region.
    """
    fed = {
        (link.vhost, way.target)
        for link in links
        if link.vhost in topology.vhosts
        for way in link.list_routes(topology.vhosts[link.vhost])
    }
    return [
        (name, exchange)
        for name, vhost in sorted(topology.vhosts.items())
        for exchange in list_application_exchanges(vhost)
        if (name, ("exchange", exchange)) not in fed
    ]
