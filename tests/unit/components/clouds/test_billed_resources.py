"""The table of billed resources has the numbers that a region's plan has."""

import pytest

from tests.support.pages import CLOUD_TITLES, read_section
from tests.unit.components.clouds.plans import ADDRESSES, CLUSTERS, plan

TYPES = {
    "Kubernetes control planes": CLUSTERS,
    "NAT gateways": {"aws": "NatGateway", "azure": "NatGateway", "gcp": "RouterNat"},
    "public IPv4 addresses": ADDRESSES,
    "encryption keys": {"aws": "Key", "azure": "Key", "gcp": "CryptoKey"},
}


@pytest.mark.parametrize("row", TYPES)
def test_the_billed_resources_are_those_of_the_plan(row):
    counts = [str(len(plan(cloud, True).find(TYPES[row][cloud]))) for cloud in CLOUD_TITLES]
    assert f"| {row} | {' | '.join(counts)} |" in read_section("docs/clouds.md", "Costs")
