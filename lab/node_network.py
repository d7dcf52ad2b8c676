"""The network inside a region that has several nodes.

The region's namespace is the router, the NAT gateway and the load balancer. Each node has a namespace of
its own, and a pair of veth devices to the region's.
"""

from __future__ import annotations

from pathlib import Path

from warren.lab import network
from warren.lab.identity import ALL_NODES, ALL_PODS, NodeAddresses, RegionAddresses
from warren.lab.network import run_command

_ROUTER = str(ALL_NODES[1])
_CUT = "table inet lab_cut"


def _replace_table(table: str, chains: str) -> str:
    return f"add {table}; delete {table}; {table} {{ {chains} }}"


def make_router(region: RegionAddresses) -> None:
    """Makes packets to nodes that are gone vanish, and gives those that leave the region its address."""
    namespace = region.namespace_name
    for inner in (ALL_NODES, ALL_PODS):
        run_command("ip", "route", "replace", "blackhole", str(inner), namespace=namespace)
    chain = (
        "chain leaving { type nat hook postrouting priority srcnat; "
        f'oifname "wan0" ip saddr {{ {ALL_NODES}, {ALL_PODS} }} snat to {region.node_ip}; }};'
    )
    run_command("nft", _replace_table("table ip lab_gateway", chain), namespace=namespace)


def connect_node(region: RegionAddresses, node: NodeAddresses) -> None:
    """Creates the node's namespace, and routes its address and those of its pods. Idempotent."""
    network.make_namespace(node)
    outer, inner, device = region.namespace_name, node.namespace_name, node.router_device
    steps = [
        (outer, f"addr replace {_ROUTER}/32 dev {device}"),
        (outer, f"link set {device} up"),
        (inner, f"addr replace {node.node_ip}/32 dev eth0"),
        (inner, "link set eth0 up"),
        (inner, f"route replace {_ROUTER} dev eth0"),
        (inner, f"route replace default via {_ROUTER}"),
        (outer, f"route replace {node.node_ip} dev {device}"),
        (outer, f"route replace {node.pod_network} via {node.node_ip}"),
    ]
    if not run_command("ip", "link", "show", device, check=False, namespace=outer):
        steps.insert(0, (outer, f"link add {device} type veth peer name eth0 netns {inner}"))
    for namespace, step in steps:
        run_command("ip", *step.split(), namespace=namespace)


def disconnect_node(region: RegionAddresses, node: NodeAddresses) -> None:
    """Removes the node's devices and routes, if it has any."""
    command = ("ip", "link", "del", node.router_device)
    run_command(*command, check=False, namespace=region.namespace_name)


def remove_namespace(node: NodeAddresses) -> None:
    if Path(f"/run/netns/{node.namespace_name}").exists():
        run_command("ip", "netns", "del", node.namespace_name, check=False)


def cut_node(node: NodeAddresses) -> None:
    """Drops all packets between the node and the rest of its region. Its own pods reach one another."""
    chains = (
        'chain incoming { type filter hook prerouting priority raw; iifname "eth0" drop; }; '
        'chain outgoing { type filter hook postrouting priority raw; oifname "eth0" drop; };'
    )
    run_command("nft", _replace_table(_CUT, chains), namespace=node.namespace_name)


def heal_node(node: NodeAddresses) -> None:
    """Ends the cut of a node, if it has one."""
    if is_cut(node):
        run_command("nft", f"delete {_CUT}", namespace=node.namespace_name)


def is_cut(node: NodeAddresses) -> bool:
    return _CUT in run_command("nft", "list tables", check=False, namespace=node.namespace_name)
