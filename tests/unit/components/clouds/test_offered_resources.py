"""A cloud's `Cluster` offers what a team needs to peer its network or to grant it a role."""

import pulumi
import pytest

from tests.support.cloud_regions import CLOUDS
from tests.unit.components.clouds.programs import (
    OWN_NETWORKS,
    create_cluster,
    create_provider,
    run,
)
from warren import testing

EXPECTED = {
    "aws": {
        "vpc_id": "here-id",
        "subnet_ids": [f"here-{zone}-private-id" for zone in "123"],
        "public_subnet_ids": [f"here-{zone}-public-id" for zone in "123"],
        "route_table_ids": [f"here-{zone}-private-id" for zone in "123"],
        "security_group_id": "sg-here",
        "node_role_name": "here-nodes",
        "node_role_arn": "arn:aws:iam:::here-nodes",
        "cluster_arn": "arn:aws:eks:::here",
        "oidc_issuer": "https://oidc.eks.test/id/here",
    },
    "azure": {
        "virtual_network_id": "here-id",
        "virtual_network_name": "here",
        "subnet_ids": [f"here-{zone}-id" for zone in "123"],
        "node_resource_group": "warren-test-here-nodes",
        "cluster_principal_id": "here-control-plane-principal",
        "kubelet_principal_id": "here-kubelet",
        "oidc_issuer": "https://here.issuer.test/",
    },
    "gcp": {
        "vpc_id": "here-id",
        "subnet_id": "here-id",
        "node_tag": "warren-test-here",
        "node_service_account": "here-nodes@test.iam.gserviceaccount.com",
        "workload_pool": "example-messaging.svc.id.goog",
    },
}


def read_attributes(cloud, names, **arguments):
    """Returns the values of a cluster's attributes, and all that it has registered."""

    def program():
        cluster = create_cluster(cloud, **arguments)
        pulumi.ComponentResource("test:index:User", "user", {x: getattr(cluster, x) for x in names})

    recording = run(program).recording
    return recording.find_one("User").inputs, recording


@pytest.mark.parametrize("cloud", CLOUDS)
def test_a_cluster_offers_its_new_network_and_its_identities(cloud):
    assert read_attributes(cloud, EXPECTED[cloud])[0] == EXPECTED[cloud]


@pytest.mark.parametrize("cloud", CLOUDS)
def test_a_cluster_offers_the_network_that_it_was_given(cloud):
    given = {key: value for key, value in OWN_NETWORKS[cloud].items() if key != "pods_range"}
    assert read_attributes(cloud, given, api=None, **OWN_NETWORKS[cloud])[0] == given


def test_the_offered_route_tables_keep_the_routes_of_a_peering():
    tables = read_attributes("aws", ())[1].find("RouteTable")
    assert [x.ignored for x in tables if x.name.endswith("private")] == [("routes",)] * 3


@pytest.mark.parametrize("by_config", [False, True], ids=["own provider", "default provider"])
def test_the_mocks_answer_with_the_region_of_the_provider(by_config):
    def program():
        own = create_provider("aws", region="eu-west-1")
        cluster = create_cluster("aws", opts=pulumi.ResourceOptions() if by_config else own)
        pulumi.export("arn", cluster.cluster_arn)

    stack = testing.run_program(program, config={"aws:region": "ap-south-1"})
    region = "ap-south-1" if by_config else "eu-west-1"
    assert stack.find_one("aws:eks/cluster:Cluster").inputs["region"] == region
    assert f":{region}:" in stack.outputs["arn"]
