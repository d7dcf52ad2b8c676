"""Which updates have the Jobs that maintain running brokers."""

import copy
import itertools
import json

import pytest

from tests.unit.components.guards.updates import Update, deploy
from warren.components.rabbitmq.broker.names import COOKIE_ANNOTATION
from warren.components.settings import SettingsError
from warren.errors import WarrenError

_CLUSTER = """
mq.RabbitMQCluster(
    {name!r}, allowed_sources=["10.0.0.0/8"], {more}
    opts=pulumi.ResourceOptions(provider=kubernetes.Provider({name!r}, context={name!r})),
)
"""
OLD = {"image": "rabbitmq:4.2", "version": "4.2"}


def write_cluster(**arguments):
    return _CLUSTER.format(name="east", more=f"**{arguments},")


def write_pair(roles, **arguments):
    more = f"failover=dr, authority=ca, **{arguments},"
    clusters = "".join(_CLUSTER.format(name=name, more=more) for name in ("east", "west"))
    return f'ca, dr = mq.CertificateAuthority("ca"), mq.Failover(**{roles})\n{clusters}'


def find_resource(update, kind, name):
    return next(
        (one for urn, one in update.registered.items() if urn.endswith(f":{kind}::{name}")), None
    )


def read_target(update, region="east"):
    job = find_resource(update, "Job", f"{region}-prepare")
    return job and json.loads(job.inputs["spec"]["template"]["spec"]["containers"][0]["args"][2])


@pytest.mark.parametrize(
    ("before", "after", "target"),
    [
        ({}, {"replicas": 5}, {"replicas": 5}),
        ({"replicas": 5}, {}, {"max_replicas": 3, "accepts_loss": False}),
        ({}, {"replicas": 1, "accept_loss": ["brokers/east"]}, {"accepts_loss": True}),
        ({"autoscaling": {"max_replicas": 7}}, {}, {"max_replicas": 3}),
        ({}, {"storage": "40Gi"}, {"storage": "40Gi"}),
        ({}, {"storage_class": "fast"}, {"storage_class": "fast"}),
        ({}, {"cookie_generation": 2}, {"cookie_generation": "2"}),
        (OLD, {"version": "4.3"}, {"series": "4.3", "oldest_series": "4.2"}),
    ],
)
def test_a_change_that_kubernetes_does_not_make_has_a_job_before_the_brokers(before, after, target):
    update = deploy(write_cluster(**before), write_cluster(**after))
    assert read_target(update).items() >= target.items()
    order = [
        ("Job", "east-prepare"),
        ("ConfigMap", "east-config"),
        ("StatefulSet", "east"),
        ("Job", "east-grow"),
    ]
    for first, then in itertools.pairwise(find_resource(update, *one) for one in order):
        assert first.urn in then.dependencies


def test_the_jobs_come_only_with_a_change_and_then_stay():
    same, five = write_cluster(), write_cluster(replicas=5)
    assert read_target(deploy(same, same)) is None
    assert deploy(same, five, five).list_inputs() == deploy(same, five).list_inputs()


@pytest.mark.parametrize(
    ("arguments", "is_due"), [({}, True), ({"update_strategy": "OnDelete"}, False)]
)
def test_a_cluster_of_an_earlier_release_is_looked_after(arguments, is_due):
    program = write_cluster(**arguments)
    state = copy.deepcopy(deploy(program).outputs)
    del state[find_resource(deploy(program), "StatefulSet", "east").urn]["metadata"]["annotations"][
        COOKIE_ANNOTATION
    ]
    assert bool(read_target(Update(state).run(program))) == is_due


@pytest.mark.parametrize(
    ("before", "after", "reason"),
    [
        ({}, {"storage": "10Gi"}, r"can't shrink from 20Gi to 10Gi \(storage\)"),
        ({"image": "rabbitmq:4.1", "version": "4.1"}, {"version": "4.3"}, r"Upgrade to 4\.2 first"),
    ],
)
def test_an_impossible_change_is_refused_before_any_resource(before, after, reason):
    update = Update(deploy(write_cluster(**before)).outputs)
    with pytest.raises((SettingsError, WarrenError), match=reason):
        update.run(write_cluster(**after))
    assert not [urn for urn in update.registered if "warren:" in urn.split("::")[2]]


def test_a_failover_leaves_maintenance_to_the_next_update():
    first = write_pair({"primary": "east", "standby": ["west"]}, replicas=5)
    roles = {"primary": "west", "standby": ["east"], "epoch": 2, "lost": ["east"]}
    changed = write_pair(roles, storage="40Gi", cookie_generation=2)
    failover = deploy(first, changed)
    assert read_target(failover, "west") is None
    assert find_resource(failover, "StatefulSet", "west").inputs["spec"]["replicas"] == 5
    assert "keepers" not in find_resource(failover, "RandomPassword", "west-cookie").inputs
    assert "so preview and run that: StatefulSet west" in str(failover.warnings)
    assert read_target(deploy(first, changed, changed), "west")["replicas"] == 3
