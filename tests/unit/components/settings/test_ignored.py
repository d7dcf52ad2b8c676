"""What RabbitMQ accepts and then ignores is repaired, refused or warned of."""

from pathlib import Path

import pytest
import yaml

from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.topology.deployed_policies import compute_queue_settings
from warren.components.settings.models.topology.routing import find_alternate_exchange
from warren.components.settings.models.topology.topology import Topology
from warren.components.settings.rabbitmq.document_policies import index_policies
from warren.components.settings.rules.ignored import find_ignored, find_unsafe_declarations
from warren.components.settings.validation.model import format_key_path
from warren.components.topology import LinkDefinitions, build_definitions

CASES = yaml.safe_load(Path(__file__).with_name("ignored.yaml").read_text("utf-8"))
_EXPECTATIONS = {"name", "refused", "warned", "in_effect", "alternates"}


def select_cases(*keys):
    cases = [case for case in CASES if not keys or case.keys() & keys]
    return pytest.mark.parametrize("case", cases, ids=lambda case: case["name"])


def parse_topology(case):
    vhost = {key: case[key] for key in case.keys() - _EXPECTATIONS}
    return Topology.model_validate({"vhosts": {"shop": vhost}, "users": {}})


@select_cases()
def test_exactly_the_ignored_keys_are_refused_or_warned_of(case):
    topology = parse_topology(case)
    findings = find_ignored(topology.vhosts["shop"], "east", Broker())
    unsafe = find_unsafe_declarations(topology, ["east", "west"])
    found = {
        "refused": {format_key_path(loc[3:]): text for loc, text in unsafe},
        "warned": {format_key_path(x.loc): x.text for x in findings if not x.is_unsafe},
    }
    for kind, texts in found.items():
        assert texts.keys() == case.get(kind, {}).keys(), kind
        assert all(part in texts[key] for key, part in case.get(kind, {}).items()), texts


@select_cases("in_effect", "alternates")
def test_the_deployed_policies_put_what_was_meant_into_effect(case):
    topology = parse_topology(case)
    vhost = topology.vhosts["shop"]
    document = build_definitions(topology, {}, {}, LinkDefinitions())
    policies = index_policies([document])["shop"]
    queues = {queue["name"]: queue for queue in document["queues"]}
    for name, expected in case.get("in_effect", {}).items():
        assert policies.compute_settings(queues[name]) == expected, name
        assert compute_queue_settings(vhost, name) | expected == expected, name
    for name, expected in case.get("alternates", {}).items():
        assert policies.compute_definition("exchange", name)["alternate-exchange"] == expected
        assert find_alternate_exchange(vhost, name) == expected
