"""What a cloud changes by itself is no drift, and no later update applies it."""

from tests.support.cloud_regions import region, values
from tests.support.global_names import HOSTS, names, stack
from tests.support.recorder import Answers, record
from warren.components.clouds import build_cloud
from warren.components.estate import build_context
from warren.components.settings import parse


def build_region(settings):
    spec = parse(values({"here": settings}))
    return record(lambda: build_cloud("here", build_context(spec), spec.regions["here"]))


def test_add_ons_keep_their_versions_when_the_defaults_move(monkeypatch):
    create = Answers.new_resource

    def answer_from_state(self, args):
        identifier, outputs = create(self, args)
        if args.name == "here-addons-1.36":
            outputs["keepers"] = dict.fromkeys(outputs["keepers"], "deployed")
        return identifier, outputs

    monkeypatch.setattr(Answers, "new_resource", answer_from_state)
    same = build_region(region("aws", kubernetes="1.36"))
    assert same.one("RandomString", "here-addons-1.36").ignored == ("keepers",)
    assert {item.inputs["addonVersion"] for item in same.of("Addon")} == {"deployed"}
    nodes = {"release_version": "1.36.1-20261210"}
    patched = build_region(region("aws", kubernetes="1.36", nodes=nodes))
    assert patched.one("Addon", "here-coredns").inputs["addonVersion"] == "v1-of-coredns-for-1.36"


def test_the_gateway_that_azure_writes_into_an_address_is_ignored():
    recording = build_region(region("azure"))
    for gateway in recording.of("NatGateway"):
        assert recording.one("PublicIPAddress", gateway.name).ignored == ("natGateway",)
    assert recording.of("NatGateway")


def test_the_results_of_traffic_managers_checks_are_ignored():
    assert set(names(stack("azure"), HOSTS).one("Profile").ignored) == {
        "monitorConfig.profileMonitorStatus",
        "endpoints[*].endpointMonitorStatus",
    }
