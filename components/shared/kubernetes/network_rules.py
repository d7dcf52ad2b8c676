"""Parts of NetworkPolicies: peers, ports and rules.

Rules on client addresses only match if the Service preserves them, with `externalTrafficPolicy: Local`. The
kubelet's probes need no rule, since a node can always connect to its own pods.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Mapping, Sequence

import pulumi
from pulumi_kubernetes import meta, networking

from warren.components.shared.inputs import as_input_list, join_lists
from warren.components.shared.pending import Pending, is_plans_dummy

DNS_PORT = 53
NODE_LOCAL_DNS = "169.254.0.0/16"
METADATA_SERVICE = "169.254.169.254/32"
"""The clouds' metadata service, which only backups to Cloud Storage need."""
EVERYWHERE = "0.0.0.0/0"
API_PORTS = (443, 6443)
CLIENT_NAMESPACE = "warren/client"
METRICS_NAMESPACE = "warren/metrics"
"""Labels of namespaces whose pods may use AMQPS and the name servers, or scrape metrics, inside the cluster.
The value is "true"."""
NAMESPACE_NAME = "kubernetes.io/metadata.name"
"""Kubernetes sets this label of every namespace to its name."""

Peer = networking.v1.NetworkPolicyPeerArgs
Peers = Peer | pulumi.Output[list[Peer]]
"""A peer, or several whose number is not known yet."""
Port = networking.v1.NetworkPolicyPortArgs
Ingress = networking.v1.NetworkPolicyIngressRuleArgs
Egress = networking.v1.NetworkPolicyEgressRuleArgs


def select_pods(labels: Mapping[str, str], *, namespace: str | None = None) -> Peer:
    """Selects the pods with these labels, in the policy's own namespace or in another one."""
    return Peer(
        pod_selector=meta.v1.LabelSelectorArgs(match_labels=dict(labels)),
        namespace_selector=(
            None
            if namespace is None
            else meta.v1.LabelSelectorArgs(match_labels={NAMESPACE_NAME: namespace})
        ),
    )


def select_namespaces(labels: Mapping[str, str]) -> Peer:
    return Peer(namespace_selector=meta.v1.LabelSelectorArgs(match_labels=dict(labels)))


def select_namespace(name: str) -> Peer:
    return select_namespaces({NAMESPACE_NAME: name})


def select_ip_blocks(
    ranges: Sequence[pulumi.Input[str]], *, without: Sequence[str] = ()
) -> list[Peers]:
    """Selects address ranges, except for those in `without`."""
    if not any(isinstance(item, Pending) for item in (*ranges, *without)):
        return [_select_ip_block(cidr, without) for cidr in ranges]
    known = pulumi.Output.all(as_input_list(ranges), as_input_list(without))
    return [known.apply(lambda lists: [_select_ip_block(cidr, lists[1]) for cidr in lists[0]])]


def _select_ip_block(cidr: pulumi.Input[str], without: Sequence[str]) -> Peer:
    exceptions = _filter_subranges(cidr, without)
    return Peer(ip_block=networking.v1.IPBlockArgs(cidr=cidr, except_=exceptions or None))


def _filter_subranges(cidr: pulumi.Input[str], ranges: Sequence[str]) -> list[str]:
    """Returns the ranges within `cidr`, since Kubernetes accepts no other exceptions. An Output here is an
    address that warren has reserved, and contains none.
    """
    if not isinstance(cidr, str) or is_plans_dummy(cidr):
        return []
    outer = ipaddress.ip_network(cidr)
    return [
        item
        for item in ranges
        if (inner := ipaddress.ip_network(item)).version == outer.version
        and inner.prefixlen > outer.prefixlen
        and inner.network_address in outer
    ]


def select_ports(*numbers: pulumi.Input[int], protocol: str = "TCP") -> list[Port]:
    """Selects single ports. Some network plugins ignore the end of a range."""
    return [Port(protocol=protocol, port=number) for number in numbers]


def allow_from(peers: Sequence[Peers], allowed: list[Port]) -> Ingress:
    return Ingress(from_=_join_peers(peers), ports=_require_non_empty(allowed))


def allow_to(peers: Sequence[Peers], allowed: list[Port]) -> Egress:
    return Egress(to=_join_peers(peers), ports=_require_non_empty(allowed))


def allow_to_namespace(name: str) -> Egress:
    """Allows connections to a server in a namespace, on all ports.

    A policy sees the port of the pod, and a URL has that of the Service, such as 443 in front of 9000.
    """
    return Egress(to=[select_namespace(name)])


def _join_peers(peers: Sequence[Peers]) -> pulumi.Input[Sequence[Peer]]:
    known = [peer for peer in peers if isinstance(peer, Peer)]
    if len(known) == len(peers):
        return _require_non_empty(known)
    parts = [[peer] if isinstance(peer, Peer) else peer for peer in peers]
    return join_lists(parts).apply(_require_non_empty)


def _require_non_empty[Item: (Peer, Port)](items: list[Item]) -> list[Item]:
    """Refuses an empty list, which Kubernetes would read as all peers or all ports."""
    if not items:
        raise ValueError("a network rule without peers or ports would allow all of them")
    return items


def allow_dns(servers: Sequence[Peers] = ()) -> Egress:
    """Allows DNS queries to these servers; by default to the cluster's DNS, or to NodeLocal DNSCache."""
    return allow_to(
        servers or [select_namespace("kube-system"), *select_ip_blocks([NODE_LOCAL_DNS])],
        [*select_ports(DNS_PORT, protocol="UDP"), *select_ports(DNS_PORT)],
    )


def allow_kubernetes_api() -> Egress:
    """Allows connections to the Kubernetes API. Its address is unknown, since some clouds run it outside the
    cluster."""
    return allow_to(
        select_ip_blocks([EVERYWHERE], without=[METADATA_SERVICE]), select_ports(*API_PORTS)
    )
