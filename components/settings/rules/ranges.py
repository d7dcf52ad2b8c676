"""Rules on address ranges: regions may not overlap, and no load balancer is open to the world
unintentionally."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Iterator

from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.broker.broker import enabled_protocol_ports as more_ports
from warren.components.settings.models.fence import fenced_regions
from warren.components.settings.models.naming import health_checker_ranges
from warren.components.settings.models.region import AMQPS_PORT, PRIMARY_PORT, RegionBase
from warren.components.settings.models.stack import Settings
from warren.components.settings.rules.private_networks import count_private_sources
from warren.components.settings.validation.model import (
    Finding,
    Loc,
    format_key_path,
    format_warnings,
    prefix_findings,
)
from warren.components.settings.validation.open_ranges import has_overlap
from warren.components.shared.argument_names import name_key

Range = tuple[Loc, str]
"""Path of the key, and the range that it has."""


def find_overlapping_ranges(settings: Settings) -> Iterator[Finding]:
    """Reports overlaps of address ranges.

    Networks of two regions may not overlap, or they could never be peered. A range inside a cluster may not
    overlap another region's network either, since pods would reach their own services in place of that
    region. Existing networks may overlap each other: regions can share one, and no setting could mend it.
    """
    existing: list[Range] = []
    networks: list[Range] = []
    inside: list[Range] = []
    for name, region in settings.regions.items():
        existing += prefix_findings(("regions", name), region.existing_ranges().items())
        networks += prefix_findings(("regions", name), region.exclusive_ranges().items())
        inside += prefix_findings(("regions", name), region.cluster_internal_ranges().items())
    taken = [*existing, *networks, *inside]
    for number, one in enumerate(networks):
        yield from _find_first_overlap(one, [*existing, *networks[:number]], taken)
    for number, one in enumerate(inside):
        # Two clusters may have the same.
        own = [other for other in inside[:number] if other[0][1] == one[0][1]]
        yield from _find_first_overlap(one, [*existing, *networks, *own], taken)


def _find_first_overlap(
    one: Range, others: Iterable[Range], taken: list[Range]
) -> Iterator[Finding]:
    """Reports only the first overlap of each range."""
    loc, cidr = one
    for other_loc, other in others:
        if has_overlap([cidr], [other]):
            free = _find_free_range(cidr, taken)
            # Suggest another range to the next one.
            taken += [(loc, free)] if free else []
            yield (
                loc,
                f"{cidr} overlaps {other} of {name_key(format_key_path(other_loc))}; "
                f"{f'{free} is free' if free else 'write another range'}",
            )
            return


def _list_linked_regions(settings: Settings, region: str) -> list[RegionBase]:
    """Returns the regions that are linked with a region. Each allows the other's addresses, if they are
    known."""
    pairs = {(link.from_, link.to) for link in settings.links}
    return [
        peer
        for name, peer in settings.regions.items()
        if (region, name) in pairs or (name, region) in pairs
    ]


def find_open_load_balancers(settings: Settings) -> Iterator[Finding]:
    """Reports regions whose Service has no source ranges.

    Kubernetes opens a load balancer without source ranges to the public internet, while the network policy
    would refuse all clients.
    """
    for name, region in settings.regions.items():
        service = region.broker.service
        if service.type == "ClusterIP" or service.allowed_sources:
            continue
        if not any(peer.count_egress_ranges() for peer in _list_linked_regions(settings, name)):
            yield (
                ("regions", name, "broker", "service", "allowed_sources"),
                "empty, which would open the load balancer to the public internet; write the clients' "
                "ranges ([0.0.0.0/0] to open it on purpose), or type: ClusterIP",
            )


def validate_source_range_counts(settings: Settings) -> Iterator[Finding]:
    """Reports regions with more source ranges than their cloud supports.

    The peers' private networks stop no failover, since a deployed region may not admit them yet.
    """
    for name, region in settings.regions.items():
        if region.broker.service.type == "LoadBalancer":
            peers = _list_linked_regions(settings, name) if settings.dr.lost else []
            findings = validate_firewall(settings, name, -count_private_sources(region, peers))
            yield from prefix_findings(("regions", name), findings)


def list_source_count_warnings(settings: Settings) -> Iterator[str]:
    """Yields what `validate_source_range_counts` lets pass while a region is lost."""
    for name, region in settings.regions.items():
        if settings.dr.lost and region.broker.service.type == "LoadBalancer":
            yield from format_warnings(("regions", name), validate_firewall(settings, name))


def can_allow_own_sources(settings: Settings, name: str) -> bool:
    """Returns whether a region's pods arrive from its egress ranges, and its firewall has room for those."""
    own = settings.regions[name].count_own_sources()
    return own > 0 and not any(validate_firewall(settings, name, own))


def list_own_source_warnings(settings: Settings) -> Iterator[str]:
    """Yields warnings about regions whose firewall has no room for their own pods."""
    for name, region in settings.regions.items():
        own = region.count_own_sources()
        for _, text in validate_firewall(settings, name, own) if own else ():
            yield (
                f"{name_key('regions', name, 'broker.service.allowed_sources')}: pods of this cluster "
                f"can't connect by the load balancer or the global name. With their NAT addresses, {text}"
            )


def validate_firewall(settings: Settings, name: str, more: int = 0) -> Iterator[Finding]:
    """Reports what a region's cloud would refuse, with `more` source ranges than the settings show."""
    region = settings.regions[name]
    service = region.broker.service
    peers = _list_linked_regions(settings, name)
    linked = sum(peer.count_egress_ranges() for peer in peers) + count_private_sources(
        region, peers
    )
    ranges = len(service.allowed_sources) + linked + len(health_checker_ranges(settings.naming))
    ports = list_public_ports(region.broker, is_fenced=name in fenced_regions(settings.dr))
    return region.validate_firewall_rules(ranges + more, ports)


def list_public_ports(broker: Broker, *, is_fenced: bool) -> list[int]:
    """Returns the ports of the brokers' load balancer."""
    return [
        AMQPS_PORT,
        *([PRIMARY_PORT] if is_fenced else []),
        *more_ports(broker).values(),
        *(item.port for item in broker.service.extra_ports.values()),
    ]


def _find_free_range(like: str, taken: list[Range]) -> str:
    """Returns a free range of this size; "" if there is none."""
    size = ipaddress.ip_network(like).prefixlen
    for candidate in ipaddress.ip_network("10.0.0.0/8").subnets(new_prefix=max(size, 8)):
        if not has_overlap([str(candidate)], (cidr for _, cidr in taken)):
            return str(candidate)
    return ""
