"""Two regions behind internal load balancers, after the remedies that warren's messages name."""

import pulumi
import pytest
from pulumi_kubernetes import Provider

import warren.components as mq
from tests.support.cloud_regions import CLOUDS, OPERATORS, region
from tests.unit.components.clouds.private_stacks import (
    APPLICATIONS,
    EAST,
    INTERNAL,
    NETWORKS,
    WEST,
    advertise,
    build_components,
    build_stack_file,
    create_brokers,
    describe_service,
    describe_stack,
    find_served_region,
)
from tests.unit.components.guards.updates import Update
from warren import testing
from warren.components.program import build
from warren.components.settings import parse
from warren.components.settings.rules.client_failover import compute_client_failover
from warren.components.settings.rules.ranges import validate_firewall
from warren.components.settings.rules.warnings import list_warnings


def list_admitted(stack, name):
    """Returns the ranges that both the load balancer and the brokers' network policy let in."""
    balancer = stack.find_one("Service", f"{name}-amqps").inputs["spec"]["loadBalancerSourceRanges"]
    policy = stack.find_one("NetworkPolicy", f"{name}-brokers").inputs["spec"]["ingress"]
    blocks = [peer.get("ipBlock", {}) for rule in policy for peer in rule.get("from", [])]
    return set(balancer) & {block.get("cidr") for block in blocks}


@pytest.mark.parametrize("roles", [WEST, EAST], ids=["west", "east"])
@pytest.mark.parametrize("program", [build_stack_file, build_components])
@pytest.mark.parametrize("cloud", CLOUDS)
def test_peered_regions_admit_each_other_and_the_name_follows(cloud, program, roles):
    stack = testing.run_program(lambda: program(cloud, roles))
    assert NETWORKS["west"] in list_admitted(stack, "east")
    assert NETWORKS["east"] in list_admitted(stack, "west")
    assert find_served_region(cloud, stack) == roles["primary"]


@pytest.mark.parametrize(
    ("cloud", "record"),
    [("aws", "Record names-amqp-first"), ("azure", "Profile names"), ("gcp", "RecordSet names")],
)
def test_update_moves_the_name_while_the_old_primary_is_lost(cloud, record):
    def write_program(roles):
        return f"from {build_components.__module__} import *\nbuild_components({cloud!r}, {roles})"

    deployed = Update().run(write_program(EAST))
    failover = deployed.prepare_next().run(write_program(WEST | {"epoch": 3, "lost": ["east"]}))
    assert record in failover.list_changes()
    assert "Left for" not in failover.read_summary()


def test_advertised_name_of_an_internal_load_balancer_promises_no_time():
    settings = parse(describe_stack("aws", WEST))
    assert compute_client_failover(settings).global_name_seconds is None
    assert "health_check" not in str(list_warnings(settings))


def test_network_in_allowed_sources_is_not_added_again():
    settings = parse(describe_stack("aws", WEST, allowed="10.0.0.0/8"))
    assert NETWORKS["west"] not in list_admitted(
        testing.run_program(lambda: build(settings)), "east"
    )


def test_peered_network_counts_against_the_security_groups_rules():
    def count_room(allowed):
        settings = parse(describe_stack("aws", WEST, allowed))
        return sum(not any(validate_firewall(settings, "east", more)) for more in range(60))

    assert count_room(APPLICATIONS) == count_room("10.0.0.0/8") - 1


def describe_full_security_group(roles):
    """Returns a stack whose security groups have room for all ranges but the peer's network."""
    stack = describe_stack("aws", roles)
    room = sum(not any(validate_firewall(parse(stack), "east", more)) for more in range(60))
    stack["broker"]["service"]["allowed_sources"] += [f"10.98.{2 * n}.0/24" for n in range(room)]
    return stack


@pytest.mark.parametrize("form", ["stack file", "components"])
def test_peered_network_beyond_the_quota_is_refused_but_stops_no_failover(form, caplog):
    def run(roles):
        stack = describe_full_security_group(roles)
        if form == "stack file":
            return list_warnings(parse(stack))
        allowed = stack["broker"]["service"]["allowed_sources"]
        testing.run_program(lambda: build_components("aws", roles, allowed_sources=allowed))
        return caplog.messages

    with pytest.raises(Exception, match="Merge ranges"):
        run(EAST)
    assert "Merge ranges" in str(run(EAST | {"lost": ["west"]}))


