"""`Failover` in an own program: what its members and links get, and what is refused before any resource."""

import functools
import json

import pulumi
import pulumi_kubernetes as kubernetes
import pytest

import warren.components as mq
from tests.support import components_page as page
from warren import testing
from warren.components import coredns
from warren.components.shared.internals import get_internals
from warren.components.shared.stack_outputs import OUTPUTS_KEY, decode_outputs_copy

EAST = {"host": "192.0.2.1", "cluster_name": "shop-east-east", "egress": ["198.51.100.0/24"]}
USERS = {"app": {"role": "producer"}}


def make_cluster(name, **arguments):
    opts = pulumi.ResourceOptions(provider=kubernetes.Provider(name, context=name))
    opts = opts.merge(arguments.pop("opts", None))
    return mq.RabbitMQCluster(name, **{"allowed_sources": ["10.0.0.0/8"], **arguments}, opts=opts)


def make_roles(**arguments):
    return mq.Failover(**{"primary": "east", "standby": ["west"], **arguments})


def make_pair(dr=None, east=None, **west):
    dr = dr or make_roles()
    first = make_cluster("east", failover=dr, **(east or {}))
    west = {key: value(first) if callable(value) else value for key, value in west.items()}
    return dr, first, make_cluster("west", **{"failover": dr, "authority": first.authority, **west})


def make_vhost(clusters, **arguments):
    return mq.VirtualHost("shop", clusters=clusters, exchanges={"orders": {}}, **arguments)


@functools.cache
def run_page():
    return testing.run_program(lambda: exec(page.STANDBY, {}))  # noqa: S102


def read_parameter(stack, cluster, name):
    values = stack.read_definitions(cluster)["global_parameters"]
    return [item["value"] for item in values if item["name"] == name]


def test_the_first_member_knows_a_later_ones_address_port_and_egress():
    more = {"advertise": {"host": "192.0.2.2", "port": 30671}, "egress": ["203.0.113.0/24"]}
    stack = testing.run_program(lambda: make_pair(**more))
    (text,) = read_parameter(stack, "east", "warren_replication")
    assert json.loads(text)["peers"]["west"][0].startswith("amqps://192.0.2.2:30671/")
    ranges = stack.find_one("Service", "east-amqps").inputs["spec"]["loadBalancerSourceRanges"]
    assert ranges == ["10.0.0.0/8", "203.0.113.0/24"]
    rules = stack.find_one("NetworkPolicy", "east-brokers").inputs["spec"]["egress"]
    assert {"cidr": "192.0.2.2/32"} in [peer.get("ipBlock") for one in rules for peer in one["to"]]
    record = stack.find_one("Secret", "east-estate").inputs["stringData"][OUTPUTS_KEY]
    west = decode_outputs_copy(record).regions["west"]
    assert (west.role, west.port) == ("standby", 30671)


def test_a_regions_stack_has_no_resource_of_its_peer_and_knows_its_name():
    def program():
        west = make_cluster("west", failover=make_roles(peers={"east": EAST}))
        make_vhost([west], users=USERS, passwords={"app": "the same"})
        pulumi.export("peer", west.peer)

    stack = testing.run_program(program)
    assert {item.provider for item in stack.resources} == {"", "west"}
    (text,) = read_parameter(stack, "west", "warren_replication")
    assert json.loads(text)["clusters"] == ["shop-east-east"]
    document = stack.find_one("Secret", "shop-west").inputs["stringData"]["definitions.json"]
    assert json.loads(document)["owner"]["regional"] is True
    roles = make_roles(peers={"west": stack.outputs["peer"]})
    assert get_internals(roles).peers["west"].primary == "east"


def test_a_witness_votes_and_synchronous_queues_reach_the_brokers():
    def program():
        synchronous = {"queues": [{"vhost": "shop"}], "without_standby": "refuse"}
        dr, east, _ = make_pair(make_roles(automatic={"witness": "north"}, synchronous=synchronous))
        make_cluster("north", failover=dr, authority=east.authority, replicas=1)

    stack = testing.run_program(program)
    for name in ("east", "north"):
        orders = stack.find_one("ConfigMap", f"{name}-warden-orders").inputs["data"]["orders.json"]
        assert json.loads(orders)["fence"]["automatic"]["voters"] == ["east", "north", "west"]
    (text,) = read_parameter(stack, "west", "warren_replication")
    assert json.loads(text)["synchronous"]["queues"] == {"shop": None}


