"""A wrong value is refused in the preview, and no guard stands in the way of a correction."""

import pytest

from tests.unit.components.guards.updates import Update, deploy
from warren.components.settings import SettingsError
from warren.errors import WarrenError
from warren.testing.mocks import Mocks

_PROGRAM = """
on = pulumi.ResourceOptions(provider=kubernetes.Provider("east", context="east"))
east = mq.RabbitMQCluster("east", allowed_sources=["10.0.0.0/8"], opts=on, **{arguments})
mq.VirtualHost("shop", clusters=[east], queues={{"work": {{}}}})
"""
_SHORT_LIVED = """
from warren.components import aws

free = pulumi.ResourceOptions(protect=False)
cluster = aws.Cluster("dev", region="us-east-2", api={"authorized": ["203.0.113.0/26"]}, opts=free)
mq.RabbitMQCluster("dev", kubernetes=cluster, replicas=1, allowed_sources=["203.0.113.0/24"], opts=free)
"""
REFUSAL = (SettingsError, WarrenError)


def write_program(**arguments):
    return _PROGRAM.format(arguments=arguments)


def drop_resources(update, *names):
    return Update({urn: item for urn, item in update.outputs.items() if not urn.endswith(names)})


def read_release_name(update):
    (release,) = (item for item in update.registered.values() if item.type.endswith(":Release"))
    return release.inputs["name"]


def test_a_class_name_that_kubernetes_refuses_fails_the_preview():
    with pytest.raises(REFUSAL, match=r"storage_class: .*lower-case"):
        Update().run(write_program(storage_class="Premium_LRS"), dry_run=True)


@pytest.mark.parametrize("correction", [{"replicas": 1}, {"storage": "10Gi"}])
def test_only_brokers_that_were_never_ready_shrink_without_accept_loss(correction):
    failed = Update(failing=("east-rollout",)).run(write_program())
    corrected = drop_resources(failed, "::east-topology").run(write_program(**correction))
    assert '"accepts_loss": false' in str(corrected.find_inputs("Job", "east-prepare"))
    with pytest.raises(REFUSAL, match="accept_loss"):
        deploy(write_program(), write_program(**correction))


def test_only_an_update_that_changes_the_image_says_how_to_see_a_failed_pull(monkeypatch):
    deployed = deploy(write_program())
    said = []
    monkeypatch.setattr("pulumi.log.info", said.append)
    deployed.prepare_next().run(write_program())
    assert said == []
    deployed.prepare_next().run(write_program(image="rabbitmq:4.4.66"))
    assert "`warren status --stack " in said[0]


def test_the_revert_of_a_first_scale_in_that_was_killed_has_the_jobs():
    five = write_program(replicas=5)
    killed = drop_resources(deploy(five, write_program()), "::east-prepare", "::east-grow")
    killed.before |= deploy(five).outputs
    assert '"replicas": 5' in str(killed.run(five).find_inputs("Job", "east-prepare"))


def test_pulumi_takes_the_number_of_brokers_back_from_a_removed_autoscaler():
    programs = (write_program(autoscaling={"max_replicas": 5}), write_program())
    annotations = deploy(*programs).find_inputs("StatefulSet", "east")["metadata"]["annotations"]
    assert annotations["pulumi.com/patchForce"] == "true"
    assert deploy(*programs, write_program()).list_changes() == set()


def test_only_new_brokers_in_an_existing_namespace_get_another_helm_release(monkeypatch):
    program = write_program(existing_namespace=True)
    first = deploy(program)
    create = Mocks.new_resource

    def create_with_other_uid(self, args):
        id_, outputs = create(self, args)
        if args.typ.endswith(":StatefulSet"):
            outputs = outputs | {"metadata": outputs["metadata"] | {"uid": "other"}}
        return id_, outputs

    monkeypatch.setattr(Mocks, "new_resource", create_with_other_uid)
    assert read_release_name(Update().run(program)) != read_release_name(first)
    assert read_release_name(first.prepare_next().run(program)) == read_release_name(first)


def test_a_release_with_the_usual_name_keeps_it_in_an_existing_namespace():
    guest = deploy(write_program(), write_program(existing_namespace=True))
    assert read_release_name(guest) == read_release_name(deploy(write_program()))


def test_protect_false_in_the_options_frees_a_clouds_cluster():
    update = deploy(_SHORT_LIVED)
    assert [urn for urn, item in update.registered.items() if item.protect] == []
    assert update.find_inputs("Cluster", "dev")["deletionProtection"] is False
