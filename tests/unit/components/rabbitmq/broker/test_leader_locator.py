"""Where new queues get their leaders, and which changes of that restart the brokers."""

import re

import pytest

from tests.support.dev_values import stack_with_shape
from tests.support.recorder import record
from warren.components.program import build
from warren.components.settings import parse

CLASSIC = {"type": "classic"}


def east(replicas=3, locator=None, queue=None):
    """The locator in east's rabbitmq.conf, and its brokers' pod template."""
    values = stack_with_shape()
    values["broker"]["replicas"] = replicas
    values["broker"].setdefault("configuration", {})["queue_leader_locator"] = locator
    values["topology"]["vhosts"]["more"] = {"queues": {"work": queue or {}}}
    values["topology"]["users"] = {}
    recording = record(lambda: build(parse(values, "dev")))
    conf = recording.find_one("kubernetes:core/v1:ConfigMap", "east-config").inputs["data"]
    brokers = recording.find_one("kubernetes:apps/v1:StatefulSet", "east").inputs["spec"]
    (found,) = re.findall(r"queue_leader_locator = (.*)", conf["rabbitmq.conf"])
    return found, brokers["template"]["metadata"]


@pytest.fixture(scope="module")
def default_region():
    return east()


def test_three_brokers_with_replicated_queues_have_rabbitmqs_default(default_region):
    assert default_region[0] == "client-local"
    assert east(queue={**CLASSIC, "regions": ["west"]})[0] == "client-local"


@pytest.mark.parametrize("change", [{"replicas": 5}, {"queue": CLASSIC}])
def test_balanced_locator_is_set_without_a_restart_for_five_brokers_or_classic_queues(
    default_region, change
):
    assert east(**change) == ("balanced", default_region[1])


@pytest.mark.parametrize(("replicas", "locator"), [(3, "balanced"), (5, "client-local")])
def test_the_stacks_own_locator_wins_and_restarts_the_brokers(default_region, replicas, locator):
    found, pods = east(replicas, locator)
    assert found == locator
    assert pods != default_region[1]