@pytest.mark.parametrize("member", ["east", "west"])
def test_each_member_has_its_part_of_the_links_that_follow_the_primary(member):
    stack = run_page()
    ((entry,),) = read_parameter(stack, member, "warren_linked")
    assert "federation" in json.loads(entry)[1]
    parameters = stack.read_definitions(member)["parameters"]
    assert "warren-primary-shovel" in {item["component"] for item in parameters}
    upstreams = stack.read_definitions("asia")["parameters"]
    assert member in {item["name"] for item in upstreams}


def test_a_members_monitoring_and_name_servers_know_the_roles():
    stack = run_page()
    files = json.dumps([one.inputs for one in stack.find("ConfigMap") if "west" in one.name])
    assert "east.west:*:replication" in files
    assert "/primary" in files or "15682" in json.dumps(stack.find("Deployment")[0].inputs)


def test_link_objects_work_with_an_estates_regions_and_its_primary():
    def program():
        estate = mq.Estate(
            "platform",
            domain="mq.example.com",
            regions={name: {"cloud": "existing", "context": name} for name in ("east", "west")},
            broker={"service": {"allowed_sources": ["10.0.0.0/8"]}},
            dr={"primary": "east", "standby": ["west"], "shape": "active-passive"},
        )
        asia = make_cluster("asia", authority=estate.authority)
        vhost = make_vhost([*estate.regions.values(), asia], queues={"work": {}})
        mq.FederationLink(
            "in", source=asia, target=estate.failover, vhost=vhost, exchanges="^orders$"
        )
        mq.ShovelLink(
            "out",
            source=estate.regions["east"],
            target=asia,
            vhost=vhost,
            mode="copy",
            source_exchange="amq.topic",
            destination_queue="work",
        )

    stack = testing.run_program(program)
    for region in ("platform-east", "platform-west"):
        components = {item["component"] for item in stack.read_definitions(region)["parameters"]}
        assert "warren-primary-federation-upstream" in components
    shovels = {item["name"] for item in stack.read_definitions("asia")["parameters"]}
    assert "warren.shovel.east.out" in shovels


def link_asia(source, target):
    dr, east, west = make_pair()
    asia = make_cluster("asia", authority=east.authority)
    ends = {"dr": dr, "east": east, "asia": asia}
    vhost = make_vhost([east, west, asia])
    mq.FederationLink(
        "x", source=ends[source], target=ends[target], vhost=vhost, exchanges="^orders$"
    )


def make_west(peer, **roles):
    return make_cluster("west", failover=make_roles(peers={"east": EAST | peer}, **roles))


DOMAIN = {"domain": "mq.example.com"}
MISTAKES = {
    r"Failover\(\).*\n  standby: missing": lambda: make_roles(standby=[]),
    r"lost\[0\]: 'east' is the primary": lambda: make_roles(lost=["east"]),
    "automatic: needs three voters": lambda: make_roles(automatic={}),
    "shape: unknown argument": lambda: make_roles(shape="active-active"),
    "peers.north: .*east": lambda: make_roles(peers={"north": EAST}),
    "StackReference": lambda: make_roles(peers={"east": pulumi.Output.from_input(EAST)}),
    "has no role for 'north'": lambda: make_cluster("north", failover=make_roles()),
    "pass authority=east.authority": lambda: make_pair(authority=None),
    "domain: the member east has": lambda: make_pair(**DOMAIN),
    "namespace: the member east has 'other'": lambda: make_west({"namespace": "other"}),
    "needs RabbitMQ 4.3": lambda: make_pair(image="rabbitmq:4.2", version="4.2"),
    "advertise: missing": lambda: make_pair(service={"type": "ClusterIP"}),
    "depends_on has east": lambda: make_pair(
        opts=lambda east: pulumi.ResourceOptions(depends_on=[east])
    ),
    "'west' has a role, and the program has created no such member": lambda: make_cluster(
        "east", failover=make_roles()
    ),
    "has east as the primary at epoch 1, and this one has west": lambda: make_west(
        {"primary": "east", "epoch": 1}, primary="west", standby=["east"]
    ),
    "clusters: lacks west": lambda: make_vhost([make_pair()[1]]),
    "passwords.app: missing; the stack of east": lambda: make_vhost([make_west({})], users=USERS),
    "pass the Failover as the target": lambda: link_asia("asia", "east"),
    "'east' can be the primary itself": lambda: link_asia("dr", "east"),
    "would not follow the primary": lambda: coredns.Dns(
        "names", clusters=[make_pair(east=DOMAIN, **DOMAIN)[1]]
    ),
}


@pytest.mark.parametrize("message", MISTAKES)
def test_a_mistake_is_refused_with_its_remedy(message):
    with pytest.raises(mq.ArgumentError, match=message):
        testing.run_program(MISTAKES[message])
