"""The global name of regions behind internal load balancers follows the roles of each update."""

import importlib

import pulumi
import pytest
from pulumi_kubernetes import Provider

import warren.components as mq
from tests.support.cloud_regions import CLOUDS, region, values
from tests.support.global_names import TOPOLOGY
from tests.unit.components.clouds.private_stacks import (
    EAST,
    INTERNAL,
    WEST,
    describe_zone,
    find_served_region,
)
from warren import testing
from warren.components.program import build
from warren.components.settings import parse
from warren.components.settings.models.naming import health_checker_ranges
from warren.components.settings.rules.client_failover import compute_client_failover
from warren.components.settings.rules.warnings import list_warnings

EGRESS = {"east": ["10.1.0.0/16"], "west": ["10.2.0.0/16"]}


def parse_stack(cloud, roles, changes=None, **naming):
    internal = {"broker": {"service": {"annotations": INTERNAL[cloud]}}}
    regions = {
        name: region("existing", context=name, egress=egress, **(changes or {}).get(name, internal))
        for name, egress in EGRESS.items()
    }
    naming = {"cloud": cloud, **describe_zone(cloud), **naming}
    dr = {**roles, "shape": "active-passive", "fence": True}
    return parse(values(regions, naming=naming, topology=TOPOLOGY) | {"dr": dr})


def build_stack_file(cloud, roles):
    build(parse_stack(cloud, roles))


def build_components(cloud, roles, **naming):
    dr = mq.Failover(**roles)
    ca = mq.CertificateAuthority("ca")
    for name, egress in EGRESS.items():
        mq.RabbitMQCluster(
            name,
            authority=ca,
            failover=dr,
            domain="mq.example.com",
            egress=egress,
            allowed_sources=["10.0.0.0/8"],
            service={"annotations": INTERNAL[cloud]},
            opts=pulumi.ResourceOptions(provider=Provider(name, context=name)),
        )
    module = importlib.import_module(f"warren.components.{cloud}")
    module.Dns("names", failover=dr, **describe_zone(cloud), **naming)


@pytest.mark.parametrize("roles", [WEST, EAST], ids=["west", "east"])
@pytest.mark.parametrize("program", [build_stack_file, build_components])
@pytest.mark.parametrize("cloud", CLOUDS)
def test_private_global_name_points_to_the_primary(cloud, program, roles):
    stack = testing.run_program(lambda: program(cloud, roles))
    assert find_served_region(cloud, stack) == roles["primary"]


def test_private_stack_admits_no_checker_and_promises_no_time():
    settings = parse_stack("aws", WEST)
    assert health_checker_ranges(settings.naming) == ()
    assert compute_client_failover(settings).global_name_seconds is None
    assert "health_check" not in str(list_warnings(settings))


@pytest.mark.parametrize(
    ("east", "is_checked"),
    [
        ({}, True),
        ({"advertise": {"host": "192.0.2.1"}}, True),
        ({"advertise": {"host": "proxy.example.org"}}, True),
        ({"advertise": {"host": "10.1.0.1"}}, False),
    ],
)
def test_checks_stay_with_a_warning_while_a_region_may_be_public(east, is_checked):
    settings = parse_stack("aws", WEST, {"east": east})
    assert settings.naming.health_check.enabled == is_checked
    assert ("private address of west" in str(list_warnings(settings))) == is_checked
    remedied = parse_stack("aws", WEST, {"east": east}, health_check={"enabled": False})
    assert "health_check" not in str(list_warnings(remedied))


def test_dns_component_warns_of_checks_that_cannot_pass(caplog):
    testing.run_program(lambda: build_components("aws", WEST, health_check={"enabled": True}))
    assert "private address of east and west" in caplog.text
