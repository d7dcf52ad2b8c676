"""Network policies and the management ingress: what is let in and out, rule by rule."""

from functools import cache

import pytest

from tests.support.cloud_regions import CONTEXT, region, values
from tests.support.dev_values import dev
from tests.support.global_names import TOPOLOGY
from tests.support.recorder import record
from tests.unit.components.clouds.plans import ADDRESSES
from warren.components.program import build
from warren.components.rabbitmq.broker.ingress import ManagementIngress, ManagementIngressArgs
from warren.components.rabbitmq.broker.names import BROKER, BrokerNames
from warren.components.rabbitmq.broker.network_policy import NetworkPolicies, NetworkPoliciesArgs
from warren.components.settings import SettingsError, parse
from warren.components.settings.models.region import ManagementIngress as IngressSettings
from warren.testing.mocks import compute_own_outputs

LABELS = BROKER.labels(CONTEXT, "east")


def pods(**labels):
    return {
        "podSelector": {"matchLabels": {f"app.kubernetes.io/{k}": x for k, x in labels.items()}}
    }


def namespace(label, value="true"):
    return {"namespaceSelector": {"matchLabels": {label: value}}}


def block(cidr, *excepted):
    return {"ipBlock": {"cidr": cidr, **({"except": [*excepted]} if excepted else {})}}


BROKERS, OURS = pods(name="rabbitmq", component="broker"), pods(**{"part-of": "warren"})
METRICS, BETWEEN = namespace("warren/metrics"), []
"""A rule without ports allows all of them. A range would not work on every network plugin."""
NAMES = [namespace("kubernetes.io/metadata.name", "kube-system"), block("169.254.0.0/16")]


@cache
def policies(sources=("198.51.100.0/24", "192.0.2.1/32"), **changes):
    args = NetworkPoliciesArgs(
        namespace="rabbitmq", labels=LABELS, allowed_sources=sources, **changes
    )
    found = record(lambda: NetworkPolicies("east", args)).find("NetworkPolicy")
    return {item.inputs["metadata"]["name"]: item.inputs["spec"] for item in found}


def ports(rule):
    """Those of TCP as numbers; UDP is told."""
    listed = rule.get("ports", ())
    assert not any("endPort" in item for item in listed)
    return [x["port"] if x["protocol"] == "TCP" else ("UDP", x["port"]) for x in listed]


def rules(spec, way):
    """Who may talk by which ports."""
    return [(rule[{"ingress": "from", "egress": "to"}[way]], ports(rule)) for rule in spec[way]]


def test_the_management_api_opens_to_client_namespaces_but_not_to_the_load_balancer() -> None:
    stack = dev()
    stack["broker"]["service"]["management_api"] = True
    built = record(lambda: build(parse(stack, "dev")))
    brokers = built.find_one("NetworkPolicy", "east-brokers").inputs["spec"]
    allowed = [peers for peers, numbers in rules(brokers, "ingress") if 15671 in numbers]
    assert allowed == [[OURS], [namespace("warren/client")]]
    load_balancer = built.find_one("Service", "east-amqps").inputs["spec"]
    assert 15671 not in [item["port"] for item in load_balancer["ports"]]


def test_default_deny_allows_only_the_listed_traffic() -> None:
    found = policies()
    both = ["Ingress", "Egress"]
    assert found["rabbitmq-default-deny"] == {"podSelector": {}, "policyTypes": both}
    brokers, tools = found["rabbitmq-brokers"], found["rabbitmq-tools"]
    assert (brokers["podSelector"], brokers["policyTypes"]) == (BROKERS["podSelector"], both)
    clients = [block("198.51.100.0/24"), block("192.0.2.1/32"), namespace("warren/client")]
    assert rules(brokers, "ingress") == [
        ([BROKERS], BETWEEN),
        (clients, [5671]),
        ([OURS], [5671, 15671, 15691, 15681]),
        ([METRICS], [15691, 15681]),
    ]
    assert rules(brokers, "egress") == [
        ([BROKERS], BETWEEN),
        (NAMES, [("UDP", 53), 53]),
        ([block("0.0.0.0/0", "169.254.169.254/32")], [5671]),
    ]
    others = {"key": "app.kubernetes.io/component", "operator": "NotIn", "values": ["broker"]}
    assert tools["podSelector"] == {**OURS["podSelector"], "matchExpressions": [others]}
    assert tools["policyTypes"] == ["Egress"]
    assert rules(tools, "egress") == [
        ([BROKERS], [5671, 15671, 15691, 15681]),
        (NAMES, [("UDP", 53), 53]),
    ]


