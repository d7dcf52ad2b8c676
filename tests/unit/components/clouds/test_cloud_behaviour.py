"""What a cloud's controllers would refuse or stall is avoided, or told before the first `up`."""

from itertools import pairwise

import pytest

from tests.support.cloud_regions import errors, region, values
from tests.support.recorder import record
from warren.components.program import build
from warren.components.settings import parse
from warren.components.settings.rules.ranges import can_allow_own_sources
from warren.components.settings.rules.warnings import list_warnings

AWS_CONTROLLER = {"service.beta.kubernetes.io/aws-load-balancer-type": "external"}
AWS_INTERNAL = {"service.beta.kubernetes.io/aws-load-balancer-internal": "true"}
AZURE_INTERNAL = {"service.beta.kubernetes.io/azure-load-balancer-internal": "true"}


@pytest.fixture(scope="module")
def on_eks():
    return record(lambda: build(parse(values({"here": region("aws")}))))


def select_warnings(stack, key):
    return [text for text in list_warnings(parse(stack)) if text.startswith(f"{key}: ")]


def name_by_coredns(cloud, **service):
    return values({"here": region(cloud)}, naming={"cloud": "coredns", "service": service})


def test_eks_updates_one_node_group_after_another(on_eks):
    groups = on_eks.find("NodeGroup")
    assert [first.urn in second.depends_on for first, second in pairwise(groups)] == [True, True]


def test_pods_on_eks_may_connect_from_their_own_nat_addresses(on_eks):
    gateways = {item.inputs["allocationId"] for item in on_eks.find("NatGateway")}
    ranges = on_eks.find_one("Service", "here-amqps").inputs["spec"]["loadBalancerSourceRanges"]
    rule = on_eks.find_one("NetworkPolicy", "here-brokers").inputs["spec"]["ingress"][1]
    assert (ranges[0], len(set(ranges[1:]))) == ("198.51.100.0/24", len(gateways))
    assert [peer["ipBlock"]["cidr"] for peer in rule["from"] if "ipBlock" in peer] == ranges


@pytest.mark.parametrize(("count", "is_allowed"), [(25, True), (26, False)])
def test_nat_addresses_that_the_security_group_has_no_room_for_are_left_out(count, is_allowed):
    sources = [f"198.51.100.{2 * number}/32" for number in range(count)]
    stack = values({"here": region("aws")}, broker={"service": {"allowed_sources": sources}})
    warnings = select_warnings(stack, "regions.here.broker.service.allowed_sources")
    assert (can_allow_own_sources(parse(stack), "here"), not warnings) == (is_allowed, is_allowed)


def test_an_internal_load_balancer_allows_no_nat_addresses():
    here = region("aws", broker={"service": {"annotations": AWS_INTERNAL}})
    assert not can_allow_own_sources(parse(values({"here": here})), "here")


@pytest.mark.parametrize(("cloud", "reason"), [("aws", "UDP and TCP"), ("azure", "port 53")])
def test_name_servers_that_nobody_could_reach_are_refused(cloud, reason):
    text = errors(name_by_coredns(cloud))
    assert "naming.cloud: the name servers of 'here'" in text
    assert reason in text
    assert f"naming.cloud: {cloud}" in text


@pytest.mark.parametrize(
    ("cloud", "service"),
    [
        ("aws", {"type": "ClusterIP"}),
        ("aws", {"annotations": AWS_CONTROLLER}),
        ("azure", {"annotations": AZURE_INTERNAL}),
        ("gcp", {"type": "ClusterIP"}),
    ],
)
def test_name_servers_that_can_work_are_accepted(cloud, service):
    assert select_warnings(name_by_coredns(cloud, **service), "naming.cloud") == []


def test_name_servers_on_gke_get_a_warning():
    (warning,) = select_warnings(name_by_coredns("gcp"), "naming.cloud")
    assert "UDP and TCP" in warning


@pytest.mark.parametrize(
    ("production", "severity", "count"),
    [(True, "critical", 1), (True, "none", 0), (False, "critical", 0)],
)
def test_production_without_a_dead_mans_switch_gets_a_warning(production, severity, count):
    hook = {"name": "a", "kind": "webhook", "url": "https://example.com", "severities": [severity]}
    monitoring = {"kind": "own", "receivers": [hook]}
    stack = values({"here": region("aws")}, production=production, monitoring=monitoring)
    assert len(select_warnings(stack, "monitoring.receivers")) == count
