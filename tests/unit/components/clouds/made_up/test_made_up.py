"""A fourth cloud is a folder and an entry: nothing of the program knows it, and a whole estate stands
on it, beside the others."""

import json
from pathlib import Path

import jsonschema
import pytest

from scripts import schema
from tests.support.cloud_regions import OPERATORS, region, values
from tests.support.recorder import record
from tests.support.registries import register_cloud_temporarily
from tests.unit.components.clouds.made_up.facts import FACTS
from warren.components.program import build
from warren.components.settings import SettingsError, parse
from warren.components.settings.models.clouds import registry
from warren.components.settings.models.clouds.load_balancer import has_private_address
from warren.plan.comparison.consequences.clouds import describe_cloud_change
from warren.plan.comparison.consequences.model import ResourceChange
from warren.plan.comparison.description import describe_project
from warren.plan.differences import PropertyChange
from warren.policies import secrets_provider
from warren.policies.model import RegisteredResource
from warren.policies.rules.stack import RULES
from warren.project.project import Project

ROOT = Path(__file__).parents[5]
HERE = {"cloud": "made-up", "island": "utopia", "api": {"authorized": [OPERATORS]}}


@pytest.fixture(autouse=True)
def example_cloud():
    with register_cloud_temporarily(FACTS):
        yield


def stack(**changes):
    return values(
        {"here": {**HERE, **changes}, "there": region("gcp")},
        naming={"cloud": "made-up"},
        topology={"vhosts": {"v": {"exchanges": {"e": {}}}}},
        links=[{"from": "here", "to": "there", "vhost": "v", "exchanges": "e"}],
    )


def test_program_builds_a_region_on_a_registered_cloud() -> None:
    recording = record(lambda: build(parse(stack())))
    assert recording.find_one("made-up:sea:Harbour").inputs == {"island": "utopia"}
    brokers = {item.name: item for item in recording.find("StatefulSet")}
    assert set(brokers) == {"here", "there"}
    assert brokers["here"].provider == "here"
    claim = brokers["here"].inputs["spec"]["volumeClaimTemplates"][0]["spec"]
    assert claim["storageClassName"] == "barrels"
    load_balancer = recording.find_one("Service", "here-amqps").inputs
    assert load_balancer["metadata"]["annotations"]["made-up/flag"] == "red"
    there = recording.find_one("Service", "there-amqps").inputs["spec"]
    assert "192.0.2.77/32" in there["loadBalancerSourceRanges"]
    assert recording.find_one("gcp:container/cluster:Cluster").name == "there"
    # And its zone names the regions.
    flags = {item.name: item.inputs for item in recording.find("made-up:sea:Flag")}
    assert flags["names-here"] == {"type": "AAAA", "location": "utopia"}
    assert flags["names-there"]["type"] == "A"
    assert "location" not in flags["names-there"], "of another cloud than the zone's"


@pytest.mark.parametrize(
    ("changes", "message"),
    [
        ({"island": "atlantis"}, "regions.here.island: atlantis sank"),
        ({"island": "us-east-1"}, "'us-east-1' is a region of AWS, not of the made-up cloud"),
        ({"boat": "m7i.xlarge"}, "'m7i.xlarge' is a machine type of AWS, not of the made-up cloud"),
        ({"boat": "boat-1"}, "boat-1 has 1 vCPUs, of which 0.8 are available"),
        ({"sea": "10.30.128.0/17"}, "10.30.0.0/16 overlaps 10.30.128.0/17"),
        ({"cloud": "nowhere"}, "cloud: write one of existing, aws, azure, gcp, made-up"),
    ],
)
def test_cloud_settings_are_validated_by_the_clouds_facts(changes, message):
    with pytest.raises(SettingsError) as caught:
        parse(stack(**changes))
    assert message in str(caught.value)


def test_its_region_name_on_another_cloud_is_refused_with_a_hint() -> None:
    with pytest.raises(SettingsError, match="'utopia' is a region of the made-up cloud, not of"):
        parse(values({"here": region("aws", region="utopia")}))


def test_schema_and_policies_include_a_registered_cloud() -> None:
    document = schema.build_schema()
    assert "MadeUpRegion" in document["$defs"]
    for changes, right in ({}, True), ({"isle": "x"}, False):
        file = {"config": {f"warren:{key}": value for key, value in stack(**changes).items()}}
        assert jsonschema.Draft202012Validator(document).is_valid(file) is right
    rule = next(item for item in RULES if item.name == "stateful-protected")
    harbour = RegisteredResource(urn="urn", type="made-up:sea:Harbour", name="here", inputs={})
    assert list(rule.find([harbour], True))


def test_comparison_warns_that_removing_its_cluster_loses_brokers() -> None:
    (told,) = describe_cloud_change(
        ResourceChange("removed", "made-up:sea:Harbour", "here", {}, {}, ())
    )
    assert told.is_dangerous
    assert "with all its brokers" in told.text


def test_comparison_has_placeholders_for_a_registered_clouds_addresses() -> None:
    """What hangs on one, such as a link to it, is compared although nobody knows the address yet."""
    project = Project(ROOT, "warren", "t", {f"warren:{key}": x for key, x in stack().items()})
    found = describe_project(project, "salt", registry.address_types())
    assert "amqps://(address of here)" in json.dumps(found["resources"])


def test_comparison_warns_that_volumes_stay_in_a_registered_clouds_zone() -> None:
    old, new = ({"inputs": {"quay": side}} for side in ("north", "south"))
    moved = [PropertyChange("quay", "change", "north", "south")]
    (consequence,) = describe_cloud_change(
        ResourceChange("changed", "made-up:sea:Harbour", "here", old, new, moved)
    )
    assert consequence.text.startswith("Volumes stay in north")


def test_annotation_of_a_registered_cloud_makes_a_load_balancer_private() -> None:
    assert has_private_address({"made-up/flag": "white"})
    assert not has_private_address({"made-up/flag": "red"})


def test_retained_disks_of_a_registered_cloud_outlive_their_region() -> None:
    assert registry.has_lasting_disks({"provisioner": "barrels.made-up", "reclaimPolicy": "Retain"})


def test_policies_accept_and_locate_a_key_of_a_registered_clouds_kms() -> None:
    key, dr = "chest://utopia/key", {"primary": "here", "standby": ["there"]}
    assert secrets_provider.check_secrets_provider(key, "prod", production=True) == []
    assert secrets_provider.check_key_location(key, "prod", {"here": {"region": "utopia"}}, dr)
    assert not secrets_provider.check_key_location(key, "prod", {"here": {"region": "laputa"}}, dr)


def test_duplicate_cloud_key_is_refused() -> None:
    with pytest.raises(ValueError, match="'made-up' is already registered"):
        registry.register_cloud(FACTS)