def test_clients_may_reach_the_primary_port_of_a_fenced_region() -> None:
    fenced = policies(fenced=True)
    _, clients, ours, metrics = fenced["rabbitmq-brokers"]["ingress"]
    assert ports(clients) == [5671, 15682]
    assert ports(ours) == [5671, 15671, 15691, 15681, 15682]
    assert ports(metrics) == [15691, 15681]
    assert ports(fenced["rabbitmq-tools"]["egress"][0]) == ports(ours)


def test_client_ranges_exclude_the_clusters_pods() -> None:
    """They come in by their namespace's label; a stranger's pod in a client's range would too."""
    sources = ("10.0.0.0/8", "198.51.100.0/24", "0.0.0.0/0", "10.244.0.0/16")
    found = policies(sources, pods=("10.244.0.0/16",))["rabbitmq-brokers"]["ingress"][1]["from"]
    assert found[:-1] == [
        block("10.0.0.0/8", "10.244.0.0/16"),
        block("198.51.100.0/24"),
        block("0.0.0.0/0", "10.244.0.0/16"),
        block("10.244.0.0/16"),
    ]


INSIDE = {"network": {"pods": "10.244.0.0/17", "services": "172.20.0.0/16"}}


@pytest.mark.parametrize(
    ("cloud", "changes", "given", "inside"),
    [
        ("azure", INSIDE, [], ["172.20.0.0/16", "10.244.0.0/17"]),
        ("azure", INSIDE, ["10.244.0.0/17"], ["10.244.0.0/17", "172.20.0.0/16"]),
        ("gcp", {}, [], ["10.30.0.0/17"]),
        ("gcp", {"network": {"cidr": "10.64.0.0/18"}}, [], ["10.64.0.0/19"]),
        ("gcp", {}, ["10.30.0.0/17"], ["10.30.0.0/17"]),
        ("aws", {}, [], ["172.20.0.0/16"]),
        ("existing", {}, ["10.7.0.0/16"], ["10.7.0.0/16"]),
    ],
)
def test_cloud_pod_ranges_are_excluded_from_client_ranges(cloud, changes, given, inside):
    """From the settings to the policy: a range that the pods are in, and ranges of theirs that are named."""
    ranges = ["0.0.0.0/0", "192.0.2.0/24", "10.30.0.0/17", "10.30.0.0/18"]
    broker = {"service": {"allowed_sources": ranges, "pods": given}}
    settings = parse(values({"here": region(cloud, **changes, broker=broker)}))
    policy = record(lambda: build(settings)).find_one("NetworkPolicy", "here-brokers")
    sources = policy.inputs["spec"]["ingress"][1]["from"]
    blocks = [item for item in sources if "ipBlock" in item]
    clients, own_gateways = blocks[: len(ranges)], blocks[len(ranges) :]
    assert clients == [block("0.0.0.0/0", *inside), *(block(item) for item in ranges[1:])]
    assert len(own_gateways) == (3 if cloud == "aws" else 0)


def test_management_port_admits_the_ingress_controller() -> None:
    spec = policies(ingress_namespace="ingress-nginx")["rabbitmq-brokers"]
    controller = namespace("kubernetes.io/metadata.name", "ingress-nginx")
    assert rules(spec, "ingress")[-1] == ([controller], [15671])


def test_egress_to_links_and_api_exists_only_when_needed() -> None:
    def out(**changes):
        return rules(policies(**changes)["rabbitmq-brokers"], "egress")

    assert len(out(upstreams=())) == 2
    assert out(kubernetes_api=True)[-1][1] == [443, 6443]
    known = out(upstreams=("192.0.2.9/32",), upstream_ports=(30671,))
    assert known[-1] == ([block("192.0.2.9/32")], [30671])


SOURCES = {"allowed_sources": ["198.51.100.0/24"]}


def test_management_ingress_has_tls_and_source_ranges() -> None:
    args = ManagementIngressArgs(
        names=BrokerNames("rabbitmq"),
        labels=LABELS,
        settings=IngressSettings(host="m.example.com", tls_secret="management-tls", **SOURCES),
        certificate_authority="rabbitmq/ca",
    )
    inputs = record(lambda: ManagementIngress("east", args)).find_one("Ingress").inputs
    spec, prefix = inputs["spec"], "nginx.ingress.kubernetes.io/"
    assert spec["ingressClassName"] == "nginx"
    assert spec["tls"] == [{"hosts": ["m.example.com"], "secretName": "management-tls"}]
    (rule,) = spec["rules"]
    assert rule["host"] == "m.example.com"
    (path,) = rule["http"]["paths"]
    assert path["backend"]["service"]["port"] == {"number": 15671}
    told = {f"{prefix}backend-protocol": "HTTPS", f"{prefix}proxy-ssl-verify": "on"}
    told |= {f"{prefix}whitelist-source-range": "198.51.100.0/24"}
    told |= {f"{prefix}proxy-ssl-secret": "rabbitmq/ca"}
    assert told.items() <= inputs["metadata"]["annotations"].items()


