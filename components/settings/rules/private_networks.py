"""Rules on regions that are reached at a private address.

A linked region arrives there from the addresses of its own network, and not from those of its NAT gateways.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Collection, Iterator, Sequence

from warren.components.settings.models.clouds.load_balancer import has_private_load_balancer
from warren.components.settings.models.region import RegionBase
from warren.components.settings.models.stack import Settings
from warren.components.settings.validation.open_ranges import has_overlap, list_uncovered_ranges
from warren.components.shared.argument_names import name_key
from warren.components.shared.pending import Pending

_PRIVATE_RANGES = ("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10", "fc00::/7")


def read_advertised_address(region: RegionBase) -> str | None:
    """Returns the IP address in `advertise.host`; None for a name, for an Output, and without the key."""
    if region.advertise is None or isinstance(region.advertise.host, Pending):
        return None
    try:
        return str(ipaddress.ip_address(region.advertise.host))
    except ValueError:
        return None


def is_reached_privately(region: RegionBase) -> bool:
    """Returns whether a region's address is private. An advertised name is taken for the load balancer's."""
    if address := read_advertised_address(region):
        return has_overlap([address], _PRIVATE_RANGES)
    return has_private_load_balancer(region)


def count_private_sources(region: RegionBase, peers: Sequence[RegionBase]) -> int:
    """Counts the peers' new networks that a region admits beyond its `allowed_sources`."""
    if not is_reached_privately(region):
        return 0
    networks = [cidr for peer in peers for cidr in peer.list_new_network_ranges()]
    return len(list_uncovered_ranges(networks, region.broker.service.allowed_sources))


def list_overlap_warnings(
    settings: Settings, neighbours: Collection[frozenset[str]] = (), peers: Collection[str] = ()
) -> Iterator[str]:
    """Yields warnings of linked clusters whose networks have to be peered, and can't be.

    A stack file refuses any overlap. Components can't, since a running `Cluster` can't change its network.

    Args:
        neighbours: the pairs of regions that run in one Kubernetes cluster.
        peers: the regions of other stacks, whose records have their networks among their `egress`.
    """
    pairs = {
        frozenset((link.from_, link.to))
        for link in settings.links
        if link.from_ != link.to
        and {link.from_, link.to} <= settings.regions.keys()
        and any(is_reached_privately(settings.regions[name]) for name in (link.from_, link.to))
    }

    def list_ranges(name: str) -> list[str]:
        region = settings.regions[name]
        ranges = region.list_given_egress() if name in peers else region.list_new_network_ranges()
        return [cidr for cidr in ranges if not isinstance(cidr, Pending)]

    for one, other in sorted(map(sorted, pairs - {*neighbours})):
        shared = (cidr for cidr in list_ranges(one) if has_overlap([cidr], list_ranges(other)))
        if not {one, other} <= {*peers} and (cidr := next(shared, None)):
            yield (
                f"the networks of '{one}' and '{other}' overlap in {cidr}, and no cloud peers such "
                "networks, so one can't reach the other's private address. Give each Cluster its own range "
                'before you create it, as in network={"cidr": "10.20.0.0/16"}; a running one can\'t change it'
            )


def list_public_egress_warnings(
    settings: Settings, regions: Collection[str] | None = None
) -> Iterator[str]:
    """Yields warnings of private regions that may shut out a linked region.

    These are no errors, since a gateway on the way may give the connections an admitted address.

    Args:
        regions: the private regions to judge; all by default.
    """
    for name, peer in _list_peers_with_public_egress(settings):
        if regions is not None and name not in regions:
            continue
        networks = list(settings.regions[peer].existing_ranges().values())
        allowed = settings.regions[name].broker.service.allowed_sources
        is_known = not any(isinstance(cidr, Pending) for cidr in (*networks, *allowed))
        admitted = [*allowed, *settings.regions[peer].list_given_egress()]
        if not networks:
            yield (
                f"'{peer}' connects to the private address of '{name}', so not from the public addresses in "
                f"its egress. Add the range of its nodes and pods to the egress of '{peer}'"
            )
        elif is_known and not has_overlap(networks, admitted):
            ranges = " and ".join(networks)
            yield (
                f"{name_key('regions', name, 'broker.service.allowed_sources')}: region '{peer}' connects to "
                f"the private address of '{name}' from {ranges}, and its egress has only public addresses. "
                f"Unless a gateway on the way translates addresses, add {ranges} here, or to "
                f"{name_key('regions', peer, 'network.existing.egress')}"
            )


def _list_peers_with_public_egress(settings: Settings) -> Iterator[tuple[str, str]]:
    """Yields each private region, with each region that connects to it and names only public sources."""
    for name, peer in sorted({(link.from_, link.to) for link in settings.links}):
        if name == peer or not {name, peer} <= settings.regions.keys():
            continue
        egress = settings.regions[peer].list_given_egress()
        if (
            is_reached_privately(settings.regions[name])
            and egress
            and not any(isinstance(cidr, Pending) for cidr in egress)
            and not has_overlap(egress, _PRIVATE_RANGES)
        ):
            yield name, peer
