"""Agents of 0.6.0 close a cluster that gets its first fence, and they read only version 1 of a configuration."""

import json

from tests.unit.components.guards.updates import deploy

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
    changes = deploy(ALONE, PAIR).prepare_next().run(PAIR).list_changes()
    assert "ConfigMap east-warden-orders" not in changes


def test_running_agents_of_an_earlier_release_still_read_a_fence_that_they_had():
    assert read_version(deploy(PAIR, PAIR), "east") == 1
