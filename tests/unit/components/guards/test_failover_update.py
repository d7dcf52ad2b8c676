"""A failover's update changes roles, whatever else has changed or is lost."""

import json
from dataclasses import replace

import pytest

from tests.unit.components.guards.failovers import FIRST, LOST, ROLES
from tests.unit.components.guards.updates import deploy
from warren.components.shared.erlang_archive import strip_comments
from warren.components.shared.kubernetes import erlang_program as erlang
from warren.components.state.placeholders import UNSETTLED, read_placeholder

LINKED = """
asia = cluster("asia", on("asia"), authority=ca)
far = mq.VirtualHost("far", clusters=[*members, asia], exchanges={"orders": {"type": "fanout"}})
mq.FederationLink("out", source=dr, target=asia, vhost=far, exchanges="^orders$")
"""


def write_program(roles, more="", queues=("work",), **arguments):
    return f"""
dr = mq.Failover(**{roles})
ca = mq.CertificateAuthority("ca")
group = get_internals(dr)
names = sorted(group.missing)
members = [cluster(name, on(name), failover=dr, authority=ca, **{arguments}) for name in names]
candidates = [member for member in members if get_internals(member).region in group.dr.candidates]
mq.VirtualHost("shop", clusters=candidates, queues=dict.fromkeys({queues}, {{}}))
{more}"""


def find_resource(update, kind, name):
    return next(item for urn, item in update.registered.items() if urn.endswith(f":{kind}::{name}"))


def list_awaited_jobs(update, region="west"):
    urns = find_resource(update, "Job", f"{region}-promotion").dependencies
    return {urn.rpartition("::")[2] for urn in urns if ":Job::" in urn}


def test_the_promotion_waits_for_nothing_and_the_next_update_changes_nothing():
    failover = deploy(write_program(FIRST), write_program(LOST))
    assert failover.list_changes() == ROLES
    assert list_awaited_jobs(failover) == set()
    after = failover.prepare_next().run(write_program(LOST))
    assert after.list_changes() == set()
    assert after.exported == failover.exported


def test_a_failover_that_is_tried_again_still_holds_and_the_next_update_applies_the_rest():
    program = write_program(LOST, queues=("work", "new"), image="typo/rabbitmq:4.4", replicas=5)
    failed = deploy(write_program(FIRST)).prepare_next(failing=("west-promotion",)).run(program)
    assert failed.list_changes() == ROLES
    assert "has opened" not in str(failed.exported)
    for job in ("west-promotion", "west-topology"):
        assert "typo" not in str(failed.find_inputs("Job", job))
    again = failed.prepare_next().run(program)
    assert again.list_changes() == set()
    assert "queues.new" not in find_resource(again, "VirtualHost", "shop").inputs["declared"]
    assert "run that: StatefulSet west" in again.read_summary()
    assert "Secret shop-west" in again.read_summary()
    rest = again.prepare_next().run(program).list_changes()
    assert rest >= {"StatefulSet west", "Job west-grow", "Job shop-west"}


def test_the_code_of_a_newer_warren_reaches_only_the_jobs(monkeypatch):
    update = deploy(write_program(FIRST)).prepare_next()
    monkeypatch.setattr(erlang, "strip_comments", lambda text: strip_comments(text) + "\n")
    assert update.run(write_program(LOST)).list_changes() == ROLES | {"ConfigMap west-reconcile"}
    assert "ConfigMap west-warden" in update.read_summary()


def test_a_removed_autoscaler_refuses_no_failover_and_keeps_its_dependencies():
    failover = deploy(write_program(FIRST, autoscaling={"max_replicas": 5}), write_program(LOST))
    assert failover.list_changes() == ROLES
    kept = find_resource(failover, "HorizontalPodAutoscaler", "west")
    assert kept.provider == failover.earlier[kept.urn].provider
    assert find_resource(failover, "StatefulSet", "west").urn in kept.dependencies


def test_a_held_loss_is_refused_by_the_next_update():
    program = write_program(LOST, replicas=1)
    with pytest.raises(Exception, match="3 brokers would become 1"):
        deploy(write_program(FIRST), program).prepare_next().run(program)


def test_a_new_linked_cluster_waits_for_the_next_update():
    changes = deploy(write_program(FIRST), write_program(LOST, LINKED)).list_changes()
    assert {change for change in changes if not change.startswith("Random")} == ROLES


def test_hold_changes_false_applies_what_the_new_primary_needs_before_it_opens():
    program = write_program(LOST | {"hold_changes": False}, storage="40Gi")
    failover = deploy(write_program(FIRST), program)
    assert "Job west-prepare" in failover.list_changes()
    assert "west-rollout" in list_awaited_jobs(failover)


def test_a_single_broker_that_an_update_has_broken_is_repaired():
    update = deploy(write_program(FIRST, replicas=1)).prepare_next(failing=("west-rollout",))
    broken = update.run(write_program(FIRST, replicas=1, resources={"memory": "3Gi"}))
    failover = broken.prepare_next().run(write_program(LOST, replicas=1))
    assert "StatefulSet west" in failover.list_changes()
    assert "may restart brokers" in str(failover.warnings)


