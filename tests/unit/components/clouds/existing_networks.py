"""Regions in the existing networks that docs/clouds.md shows."""

import re
from copy import deepcopy
from functools import cache, partial

import yaml

from tests.support.changes import copy_with_value
from tests.support.cloud_regions import CLOUDS, OPERATORS, region, values
from tests.support.comparisons import compare_change
from tests.support.global_names import TOPOLOGY
from tests.support.paths import ROOT
from tests.support.recorder import record
from warren.components.program import build
from warren.components.settings import parse

PAGE = (ROOT / "docs" / "clouds.md").read_text("utf-8")
EXAMPLES = re.findall(r"```yaml\n(network:.*?)```", PAGE, re.DOTALL)
NETWORKS = dict(zip(CLOUDS, map(yaml.safe_load, EXAMPLES), strict=True))
AWS, AZURE, GCP = (NETWORKS[cloud]["network"]["existing"] for cloud in CLOUDS)
PRIVATE, PUBLIC = AWS["private_subnets"], AWS["public_subnets"]
FOUND = {
    AWS["vpc"]: {"id": AWS["vpc"], "enableDnsHostnames": True, "enableDnsSupport": True},
    **{
        item: {
            "vpcId": AWS["vpc"],
            "availabilityZoneId": f"use1-az{4 + n % 3}",
            "cidrBlock": f"10.40.{n}.0/24",
        }
        for n, item in enumerate([*PRIVATE, *PUBLIC])
    },
    "azure-native": {
        "location": "westeurope",
        "subnets": [
            {
                "name": name,
                "addressPrefix": "10.50.0.0/26",
                "natGateway": {"id": "n"},
                "routeTable": {"id": "r"},
            }
            for name in ("RabbitMQ", "b", "c")
        ],
    },
    "gcp": {
        "network": "projects/example-network/global/networks/shared",
        "ipCidrRange": GCP["cidr"],
        "secondaryIpRanges": [{"rangeName": GCP["pods_range"], "ipCidrRange": GCP["pods_cidr"]}],
    },
}
"""What the clouds answer, by ID or provider."""


def within(cloud, changes=()):
    """A region in the network of the docs; `~` in a path is `network.existing`."""
    found = region(cloud) | deepcopy(NETWORKS[cloud])
    for path, value in dict(changes).items():
        found = copy_with_value(found, path.replace("~", "network.existing."), value)
    return found


def answer(found, call):
    assert call.provider, "the default providers are disabled"
    return found[call.args.get("id") or call.token.partition(":")[0]]


@cache
def estate():
    """Linked regions on all clouds, with tags and spot nodes too."""
    more = {"tags": {"team": "mq"}, "nodes": {"spot": True}}
    stack = values({cloud: within(cloud, more) for cloud in CLOUDS}, topology=TOPOLOGY)
    stack["dr"]["shape"] = "active-passive"
    return record(lambda: build(parse(stack)), lookup=partial(answer, FOUND))


def find_load_balancer(name):
    services = [item for item in estate().find("Service") if item.provider == name]
    return next(item for item in services if item.inputs["spec"].get("type") == "LoadBalancer")


def compare_region_changes(changes):
    """The offline comparison for changes of a region on each cloud."""
    regions = {
        cloud: region(cloud, network={"cidr": f"10.10{n}.0.0/16"}) for n, cloud in enumerate(CLOUDS)
    }
    service = {"service": {"allowed_sources": [OPERATORS]}}
    before = {"warren:regions": {name: x | {"broker": service} for name, x in regions.items()}}
    return compare_change("shop", {"warren:regions": changes}, before)


@cache
def compare_switch_to_existing_networks():
    """To existing networks and spot nodes."""
    networks = {x: {"cidr": None, **NETWORKS[x]["network"]} for x in CLOUDS}
    return compare_region_changes(
        {x: {"network": networks[x], "nodes": {"spot": True}} for x in CLOUDS}
    )
