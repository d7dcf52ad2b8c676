"""What RabbitMQ accepts and then ignores is found, in the settings and in deployed definitions."""

from pathlib import Path

import pytest
import yaml

from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.topology.topology import Topology, topology_in_region
from warren.components.settings.rules.ignored import find_ignored
from warren.components.settings.rules.ignored.deployed import read_deployed_vhost
from warren.components.settings.validation.model import format_key_path
from warren.components.topology import LinkDefinitions, build_definitions

CASES = yaml.safe_load(Path(__file__).with_name("ignored.yaml").read_text("utf-8"))


def parse_topology(case):
    vhost = {key: case[key] for key in case.keys() - {"name", "refused", "warned"}}
    return Topology.model_validate({"vhosts": {"shop": vhost}, "users": {}})


@pytest.mark.parametrize("case", CASES, ids=lambda case: case["name"])
def test_exactly_the_ignored_keys_are_refused_or_warned_of(case):
    findings = list(find_ignored(parse_topology(case).vhosts["shop"], "east", Broker()))
    for verdict, is_refused in (("refused", True), ("warned", False)):
        texts = {format_key_path(x.loc): x.text for x in findings if x.is_refused is is_refused}
        assert texts.keys() == case.get(verdict, {}).keys()
        assert all(part in texts[key] for key, part in case.get(verdict, {}).items()), texts


@pytest.mark.parametrize(
    "case", [case for case in CASES if "refused" in case], ids=lambda case: case["name"]
)
def test_a_refusal_is_recognised_in_the_deployed_definitions(case):
    topology = parse_topology(case)
    document = build_definitions(topology_in_region(topology, "east"), {}, {}, LinkDefinitions())
    deployed = {x.identity for x in find_ignored(read_deployed_vhost(document, "shop"), "")}
    refused = {x.identity for x in find_ignored(topology.vhosts["shop"], "east") if x.is_refused}
    assert refused <= deployed
