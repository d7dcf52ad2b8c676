"""What a cloud changes by itself is no drift, and no later update applies it."""

from dataclasses import replace

import pytest

from tests.support.cloud_regions import region, values
from tests.support.global_names import HOSTS, names, stack
from tests.support.recorder import Answers, record
from warren.components.clouds import build_cloud
from warren.components.estate import build_context
from warren.components.settings import parse
from warren.components.state.deployed import DeployedState


def build_region(settings, lost=()):
    spec = parse(values({"here": settings}))

    def program():
        build_cloud("here", replace(build_context(spec), lost=lost), spec.regions["here"])

    return record(program)


def test_add_ons_keep_their_versions_when_the_defaults_move(monkeypatch):
    create = Answers.new_resource

    def answer_from_state(self, args):
        identifier, outputs = create(self, args)
        if args.name == "here-addons-1.36":
            outputs["keepers"] = dict.fromkeys(outputs["keepers"], "deployed")
        return identifier, outputs

    monkeypatch.setattr(Answers, "new_resource", answer_from_state)
    same = build_region(region("aws", kubernetes="1.36"))
    assert same.find_one("RandomString", "here-addons-1.36").ignored == ("keepers",)
    assert {item.inputs["addonVersion"] for item in same.find("Addon")} == {"deployed"}
    nodes = {"release_version": "1.36.1-20261210"}
    patched = build_region(region("aws", kubernetes="1.36", nodes=nodes))
    assert (
        patched.find_one("Addon", "here-coredns").inputs["addonVersion"] == "v1-of-coredns-for-1.36"
    )


@pytest.mark.parametrize(("deployed", "registered"), [("1.35", []), ("1.36", ["here-addons-1.36"])])
def test_no_empty_versions_are_stored_while_a_region_is_lost(deployed, registered, monkeypatch):
    """The update after the loss would find them, and leave the add-ons on the last Kubernetes version."""
    urn = f"urn:pulumi:test::warren::random:index/randomString:RandomString::here-addons-{deployed}"
    monkeypatch.setattr(
        "warren.components.clouds.aws.node_pools.read_state_once", lambda: DeployedState({urn: {}})
    )
    recording = build_region(region("aws", kubernetes="1.36"), lost=("there",))
    assert [item.name for item in recording.find("RandomString")] == registered
    assert {item.ignored for item in recording.find("Addon")} == {("addonVersion",)}


def test_the_expiry_that_azure_gives_a_rotated_key_is_ignored():
    key = build_region(region("azure")).find_one("Key", "here-volumes")
    assert key.ignored == ("properties.attributes.expires",)


def test_the_gateway_that_azure_writes_into_an_address_is_ignored():
    recording = build_region(region("azure"))
    for gateway in recording.find("NatGateway"):
        assert recording.find_one("PublicIPAddress", gateway.name).ignored == ("natGateway",)
    assert recording.find("NatGateway")


def test_the_results_of_traffic_managers_checks_are_ignored():
    assert set(names(stack("azure"), HOSTS).find_one("Profile").ignored) == {
        "monitorConfig.profileMonitorStatus",
        "endpoints[*].endpointMonitorStatus",
    }
