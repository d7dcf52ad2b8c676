"""Pulumi's CLI 3.271.0 to 3.274.0 stores a placeholder without outputs, and later updates still know it."""

import pytest

from tests.unit.components.guards.failovers import (
    FIRST,
    LOST,
    give_up_east,
    run_after,
    run_without_export,
    write_program,
)
from tests.unit.components.guards.updates import deploy

FAILOVER = write_program(LOST)
GROWN = write_program(LOST, 'mq.VirtualHost("news", clusters=[east, west], queues={"q": {}})')
OWN_OBJECT = 'kubernetes.core.v1.Namespace("orders", opts=east.resource_options())'

with_and_without_first_export = pytest.mark.parametrize(
    "failing_exports", [0, 1], ids=["exported", "first export fails"]
)


def assert_placeholders_stay(update, program, failing_exports):
    assert update.external
    following = update.prepare_next(failing_exports=failing_exports).run(program)
    assert following.external == update.external
    assert not [change for change in following.list_changes() if "east" in change]


def leave_unfinished(ending, more=""):
    first = deploy(write_program(FIRST, more))
    (urn,) = (urn for urn in first.registered if urn.endswith(ending))
    failed = [{"urn": urn, "initErrors": ["failed"]}]
    return run_after(first, write_program(LOST, more), resources=failed)


@with_and_without_first_export
@pytest.mark.parametrize("program", [GROWN, give_up_east(FAILOVER)], ids=["new vhost", "given up"])
def test_no_object_is_created_in_the_lost_cluster(program, failing_exports):
    update = deploy(write_program(FIRST), FAILOVER, program)
    assert_placeholders_stay(update, program, failing_exports)


@with_and_without_first_export
def test_a_failed_job_of_the_lost_region_stays_a_placeholder(failing_exports):
    assert_placeholders_stay(leave_unfinished(":Job::east-topology"), FAILOVER, failing_exports)


def test_a_failed_export_does_not_create_an_unfinished_object_of_the_users():
    update = leave_unfinished(":Namespace::orders", OWN_OBJECT).prepare_next(failing_exports=1)
    update.run(write_program(LOST, OWN_OBJECT))
    assert update.read == ["orders"]


def test_placeholders_that_no_export_tells_are_not_overwritten():
    with pytest.raises(Exception, match=r"no login.*Nothing was changed"):
        run_without_export(leave_unfinished(":Job::east-topology"), FAILOVER)


@pytest.mark.parametrize(
    "type_", ["helm.sh/v3:Chart", "yaml:ConfigFile", "yaml/v2:ConfigGroup", "kustomize:Directory"]
)
def test_a_component_without_outputs_does_not_stop_a_failover_that_has_no_export(type_):
    first = deploy(write_program(FIRST, f'pulumi.ComponentResource("kubernetes:{type_}", "app")'))
    assert "Job west-promotion" in run_without_export(first, FAILOVER).list_changes()