def test_a_new_primary_gets_the_definitions_that_it_has_missed_before_it_opens():
    queues = ("work", "new")
    away = write_program(FIRST | {"lost": ["west"]}, queues=queues)
    failover = deploy(write_program(FIRST), away, write_program(LOST, queues=queues, replicas=5))
    definitions = {"Secret shop-west", "Job shop-west", "ConfigMapPatch shop-west"}
    assert failover.list_changes() == ROLES | definitions
    assert "shop-west" in list_awaited_jobs(failover)


def test_definitions_that_the_new_primary_has_refused_are_not_applied_again():
    update = deploy(write_program(FIRST)).prepare_next(failing=("shop-west",))
    failed = update.run(write_program(FIRST, queues=("wrong",)))
    failover = failed.prepare_next().run(write_program(LOST))
    assert [queue["name"] for queue in failover.read_document("shop-west")["queues"]] == ["work"]


def list_connected_providers(update):
    objects = (item for item in update.registered.values() if item.type.startswith("kubernetes:"))
    names = {item.provider.rpartition("::")[2] for item in objects}
    return {name for name in names if not name.endswith("-while-lost")}


@pytest.mark.parametrize(
    ("roles", "more"),
    [({}, LINKED), ({"automatic": {"witness": "asia"}}, "")],
    ids=["link", "witness"],
)
def test_a_cluster_that_is_lost_with_the_primary_is_not_contacted(roles, more):
    lost = LOST | roles | {"lost": ["east", "asia"]}
    failover = deploy(write_program(FIRST | roles, more), write_program(lost, more))
    assert failover.list_changes() == ROLES
    assert list_connected_providers(failover) == {"west"}
    back = failover.prepare_next().run(write_program(lost | {"lost": []}, more))
    assert list_connected_providers(back) == {"east", "west", "asia"}


def test_a_mistyped_lost_cluster_is_refused_before_any_change():
    update = deploy(write_program(FIRST, LINKED)).prepare_next()
    with pytest.raises(Exception, match=r"lost: .*'aisa'.*asia"):
        update.run(write_program(LOST | {"lost": ["east", "aisa"]}, LINKED))
    assert not [urn for urn in update.registered if "$kubernetes:" in urn]


def test_a_cluster_before_its_failover_gets_a_warning_and_cannot_be_lost():
    early = 'cluster("asia", on("asia"))'
    first = deploy(early + write_program(FIRST))
    assert "Create the Failover first" in str(first.warnings)
    with pytest.raises(Exception, match="create the Failover first"):
        first.prepare_next().run(early + write_program(LOST | {"lost": ["east", "asia"]}))


def test_a_storage_class_in_the_lost_cluster_is_not_contacted():
    more = """
from warren.components import aws
aws.StorageClass("fast", opts=ResourceOptions(provider=members[0].get_provider("kubernetes::")))
"""
    update = deploy(write_program(FIRST, more))
    urn = next(urn for urn in update.outputs if urn.endswith("v1:StorageClass::fast"))
    for _ in range(2):
        update = update.prepare_next().run(write_program(LOST, more))
        assert list_connected_providers(update) == {"west"}
        assert read_placeholder(update.outputs[urn]) == UNSETTLED
    back = update.prepare_next().run(write_program(LOST | {"lost": []}, more))
    assert "Adoption" in back.registered[urn].provider


@pytest.mark.parametrize("cloud", ["aws", "azure", "gcp"])
def test_a_global_name_without_health_checks_moves_in_the_failover(cloud):
    more = f"""
from warren.components import {cloud}
{cloud}.Dns("names", failover=dr, health_check=dict(enabled=False))
"""
    failover = deploy(write_program(FIRST, more), write_program(LOST, more))
    assert failover.list_changes() > ROLES
    assert failover.prepare_next().run(write_program(LOST, more)).list_changes() == set()


def test_a_new_standby_does_not_point_the_global_name_to_a_record_that_is_held():
    more = "from warren.components import aws\naws.Dns('names', failover=dr)"
    larger = write_program(LOST | {"standby": ["east", "asia"]}, more)
    changes = deploy(write_program(FIRST, more), larger).list_changes()
    assert {change for change in changes if not change.startswith("Random")} <= ROLES


def test_inputs_that_the_provider_drops_are_not_named_as_held():
    update = deploy(write_program(FIRST)).prepare_next()
    for urn, resource in update.earlier.items():
        if resource.type.endswith((":Release", ":StatefulSet")):
            inputs = json.loads(json.dumps(resource.inputs), object_hook=drop_defaults)
            assert inputs != resource.inputs
            update.earlier[urn] = replace(resource, inputs=inputs)
    assert "Left for" not in update.run(write_program(LOST)).read_summary()


def drop_defaults(fields):
    return {key: value for key, value in fields.items() if value is not False and key != "compat"}
