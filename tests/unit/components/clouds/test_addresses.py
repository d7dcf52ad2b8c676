"""The address plans: nothing overlaps, everything is inside, and deployed layouts do not move."""

import ipaddress
from itertools import combinations

from hypothesis import given
from hypothesis import strategies as st

from warren.components.clouds.clusters.addresses import (
    nth_address,
    plan_regional_subnets,
    plan_zonal_subnets,
)


@st.composite
def blocks(draw: st.DrawFn) -> str:
    prefix = draw(st.integers(min_value=16, max_value=20))
    number = draw(st.integers(min_value=0, max_value=2 ** (prefix - 8) - 1))
    return str(ipaddress.ip_network((10 * 2**24 + number * 2 ** (32 - prefix), prefix)))


def networks(plan):
    every = [value if isinstance(value, tuple) else (value,) for value in vars(plan).values()]
    return [ipaddress.IPv4Network(item) for items in every for item in items]


@given(blocks(), st.sampled_from([plan_zonal_subnets, plan_regional_subnets]))
def test_subnets_lie_within_the_block_and_do_not_overlap(block: str, plan: object) -> None:
    parts = networks(plan(block))
    whole = ipaddress.IPv4Network(block)
    assert all(part.subnet_of(whole) for part in parts)
    assert not any(one.overlaps(other) for one, other in combinations(parts, 2))


@given(blocks())
def test_zonal_plan_has_three_equal_zones(block: str) -> None:
    plan = plan_zonal_subnets(block)
    size = ipaddress.IPv4Network(block).num_addresses
    assert [ipaddress.IPv4Network(part).num_addresses for part in plan.private] == [size // 4] * 3
    assert [ipaddress.IPv4Network(part).num_addresses for part in plan.public] == [size // 32] * 3


@given(blocks())
def test_regional_plan_has_room_for_pods_and_a_control_plane(block: str) -> None:
    plan = plan_regional_subnets(block)
    # 64 pods a node take a /25, so that even a /20 carries 16 nodes.
    assert ipaddress.IPv4Network(plan.pods).num_addresses // 128 >= 16
    assert ipaddress.IPv4Network(plan.control_plane).prefixlen == 28


def test_subnet_layout_is_stable() -> None:
    """These ranges are in deployed subnets: another layout would replace all of them."""
    plan = plan_zonal_subnets("10.10.0.0/16")
    assert plan.private == ("10.10.0.0/18", "10.10.64.0/18", "10.10.128.0/18")
    assert plan.public == ("10.10.192.0/21", "10.10.200.0/21", "10.10.208.0/21")
    regional = plan_regional_subnets("10.30.0.0/16")
    assert regional.pods == "10.30.0.0/17"
    assert regional.services == "10.30.128.0/20"
    assert regional.nodes == "10.30.192.0/19"
    assert regional.control_plane == "10.30.255.240/28"


def test_host_returns_the_nth_address_of_a_range() -> None:
    assert nth_address("172.20.0.0/16", 10) == "172.20.0.10"
