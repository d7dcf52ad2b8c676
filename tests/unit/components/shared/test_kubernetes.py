"""A workload beside the brokers brings what it needs itself: labels, user, network policy."""

import functools

import pulumi
import pytest
from pulumi_kubernetes import core, meta

from tests.support.cloud_regions import CONTEXT
from tests.support.recorder import record
from warren.components.rabbitmq.broker.network_policy import allow_to_brokers
from warren.components.shared.kubernetes import (
    NetworkPolicyArgs,
    Workload,
    container_security,
    create_network_policy,
    pod_security,
)
from warren.components.shared.kubernetes.network_rules import (
    allow_dns,
    allow_from,
    allow_kubernetes_api,
    allow_to,
    select_ip_blocks,
    select_namespace,
    select_pods,
    select_ports,
)
from warren.components.shared.kubernetes.workload import PART_OF

PROMETHEUS = Workload("prometheus", "metrics")
LABELS = PROMETHEUS.labels(CONTEXT, "east")


def policy(selector=None, **rules):
    pods = meta.v1.LabelSelectorArgs(match_labels=selector)
    args = NetworkPolicyArgs("a", "seen", LABELS, pods, **rules)
    found = record(lambda: create_network_policy("a", args, pulumi.ResourceOptions()))
    return found.find_one("NetworkPolicy").inputs["spec"]


@functools.cache
def pod():
    box = core.v1.ContainerArgs(name="prometheus", security_context=container_security())
    spec = core.v1.PodSpecArgs(security_context=pod_security(65534), containers=[box])
    metadata = meta.v1.ObjectMetaArgs(name="prometheus", labels=LABELS)
    return record(lambda: core.v1.Pod("a", metadata=metadata, spec=spec)).find_one("Pod").inputs


def test_labels_name_the_workload() -> None:
    assert pod()["metadata"]["labels"] == {
        "app.kubernetes.io/name": "prometheus",
        "app.kubernetes.io/component": "metrics",
        "app.kubernetes.io/instance": "warren-test-east",
        "app.kubernetes.io/part-of": "warren",
        "app.kubernetes.io/managed-by": "pulumi",
    }


def test_a_pod_runs_as_its_own_user_and_never_as_root() -> None:
    assert pod()["spec"]["securityContext"] == {
        "runAsNonRoot": True,
        "runAsUser": 65534,
        "runAsGroup": 65534,
        "fsGroup": 65534,
        "fsGroupChangePolicy": "OnRootMismatch",
        "seccompProfile": {"type": "RuntimeDefault"},
    }
    assert pod()["spec"]["containers"][0]["securityContext"] == {
        "allowPrivilegeEscalation": False,
        "readOnlyRootFilesystem": True,
        "runAsNonRoot": True,
        "capabilities": {"drop": ["ALL"]},
    }
    with pytest.raises(ValueError, match="is root"):
        pod_security(0)


def test_network_policy_renders_ingress_and_egress_rules() -> None:
    found = policy(
        PROMETHEUS.selector(),
        ingress=[allow_from([select_pods({PART_OF: CONTEXT.project})], select_ports(9090))],
        egress=[
            allow_to_brokers("rabbitmq"),
            allow_dns(),
            allow_kubernetes_api(),
            allow_to(select_ip_blocks(["203.0.113.0/24"]), select_ports(443)),
        ],
    )
    name, component = "app.kubernetes.io/name", "app.kubernetes.io/component"
    assert found["podSelector"] == {"matchLabels": {name: "prometheus", component: "metrics"}}
    assert found["policyTypes"] == ["Ingress", "Egress"]
    brokers, names, api, outside = found["egress"]
    (to,) = brokers["to"]
    assert to["podSelector"] == {"matchLabels": {name: "rabbitmq", component: "broker"}}
    space = {"matchLabels": {"kubernetes.io/metadata.name": "rabbitmq"}}
    assert to["namespaceSelector"] == space
    assert [item["port"] for item in brokers["ports"]] == [5671, 15671, 15691, 15681]
    assert [(item["protocol"], item["port"]) for item in names["ports"]] == [
        ("UDP", 53),
        ("TCP", 53),
    ]
    assert api["to"] == [{"ipBlock": {"cidr": "0.0.0.0/0", "except": ["169.254.169.254/32"]}}]
    assert outside["to"] == [{"ipBlock": {"cidr": "203.0.113.0/24"}}]
    assert outside["ports"] == [{"protocol": "TCP", "port": 443}]
    assert [item["ports"] for item in found["ingress"]] == [[{"protocol": "TCP", "port": 9090}]]


def test_network_policy_omits_unspecified_directions() -> None:
    assert policy(egress=[]) == {"podSelector": {}, "policyTypes": ["Egress"]}
    assert policy(ingress=[], egress=[])["policyTypes"] == ["Ingress", "Egress"]


@pytest.mark.parametrize(
    ("peers", "allowed"), [([], select_ports(1)), ([select_namespace("a")], [])]
)
def test_a_rule_for_everybody_or_every_port_is_refused(peers, allowed):
    for rule in (allow_from, allow_to):
        with pytest.raises(ValueError, match="would allow all of them"):
            rule(peers, allowed)
