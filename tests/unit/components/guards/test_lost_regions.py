"""Nothing in a lost region's part of the state fails an update, and the region can return or go."""

import json

import pytest

from tests.unit.components.guards.failovers import run_after
from tests.unit.components.guards.updates import Update, deploy
from warren.components.state.placeholders import is_postponed
from warren.components.state.resources import JOB, PROVIDER
from warren.values import has_marker, reveal_secrets, value_at

PROGRAM = """
dr = mq.Failover({roles})
east = cluster("east", on("east"), failover=dr)
west = cluster("west", on("west"), failover=dr, authority=east.authority)
asia = cluster("asia", on("asia"), authority=west.authority)
shop = mq.VirtualHost("shop", clusters=[east, west, asia], exchanges={{"orders": {{}}}},
                      users={{"app": {{"role": "producer"}}}})
"""
LINK = 'mq.FederationLink("orders", source=dr, target=asia, vhost=shop, exchanges="^orders$")\n'
MORE = 'mq.VirtualHost("more", clusters=[east, west, asia])\n'
FIRST = PROGRAM.format(roles='primary="east", standby=["west"]')
LOST = PROGRAM.format(roles='primary="west", standby=["east"], epoch=2, lost=["east"]')
ASIA_LOST = PROGRAM.format(roles='primary="east", standby=["west"], lost=["asia"]')
BACK = PROGRAM.format(roles='primary="west", standby=["east"], epoch=2')
FAILBACK = PROGRAM.format(roles='primary="east", standby=["west"], epoch=3')
GIVEN_UP = LOST.replace('on("east"),', 'on("east"), accept_loss=["region/east"],')
RETIRED = """
dr = mq.Failover(primary="west", standby=["north"], epoch=2)
west = cluster("west", on("west"), failover=dr, accept_loss=["region/east"])
east = cluster("north", on("north"), failover=dr, authority=west.authority)
""" + FIRST[FIRST.index("asia =") :]


def find(update, kind, name):
    (found,) = [
        one for one in update.registered.values() if one.type.endswith(kind) and one.name == name
    ]
    return found


def list_objects(update, provider):
    return {
        urn for urn, one in update.registered.items() if f"{PROVIDER}::{provider}" in one.provider
    }


@pytest.mark.parametrize("mark", ["initErrors", "pendingReplacement", "taint"])
def test_the_provider_of_a_lost_region_is_not_asked_to_finish_an_object(mark):
    objects = list_objects(deploy(FIRST), "east")
    lost = run_after(deploy(FIRST), LOST, resources=[{"urn": urn, mark: True} for urn in objects])
    assert objects
    assert objects <= lost.outputs.keys() - lost.registered.keys()


def test_unfinished_objects_are_adopted_when_their_region_is_back_and_then_stay_as_they_are():
    job, brokers = (
        find(deploy(FIRST), JOB, "east-topology"),
        find(deploy(FIRST), ":StatefulSet", "east"),
    )
    failed = [{"urn": one.urn, "initErrors": ["cancelled"]} for one in (job, brokers)]
    back = Update(run_after(deploy(FIRST), LOST, resources=failed).outputs).run(BACK)
    assert "Adoption" in back.registered[brokers.urn].provider
    assert back.registered[job.urn].inputs["metadata"]["name"].endswith("-r1")
    assert f"--ignore-not-found {job.inputs['metadata']['name']}" in "".join(back.warnings)
    again = Update(back.outputs).run(BACK)
    assert again.registered[job.urn].inputs == back.registered[job.urn].inputs
    assert again.registered[brokers.urn].provider == brokers.provider


def test_a_survivors_failed_rollout_runs_again_only_after_the_failover():
    job = find(deploy(FIRST), JOB, "west-rollout")
    lost = run_after(deploy(FIRST), LOST, resources=[{"urn": job.urn, "initErrors": ["failed"]}])
    assert lost.read == ["west-rollout"]
    assert "Job west-rollout" in lost.read_summary()
    assert job.urn in lost.prepare_next().run(LOST).registered


