"""A stack of 0.11.0 whose standby may lack a replica is refused before any change."""

import copy
import functools

import pytest

from tests.support.baseline import update_by_baseline
from tests.unit.components.guards.updates import Update
from warren.components.state.claims import RefusedError

ROLES = {"primary": "east", "standby": ["west"]}
SWAPPED = {"primary": "west", "standby": ["east"], "epoch": 2}
SHOP = {
    "exchanges": {"orders": {}},
    "queues": {"work": {}},
    "bindings": [{"exchange": "orders", "queue": "work", "routing_key": "#"}],
}


def write_program(dr, names=("east", "west"), **more):
    return f"""
mq.Estate(
    "shop",
    domain="mq.example.com",
    providers={{name: provider(name) for name in {names}}},
    regions={{
        name: {{"cloud": "existing", "advertise": {{"host": f"192.0.2.{{number}}"}}}}
        for number, name in enumerate({names}, 1)
    }},
    broker={{"service": {{"allowed_sources": SOURCES}}}},
    topology={{"vhosts": {{"shop": {SHOP}}}}},
    dr={dr},
    **{more},
)
"""


@functools.cache
def deploy_release(replicate=None, *, loses_east=False):
    shape = {"shape": "active-passive", "replicate": replicate} if replicate else {}
    steps = [ROLES, SWAPPED | {"lost": ["east"]}] if loses_east else [ROLES]
    return update_by_baseline(Update(), *(write_program(roles | shape) for roles in steps)).outputs


def assert_refused(outputs, dr, pattern):
    update = Update(outputs)
    with pytest.raises(RefusedError, match=pattern):
        update.run(write_program(dr))
    assert [one.urn for one in update.registered.values() if one.type.startswith("warren:")] == []


def test_copies_beside_a_replica_end_by_one_update_that_keeps_the_brokers():
    before = deploy_release("both")
    update = Update(before).run(write_program(ROLES))
    brokers = {urn for urn in before if ":StatefulSet::" in urn}
    assert len(brokers) == 2
    assert brokers <= update.outputs.keys()
    assert "warren.copy." not in str(update.read_document("shop-west-definitions")["queues"])


@pytest.mark.parametrize("dr", [ROLES, ROLES | {"shape": "none"}, SWAPPED | {"lost": ["east"]}])
def test_copies_alone_are_refused_with_the_steps(dr):
    assert_refused(deploy_release("exchanges"), dr, r"has no replica\. With warren 0\.11\.0")


@pytest.mark.parametrize(
    ("dr", "obstacle"),
    [(ROLES | {"lost": ["west"]}, "west is lost"), (SWAPPED, "the roles have changed")],
)
def test_copies_do_not_end_in_an_update_that_may_need_them(dr, obstacle):
    assert_refused(deploy_release("both"), dr, obstacle)


def test_copies_do_not_end_in_the_update_that_brings_a_lost_region_back():
    assert_refused(deploy_release("both", loses_east=True), SWAPPED, "east is lost")


def test_copies_do_not_end_before_the_update_that_added_the_replica_has_finished():
    outputs = copy.deepcopy(deploy_release("both"))
    (job,) = (urn for urn in outputs if urn.endswith(":Job::shop-west-topology"))
    outputs[job]["status"] = {"failed": 1}
    assert_refused(outputs, ROLES, "the last update of shop-west has not finished")


def test_copies_of_a_third_region_do_not_end_though_their_keeper_has_a_replica():
    names = ("east", "west", "asia")
    both = ROLES | {"shape": "active-passive", "replicate": "both"}
    link = {"kind": "copy", "from": "asia", "to": "west", "vhost": "shop", "exchanges": "^orders$"}
    before = update_by_baseline(Update(), write_program(both, names, links=[link]))
    with pytest.raises(RefusedError, match="shop-west would have no replica of asia"):
        Update(before.outputs).run(write_program(ROLES, names))


def test_running_standby_without_a_replica_is_not_closed_unasked():
    assert_refused(deploy_release(), ROLES | {"shape": "active-passive"}, "would refuse its appl")
    assert_refused(deploy_release(), ROLES, "(?s)would refuse its applications.*shape: none")
    kept = Update(deploy_release()).run(write_program(ROLES | {"shape": "none"}))
    assert "warren_fence" not in str(kept.read_document("shop-west-definitions"))
    closed = Update(deploy_release()).run(write_program(ROLES, accept_loss=["standby/west"]))
    assert "warren_fence" in str(closed.read_document("shop-west-definitions"))
