"""Regions in existing networks: settings, lookups, resources, and switching a running region."""

import re
from functools import partial
from types import SimpleNamespace

import pulumi
import pytest

from tests.support.changes import copy_with_value
from tests.support.cloud_regions import CLOUDS, CONTEXT, OPERATORS, errors, region, values
from tests.support.global_names import TOPOLOGY
from tests.support.recorder import record
from tests.unit.components.clouds.existing_networks import (
    AWS,
    AZURE,
    FOUND,
    GCP,
    PRIVATE,
    PUBLIC,
    answer,
    compare_switch_to_existing_networks,
    estate,
    find_load_balancer,
    within,
)
from tests.unit.components.clouds.plans import ADDRESSES, CLUSTERS, POOLS
from warren import policies
from warren.components.clouds import build_cloud
from warren.components.clouds.aws.control_plane import validate_vpc
from warren.components.clouds.azure.checks import validate_subnet
from warren.components.clouds.clusters.network_checks import (
    refuse_network_of_region,
    require_valid_network,
)
from warren.components.clouds.gcp.control_plane import MAX_PODS_PER_NODE
from warren.components.estate import build_context
from warren.components.settings import parse
from warren.components.settings.models.clouds.aws.facts import AWS_SUBNETS
from warren.components.settings.models.clouds.gcp.existing_network import NODE_RANGE
from warren.components.settings.rules.warnings import list_warnings
from warren.plan import arguments

VNET = (
    "/subscriptions/00000000-0000-4000-8000-000000000001/resourceGroups/network"
    "/providers/Microsoft.Network/virtualNetworks/spoke"
)
INTERNAL = {"service.beta.kubernetes.io/aws-load-balancer-internal": "true"}


def built(cloud, changes=(), found=FOUND):
    spec, made = parse(values({"here": within(cloud, changes)})).regions["here"], []
    recording = record(
        lambda: made.append(build_cloud("here", CONTEXT, spec)), lookup=partial(answer, found)
    )
    return recording, made[0]


@pytest.mark.parametrize(
    ("cloud", "path", "value", "message"),
    [
        *(
            (cloud, "network.cidr", "10.1.0.0/16", "network.cidr: has no effect")
            for cloud in CLOUDS
        ),
        ("aws", "zones", ["use1-az1", "use1-az2", "use1-az4"], "zones: has no effect"),
        ("aws", "~vpc", "main", "existing.vpc: 'main' is not a VPC's ID"),
        ("aws", "~private_subnets", PRIVATE[:2], "existing.private_subnets: "),
        ("aws", "~private_subnets", PRIVATE[:1] * 3, "is listed twice"),
        ("aws", "~public_subnets", PRIVATE, "is in private_subnets too"),
        ("aws", "~public_subnets", None, "existing.public_subnets: missing"),
        ("aws", "~egress", [], "existing.egress: "),
        ("aws", "~egress", ["0.0.0.0/1"], "existing.egress: these ranges would open"),
        ("aws", "~cidr", "172.20.0.0/22", "network.services: 172.20.0.0/16 overlaps"),
        ("azure", "network.public_ports", [5671], "public_ports: has no effect"),
        ("azure", "~subnets", ["a", "b"], "write one for all zones, or three"),
        ("azure", "~subnets", ["a", "b", "A"], "subnets[2]: a is listed twice"),
        ("azure", "~virtual_network", VNET, "write the name, not the ID"),
        ("azure", "~cidr", "172.30.0.0/24", "existing.cidr: AKS reserves"),
        ("azure", "~egress", ["10.50.0.0/24"], "existing.egress: has no public range"),
        ("gcp", "network.nat_addresses", 2, "nat_addresses: has no effect"),
        ("gcp", "~pods_cidr", "10.61.0.0/23", "secondary range of /22 or larger"),
        ("gcp", "~services_range", GCP["pods_range"], "services_range: is the pods' range"),
        ("gcp", "~control_plane", "10.9.0.0/24", "write a /28"),
        ("gcp", "~control_plane", "10.61.0.0/28", "control_plane: 10.61.0.0/28 overlaps"),
    ],
)
def test_settings_refuse_keys_that_conflict_with_an_existing_network(cloud, path, value, message):
    assert message in errors(values({"here": within(cloud, {path: value})}))


def test_only_allocated_ranges_are_checked_for_overlap():
    parse(values({"a": within("aws"), "b": within("aws")}))
    stack = values({"a": region("gcp", network={"cidr": AWS["cidr"]}), "b": within("aws")})
    assert "regions.a.network.cidr: 10.40.0.0/16 overlaps" in errors(stack)


def test_egress_counts_for_a_linked_regions_security_group():
    many = within("gcp", {"~egress": [f"192.0.2.{2 * n}/32" for n in range(30)]})
    stack = values({"a": region("aws"), "b": many}, topology=TOPOLOGY)
    assert "31 ranges need" in errors(copy_with_value(stack, "dr.shape", "active-passive"))


