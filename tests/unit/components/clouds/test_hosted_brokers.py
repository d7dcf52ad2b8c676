"""Brokers in a cloud's `Cluster`, with `kubernetes=` and with only its provider."""

import re

import pytest

from tests.support.cloud_regions import CLOUDS
from tests.unit.components.guards.updates import Update, deploy
from warren.components import ArgumentError

HEAD = """
from warren.components import aws, azure, coredns, gcp

UUID = "00000000-0000-4000-8000-000000000001"
PLACES = {aws: {}, azure: {"location": "westeurope", "admin_groups": [UUID]}, gcp: {"region": "us-east1"}}
SUBNET = f"/subscriptions/{UUID}/resourceGroups/g/providers/Microsoft.Network/virtualNetworks/v/subnets/s"
common = {"authority": mq.CertificateAuthority("ca"), "domain": "mq.example.com", "allowed_sources": SOURCES}

def host(cloud, name="east", **more):
    return cloud.Cluster(name, api={"authorized": ["203.0.113.0/26"]}, **PLACES[cloud], **more)

def host_brokers(name, k8s, **more):
    return mq.RabbitMQCluster(name, kubernetes=k8s, **common | more)

def host_by_provider(name, k8s, **more):
    return mq.RabbitMQCluster(
        name, egress=k8s.egress, service={"annotations": k8s.load_balancer_annotations},
        opts=ResourceOptions(providers=[k8s.provider]), **common | more,
    )

"""
PAIR = """
first, second = host({lost}), host({other}, "west")
dr = mq.Failover({roles})
east, west = {way}("east", first, failover=dr), {way}("west", second, failover=dr)
mq.VirtualHost("shop", clusters=[east, west])
{lost}.Dns("names", failover=dr, checker_ranges=["192.0.2.0/28"])
"""
LINK = """
west = cluster("west", on("west"), authority=east.authority, egress=["192.0.2.0/28"])
shop = mq.VirtualHost("shop", clusters=[east, west], exchanges={"orders": {"type": "topic"}})
mq.FederationLink("orders", source=east, target=west, vhost=shop, exchanges="^orders$")
"""


@pytest.mark.parametrize("way", ["host_brokers", "host_by_provider"])
@pytest.mark.parametrize(("lost", "other"), [("aws", "azure"), ("azure", "gcp"), ("gcp", "azure")])
def test_a_failover_neither_asks_nor_changes_a_cloud(lost, other, way):
    def write(roles):
        return HEAD + PAIR.format(lost=lost, other=other, way=way, roles=roles)

    before = deploy(write('primary="east", standby=["west"]'))
    text = write('primary="west", standby=["east"], epoch=2, lost=["east"]')
    after = Update(before.outputs).run(text)

    assert any(token.startswith(lost) for token in before.asked)
    assert after.asked == []
    parameters = {
        one["name"]: one["value"]
        for one in after.read_document("west-definitions")["global_parameters"]
    }
    assert (parameters["warren_fence"]["primary"], parameters["warren_fence"]["epoch"]) == (
        "west",
        2,
    )
    old, new = (
        {urn: one.inputs for urn, one in update.registered.items() if one.type.startswith(CLOUDS)}
        for update in (before, after)
    )
    assert new == old
    answers = [
        {urn: one.get("answers") for urn, one in x.outputs.items() if "answers" in one}
        for x in (before, after)
    ]
    assert answers[0] == answers[1]


def test_the_cloud_is_asked_again_while_no_region_is_lost():
    text = HEAD + "host(aws)"
    assert sorted(deploy(text, text).asked) == sorted(deploy(text).asked) != []


@pytest.mark.parametrize("cloud", CLOUDS)
def test_running_brokers_keep_their_address_and_class(cloud):
    old, new = (
        f'{HEAD}{way}("east", host({cloud}), storage_class="fast")'
        for way in ("host_by_provider", "host_brokers")
    )
    before, after = deploy(old), deploy(old, new)
    assert before.registered.keys() < after.registered.keys()
    assert after.find_inputs("StatefulSet", "east") == before.find_inputs("StatefulSet", "east")
    assert (
        after.find_inputs("Service", "east-amqps")["metadata"]
        == before.find_inputs("Service", "east-amqps")["metadata"]
    )
    assert not [urn for urn in after.registered if "-entry" in urn]


