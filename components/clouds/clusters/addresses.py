"""Address plans: divides a region's block into subnets.

Changing this arithmetic would replace all subnets of existing regions, so a test checks the results for known
blocks.

    zonal (AWS, Azure)                       regional (Google Cloud)
    |  zone 1  |  zone 2  |  zone 3  |r|     |     pods     | services, spare | nodes, spare |c|
    0         1/4        1/2        3/4      0             1/2               3/4

r: three small public ranges, and room that is kept free. c: the control plane's /28, the last one.
"""

from __future__ import annotations

import ipaddress
from dataclasses import dataclass

import pulumi

from warren.components.shared.inputs import (
    apply_inputs,
)


@dataclass(frozen=True)
class ZonalPlan:
    """Ranges of a network whose subnets belong to zones.

    Attributes:
        private: nodes (and pods, on AWS) of each zone; a quarter of the block each.
        public: NAT gateways and load balancers of each zone; a 32nd of the block each.
    """

    private: tuple[str, str, str]
    public: tuple[str, str, str]


@dataclass(frozen=True)
class RegionalPlan:
    """Ranges of a network whose one subnet spans the region's zones.

    Attributes:
        nodes: the subnet's primary range; an eighth of the block.
        pods: its secondary range for pods; half of the block.
        services: its secondary range for services; a 16th of the block.
        control_plane: a /28 for the private endpoint of the control plane.
    """

    nodes: str
    pods: str
    services: str
    control_plane: str


def plan_zonal_subnets(block: str) -> ZonalPlan:
    """Divides `block`, an IPv4 range of /16 to /20, into subnets."""
    one, two, three, rest = ipaddress.IPv4Network(block).subnets(prefixlen_diff=2)
    first, second, third, *_ = rest.subnets(prefixlen_diff=3)
    return ZonalPlan(
        private=(str(one), str(two), str(three)), public=(str(first), str(second), str(third))
    )


def plan_zonal_inputs(block: str) -> tuple[list[pulumi.Input[str]], list[pulumi.Input[str]]]:
    """Returns the public and the private ranges of the three zones, for a block that may be an Output."""
    plan = apply_inputs(plan_zonal_subnets, block)
    zones = range(3)
    return (
        [apply_inputs(lambda known, zone: known.public[zone], plan, zone) for zone in zones],
        [apply_inputs(lambda known, zone: known.private[zone], plan, zone) for zone in zones],
    )


def plan_regional_subnets(block: str) -> RegionalPlan:
    """Divides `block`, an IPv4 range of /16 to /20, into subnets."""
    pods, rest = ipaddress.IPv4Network(block).subnets(prefixlen_diff=1)
    third, last = rest.subnets(prefixlen_diff=1)
    services, *_ = third.subnets(prefixlen_diff=2)
    nodes, _ = last.subnets(prefixlen_diff=1)
    *_, control_plane = last.subnets(new_prefix=28)
    return RegionalPlan(
        nodes=str(nodes), pods=str(pods), services=str(services), control_plane=str(control_plane)
    )


def nth_address(cidr: str, number: int) -> str:
    """Returns the address at an offset in a range: offset 10 in 172.20.0.0/16 is 172.20.0.10."""
    return str(ipaddress.IPv4Network(cidr)[number])
