"""What RabbitMQ accepts and then ignores is found in the settings, and by the policy pack."""

import json
from pathlib import Path

import pytest
import yaml

from warren import policies
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.topology.topology import Topology, topology_in_region
from warren.components.settings.rules.ignored import find_ignored
from warren.components.settings.validation.model import format_key_path
from warren.components.topology import LinkDefinitions, build_definitions

CASES = yaml.safe_load(Path(__file__).with_name("ignored.yaml").read_text("utf-8"))
with_each_case = pytest.mark.parametrize("case", CASES, ids=lambda case: case["name"])


def parse_topology(case):
    vhost = {key: case[key] for key in case.keys() - {"name", "violations", "warned"}}
    return Topology.model_validate({"vhosts": {"shop": vhost}, "users": {}})


@with_each_case
def test_exactly_the_ignored_keys_are_found(case):
    findings = list(find_ignored(parse_topology(case).vhosts["shop"], "east", Broker()))
    texts = {format_key_path(x.loc): x.text for x in findings}
    expected = case.get("violations", {}) | case.get("warned", {})
    assert texts.keys() == expected.keys()
    assert all(part in texts[key] for key, part in expected.items()), texts


@with_each_case
def test_the_policy_pack_advises_of_exactly_the_violations(case):
    topology = topology_in_region(parse_topology(case), "east")
    document = build_definitions(topology, {}, {}, LinkDefinitions())
    kind = "kubernetes:core/v1:Secret"
    inputs = {"stringData": {"definitions.json": json.dumps(document)}}
    secret = policies.RegisteredResource(f"warren:topology:Topology${kind}", kind, "x", "", inputs)
    found = policies.find_violations([secret], production=False)
    found = [item for item in found if item.rule == "declarations-in-effect"]
    assert {item.level for item in found} <= {"advisory"}
    texts = dict(item.message.split(": ", 2)[1:] for item in found)
    assert texts.keys() == case.get("violations", {}).keys()
    assert all(part in texts[key] for key, part in case.get("violations", {}).items()), texts
