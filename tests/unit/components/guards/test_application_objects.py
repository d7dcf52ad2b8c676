"""The user's own objects in a lost cluster neither delay nor fail a failover."""

import pytest

from tests.unit.components.guards.failovers import BACK, FIRST, LOST, ROLES, write_program
from tests.unit.components.guards.updates import deploy

PLAIN = 'options["east"]'
PREPARED = "east.resource_options()"


def write_objects(options=PREPARED, text="first"):
    return f"""
kubernetes.core.v1.Namespace("orders", opts={options})
application = pulumi.ComponentResource("acme:index:Application", "worker", None, {options})
kubernetes.core.v1.Secret("login", string_data=dict(text={text!r}), opts=ResourceOptions(parent=application))
"""


def list_providers(update):
    objects = (item for item in update.registered.values() if item.type.startswith("kubernetes:"))
    return {item.provider.rpartition("::")[2] for item in objects}


def test_an_update_warns_of_objects_without_the_options_which_then_replace_nothing():
    plain = deploy(write_program(FIRST, write_objects(PLAIN)))
    (warning,) = (text for text in plain.warnings if "resource_options()" in text)
    assert "Namespace orders, Secret login" in warning
    prepared = plain.prepare_next().run(write_program(FIRST, write_objects()))
    assert prepared.list_changes() == set()
    assert list_providers(prepared) == {"east", "west"}
    assert "resource_options" not in str(prepared.warnings)


def test_an_object_that_comes_before_the_clusters_is_warned_of_once_it_is_deployed():
    early = 'kubernetes.core.v1.Namespace("early", opts=options["east"])\neast, west ='
    program = write_program(FIRST).replace("east, west =", early)
    assert "Namespace early" in str(deploy(program, program).warnings)
    assert "Namespace early" not in str(deploy(program, write_program(FIRST)).warnings)


def test_a_cluster_without_a_standby_gets_no_warning():
    program = 'options = dict(east=on("east"))\ncluster("east", options["east"])' + write_objects(
        PLAIN
    )
    assert "resource_options" not in str(deploy(program).warnings)


@pytest.mark.parametrize("deployed", [PLAIN, PREPARED], ids=["added in the failover", "deployed"])
def test_a_failover_does_not_reach_for_the_lost_cluster_and_its_return_applies_the_change(deployed):
    failover = deploy(
        write_program(FIRST, write_objects(deployed)),
        write_program(LOST, write_objects(text="new")),
    )
    assert failover.list_changes() == ROLES
    assert list_providers(failover) == {"east-while-lost", "west"}
    back = failover.prepare_next().run(write_program(BACK, write_objects(text="new")))
    assert "Secret login" in back.list_changes()
    assert list_providers(back) == {"east", "west"}


def test_an_object_that_is_new_in_a_lost_cluster_is_created_when_the_cluster_is_back():
    lost = write_program(LOST, write_objects())
    for update in (deploy(write_program(FIRST), lost), deploy(write_program(FIRST), lost, lost)):
        assert set(update.read) >= {"orders", "login"}
        assert update.list_changes() <= ROLES
    back = deploy(write_program(FIRST), lost, write_program(BACK, write_objects()))
    assert back.list_changes() >= {"Namespace orders", "Secret login"}


def test_an_object_that_has_left_the_program_is_deleted_only_when_the_cluster_is_back():
    in_west = 'kubernetes.core.v1.Namespace("elsewhere", opts=west.resource_options())'
    failover = deploy(write_program(FIRST, write_objects()), write_program(LOST, in_west))
    assert failover.list_changes() == ROLES | {"Namespace elsewhere"}
    assert list_providers(failover) == {"east-while-lost", "west"}
    back = failover.prepare_next().run(write_program(BACK, in_west))
    assert back.list_changes() >= {"Namespace orders", "Secret login"}


def test_objects_without_the_options_are_left_to_their_own_provider():
    failover = deploy(
        write_program(FIRST, write_objects(PLAIN)), write_program(LOST, write_objects(PLAIN, "new"))
    )
    assert "Secret login" in failover.list_changes()
    assert "east" in list_providers(failover)
    assert "resource_options()" in str(failover.warnings)


def test_a_child_with_another_clusters_provider_is_not_skipped():
    def write_child(text):
        return f"""
application = pulumi.ComponentResource("acme:index:Application", "worker", None, {PREPARED})
opts = ResourceOptions.merge(west.resource_options(), ResourceOptions(parent=application))
kubernetes.core.v1.Secret("login", string_data=dict(text={text!r}), opts=opts)
"""

    failover = deploy(
        write_program(FIRST, write_child("first")), write_program(LOST, write_child("new"))
    )
    assert failover.list_changes() == ROLES | {"Secret login"}


def test_a_chart_in_a_lost_cluster_is_not_built():
    chart = 'kubernetes.helm.v4.Chart("worker", chart="./worker", opts=east.resource_options())'
    failover = deploy(write_program(FIRST, chart), write_program(LOST, chart))
    assert [urn for urn in failover.registered if urn.endswith("Chart::worker")] == []
    assert failover.list_changes() == ROLES