@pytest.mark.parametrize("cloud", CLOUDS)
def test_the_second_update_keeps_the_reserved_address(cloud):
    text = f'{HEAD}host_brokers("east", host({cloud}))'
    assert any("-entry" in urn for urn in deploy(text).registered)
    assert deploy(text, text).list_inputs() == deploy(text).list_inputs()


def test_running_brokers_cannot_drop_their_class():
    with pytest.raises(ArgumentError, match="the running brokers have the class fast"):
        deploy(
            HEAD + 'host_by_provider("east", host(gcp), storage_class="fast")',
            HEAD + 'host_brokers("east", host(gcp))',
        )


@pytest.mark.parametrize(
    "network",
    [
        'aws, vpc_id="vpc-0a1b2c30", subnet_ids=[f"subnet-0000000{x}" for x in "123"], '
        'public_subnet_ids=[f"subnet-0000000{x}" for x in "456"]',
        "azure, subnet_ids=[SUBNET]",
        'gcp, vpc_id="projects/host-net/global/networks/n", pods_range="pods", '
        'subnet_id="projects/host-net/regions/us-east1/subnetworks/s"',
    ],
)
def test_a_cluster_in_the_callers_network_lets_a_link_in(network):
    text = f'{HEAD}east = host_brokers("east", host({network}, egress=["198.51.100.1/32"])){LINK}'
    service = Update().run(text, dry_run=True).find_inputs("Service", "east-amqps")
    assert service["spec"]["loadBalancerSourceRanges"] == ["10.0.0.0/8", "192.0.2.0/28"]


@pytest.mark.parametrize(
    ("program", "text"),
    [
        (
            'host_by_provider("east", host(azure))',
            "out of the ports [5671]. Pass azure.Cluster('east') as kubernetes=",
        ),
        (
            'host_by_provider("east", host(gcp), replicas=5)',
            "gcp.Cluster('east'): nodes.per_zone: 5 brokers need",
        ),
        (
            'coredns.Dns("names", clusters=[host_by_provider("east", host(aws))])',
            "UDP and TCP; use aws.Dns",
        ),
        (
            PAIR.format(
                lost="aws",
                other="azure",
                way="host_brokers",
                roles='primary="east", standby=["west"]',
            ),
            "Set aws:skipCredentialsValidation",
        ),
    ],
)
def test_what_would_not_work_gets_a_warning(program, text):
    assert text in "\n".join(deploy(HEAD + program).warnings)


@pytest.mark.parametrize(
    ("program", "text"),
    [
        ('host_brokers("east", provider("east"))', "kubernetes: should be an aws.Cluster"),
        (
            'host_brokers("east", host(gcp), opts=on("other"))',
            "opts: has the provider of another cluster",
        ),
        ('host_brokers("east", host(gcp), egress=SOURCES)', "egress: is that of `kubernetes`"),
        (
            'east = host_brokers("east", host(aws), allowed_sources=[f"10.0.{x}.0/24" for x in range(28)])'
            + LINK,
            "write it as aws.Cluster('east')'s network.security_group_rules",
        ),
    ],
)
def test_bad_arguments_are_refused_in_the_preview(program, text):
    with pytest.raises(ArgumentError, match=re.escape(text)):
        Update().run(HEAD + program, dry_run=True)


def test_a_program_that_fails_after_its_cluster_closes_no_port():
    update = Update(deploy(HEAD + 'host_brokers("east", host(azure))').outputs)
    with pytest.raises(Exception, match="division by zero"):
        update.run(HEAD + "host(azure); 1 / 0")
    assert not [urn for urn in update.registered if ":NetworkSecurityGroup::" in urn]
