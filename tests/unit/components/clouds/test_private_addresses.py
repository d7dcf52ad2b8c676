"""An internal load balancer gets the advertised address, or the update says that it has another."""

import pytest

from tests.support.baseline import update_by_baseline
from tests.support.outside_links import deploy_by_release
from tests.unit.components.clouds.private_stacks import (
    EAST,
    INTERNAL,
    NETWORKS,
    build_components,
    build_stack_file,
    describe_stack,
)
from tests.unit.components.clouds.private_updates import AWS, find_service, write_program
from tests.unit.components.guards import failovers
from tests.unit.components.guards.updates import Update
from warren import testing
from warren.components.program import build
from warren.components.settings import parse
from warren.components.settings.rules.warnings import list_warnings
from warren.testing import mocks

AZURE_ADDRESS = "service.beta.kubernetes.io/azure-load-balancer-ipv4"
GKE_ADDRESSES = "networking.gke.io/load-balancer-ip-addresses"
NLB = "a1b2-c3d4.elb.us-east-2.amazonaws.com"
OLD_NLB = "e5f6-a7b8.elb.us-east-2.amazonaws.com"
CLASSIC = "a1b2-1234.us-east-2.elb.amazonaws.com"


@pytest.mark.parametrize("program", [build_stack_file, build_components])
def test_gke_is_asked_for_the_advertised_address(program, caplog):
    stack = testing.run_program(lambda: program("gcp", EAST))
    asked = [
        stack.find_one("Service", f"{x}-amqps").inputs["spec"]["loadBalancerIP"] for x in NETWORKS
    ]
    assert asked == ["10.10.223.250", "10.20.223.250"]
    assert "internal load balancer" not in caplog.text


@pytest.mark.parametrize("form", ["stack file", "kubernetes="])
def test_upgrade_moves_no_load_balancer_on_gke_to_what_may_be_a_gateways_address(form):
    def read_asked(update):
        return [find_service(update, x).inputs["spec"].get("loadBalancerIP") for x in NETWORKS]

    def write(**changes):
        return write_program(form, "gcp", EAST, is_internal=True, **changes)

    deployed = update_by_baseline(deploy_by_release("f20b16d7", write()), write()).outputs
    upgrade = Update(deployed).run(write())
    assert read_asked(upgrade) == [None, None]
    assert "but advertise.host is 10.10.223.250" in str(upgrade.warnings)
    edited = upgrade.prepare_next().run(write().replace("10.10.223.250", "10.10.223.249"))
    assert read_asked(edited) == ["10.10.223.249", None]
    annotated = Update(deployed).run(write(annotations={GKE_ADDRESSES: "mq"}))
    assert read_asked(annotated) == ["10.10.223.250", "10.20.223.250"]


def run_with_address(cloud, host, annotations=None):
    stack = describe_stack(cloud, EAST)
    del stack["naming"]
    stack["regions"]["east"] |= {
        "advertise": {"host": host},
        "broker": {"service": {"annotations": annotations or {}}},
    }
    return testing.run_program(lambda: build(parse(stack))).find_one("Service", "east-amqps")


@pytest.mark.parametrize(("host", "warns"), [("10.10.0.9", True), ("34.1.2.3", False)])
def test_gke_is_not_asked_for_an_address_outside_the_nodes_subnet(host, warns, caplog):
    assert "loadBalancerIP" not in run_with_address("gcp", host).inputs["spec"]
    text = (
        "its subnet is 10.10.192.0/19; write a free address of that subnet, such as 10.10.223.250"
    )
    assert (text in caplog.text) == warns


@pytest.mark.parametrize(("host", "warns"), [("10.10.64.9", True), ("10.10.63.250", False)])
def test_address_outside_the_first_subnet_on_azure_gets_a_warning(host, warns, caplog):
    run_with_address("azure", host, {AZURE_ADDRESS: host})
    assert ("its subnet is 10.10.0.0/18" in caplog.text) == warns
    assert "but advertise.host" not in caplog.text