@pytest.mark.parametrize("form", ["stack file", "Failover", "link"])
def test_advertised_address_on_google_without_global_access_gets_a_warning(form, caplog):
    service = {"annotations": INTERNAL["gcp"]}
    programs = {
        "stack file": lambda: pulumi.log.warn(
            str(list_warnings(parse(describe_stack("gcp", WEST, service=service))))
        ),
        "Failover": lambda: build_components("gcp", WEST, service=service),
        "link": lambda: link_clusters(
            create_brokers(
                "gcp", "east", authority=(ca := mq.CertificateAuthority("ca")), service=service
            ),
            ca,
            "gcp",
        ),
    }
    testing.run_program(programs[form])
    assert caplog.text.count("only clients in us-east1 reach it") == 1


def link_clusters(source, ca, cloud="aws"):
    west = create_brokers(cloud, "west", authority=ca)
    shop = mq.VirtualHost("shop", clusters=[source, west], exchanges={"orders": {"type": "topic"}})
    mq.FederationLink("orders", source=source, target=west, vhost=shop, exchanges="^orders$")
    return west


def test_private_source_of_a_link_admits_the_targets_network():
    def program():
        ca = mq.CertificateAuthority("ca")
        link_clusters(create_brokers("aws", "east", authority=ca), ca)

    assert NETWORKS["west"] in list_admitted(testing.run_program(program), "east")


def test_private_source_on_another_cluster_has_to_allow_the_targets_network(caplog):
    def program(*allowed):
        ca = mq.CertificateAuthority("ca")
        source = mq.RabbitMQCluster(
            "east",
            authority=ca,
            allowed_sources=list(allowed),
            advertise={"host": "10.10.0.9"},
            opts=pulumi.ResourceOptions(provider=Provider("east", context="east")),
        )
        pulumi.export("egress", link_clusters(source, ca).peer["egress"])

    with pytest.raises(
        mq.ArgumentError, match=r"does not let in 10\.20\.0\.0/16, the network of west"
    ):
        testing.run_program(lambda: program(APPLICATIONS))
    stack = testing.run_program(lambda: program(NETWORKS["west"]))
    assert NETWORKS["west"] in list_admitted(stack, "east")
    assert "does not let in" not in caplog.text

    # The target's NAT addresses are enough for 0.9.0, and for a way through a firewall.
    addresses = [cidr for cidr in stack.outputs["egress"] if cidr != NETWORKS["west"]]
    testing.run_program(lambda: program(*addresses))
    assert "does not let in 10.20.0.0/16, the network of west" in caplog.text


def test_record_for_another_stack_has_the_private_network():
    stack = testing.run_program(lambda: pulumi.export("peer", create_brokers("aws", "east").peer))
    assert NETWORKS["east"] in stack.outputs["peer"]["egress"]


def describe_existing_networks(egress):
    stack = describe_stack("aws", WEST)
    for number, (name, spec) in enumerate(stack["regions"].items()):
        del spec["advertise"]
        existing = {
            "vpc": f"vpc-0a1b2c3{number}",
            "cidr": NETWORKS[name],
            "private_subnets": [f"subnet-000000{number}{zone}" for zone in "abc"],
            "egress": egress(name),
        }
        spec["network"] = {"existing": existing}
    return stack


def test_existing_network_with_only_public_egress_gets_a_warning_until_its_range_is_added():
    text = str(list_warnings(parse(describe_existing_networks(lambda name: [OPERATORS]))))
    assert "add 10.20.0.0/16 here, or to regions.west.network.existing.egress" in text
    settings = parse(describe_existing_networks(lambda name: [OPERATORS, NETWORKS[name]]))
    assert "private address" not in str(list_warnings(settings))


@pytest.mark.parametrize(("egress", "warns"), [(OPERATORS, True), (NETWORKS["west"], False)])
def test_cluster_with_only_public_egress_gets_a_warning(egress, warns, caplog):
    stack = describe_stack("aws", WEST)
    stack["regions"]["west"] = region(
        "existing", egress=[egress], advertise=advertise("aws", "west")
    )
    text = "'west' connects to the private address of 'east'"
    assert (text in str(list_warnings(parse(stack)))) == warns

    def program():
        dr, ca = mq.Failover(**WEST), mq.CertificateAuthority("ca")
        for name in NETWORKS:
            mq.RabbitMQCluster(
                name,
                failover=dr,
                authority=ca,
                egress=[egress],
                allowed_sources=[APPLICATIONS],
                service=describe_service("aws"),
                opts=pulumi.ResourceOptions(provider=Provider(name, context=name)),
            )

    testing.run_program(program)
    assert (text in caplog.text) == warns