def test_a_link_that_is_removed_stays_in_the_lost_region_until_that_is_back():
    # A real patch has the labels of its object among its outputs, and a mock has none.
    objects = {urn for urn in list_objects(deploy(FIRST + LINK), "east") if "Patch::" not in urn}
    assert objects <= deploy(FIRST + LINK, LOST).outputs.keys()
    assert objects <= deploy(FIRST + LINK, LOST, LOST).outputs.keys()
    assert not any("FederationLink" in urn for urn in deploy(FIRST + LINK, LOST, BACK).outputs)


@pytest.mark.parametrize(
    "added", ["", 'mq.VirtualHost("more", clusters=[east, west])'], ids=["held link", "new vhost"]
)
def test_updates_go_on_after_a_failover_has_postponed_a_link_in_the_lost_region(added):
    after = deploy(FIRST, LOST + LINK, LOST + LINK + added)
    jobs = [one.name for one in after.registered.values() if one.type == JOB]
    assert any(name.startswith("orders-west-asia") for name in jobs)
    assert ("more-west" in jobs) == bool(added)


def add_exchange(program):
    return program.replace('exchanges={"orders": {}}', 'exchanges={"orders": {}, "held": {}}')


def list_exchanges(update):
    return [exchange["name"] for exchange in update.read_document("shop-west")["exchanges"]]


def test_a_link_that_is_postponed_in_the_lost_region_does_not_end_the_hold_of_a_second_try():
    program = add_exchange(LOST) + LINK
    first = deploy(FIRST).prepare_next(failing=("west-promotion",)).run(program)
    assert "held" not in list_exchanges(first.prepare_next().run(program))


def test_a_vhost_that_only_a_lost_region_has_missed_does_not_end_a_failovers_hold():
    both_lost = add_exchange(LOST).replace('lost=["east"]', 'lost=["east", "asia"]')
    assert "held" not in list_exchanges(deploy(FIRST, ASIA_LOST + MORE, both_lost + MORE))


def test_a_placeholder_of_0_10_0_without_a_label_does_not_end_a_failovers_hold():
    failover = deploy(FIRST, ASIA_LOST + MORE).prepare_next()
    failover.before = {
        urn: {**one, "metadata": one["metadata"] | {"labels": {}}} if is_postponed(one) else one
        for urn, one in failover.before.items()
    }
    both_lost = add_exchange(LOST).replace('lost=["east"]', 'lost=["east", "asia"]')
    assert "held" not in list_exchanges(failover.run(both_lost + MORE))


def test_a_region_that_returns_with_a_failover_gets_the_vhost_that_it_has_missed():
    assert "Job more-asia" in deploy(FIRST, ASIA_LOST + MORE, LOST + MORE).list_changes()


def test_a_refilled_region_has_no_receipt_of_the_cluster_that_was_given_up():
    def list_receipts(update):
        ends = ("OwnedDefinitions::shop-east", "Topology::east")
        return [one["applied"] for urn, one in update.outputs.items() if urn.endswith(ends)]

    assert all(list_receipts(deploy(FIRST, LOST)))
    # Pulumi writes no outputs of a component whose Job fails, so the refill may be too late.
    assert list_receipts(deploy(FIRST, LOST, GIVEN_UP)) == ["", ""]
    refill = deploy(FIRST, LOST, GIVEN_UP).prepare_next(failing=("shop-east", "east-topology"))
    assert list_receipts(refill.run(BACK)) == ["", ""]


def test_the_stand_in_of_a_region_that_is_back_has_the_context_of_a_renamed_provider():
    renamed = 'kubernetes.Provider("first", context="of-east", opts=ResourceOptions(aliases=[Alias("east")]))'
    back = deploy(FIRST, LOST, BACK.replace('on("east")', f"ResourceOptions(provider={renamed})"))
    (stand_in,) = [
        one for one in back.registered.values() if one.type == PROVIDER and "east" in one.name
    ]
    assert stand_in.inputs["context"] == "of-east"