@pytest.mark.parametrize(
    ("cloud", "changes", "faults"),
    [
        ("aws", {}, [
            (f"{AWS['vpc']}.tags", CONTEXT.tags("here"), "vpc: warren created this network"),
            (f"{AWS['vpc']}.enableDnsHostnames", False, "vpc: nodes can't join"),
            (f"{PUBLIC[0]}.vpcId", "vpc-2", f"public_subnets: {PUBLIC[0]} is in vpc-2"),
            (f"{PRIVATE[0]}.cidrBlock", "10.9.0.0/24", "cidr: 10.40.0.0/16 does not contain"),
            (f"{PRIVATE[0]}.mapPublicIpOnLaunch", True, f"private_subnets: {PRIVATE[0]} gives"),
            (f"{PRIVATE[0]}.availabilityZoneId", "use1-az3", "private_subnets: EKS does not"),
            (f"{PUBLIC[0]}.availabilityZoneId", "use1-az1", "public_subnets: a load balancer"),
        ]),
        ("aws", {}, [(f"{PRIVATE[0]}.availabilityZoneId", "use1-az5", "private_subnets: they are")]),
        ("azure", {"~subnets": ["rabbitmq", "b", "c"]}, [
            ("azure-native.tags", CONTEXT.tags("here"), "virtual_network: warren created"),
            ("azure-native.location", "eastus", "virtual_network: it is in eastus"),
            ("azure-native.subnets.2.name", "d", "subnets: there is no subnet c"),
            ("azure-native.subnets.1.natGateway", None, "outbound_type: b has no NAT gateway"),
            ("azure-native.subnets.1.delegations", [{"name": "x"}], "subnets: b is delegated"),
            ("azure-native.subnets.0.addressPrefixes", ["fd00::/64", "10.9.0.0/24"], "cidr: "),
        ]),
        ("gcp", {}, [
            ("gcp.network", "networks/other", "vpc: subnet rabbitmq is in other"),
            ("gcp.ipCidrRange", "10.9.0.0/24", "cidr: "),
            ("gcp.secondaryIpRanges.0.ipCidrRange", "10.8.0.0/20", "pods_cidr: the range"),
        ]),
        ("gcp", {"~vpc": "here-1a2b3c4", "~subnet": "here-5d6e7f8", "~pods_range": "pods",
                 "~host_project": None}, [
            ("gcp.network", "networks/here-1a2b3c4", "vpc: warren created"),
            ("gcp.secondaryIpRanges", [], "pods_range: the subnet has no secondary range pods"),
        ]),
    ],
)  # fmt: skip
def test_lookup_refuses_an_unsuitable_network(cloud, changes, faults, monkeypatch):
    found = FOUND
    for path, value, _ in faults:
        found = copy_with_value(found, path, value)
    told = set()

    def collect(_, findings, value):
        # A program that fails would leave its unfinished registrations to later tests.
        return findings.apply(lambda known: told.update(map(": ".join, known)) or value)

    monkeypatch.setattr(
        f"warren.components.clouds.{cloud}.existing_network.require_valid_network", collect
    )
    built(cloud, changes, found)
    assert [x for *_, x in faults if not any(text.startswith(x) for text in told)] == []
    assert len(told) == len(faults)


def test_a_finding_fails_the_output_with_its_path():
    known = SimpleNamespace(apply=lambda check: check([("vpc", "wrong")]))
    with pytest.raises(
        pulumi.RunError, match=r"warren:regions\.here\.network\.existing\.vpc: wrong"
    ):
        require_valid_network(partial(refuse_network_of_region, "here"), known, "id")


@pytest.mark.parametrize("cloud", CLOUDS)
def test_a_lost_region_is_not_looked_up(cloud):
    stack = values({"first": region("existing"), "here": within(cloud)})
    spec = parse(copy_with_value(stack, "dr.lost", ["here"]))
    recording = record(lambda: build_cloud("here", build_context(spec), spec.regions["here"]))
    assert (
        recording.find_one(CLUSTERS[cloud]).inputs
        == built(cloud)[0].find_one(CLUSTERS[cloud]).inputs
    )


def test_existing_network_registers_no_network_resources():
    parts = r"aws:(ec2|vpc)/|azure-native:(network|storage):|gcp:compute/"
    found = [x for x in estate().custom() if re.match(parts, x.type) or "flow" in x.name]
    assert {x.type for x in found if "-entry" in x.name} == set(ADDRESSES.values())
    assert [x for x in found if "-entry" not in x.name] == estate().find("LaunchTemplate")
    assert " OR " not in estate().find_one("ProjectSink").inputs["filter"]


