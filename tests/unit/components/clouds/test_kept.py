"""What a cloud's region keeps when it is lost or deleted, and what a private AKS may use."""

import pytest

from tests.support.changes import copy_with_value
from tests.support.cloud_regions import region, values
from tests.support.recorder import Answers, record
from warren.components.clouds import build_cloud
from warren.components.estate import build_context
from warren.components.settings import parse
from warren.components.shared.engine_protocol import READ_STATE


def built(settings, lost=()):
    stack = values({"first": region("existing"), "here": settings})
    spec = parse(copy_with_value(stack, "dr.lost", list(lost)))
    return record(lambda: build_cloud("here", build_context(spec), spec.regions["here"]))


@pytest.mark.parametrize(
    ("cloud", "resource", "key"),
    [
        ("aws", ("Addon", "here-coredns"), "addonVersion"),
        ("azure", ("RandomString", "here-api-ca"), "keepers"),
    ],
)
def test_lost_region_skips_cloud_lookups_and_ignores_their_values(
    cloud, resource, key, monkeypatch
):
    asked, call = [], Answers.call
    monkeypatch.setattr(
        Answers, "call", lambda self, args: asked.append(args.token) or call(self, args)
    )
    recording = built(region(cloud), lost=["here"])
    assert set(asked) <= {READ_STATE}
    assert recording.find_one(*resource).ignored == (key,)


@pytest.fixture(scope="module")
def private_cluster():
    return built(region("azure", protect=True, api={"public": False}))


def test_the_group_of_retained_vaults_is_retained(private_cluster):
    assert {
        x.retain
        for x in (*private_cluster.find("Vault"), private_cluster.find_one("ResourceGroup", "here"))
    } == {True}


def test_a_private_cluster_may_link_its_dns_zone_to_the_network(private_cluster):
    right = private_cluster.find_one("RoleAssignment", "here-network")
    assert private_cluster.find_one("VirtualNetwork").urn in right.depends_on
    assert right.urn in private_cluster.find_one("ManagedCluster").depends_on