def test_a_failovers_preview_has_the_dependencies_of_its_update():
    def list_dependencies(update):
        return {urn: set(one.dependencies) for urn, one in update.registered.items()}

    preview = Update(deploy(FIRST).outputs).run(LOST, dry_run=True)
    assert list_dependencies(preview) == list_dependencies(deploy(FIRST, LOST))


@pytest.mark.parametrize(
    "programs",
    [(FIRST, LOST), (FIRST, add_exchange(FIRST)), (FIRST, LOST, GIVEN_UP)],
    ids=["failover", "new exchange", "given up"],
)
def test_no_receipt_contradicts_a_saved_plan(programs):
    preview = deploy(*programs[:-1]).prepare_next().run(programs[-1], dry_run=True)
    planned = {urn: one["applied"] for urn, one in preview.outputs.items() if "applied" in one}
    known = {urn: one for urn, one in planned.items() if not has_marker(one, "unknown")}
    assert planned
    assert known == {urn: deploy(*programs).outputs[urn]["applied"] for urn in known}


def test_every_job_runs_again_after_a_failure():
    jobs = [one for one in deploy(FIRST, LOST).registered.values() if one.type == JOB]
    assert {
        value_at(one.inputs, "metadata", "annotations", "pulumi.com/replaceUnready") for one in jobs
    } == {"true"}


def test_no_replaced_job_waits_for_its_deletion_by_the_callers_provider():
    jobs = [one for one in deploy(FIRST + LINK).registered.values() if one.type == JOB]
    assert {one.delete_before_replace for one in jobs} == {True}


def test_a_failover_that_holds_nothing_ends_with_a_job_that_follows_those_of_the_new_primarys_owners():
    lost = deploy(FIRST, LOST.replace("epoch=2", "epoch=2, hold_changes=False") + LINK)
    owners = {urn for urn in list_objects(lost, "west") if f"OwnedDefinitions${JOB}" in urn}
    assert len(owners) == 2
    assert owners <= set(find(lost, JOB, "west-promotion").dependencies)
    assert not any("Promotion" in urn for urn in deploy(FIRST).registered)


@pytest.mark.parametrize("link", ["", LINK], ids=["nothing", "a link"])
def test_a_failback_waits_for_the_owners_if_the_region_has_missed_something(link):
    failback = deploy(FIRST, LOST, LOST + link, FAILBACK + link)
    inputs = [
        reveal_secrets(failback.registered[urn].inputs) for urn in list_objects(failback, "east")
    ]
    documents = [value_at(one, "stringData", "definitions.json") for one in inputs]
    assert ("awaits_owners" in json.dumps(documents)) == bool(link)


def test_a_lost_region_is_not_removed_before_its_loss_is_accepted():
    with pytest.raises(Exception, match="the-region-is-gone-for-good"):
        deploy(FIRST, LOST, RETIRED)


@pytest.mark.parametrize("ending", [RETIRED, BACK], ids=["retired", "refilled"])
def test_a_region_that_is_given_up_leaves_its_ca_and_the_passwords(ending):
    given_up, after = deploy(FIRST, LOST, GIVEN_UP), deploy(FIRST, LOST, GIVEN_UP, ending)
    assert all(is_postponed(given_up.outputs[urn]) for urn in list_objects(deploy(FIRST), "east"))
    kept = {
        urn: inputs
        for urn, inputs in deploy(FIRST).list_inputs().items()
        if urn.endswith("::east-ca") or ("VirtualHost" in urn and "RandomPassword" in urn)
    }
    assert len(kept) >= 3
    assert {urn: after.list_inputs().get(urn) for urn in kept} == kept
    assert after.read == []
