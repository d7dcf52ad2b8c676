"""Role queues leave a link's vhost in two updates, so that every two regions always share a way."""

import json
from unittest import mock

import pytest

from tests.support.dev import config_without_monitoring
from tests.unit.components.guards.updates import Update
from warren.components.settings.models.fence import Fence

OWN = "warren.replication"


def run(update, **dr):
    config = config_without_monitoring()
    del config["warren:naming"], config["warren:lab"]
    config["warren:regions"]["north"] = {"cloud": "existing", "context": "north"}
    config["warren:links"] = [
        {"from": "north", "to": "primary", "vhost": "shop", "exchanges": "^orders$"}
    ]
    config["warren:dr"] |= {"automatic": {"witness": "north"}, **dr}
    return update.run("from warren.components.program import build\nbuild()", config=config)


def list_vhosts(update):
    """Returns where east has the witness's queue, after checking that its agents read the same."""
    name = "warren.role.from.north"
    queues = update.read_document("east-definitions")["queues"]
    declared = {queue["vhost"] for queue in queues if queue["name"] == name}
    assert {
        queue["vhost"] for queue in read_fence(update)["in"] if queue["queue"] == name
    } == declared
    return declared


def read_fence(update):
    return json.loads(update.find_inputs("ConfigMap", "east-warden-orders")["data"]["orders.json"])[
        "fence"
    ]


@pytest.fixture(scope="module")
def former():
    with mock.patch.object(Fence, "_add_own_vhost", lambda _, vhost: [vhost]):
        return run(Update())


def test_a_linked_witness_of_a_new_stack_votes_in_warrens_own_vhost():
    update = run(Update())
    assert list_vhosts(update) == {OWN}
    assert read_fence(update)["probe"]["vhost"] == OWN


def test_the_second_update_removes_the_former_queues(former):
    first = run(former.prepare_next())
    assert list_vhosts(first) == {"shop", OWN}
    assert [read_fence(first)[key]["vhost"] for key in ("probe", "next_probe")] == ["shop", OWN]
    assert "Run one more update" in " ".join(first.warnings)
    second = run(first.prepare_next())
    assert list_vhosts(second) == {OWN}
    assert "Run one more update" not in " ".join(second.warnings)


@pytest.mark.parametrize("has_job_started", [True, False])
def test_the_former_queues_stay_until_every_job_has_succeeded(former, has_job_started):
    first = run(former.prepare_next(failing=("north-topology",)))
    if not has_job_started:
        (job,) = (urn for urn in first.outputs if urn.endswith(":Job::north-topology"))
        first.outputs[job] = former.outputs[job]
    assert list_vhosts(run(first.prepare_next())) == {"shop", OWN}


def test_the_former_queues_stay_for_a_lost_region(former):
    first = run(former.prepare_next(), lost=["north"])
    assert list_vhosts(run(first.prepare_next(), lost=["north"])) == {"shop", OWN}
