"""Agents of 0.6.0 close a cluster that gets its first fence, and read only configurations of version 1."""

import json

import pytest

from tests.unit.components.guards.failovers import BACK, FIRST, LOST, run_after, write_program
from tests.unit.components.guards.updates import deploy
from warren.components.shared.engine_protocol import READ_STATE
from warren.plan.offline import PlanHandler
from warren.plan.state import StateEntry

ALONE = 'east = cluster("east", on("east"))\n'
PAIR = """
dr = mq.Failover(primary="east", standby=["west"])
east = cluster("east", on("east"), failover=dr)
west = cluster("west", on("west"), failover=dr, authority=east.authority)
"""


def read_version(update, region):
    data = update.find_inputs("ConfigMap", f"{region}-warden-orders")["data"]
    return json.loads(data["orders.json"])["v"]


def test_running_agents_of_an_earlier_release_do_not_take_a_first_fence():
    update = deploy(ALONE, PAIR)
    assert [read_version(update, region) for region in ("east", "west")] == [2, 1]


def test_the_update_after_a_first_fence_changes_no_configuration():
    assert deploy(ALONE, PAIR).prepare_next().run(PAIR).list_changes() == set()


def test_running_agents_of_an_earlier_release_still_read_a_fence_that_they_had():
    assert read_version(deploy(PAIR, PAIR), "east") == 1


def test_a_plan_without_guards_shows_no_change_after_a_first_fence(monkeypatch):
    done = deploy(ALONE, PAIR)
    handler = PlanHandler(
        {
            urn: StateEntry(
                urn, one.type, one.name, one.parent, one.custom, "id", one.inputs, done.outputs[urn]
            )
            for urn, one in done.registered.items()
        }
    )
    plan = done.prepare_next()
    invoke = plan.invoke
    monkeypatch.setattr(
        plan,
        "invoke",
        lambda name, given: (handler.invoke if name == READ_STATE else invoke)(name, given),
    )
    assert plan.run(PAIR, dry_run=True).list_changes() == set()


@pytest.mark.parametrize("region", ["east", "west"])
def test_a_configuration_that_was_unfinished_at_a_failover_fails_no_later_update(region):
    first = deploy(write_program(FIRST))
    (urn,) = (urn for urn in first.registered if urn.endswith(f"::{region}-warden-orders"))
    unfinished = [{"urn": urn, "initErrors": ["interrupted"]}]
    lost = run_after(first, write_program(LOST), resources=unfinished)
    assert f"{region}-warden-orders" in lost.read
    assert read_version(lost.prepare_next().run(write_program(BACK)), region) == 1
