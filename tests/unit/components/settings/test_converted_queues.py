"""`convert_classic_queues` of a vhost, and `converted` of a queue."""

import copy

import pytest
import yaml

from tests.support.dev_values import collect_errors
from tests.support.pages import read_blocks
from tests.unit.components.settings.replicated import build_replicating_stack
from warren.components.settings import parse
from warren.components.settings.models.links.replication import VHOST
from warren.components.topology import LinkDefinitions, build_definitions
from warren.observe.status.drift import compare_object
from warren.setup.importing.queues import RELAXED_REDECLARATION_KEY
from warren.setup.importing.releases import merge_values

CONVERTED = {"x-queue-type": "quorum", "x-warren-converted": True}


def make_values(shape="active-passive", configure="^jobs", **vhost):
    user = {"role": "application", "permissions": {"jobs": {"configure": configure}}}
    values = copy.deepcopy(build_replicating_stack(shape=shape))
    values["topology"]["vhosts"]["jobs"] = vhost
    values["topology"]["users"] = {"app": user}
    return values


def test_a_converted_queue_has_the_plugins_arguments():
    topology = parse(make_values(queues={"jobs": {"converted": True, "max_priority": 9}})).topology
    queue = build_definitions(topology, {}, {}, LinkDefinitions())["queues"][-1]
    assert queue["arguments"] == CONVERTED | {"x-warren-max-priority": 9}


@pytest.mark.parametrize(
    ("shape", "vhost", "remedy"),
    [
        ("none", {"convert_classic_queues": True}, "needs a standby"),
        ("none", {"queues": {"jobs": {"converted": True}}}, "needs a standby"),
        (
            "active-passive",
            {"queues": {"jobs": {"converted": True, "type": "classic"}}},
            "type: quorum",
        ),
    ],
)
def test_a_conversion_without_effect_is_refused(shape, vhost, remedy):
    assert remedy in str(collect_errors(make_values(shape, **vhost)))


@pytest.mark.parametrize(
    ("declared", "live", "drifts"),
    [
        ({}, CONVERTED | {"x-delivery-limit": -1, "x-warren-max-priority": 5}, False),
        (CONVERTED, CONVERTED | {"x-delivery-limit": -1}, False),
        (CONVERTED, CONVERTED | {"x-delivery-limit": 5}, True),
        (CONVERTED, {}, True),
        ({}, {"x-delivery-limit": -1}, True),
    ],
)
def test_what_a_conversion_adds_is_no_drift(declared, live, drifts):
    sides = (
        {"vhost": "jobs", "name": "jobs", "arguments": {"x-queue-type": "quorum"} | arguments}
        for arguments in (declared, live)
    )
    assert bool(compare_object("queues", *sides)) == drifts


def test_the_documented_way_back_gives_brokers_relaxed_checks_and_no_plugin():
    (snippet,) = read_blocks("docs/stock-rabbitmq.md", "yaml")
    changes = {key.removeprefix("warren:"): value for key, value in yaml.safe_load(snippet).items()}
    values = make_values(default_queue_type="classic", queues={"jobs": {}})
    settings = parse(merge_values(values, changes))
    assert not settings.dr.replicates_queues
    assert settings.regions["east"].broker.configuration.additional == {
        RELAXED_REDECLARATION_KEY: True
    }
    assert settings.accept_loss == [f"vhost/{VHOST}"]
