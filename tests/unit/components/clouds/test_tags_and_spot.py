"""The user's tags, and spot nodes."""

import pytest

from tests.support.cloud_regions import CLOUDS, CONTEXT, errors, region, settings, values
from tests.support.global_names import HOSTS, NAMING, names, stack
from tests.support.recorder import record
from tests.unit.components.clouds.existing_networks import (
    compare_region_changes,
    compare_switch_to_existing_networks,
    estate,
    find_load_balancer,
)
from tests.unit.components.clouds.plans import POOLS, of_cloud, tags_of
from warren.components.clouds import build_cloud
from warren.components.settings import parse
from warren.components.settings.models.clouds import registry
from warren.components.settings.models.clouds.azure.region import SPOT_KEY, AzureRegion
from warren.components.settings.models.clouds.tags import OWN_TAGS

TAGS = {"aws": {"acme:Owner": "a b@x.test"}, "azure": {"Owner": "R&D / 7"}, "gcp": {"owner": "a_"}}
"""Valid on their cloud, but not as labels in Kubernetes."""
TOLERATION = {"key": SPOT_KEY, "value": "spot", "effect": "NoSchedule"}


@pytest.mark.parametrize(
    ("cloud", "tags", "message"),
    [
        *((x, {f"k{n}": "" for n in range(41)}, ": 41 tags are too many") for x in CLOUDS),
        ("aws", {"Project": "x"}, ".Project: warren sets the tag 'project'"),
        ("aws", {"AWS:x": "x"}, ".AWS:x: this key is reserved"),
        ("aws", {"Name": "x"}, ".Name: this key is reserved"),
        ("aws", {"CSIVolumeSnapshotName": "x"}, ".CSIVolumeSnapshotName: this key is reserved"),
        ("aws", {"a": "b=c"}, ".a: not a valid value"),
        ("aws", {"a": "b "}, ".a: key or value begins or ends with a space"),
        ("aws", {"a": 4711}, ".a: put quotes around it"),
        ("azure", {"a/b": "x"}, ".a/b: not a valid key"),
        ("azure", {"a": "b,c"}, ".a: not a valid value"),
        ("azure", {"a": "x", "A": "x"}, ".A: differs from 'a' only in case"),
        ("gcp", {"Team": "x"}, ".Team: not a valid key"),
        ("gcp", {"a": "x" * 64}, ".a: not a valid value"),
        ("gcp", {"goog-x": "x"}, ".goog-x: this key is reserved"),
    ],
)
def test_invalid_tags_are_refused(cloud, tags, message):
    assert f"regions.here.tags{message}" in errors(values({"here": region(cloud, tags=tags)}))


@pytest.mark.parametrize(("cloud", "key"), [("aws", "a,b"), ("azure", "a b"), ("gcp", "A")])
def test_invalid_dns_zone_tags_are_refused(cloud, key):
    wrong = values({"here": region(cloud)}, naming={**NAMING[cloud], "tags": {key: "x"}})
    assert f"naming.tags.{key}: not a valid key" in errors(wrong)


@pytest.mark.parametrize("cloud", CLOUDS)
def test_user_tags_reach_every_taggable_resource(cloud):
    ((key, value),) = TAGS[cloud].items()
    spec = settings(cloud, tags=TAGS[cloud]).regions["here"]
    recording = record(lambda: build_cloud("here", CONTEXT, spec))
    zone = names(stack(cloud, tags=TAGS[cloud]), HOSTS)
    every = [(x.type, tags_of(x)) for part in (recording, zone) for x in of_cloud(part, cloud)]
    without = {type_ for type_, tags in every if tags is not None and tags.get(key) != value}
    assert without == ({"azure-native:keyvault:Key"} if cloud == "azure" else set())
    assert f"{key}={value}" in str(recording.find_one("StorageClass").inputs["parameters"])
    pool = recording.find(POOLS[cloud])[0].inputs
    node = pool.get("nodeConfig", pool)
    assert set(node.get("labels") or node["nodeLabels"]) == set(OWN_TAGS)


def test_tags_reach_instances_and_the_load_balancer():
    specifications = estate().find_one("LaunchTemplate").inputs["tagSpecifications"]
    assert {item["tags"]["team"] for item in specifications} == {"mq"}
    assert estate().find(POOLS["gcp"])[0].inputs["nodeConfig"]["resourceLabels"]["team"] == "mq"
    assert "team=mq" in str(find_load_balancer("aws").inputs["metadata"]["annotations"])


def test_new_tags_replace_no_resource_but_roll_nodes():
    found = compare_region_changes({cloud: {"tags": TAGS[cloud]} for cloud in CLOUDS}).differences
    assert [x.type for x in found if x.kind != "changed" or x.dangerous] == []
    rolled = {x.place for x in found if "nodes are replaced" in str(x.consequences)}
    assert rolled == {"aws", "gcp"}


def test_switching_to_spot_replaces_the_pools_with_a_warning():
    found = compare_switch_to_existing_networks()
    reasons = {reason for x in found.differences if x.dangerous for reason in x.reasons}
    assert reasons >= {"capacityType", "agentPoolName", "nodeConfig.spot"}
    assert all(f"regions.{cloud}.nodes.spot: the brokers" in str(found.notes) for cloud in CLOUDS)


@pytest.mark.parametrize(
    ("cloud", "needs"),
    [
        (
            "aws",
            ["12 vCPUs of spot instances (36 while nodes are replaced)", "3 elastic addresses"],
        ),
        ("azure", ["4 vCPUs (8 while nodes are replaced)", "12 spot vCPUs", "1 public addresses"]),
        ("gcp", ["12 preemptible CPUs (24 while nodes are replaced)", "1 static addresses"]),
    ],
)
def test_quotas_count_spot_nodes_in_an_existing_network(cloud, needs):
    resources = [(x.type, x.inputs) for x in of_cloud(estate(), cloud)]
    assert set(needs) <= set(map(str, registry.count_quotas(resources)))


def test_spot_pools_are_as_aks_requires():
    pool = estate().find(POOLS["azure"])[0].inputs
    wanted = {"mode": "User", "enableAutoScaling": True, "minCount": 1, "maxCount": 1}
    assert wanted.items() <= pool.items()
    assert "upgradeSettings" not in pool


def test_every_pod_on_azure_tolerates_the_taint():
    workloads = [x for kind in ("StatefulSet", "Deployment", "Job") for x in estate().find(kind)]
    assert len(workloads) >= 6
    for item in workloads:
        found = item.inputs["spec"]["template"]["spec"].get("tolerations")
        assert found == ([TOLERATION] if item.provider == "azure" else None)


@pytest.mark.parametrize("own", [[{"key": "a"}], [{"key": "a"}, TOLERATION]])
def test_spot_toleration_is_added_to_the_users_tolerations(own):
    given = region("azure", nodes={"spot": True}, broker={"placement": {"tolerations": own}})
    for spec in AzureRegion(**given), parse(values({"here": given})).regions["here"]:
        assert [item.key for item in spec.broker.placement.tolerations] == ["a", SPOT_KEY]
