"""Cloud DNS' health checks come from anywhere, and reach the page /primary and nothing else."""

import pulumi
import pulumi_kubernetes as kubernetes
import pytest

from tests.support.cloud_regions import region, values
from tests.support.global_names import TOPOLOGY
from warren import testing
from warren.components import CertificateAuthority, Failover, RabbitMQCluster, gcp
from warren.components.program import build
from warren.components.settings import parse
from warren.policies import find_violations, resource_from_registration

ADDRESS = "networking.gke.io/load-balancer-ip-addresses"
CLIENTS = ["198.51.100.0/24"]
ROLES = {"primary": "east", "standby": ["west"], "epoch": 1}


def run_clusters(annotations):
    def program():
        failover, authority = Failover(**ROLES), CertificateAuthority("ca")
        for name in ("east", "west"):
            RabbitMQCluster(
                name,
                domain="mq.example.com",
                authority=authority,
                failover=failover,
                service={"allowed_sources": CLIENTS, "annotations": annotations(name)},
                opts=pulumi.ResourceOptions(provider=kubernetes.Provider(name, context=name)),
            )
        gcp.Dns("names", failover=failover)

    return testing.run_program(program)


def check_only_the_page_is_open(stack):
    check = stack.find_one("HealthCheck").inputs["httpsHealthCheck"]
    for name in ("east", "west"):
        brokers = stack.find_one("Service", f"{name}-amqps")
        health = stack.find_one("Service", f"names-{name}-health")
        closed, opened = brokers.inputs["spec"], health.inputs["spec"]
        assert health.provider == brokers.provider
        addresses = {item.inputs["metadata"]["annotations"][ADDRESS] for item in (brokers, health)}
        assert len(addresses) == 1
        assert opened["selector"] == closed["selector"]
        assert opened["loadBalancerSourceRanges"] == ["0.0.0.0/0"]
        assert opened["ports"] == [{"name": "primary", "port": check["port"], "targetPort": 15682}]
        assert "0.0.0.0/0" not in closed["loadBalancerSourceRanges"]
        assert max(port["port"] for port in closed["ports"]) < check["port"]
        (rule,) = stack.find_one("NetworkPolicy", health.name).inputs["spec"]["ingress"]
        assert rule["from"] == [{"ipBlock": {"cidr": "0.0.0.0/0"}}]
        assert [port["port"] for port in rule["ports"]] == [15682]


def list_broken_policies(service, **changes):
    inputs = {**service.inputs, "spec": {**service.inputs["spec"], **changes}}
    resource = resource_from_registration("urn", service.type, service.name, "", inputs, False)
    return [item.rule for item in find_violations([resource], False)]


def test_a_stack_files_regions_open_the_page_alone_and_keep_the_policies():
    regions = {
        "east": region("gcp"),
        "west": region("gcp", region="us-west1", network={"cidr": "10.31.0.0/16"}),
    }
    naming = {"cloud": "gcp", "project": "example-messaging", "health_check": {"interval": 30}}
    dr = {**ROLES, "shape": "active-passive", "replicate": "queues"}
    settings = parse(values(regions, naming=naming, topology=TOPOLOGY, dr=dr))
    stack = testing.run_program(lambda: build(settings))
    check_only_the_page_is_open(stack)
    health = stack.find_one("Service", "names-east-health")
    assert list_broken_policies(health) == []
    for port in ({"port": 5671, "targetPort": "amqps"}, {"port": 15682, "targetPort": 5671}):
        ports = [*health.inputs["spec"]["ports"], port]
        assert list_broken_policies(health, ports=ports) == ["sources-named"]


def test_a_failovers_members_with_reserved_addresses_open_the_page_alone():
    check_only_the_page_is_open(run_clusters(lambda name: {ADDRESS: f"mq-{name}"}))


def test_a_member_without_a_reserved_address_is_named_and_nothing_is_opened(
    caplog: pytest.LogCaptureFixture,
):
    stack = run_clusters(lambda name: {ADDRESS: "mq-east"} if name == "east" else {})
    assert "west has no reserved public address on GKE" in caplog.text
    assert stack.find("Service", "names-east-health") == []
    assert stack.find_one("HealthCheck").inputs["httpsHealthCheck"]["port"] == 15682
