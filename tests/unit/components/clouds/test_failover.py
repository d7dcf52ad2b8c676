"""A failover by the stack file asks nothing of the lost cloud, and changes no cloud resource."""

from dataclasses import replace

import pytest

from tests.support.cloud_regions import CLOUDS, CONTEXT, region, settings, values
from tests.support.paths import ROOT
from tests.unit.components.clouds.programs import NAMINGS, create_provider, run
from warren.components.clouds import build_cloud
from warren.components.clouds.contract import import_cloud_module
from warren.components.clouds.dns.contract import NamingArgs, RegionAddress
from warren.components.settings import parse
from warren.components.settings.models.clouds import registry
from warren.components.shared.engine_protocol import READ_STATE
from warren.plan.comparison.compare import compare_descriptions
from warren.plan.comparison.description import describe_project
from warren.project.project import Project

SKIPPED = {"skipCredentialsValidation", "skipRequestingAccountId"}
"""The settings without which AWS' provider calls STS when it starts."""


def build_region(cloud, lost, *, given=False):
    spec, context = settings(cloud).regions["here"], replace(CONTEXT, lost=lost)
    return run(
        lambda: build_cloud("here", context, spec, create_provider(cloud) if given else None)
    )


def list_skipped(result):
    inputs = result.recording.find_one("pulumi:providers:aws").inputs
    return {key for key in SKIPPED if inputs.get(key) == "true"}


def test_only_the_lost_regions_aws_provider_skips_its_checks():
    assert list_skipped(build_region("aws", ("here",))) == SKIPPED
    assert list_skipped(build_region("aws", ("there",))) == set()


def test_surviving_region_on_aws_keeps_its_add_ons_versions():
    result = build_region("aws", ("there",))
    assert {call.token for call in result.calls} <= {READ_STATE}
    assert {item.ignored for item in result.recording.find("Addon")} == {("addonVersion",)}


def test_callers_aws_provider_is_not_asked_since_it_may_be_in_the_lost_region():
    calls = build_region("aws", ("there",), given=True).calls
    assert [call.token for call in calls if call.token.startswith("aws:")] == []


def build_zone(cloud, *, given):
    naming = parse(values({"here": region(cloud)}, naming=NAMINGS[cloud])).naming
    context, address = replace(CONTEXT, lost=("there",)), RegionAddress("192.0.2.1", "A")
    args = NamingArgs(context, regions={"there": address}, order=("there",), protect=False)
    module = import_cloud_module(cloud)
    return run(
        lambda: module.build_dns_zone(
            "names", naming, args, create_provider(cloud) if given else None
        )
    )


def test_route_53s_provider_skips_its_checks_while_any_region_is_lost():
    assert list_skipped(build_zone("aws", given=False)) == SKIPPED


@pytest.mark.parametrize("cloud", CLOUDS)
def test_dns_zone_does_not_ask_the_callers_provider_while_any_region_is_lost(cloud):
    assert build_zone(cloud, given=True).calls == []


def describe_pair(**roles):
    west = region("aws", region="us-west-2", network={"cidr": "10.11.0.0/16"})
    stack = values({"east": region("aws"), "west": west}, naming=NAMINGS["aws"])
    stack["dr"] |= {"shape": "active-passive", "replicate": "queues", **roles}
    config = {f"warren:{key}": value for key, value in stack.items()}
    return describe_project(Project(ROOT, "warren", "test", config), "", registry.address_types())


@pytest.fixture(scope="module")
def versions():
    return describe_pair(), describe_pair(primary="west", standby=["east"], epoch=2, lost=["east"])


def test_failover_changes_only_roles_and_the_lost_providers(versions):
    differences = compare_descriptions("test", "main", *versions).differences
    assert {item.name for item in differences} == {
        "east",
        "names",
        "west-promotion",
        *(f"{name}-{part}" for name in ("east", "west") for part in ("definitions", "topology")),
    }


def test_provider_without_its_account_check_is_not_reported_as_a_move(versions):
    for old, new in (versions, reversed(versions)):
        differences = compare_descriptions("test", "main", old, new).differences
        providers = [item for item in differences if item.type == "pulumi:providers:aws"]
        assert [(item.kind, item.dangerous) for item in providers] == [("changed", False)] * 2
