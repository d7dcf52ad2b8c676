"""Pulumi's CLI 3.271.0 to 3.274.0 stores a placeholder without outputs, and later updates still know it."""

import pytest

from tests.unit.components.guards.failovers import (
    FIRST,
    LOST,
    give_up_east,
    run_after,
    write_program,
)
from tests.unit.components.guards.updates import deploy

FAILOVER = write_program(LOST)
GROWN = write_program(LOST, 'mq.VirtualHost("news", clusters=[east, west], queues={"q": {}})')


def assert_placeholders_stay(update, program):
    assert update.external
    following = update.prepare_next().run(program)
    assert following.external == update.external
    assert not [change for change in following.list_changes() if "east" in change]


def leave_unfinished(ending, more=""):
    first = deploy(write_program(FIRST, more))
    (urn,) = (urn for urn in first.registered if urn.endswith(ending))
    failed = [{"urn": urn, "initErrors": ["failed"]}]
    return run_after(first, write_program(LOST, more), resources=failed)


@pytest.mark.parametrize("program", [GROWN, give_up_east(FAILOVER)], ids=["new vhost", "given up"])
def test_no_object_is_created_in_the_lost_cluster(program):
    update = deploy(write_program(FIRST), FAILOVER, program)
    assert_placeholders_stay(update, program)


def test_a_failed_job_of_the_lost_region_stays_a_placeholder():
    assert_placeholders_stay(leave_unfinished(":Job::east-topology"), FAILOVER)
