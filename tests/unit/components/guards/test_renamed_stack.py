"""A stack or a project that is renamed changes no resource."""

import pytest

from tests.support.refactorings import EAST, ESTATE, LINKED, NAMES, SHARED_CA
from tests.unit.components.guards.updates import Update, deploy

NAMES_AND_ALERTS = """
from warren.components import coredns

dr = mq.Failover(primary="east", standby=["west"])
east = cluster("east", on("east"), failover=dr)
cluster("west", on("west"), failover=dr, authority=east.authority)
coredns.Dns("names", failover=dr)
mq.Monitoring("east", cluster=east)
"""
AWS = """
from warren.components import aws

aws.Cluster("use1", region="us-east-1", api={"authorized": ["203.0.113.0/26"]})
"""
GCP = """
from warren.components import gcp

gcp.Cluster("ane1", project="example-messaging", region="asia-northeast1",
            api={"authorized": ["203.0.113.0/26"]})
gcp.Dns("names", project="example-messaging", clusters=[east])
"""
AZURE = """
from warren.components import azure

azure.Cluster("weu", location="westeurope", api={"authorized": ["203.0.113.0/26"]},
              admin_groups=["00000000-0000-4000-8000-000000000003"])
"""
PROGRAMS = {
    "links": LINKED.format(**NAMES),
    "estate": ESTATE,
    "shared CA": SHARED_CA,
    "members": NAMES_AND_ALERTS,
    "aws": AWS,
    "gcp": EAST + GCP,
    "azure": AZURE,
}


def rename(by_urn):
    return {urn.replace("dev::warren::", "prod::store::"): one for urn, one in by_urn.items()}


@pytest.mark.parametrize("program", PROGRAMS.values(), ids=PROGRAMS)
def test_a_renamed_stack_and_project_change_no_resource(program):
    before = deploy(program, program)
    after = Update(rename(before.outputs)).run(program, project="store", stack="prod")
    assert after.list_inputs() == rename(before.list_inputs())


def test_a_cluster_that_is_moved_into_a_stack_with_another_one_changes_neither():
    west = 'cluster("west", on("west"))\n'
    moved, native = deploy(EAST), Update().run(west, project="store", stack="prod")
    both = Update(rename(moved.outputs) | native.outputs).run(
        EAST + west, project="store", stack="prod"
    )
    assert both.list_inputs() == rename(moved.list_inputs()) | native.list_inputs()


def test_tags_that_a_caller_has_overwritten_do_not_rename_a_cluster():
    before = deploy(AWS, AWS)
    state = {
        urn: one | {"tags": one["tags"] | {"project": "billing"}} if "tags" in one else one
        for urn, one in before.outputs.items()
    }
    assert Update(state).run(AWS).list_inputs() == before.list_inputs()