def test_clusters_and_nodes_are_in_the_subnets():
    eks, aks, gke = (estate().find_one(CLUSTERS[cloud]).inputs for cloud in CLOUDS)
    assert eks["vpcConfig"]["subnetIds"] == PRIVATE
    assert [x.inputs["subnetIds"] for x in estate().find(POOLS["aws"])] == [[x] for x in PRIVATE]
    pools = [*aks["agentPoolProfiles"], *(x.inputs for x in estate().find(POOLS["azure"]))]
    assert [pool["vnetSubnetID"] for pool in pools] == [f"{VNET}/subnets/rabbitmq"] * 4
    assert gke["network"] == FOUND["gcp"]["network"]
    assert (
        gke["subnetwork"] == "projects/example-network/regions/asia-northeast1/subnetworks/rabbitmq"
    )
    assert gke["ipAllocationPolicy"] == {"clusterSecondaryRangeName": GCP["pods_range"]}
    assert NODE_RANGE == 2 * MAX_PODS_PER_NODE
    assert built("gcp")[1].pods == [GCP["pods_cidr"]]


def test_linked_regions_allow_the_egress_ranges():
    allowed = {
        name: set(find_load_balancer(name).inputs["spec"]["loadBalancerSourceRanges"])
        for name in CLOUDS
    }
    assert allowed["aws"] == {"198.51.100.0/24", *AZURE["egress"], *GCP["egress"]}
    assert allowed["gcp"] > set(AWS["egress"])


def test_the_load_balancer_on_aws_names_its_subnets():
    assert find_load_balancer("aws").inputs["metadata"]["annotations"][AWS_SUBNETS] == ",".join(
        PUBLIC
    )
    assert f'metadata.annotations["{AWS_SUBNETS}"]' in find_load_balancer("aws").replace_on
    changes = {"~public_subnets": None, "broker": {"service": {"annotations": INTERNAL}}}
    assert built("aws", changes)[1].service_annotations[AWS_SUBNETS] == ",".join(PRIVATE)


@pytest.mark.parametrize(
    ("changes", "scopes"),
    [
        ({"~egress": [*AZURE["egress"], AZURE["cidr"]]}, ["/subnets/rabbitmq"]),
        ({"~subnets": ["b", "c", "rabbitmq"]}, ["/subnets/b", "/subnets/c", "/subnets/rabbitmq"]),
        ({"api.public": False, "~outbound_type": "userDefinedRouting"}, [""]),
    ],
)
def test_aks_may_use_the_network_and_its_nodes_reach_the_api(changes, scopes):
    recording = built("azure", changes)[0]
    grants = [x for x in recording.find("RoleAssignment") if x.inputs["scope"].startswith(VNET)]
    assert [x.inputs["scope"].removeprefix(VNET) for x in grants] == scopes
    cluster = recording.find_one(CLUSTERS["azure"])
    assert {x.urn for x in grants} <= set(cluster.depends_on)
    ranges = cluster.inputs["apiServerAccessProfile"].get("authorizedIPRanges")
    assert ranges == (None if "api.public" in changes else [OPERATORS, *AZURE["egress"]])
    outbound = changes.get("~outbound_type", "userAssignedNATGateway")
    assert cluster.inputs["networkProfile"]["outboundType"] == outbound
    warnings = list_warnings(parse(values({"here": within("azure", changes)})))
    assert ("asymmetric routing" in str(warnings)) is ("~outbound_type" in changes)


def test_sdks_and_policies_accept_the_clouds_resources():
    steps = [x for x in estate().steps() if x.type.startswith(("aws", "azure", "gcp"))]
    # The recorder has all numbers as floats.
    assert [
        x for x in arguments.find_argument_faults(steps) if ".0 is not a whole" not in x.message
    ] == []
    resources = [
        policies.resource_from_registration(x.urn, x.type, x.name, "", x.inputs, True)
        for x in steps
    ]
    assert {item.rule for item in policies.find_violations(resources, True)} == {"nodes-on-demand"}


def system(subnet):
    return {"agentPoolProfiles": [{"name": "system", "vnetSubnetID": subnet}]}


@pytest.mark.parametrize(
    ("problems", "wanted", "runs", "refused"),
    [
        (partial(validate_vpc, "a"), {}, {"vpcConfig": {"vpcId": "b"}}, True),
        (partial(validate_vpc, "a"), {}, {"vpcConfig": {"vpcId": "a"}}, False),
        (partial(validate_vpc, "a"), {}, None, False),
        (partial(validate_vpc, None), {}, {"vpcConfig": {"vpcId": "b"}}, False),
        (validate_subnet, system("/subnets/a"), system("/subnets/b"), True),
        (validate_subnet, system("/subnets/a"), system("/subnets/A"), False),
        (validate_subnet, system(None), system("/subnets/a"), False),
        (validate_subnet, system("/subnets/a"), None, False),
    ],
)
def test_moving_a_running_cluster_to_another_network_is_refused(problems, wanted, runs, refused):
    assert any(problems("", wanted, runs)) is refused


def test_the_offline_comparison_warns_of_a_switch():
    found = compare_switch_to_existing_networks()
    moved = [x for x in found.differences if "It moves to other subnets" in str(x.consequences)]
    assert {x.type for x in moved if x.dangerous} == {*CLUSTERS.values(), POOLS["azure"]}