def test_management_page_is_never_open_to_all() -> None:
    with pytest.raises(ValueError, match=r"allowed_sources\.0\s+0\.0\.0\.0/0 opens"):
        IngressSettings(host="m.example.com", tls_secret="t", allowed_sources=["0.0.0.0/0"])


def test_settings_reach_network_policy_and_management_ingress() -> None:
    """The parts above, as a whole program puts them together."""
    page = {"host": "m.example.com", "tls_secret": "management-tls", **SOURCES}

    def program(**broker):
        east = region("existing", management=page, broker=broker)
        settings = parse(values({"east": east}), "test")
        return record(lambda: build(settings))

    found = program()
    spec = found.find_one("NetworkPolicy", "east-brokers").inputs["spec"]
    assert [5671] not in [ports(rule) for rule in spec["egress"]], "it has no links to dial"
    assert ports(spec["ingress"][-1]) == [15671]
    told = found.find_one("Ingress").inputs["metadata"]["annotations"]
    name = told["nginx.ingress.kubernetes.io/proxy-ssl-secret"].split("/")
    kept = [item.inputs["metadata"] for item in found.find("Secret")]
    assert name in [[item["namespace"], item["name"]] for item in kept], "the CA that it checks by"

    assert program(network_policies=False).find("NetworkPolicy") == []
    rewritten = program(service={"external_traffic_policy": "Cluster"})
    clients = rewritten.find_one("NetworkPolicy", "east-brokers").inputs["spec"]["ingress"][1]
    assert clients["from"][0]["ipBlock"]["cidr"] == "0.0.0.0/0", "nodes rewrite the addresses"
    old = program(version="4.0", image="rabbitmq:4.0-management")
    egress = old.find_one("NetworkPolicy", "east-brokers").inputs["spec"]["egress"]
    assert [443, 6443] in [ports(rule) for rule in egress], "4.0 finds its peers by the API"


def test_link_egress_is_limited_to_known_load_balancer_addresses() -> None:
    """Also from a region that only others dial: after a failover the links run the other way."""
    clouds = {"use1": "aws", "weu": "azure", "ane1": "gcp", "home": "existing"}
    regions = {name: region(cloud) for name, cloud in clouds.items()}

    @cache
    def registered(start):
        link = {"kind": "federation", "from": start, "vhost": "v", "exchanges": "e"}
        links = [{**link, "to": to} for to in ("weu", "ane1")]
        return record(lambda: build(parse(values(regions, links=links, topology=TOPOLOGY))))

    def let_out(name, start="use1"):
        spec = registered(start).find_one("NetworkPolicy", f"{name}-brokers").inputs["spec"]
        (peers,) = [to for to, allowed in rules(spec, "egress") if allowed == [5671]]
        assert all(
            "except" not in x["ipBlock"] or x["ipBlock"]["cidr"] == "0.0.0.0/0" for x in peers
        )
        return {item["ipBlock"]["cidr"] for item in peers}

    def load_balancer_addresses(name, *parts):
        known = [
            compute_own_outputs(ADDRESSES[clouds[name]], f"{name}-entry{part}") for part in parts
        ]
        keys = ("publicIp", "ipAddress", "address")
        return {f"{address[key]}/32" for address in known for key in keys if key in address}

    assert let_out("weu") == load_balancer_addresses("use1", "-1", "-2", "-3")
    assert let_out("use1") == load_balancer_addresses("ane1", "") | load_balancer_addresses(
        "weu", ""
    )
    assert let_out("weu", "home") == {"0.0.0.0/0"}, "nobody knows it beforehand"


def test_management_ingress_on_a_closed_azure_port_is_refused() -> None:
    weu = region("azure", management={"host": "m.example.com", "tls_secret": "t", **SOURCES})
    with pytest.raises(SettingsError, match=r"regions\.weu.*public_ports.*add 443"):
        parse(values({"weu": weu}), "test")
    weu["network"]["public_ports"] = [5671, 15682, 443]
    assert parse(values({"weu": weu}), "test").regions["weu"].management is not None
