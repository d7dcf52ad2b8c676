"""What follows from fencing: the fenced regions and users, and the links that carry heartbeats."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

from warren.components.settings.models.broker.broker import Broker, enabled_protocols
from warren.components.settings.models.dr import Dr, list_application_exchanges
from warren.components.settings.models.links.base import LinkBase
from warren.components.settings.models.region import RegionBase
from warren.components.settings.models.topology.topology import Topology
from warren.components.settings.models.topology.users import User

MIN_FENCING_SERIES = (4, 3)
"""First series of RabbitMQ that always stores its metadata in Khepri (Raft)."""


@dataclass(frozen=True)
class ObserverRoute:
    """How a role travels between an observer and a region that can become primary, in either direction.

    An observer is a third region that is not fenced. Its answer counts when a primary has restarted.

    Attributes:
        link: the link between the two whose user and certificate the role uses.
    """

    source: str
    target: str
    link: LinkBase

    @property
    def is_pushed(self) -> bool:
        """Whether the source delivers its role, because no link lets the target fetch it."""
        return self.link.to == self.source


@dataclass(frozen=True)
class Fence:
    """Which regions receive heartbeats from which, and by which link's user.

    Attributes:
        members: the regions that can become primary, and a witness.
        heartbeat_links: by source and target, the link whose user and certificate the heartbeats use.
        observer_routes: the routes to and from all observers.
    """

    members: tuple[str, ...]
    heartbeat_links: Mapping[tuple[str, str], LinkBase]
    observer_routes: Sequence[ObserverRoute] = ()

    def inbound_links(self, region: str) -> dict[str, LinkBase]:
        """Returns the links by which `region` receives heartbeats, by their source."""
        return {source: link for (source, to), link in self.heartbeat_links.items() if to == region}

    def outbound_links(self, region: str) -> dict[str, LinkBase]:
        """Returns the links by which other regions receive heartbeats from `region`, by their target."""
        return {to: link for (source, to), link in self.heartbeat_links.items() if source == region}


def build_fence(
    dr: Dr, links: Sequence[LinkBase], regions: Mapping[str, RegionBase] | None = None
) -> Fence | None:
    """Returns the stack's fence; None if fencing is off. It has no observers without `regions`."""
    if not dr.replicates_queues:
        return None
    members = fenced_regions(dr)
    routes = _list_observer_routes(dr, links, regions or {})
    return Fence(members, choose_heartbeat_links(members, links), routes)


def _list_observer_routes(
    dr: Dr, links: Sequence[LinkBase], regions: Mapping[str, RegionBase]
) -> list[ObserverRoute]:
    """Returns the routes of each third region that is linked with every region that can become primary.

    A region with fewer links could not hear of every promotion. With `dr.automatic` only voters count, since
    the primary needs their lease. The routes use the vhost of the replication of queues.
    """
    if dr.automatic is not None:
        return []
    chosen = choose_heartbeat_links(list(regions), links)
    routes: list[ObserverRoute] = []
    for name in sorted(regions.keys() - {*dr.candidates}):
        own = [
            ObserverRoute(source, target, link)
            for candidate in sorted(dr.candidates)
            for source, target in ((candidate, name), (name, candidate))
            if (link := chosen.get((source, target)) or chosen.get((target, source)))
        ]
        if len(own) == 2 * len(dr.candidates) and regions[name].broker.is_at_least(
            *MIN_FENCING_SERIES
        ):
            routes += own
    return routes


def fenced_regions(dr: Dr) -> tuple[str, ...]:
    """Returns the regions that can become primary, and a witness; empty if fencing is off."""
    return dr.voters if dr.replicates_queues else ()


def has_watchdog(dr: Dr, region: str, broker: Broker) -> bool:
    """Returns whether a region's brokers have the fence inside them, beside the users' limits.

    The automatic failover needs it for the lease. So do logins and protocols that those limits do not hold.
    """
    if not (dr.replicates_queues and region in dr.candidates):
        return False
    return (
        dr.automatic is not None
        or broker.authentication is not None
        or any(protocol.connection_limit_key is None for protocol in enabled_protocols(broker))
    )


def choose_heartbeat_links(
    regions: Sequence[str], links: Sequence[LinkBase]
) -> dict[tuple[str, str], LinkBase]:
    """Returns the link whose user carries heartbeats, by source and target."""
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
