"""Pulumi's CLI 3.271.0 to 3.274.0 stores a placeholder without outputs, and later updates still know it."""

from unittest import mock

import pytest

from tests.unit.components.guards.failovers import (
    FIRST,
    LOST,
    give_up_east,
    run_after,
    write_program,
)
from tests.unit.components.guards.updates import deploy
from warren.components.state import deployed
from warren.components.state.resources import Urn
from warren.values import reveal_secrets

FAILOVER = write_program(LOST)
GROWN = write_program(LOST, 'mq.VirtualHost("news", clusters=[east, west], queues={"q": {}})')


def run_after_reads_without_state(before, program):
    following = before.prepare_next()
    following.before = before.outputs | {urn: {} for urn in before.external}

    def export_deployment(*_, **__):
        resources = [
            {"urn": urn, "type": Urn.parse(urn).types[-1], **following.describe_deployed(urn)}
            | ({"inputs": before.outputs[urn]} if urn in before.external else {})
            for urn in before.outputs
        ]
        return reveal_secrets({"resources": resources})

    def read_state(read=deployed.read_state):
        with mock.patch.object(deployed.sdk_internals, "is_run_by_pulumi", lambda: True):
            return read()

    with mock.patch.multiple(deployed, read_state=read_state, export_deployment=export_deployment):
        return following.run(program)


def assert_placeholders_stay(update, program):
    assert update.external
    following = run_after_reads_without_state(update, program)
    assert following.external == update.external
    assert following.list_changes() == update.prepare_next().run(program).list_changes()


@pytest.mark.parametrize("program", [GROWN, give_up_east(FAILOVER)], ids=["new vhost", "given up"])
def test_no_object_is_created_in_the_lost_cluster(program):
    assert_placeholders_stay(deploy(write_program(FIRST), FAILOVER, program), program)


def test_a_failed_job_of_the_lost_region_stays_a_placeholder():
    first = deploy(write_program(FIRST))
    (job,) = (urn for urn in first.registered if urn.endswith(":Job::east-topology"))
    failover = run_after(first, FAILOVER, resources=[{"urn": job, "initErrors": ["failed"]}])
    assert_placeholders_stay(failover, FAILOVER)
