"""Judges lists of address ranges: whether they are open to the public internet, and what they leave out."""

from __future__ import annotations

import ipaddress
import itertools
from collections.abc import Iterable

from warren.components.shared.pending import is_plans_dummy

EVERYWHERE = ("0.0.0.0/0", "::/0")

PUBLIC_FRACTION = 0.5
"""Fraction of all addresses from which on a list counts as open."""

ASSIGNED_IPV6_BLOCKS = tuple(
    ipaddress.IPv6Network(f"{first}::/12") for first in ("2400", "2600", "2800", "2a00", "2c00")
)
"""The blocks that most public IPv6 addresses are from, one for each regional registry (IANA, "IPv6 Global
Unicast Address Assignments", October 2006). They are a thousandth of all addresses, so fractions refer to
them."""


def is_public(ranges: Iterable[str]) -> bool:
    """Returns whether the ranges together contain half of all IPv4 addresses, or of the assigned IPv6
    addresses, or more.

    Half is enough, since a list that leaves out a few addresses is as open as 0.0.0.0/0.
    """
    networks = [ipaddress.ip_network(item) for item in ranges]
    four = [item for item in networks if isinstance(item, ipaddress.IPv4Network)]
    six = [item for item in networks if isinstance(item, ipaddress.IPv6Network)]
    return (
        sum(item.num_addresses for item in ipaddress.collapse_addresses(four))
        >= PUBLIC_FRACTION * 2**32
        or _assigned_ipv6_fraction(six) >= PUBLIC_FRACTION
    )


def _assigned_ipv6_fraction(ranges: Iterable[ipaddress.IPv6Network]) -> float:
    """Returns the fraction of the assigned IPv6 addresses in the ranges."""
    joined = list(ipaddress.collapse_addresses(ranges))
    # If two networks overlap, one contains the other.
    within = sum(
        min(block.num_addresses, item.num_addresses)
        for block in ASSIGNED_IPV6_BLOCKS
        for item in joined
        if block.overlaps(item)
    )
    return within / sum(block.num_addresses for block in ASSIGNED_IPV6_BLOCKS)


def shortest_prefix_length(ranges: Iterable[str]) -> int:
    """Returns the shortest prefix length after adjacent IPv4 ranges are merged: two /8 may be a /7."""
    joined = ipaddress.collapse_addresses(ipaddress.IPv4Network(item) for item in ranges)
    return min((item.prefixlen for item in joined), default=32)


def has_overlap(ranges: Iterable[str], others: Iterable[str]) -> bool:
    """Returns whether an address is in one of `ranges` and in one of `others`."""
    pairs = itertools.product(_parse_ranges(ranges), _parse_ranges(others))
    return any(one.overlaps(other) for one, other in pairs)


def _parse_ranges(ranges: Iterable[str]) -> list[ipaddress.IPv4Network | ipaddress.IPv6Network]:
    return [ipaddress.ip_network(item) for item in ranges if not is_plans_dummy(item)]


def list_uncovered_ranges(ranges: Iterable[str], allowed: Iterable[str]) -> list[str]:
    """Returns the ranges that have an address outside all the allowed ones."""
    ranges = [item for item in ranges if not is_plans_dummy(item)]
    networks = _parse_ranges(allowed)
    joined = [
        *ipaddress.collapse_addresses(
            item for item in networks if isinstance(item, ipaddress.IPv4Network)
        ),
        *ipaddress.collapse_addresses(
            item for item in networks if isinstance(item, ipaddress.IPv6Network)
        ),
    ]

    def is_covered(inner: ipaddress.IPv4Network | ipaddress.IPv6Network) -> bool:
        return any(inner[0] in outer and inner[-1] in outer for outer in joined)

    return [item for item in ranges if not is_covered(ipaddress.ip_network(item))]
