"""Load balancers that can't carry the brokers' connections are refused, and all others are accepted."""

import pytest

from tests.support.cloud_regions import CLOUDS, errors, region, values
from tests.support.stack_files import read_sample
from warren.components.settings import parse
from warren.components.settings.rules.warnings import list_warnings

AWS = "service.beta.kubernetes.io/aws-load-balancer-"
AZURE = "service.beta.kubernetes.io/azure-"
CERTIFICATE = {f"{AWS}ssl-cert": "arn:aws:acm:us-east-1:123456789012:certificate/0"}
ENCRYPTED_AGAIN = CERTIFICATE | {f"{AWS}backend-protocol": "ssl"}
INTERNAL = {
    "aws": {f"{AWS}internal": "true"},
    "azure": {f"{AZURE}load-balancer-internal": "true"},
    "gcp": {"networking.gke.io/load-balancer-type": "Internal"},
}
EXISTING = {"cloud": "existing", "context": "here", "egress": ["10.1.0.0/16"]}
MQTT = {"plugins": ["rabbitmq_mqtt"]}


def annotate(spec, annotations, **broker):
    service = {"annotations": annotations, **broker.pop("service", {})}
    return spec | {"broker": {"service": service, **broker}}


def link(here, there):
    links = [{"kind": "federation", "vhost": "v", "exchanges": "e", "from": "here", "to": "there"}]
    topology = {"vhosts": {"v": {"exchanges": {"e": {"type": "fanout"}}}}}
    regions = {"here": here, "there": there}
    return values(regions, links=links, topology=topology, dr={"primary": "here"})


def read_warnings(stack):
    return "\n".join(list_warnings(parse(stack)))


def test_proxy_protocol_of_all_regions_is_refused_once():
    (_, line) = errors(read_sample("proxy-protocol")).splitlines()
    assert f"broker.service.annotations.{AWS}proxy-protocol: makes the load balancer send" in line


@pytest.mark.parametrize(
    ("annotations", "reason"),
    [
        (CERTIFICATE, "end TLS"),
        (CERTIFICATE | {f"{AWS}ssl-ports": "443, amqps"}, "end TLS"),
        (CERTIFICATE | {f"{AWS}ssl-ports": "8883"}, "end TLS"),
        ({f"{AWS}backend-protocol": "http"}, "speak HTTP"),
        (CERTIFICATE | {f"{AWS}backend-protocol": "https"}, "speak HTTP"),
        ({f"{AWS}target-group-attributes": "a=b,proxy_protocol_v2.enabled=true"}, "proxy protocol"),
        ({f"{AWS}proxy-protocol-per-target-group": "80, 5671"}, "proxy protocol"),
        ({f"{AWS}proxy-protocol-per-target-group": "8883"}, "proxy protocol"),
        ({f"{AZURE}pls-proxy-protocol": "true"}, "proxy protocol"),
        ({"load-balancer.hetzner.cloud/uses-proxyprotocol": "true"}, "proxy protocol"),
        ({"service.beta.kubernetes.io/port_5671_no_lb_rule": "true"}, "without a rule"),
    ],
)
def test_an_annotation_that_breaks_connections_is_refused(annotations, reason):
    assert reason in errors(values({"here": annotate(EXISTING, annotations, **MQTT)}))


@pytest.mark.parametrize(
    ("annotations", "broker"),
    [
        ({f"{AWS}backend-protocol": "tcp", f"{AZURE}pls-proxy-protocol": "false"}, {}),
        ({f"{AWS}target-group-attributes": "proxy_protocol_v2.enabled=false"}, {}),
        (CERTIFICATE | {f"{AWS}ssl-ports": "443"}, {}),
        (CERTIFICATE | {f"{AWS}proxy-protocol": "*"}, {"service": {"type": "ClusterIP"}}),
        (
            {f"{AWS}proxy-protocol-per-target-group": "8883"},
            MQTT | {"configuration": {"additional": {"mqtt.proxy_protocol": True}}},
        ),
    ],
)
def test_an_annotation_that_leaves_connections_alone_is_accepted(annotations, broker):
    settings = parse(values({"here": annotate(EXISTING, annotations, **broker)}))
    assert settings.regions["here"].broker.service.annotations == annotations


def test_tls_that_ends_and_starts_again_is_refused_only_where_links_log_in():
    here = annotate(EXISTING, ENCRYPTED_AGAIN)
    assert any("end TLS" in text for text in list_warnings(parse(values({"here": here}))))
    assert "links of 'there' log in by" in errors(link(here, EXISTING | {"context": "there"}))


def test_standard_tier_is_refused_with_the_reserved_premium_address():
    here = annotate(region("gcp"), {"cloud.google.com/network-tier": "Standard"})
    assert "is of the Premium tier" in errors(values({"here": here}))


def test_internal_load_balancers_of_a_primary_and_its_standby_in_new_networks_are_refused():
    text = errors(read_sample("internal-on-aws"))
    for name, peer in (("east", "west"), ("west", "east")):
        assert f"region '{peer}' connects to it, but warren creates the network of '{name}'" in text


@pytest.mark.parametrize("cloud", CLOUDS)
def test_an_internal_load_balancer_is_refused_if_either_network_is_new(cloud):
    new, internal = region(cloud), INTERNAL[cloud]
    assert "network of 'here'" in errors(link(annotate(new, internal), EXISTING))
    assert "network of 'there'" in errors(link(annotate(EXISTING, internal), new))


@pytest.mark.parametrize(
    ("here", "there"),
    [
        (annotate(EXISTING, INTERNAL["aws"]), EXISTING | {"context": "there"}),
        (annotate(region("aws", advertise={"host": "10.9.0.5"}), INTERNAL["aws"]), EXISTING),
        (EXISTING, annotate(region("aws"), INTERNAL["aws"])),
    ],
    ids=["networks that may be joined", "an advertised address", "nobody connects to it"],
)
def test_an_internal_load_balancer_that_may_work_is_accepted(here, there):
    assert len(parse(link(here, there)).links) == 1


def test_an_internal_load_balancer_on_google_needs_global_access_for_another_region():
    def place(name, number):
        ranges = {"cidr": f"10.{number}.0.0/24", "pods_cidr": f"10.{number}.16.0/20"}
        existing = {"vpc": "shared", "subnet": "mq", "pods_range": "pods", **ranges}
        network = {"existing": existing | {"egress": [ranges["pods_cidr"]]}}
        return region("gcp", region=name) | {"network": network}

    here, there = place("us-east1", 60), place("europe-west1", 61)
    assert "only clients in us-east1" in errors(link(annotate(here, INTERNAL["gcp"]), there))
    access = {"networking.gke.io/internal-load-balancer-allow-global-access": "true"}
    assert len(parse(link(annotate(here, INTERNAL["gcp"] | access), there)).links) == 1


def test_a_misspelt_annotation_gives_a_running_load_balancer_no_other_address():
    here = annotate(region("azure"), {f"{AZURE}load-balancer-internal": "True"})
    assert not parse(values({"here": here})).regions["here"].reserves_addresses()


def test_internal_class_on_google_without_the_annotation_gets_a_warning():
    service = {"load_balancer_class": "networking.gke.io/l4-regional-internal"}
    text = read_warnings(values({"here": annotate(region("gcp"), {}, service=service)}))
    assert "add the annotation networking.gke.io/load-balancer-type: Internal" in text
    settings = parse(values({"here": annotate(region("gcp"), INTERNAL["gcp"], service=service)}))
    assert not settings.regions["here"].reserves_addresses()