@pytest.mark.parametrize(("value", "warns"), [("10.10.223.250", True), ("mq-east", False)])
def test_ip_address_in_place_of_the_name_of_an_address_gets_a_warning(value, warns):
    stack = describe_stack("gcp", EAST)
    stack["broker"]["service"]["annotations"][GKE_ADDRESSES] = value
    warnings = str(list_warnings(parse(stack)))
    assert ("GKE takes the name of a reserved Address" in warnings) == warns
    assert ("Either edit replaces a running internal load balancer" in warnings) == warns


@pytest.fixture
def deploy_at(monkeypatch):
    """Returns a function that deploys two clusters whose load balancers get an address."""
    compute = mocks.compute_own_outputs

    def run(address, host, annotations=None, roles=failovers.FIRST, before=None):
        ingress = [{"hostname" if address.endswith(".com") else "ip": address}]
        given = {"kubernetes:core/v1:Service": {"status": {"loadBalancer": {"ingress": ingress}}}}
        monkeypatch.setattr(
            mocks,
            "compute_own_outputs",
            lambda type_, name: given.get(type_) or compute(type_, name),
        )
        service = {"annotations": INTERNAL["aws"] | (annotations or {})}
        hosts = {"east": host and {"host": host}, "west": {"host": "10.0.1.9"}}
        program = f"""
dr, ca = mq.Failover(**{roles}), mq.CertificateAuthority("ca")
for name, advertise in {hosts}.items():
    mq.RabbitMQCluster(
        name, failover=dr, authority=ca, domain="mq.example.com", allowed_sources=SOURCES, service={service},
        advertise=advertise, opts=on(name),
    )
"""
        return (before.prepare_next() if before else Update()).run(program)

    return run


def list_address_warnings(update, name="east"):
    return [text for text in update.warnings if f"The internal load balancer of {name} " in text]


@pytest.mark.parametrize(
    ("address", "host", "annotations", "text"),
    [
        ("10.0.0.7", "10.0.0.9", {}, "has the address 10.0.0.7, but advertise.host is 10.0.0.9"),
        (NLB, OLD_NLB, {}, f"has the address {NLB}, but advertise.host is {OLD_NLB}"),
        (NLB, "10.0.0.9", {f"{AWS}private-ipv4-addresses": "10.0.0.7,10.0.1.7"}, "but advertise"),
        ("34.1.2.3", None, {}, "has the public address 34.1.2.3"),
        (CLASSIC, None, {}, f"has the public address {CLASSIC}"),
    ],
)
def test_update_names_a_region_with_another_address(deploy_at, address, host, annotations, text):
    (warning,) = list_address_warnings(deploy_at(address, host, annotations))
    assert text in warning


@pytest.mark.parametrize(
    ("address", "host"),
    [
        ("10.0.0.7", "10.0.0.7"),
        ("10.0.0.7", "34.1.2.3"),
        ("10.0.0.7", "east.corp.example"),
        (NLB, "10.0.0.9"),
        (f"internal-{CLASSIC}", None),
    ],
)
def test_address_that_may_be_right_gets_no_warning(deploy_at, address, host):
    assert list_address_warnings(deploy_at(address, host)) == []


def test_update_names_the_new_target_of_an_advertised_name(deploy_at):
    first = deploy_at(OLD_NLB, "east.corp.example")
    second = deploy_at(NLB, "east.corp.example", before=first)
    (warning,) = list_address_warnings(second)
    assert f"has the new name {NLB}, in place of {OLD_NLB}. Point east.corp.example" in warning
    assert list_address_warnings(deploy_at(NLB, "east.corp.example", before=second)) == []


def test_other_address_stops_no_failover(deploy_at):
    first = deploy_at("10.0.0.7", "10.0.0.9")
    failover = deploy_at("10.0.0.7", "10.0.0.9", roles=failovers.LOST, before=first)
    assert "west has opened" in failover.read_summary()
    assert list_address_warnings(failover, "west")
