"""Derives the names and addresses of a lab from its state directory.

Two clones on one machine have two labs that share nothing: every name in the kernel and the file system
contains the lab's identity.
"""

from __future__ import annotations

import hashlib
import ipaddress
import os
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

MAX_REGIONS = 8
"""The address plan has room for this many regions."""

MAX_NODE_NUMBER = 200
"""The address plan has room for this many nodes in the life of a region."""

ALL_NODES = ipaddress.IPv4Network("10.240.0.0/24")
ALL_PODS = ipaddress.IPv4Network("10.244.0.0/16")

DOMAIN_VARIABLE = "WARREN_LAB_CLUSTER_DOMAIN"


def read_cluster_domain() -> str:
    """Returns the DNS domain of the regions' clusters."""
    return os.environ.get(DOMAIN_VARIABLE) or "cluster.local"


@dataclass(frozen=True)
class RegionAddresses:
    """The names and addresses of one region of a lab.

    Attributes:
        index: the region's number, from 0.
        wan: the network that joins the regions; the host has its first address.
    """

    region: str
    index: int
    lab: str
    wan: ipaddress.IPv4Network

    @property
    def namespace_name(self) -> str:
        """Name of the network namespace and of the cgroup."""
        return f"warren-{self.lab}-{self.region}"

    @property
    def cgroup(self) -> str:
        return self.namespace_name

    @property
    def node_name(self) -> str:
        return self.region

    @property
    def zone(self) -> str:
        return f"{self.region}-a"

    @property
    def node_ip(self) -> str:
        """The address of the node and its API server. Other regions see the pods' traffic come from it."""
        return str(self.wan[10 + self.index])

    @property
    def pool(self) -> str:
        """The address range of LoadBalancer Services."""
        return f"{self.wan[64 + 16 * self.index]}/28"

    @property
    def service_network(self) -> str:
        """The range of ClusterIPs. It is only visible inside the namespace, so labs may share it."""
        return f"10.{96 + self.index}.0.0/16"

    @property
    def pod_network(self) -> str:
        """The range of pod addresses, also only visible inside the namespace."""
        return f"10.244.{self.index}.0/24"

    @property
    def api_service_ip(self) -> str:
        """The first ClusterIP, which is the API server's."""
        return f"10.{96 + self.index}.0.1"

    @property
    def dns_ip(self) -> str:
        return f"10.{96 + self.index}.0.10"

    @property
    def gateway(self) -> str:
        """The host's address on the bridge."""
        return str(self.wan[1])

    @property
    def hardware_address(self) -> str:
        """A fixed MAC address: after a restart with a new one, other regions would send to the old one
        until their ARP entries expire."""
        lab = ":".join(self.lab[at : at + 2] for at in (0, 2, 4))
        return f"02:57:{lab}:{self.index:02x}"

    @property
    def region_device(self) -> str:
        """TAP device of the region's end of the cable, before it is moved and called wan0."""
        return f"w{self.lab}r{self.index}"

    @property
    def bridge_device(self) -> str:
        """TAP device of the bridge's end of the cable."""
        return f"w{self.lab}b{self.index}"


@dataclass(frozen=True)
class NodeAddresses(RegionAddresses):
    """The names and addresses of one of a region's several nodes. Only its region sees the addresses.

    Attributes:
        number: the node's number, from 1.
    """

    number: int
    zone_letter: str

    @property
    def namespace_name(self) -> str:
        return f"{super().namespace_name}.node{self.number}"

    @property
    def cgroup(self) -> str:
        """It is below the region's cgroup, so that the region's limit covers it."""
        return f"{super().namespace_name}/node{self.number}"

    @property
    def node_name(self) -> str:
        return f"{self.region}-node{self.number}"

    @property
    def zone(self) -> str:
        return f"{self.region}-{self.zone_letter}"

    @property
    def node_ip(self) -> str:
        return str(ALL_NODES[10 + self.number])

    @property
    def pod_network(self) -> str:
        return f"10.244.{MAX_REGIONS + self.number}.0/24"

    @property
    def router_device(self) -> str:
        """The device in the region's namespace that leads to the node."""
        return f"node{self.number}"


def lab_identity(state: Path) -> str:
    """Returns six hexadecimal digits for a state directory. Interface names have no room for more."""
    return hashlib.sha256(str(state.resolve()).encode()).hexdigest()[:6]


def bridge_name(lab: str) -> str:
    """Returns the name of the bridge that joins the regions."""
    return f"w{lab}br"


def find_free_wan(taken: Sequence[str]) -> ipaddress.IPv4Network:
    """Returns the first of 10.200.0.0/24 ... 10.200.255.0/24 that overlaps none of the networks in use.

    Raises:
        LookupError: all are in use.
    """
    used = [ipaddress.ip_network(item, strict=False) for item in taken]
    for candidate in ipaddress.ip_network("10.200.0.0/16").subnets(new_prefix=24):
        if not any(candidate.overlaps(other) for other in used if other.version == 4):
            return ipaddress.IPv4Network(candidate)
    raise LookupError("every network from 10.200.0.0/24 to 10.200.255.0/24 is in use")
