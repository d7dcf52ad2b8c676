"""The names, addresses and settings of a region's several nodes."""

import ipaddress
import json

import pytest

from tests.unit.lab.addresses import PLACES
from warren.lab import configuration
from warren.lab.api import Lab
from warren.lab.errors import LabError
from warren.lab.identity import ALL_NODES, ALL_PODS, MAX_NODE_NUMBER
from warren.lab.node_pool import NodePool
from warren.lab.state import LabState, save_state


@pytest.fixture
def lab(tmp_path):
    found = Lab(tmp_path)
    save_state(tmp_path, LabState(found.identity, "10.200.0.0/24", ["east", "west"]))
    found.region("east").declare_node_pool(3)
    return found


def test_a_new_node_never_gets_the_name_of_a_removed_one(lab):
    east = lab.region("east")
    east.forget_node(east.list_nodes()[-1])
    east.declare_node("c")
    assert [(node.name, node.place.zone) for node in east.list_nodes()] == [
        ("east-node1", "east-a"),
        ("east-node2", "east-b"),
        ("east-node4", "east-c"),
    ]


def test_all_nodes_of_a_region_have_addresses_of_their_own(lab):
    east = lab.region("east")
    east.declare_node_pool(MAX_NODE_NUMBER)
    places = [node.place for node in east.list_nodes()]
    networks = {ipaddress.IPv4Network(place.pod_network) for place in (*places, *PLACES)}
    assert len(networks) == len(places) + len(PLACES)
    assert all(network.subnet_of(ALL_PODS) for network in networks)
    assert len({ipaddress.IPv4Address(place.node_ip) for place in places} & {*ALL_NODES}) == len(
        places
    )
    with pytest.raises(LabError, match="no address for another"):
        east.declare_node("a")


def test_a_nodes_pods_count_towards_the_limit_of_the_region(lab):
    east = lab.region("east")
    node = east.list_nodes()[1]
    settings = json.loads(configuration.kubelet_config(node.place, node.paths))
    assert settings["cgroupRoot"] == f"/{east.place.cgroup}/node2"


def test_an_existing_region_keeps_its_number_of_nodes(lab):
    with pytest.raises(LabError, match="west exists, and its number of nodes is 1"):
        lab.up(["east", "west"], nodes=3)


def test_an_unknown_node_is_refused_with_the_known_ones(lab):
    with pytest.raises(LabError, match="east-node1, east-node2, east-node3"):
        NodePool(lab, "east").cut("east-node9")
    with pytest.raises(LabError, match="--nodes 3"):
        NodePool(lab, "west")
