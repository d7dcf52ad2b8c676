"""Changes of the clouds' resources that their own inputs don't show."""

import pytest

from warren.plan.comparison.compare import compare_descriptions
from warren.values import UNKNOWN


def resource(type_, name, inputs, uses=None):
    options = {"provider": "", "protect": False, "retain": False, "uses": uses or {}}
    return {"urn": f"{type_}::{name}", "type": type_, "name": name, "inputs": inputs, **options}


def compare_resources(make, old, new):
    """The differences by name."""
    empty = {"facts": {}, "regions": {}, "links": [], "warnings": []}
    base, head = ({**empty, "resources": make(value)} for value in (old, new))
    return {
        item.name: item for item in compare_descriptions("test", "main", base, head).differences
    }


def list_dangers(differences):
    return [text for item in differences.values() if item.dangerous for text in item.consequences]


def make_zone(zone):
    subnet = resource("aws:ec2/subnet:Subnet", "subnet", {"availabilityZoneId": zone})
    nodes = {"subnetIds": [UNKNOWN], "nodeRoleArn": UNKNOWN}
    cluster = {"vpcConfig": {"subnetIds": [UNKNOWN]}}
    return [
        subnet,
        resource("aws:eks/cluster:Cluster", "cluster", cluster, {"vpcConfig": [subnet["urn"]]}),
        resource("aws:eks/nodeGroup:NodeGroup", "nodes", nodes, {"subnetIds": [subnet["urn"]]}),
    ]


def test_a_replaced_subnet_replaces_its_nodes_but_not_the_cluster():
    found = compare_resources(make_zone, "use1-az4", "use1-az6")
    kinds = {name: item.kind for name, item in found.items()}
    assert kinds == {"subnet": "replaced", "cluster": "changed", "nodes": "replaced"}
    assert found["nodes"].reasons == ["subnetIds[0]"]
    assert any("Volumes stay in use1-az4" in text for text in list_dangers(found))
    assert not any("including the cluster" in text for text in list_dangers(found))


def test_an_updated_launch_template_updates_its_node_groups():
    def make(machine):
        template = resource("aws:ec2/launchTemplate:LaunchTemplate", "template", {"type": machine})
        nodes = {"launchTemplate": {"id": UNKNOWN, "version": UNKNOWN}}
        uses = {"launchTemplate": [template["urn"]]}
        return [template, resource("aws:eks/nodeGroup:NodeGroup", "nodes", nodes, uses)]

    nodes = compare_resources(make, "m7i.xlarge", "m7i.2xlarge")["nodes"]
    assert (nodes.kind, [x.path for x in nodes.changes]) == ("changed", ["launchTemplate.version"])


@pytest.mark.parametrize(
    ("package", "key", "old", "new", "words"),
    [
        ("aws", "allowedAccountIds", '["1"]', '["2"]', "another account, 1 -> 2"),
        ("aws", "region", "us-east-1", "eu-west-1", "another region, us-east-1 -> eu-west-1"),
        ("azure-native", "subscriptionId", "a", "b", "another subscription, a -> b"),
        ("azure-native", "tenantId", "a", "b", "another tenant, a -> b"),
        ("gcp", "project", "a", "b", "another project, a -> b"),
    ],
)
def test_another_account_is_a_danger(package, key, old, new, words):
    def make(value):
        return [resource(f"pulumi:providers:{package}", "here", {key: value})]

    (danger,) = list_dangers(compare_resources(make, old, new))
    assert words in danger


def test_leaving_a_zone_of_gke_is_a_danger_and_no_restart_with_the_volume():
    def make(zones):
        return [
            resource("gcp:container/cluster:Cluster", "cluster", {"nodeLocations": list(zones)}),
            resource("gcp:container/nodePool:NodePool", "pool", {"nodeLocations": [zones[-1]]}),
        ]

    found = compare_resources(make, "abc", "abf")
    (danger,) = list_dangers(found)
    assert danger.startswith("Volumes stay in c:")
    assert "with its volume" not in "".join(found["pool"].consequences)
    assert list_dangers(compare_resources(make, "abc", "acb")) == []
