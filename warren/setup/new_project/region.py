"""The settings of a region that fit its cluster. Pure functions."""

from __future__ import annotations

import ipaddress
import itertools
import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from warren.components.settings.models.broker.resources import Resources
from warren.components.settings.models.clouds import registry
from warren.components.settings.values import parse_major_minor
from warren.components.shared.json_types import JsonObject
from warren.components.shared.names.cluster import DEFAULT_CLUSTER_DOMAIN
from warren.components.shared.quantities import parse_quantity_or_zero
from warren.setup.new_project.survey import ClusterSurvey

_NODE_PORT = 30671
"""The first node port that is tried."""

_DEFAULT_REPLICAS = 3

_SMALL = {"cpu_request": "100m", "memory": "1Gi"}
"""Resources of a broker for development."""

_CPU_LIMIT = "1"
"""The least CPU limit of a container, where a quota demands one."""

_HEADROOM = 1.5
"""A node has room for a broker with this multiple of its requests, since other pods run there too."""


def fit_region_to_cluster(
    region: JsonObject, cluster: ClusterSurvey, common: Mapping[str, Any], service_type: str
) -> list[str]:
    """Adds to a region's settings what its cluster needs.

    Args:
        common: the settings under `warren:broker`. Sizes that they give are kept.
        service_type: LoadBalancer or NodePort; "" to choose by the cluster.

    Returns:
        The choices and doubts that the user should know of.
    """
    broker: JsonObject = {}
    remarks = [
        *_warn_of_old_version(cluster),
        *_choose_storage_class(region, cluster),
    ]
    if cluster.nodes:
        remarks += _choose_broker_size(broker, cluster, common)
        if service_type == "NodePort" or not (service_type or cluster.has_load_balancers):
            remarks += _configure_node_port(region, broker, cluster, common)
        remarks += _configure_egress(region, cluster)
    else:
        remarks.append(
            "the nodes could not be listed: the cluster needs a node for each broker, a storage class and "
            "load balancers. For links, write its outgoing addresses under egress"
        )
    remarks += _fit_to_namespace(region, broker, cluster, common)
    remarks += _fit_to_network(broker, cluster)
    if broker:
        region["broker"] = broker
    return remarks


def local_networks(clusters: Iterable[ClusterSurvey]) -> list[str]:
    """Returns the /24 (IPv6: /64) around each node; for clusters in containers, that includes their host.

    The list is empty if a node is in a cloud or has a public address, since its neighbours may be
    strangers.
    """
    networks: list[str] = []
    for cluster in clusters:
        for text in filter(None, (node.internal_ip for node in cluster.nodes)):
            address = ipaddress.ip_address(text)
            if cluster.is_in_cloud or not address.is_private:
                return []
            networks.append(f"{address}/{24 if address.version == 4 else 64}")
    return _collapse_ranges(networks)


def _collapse_ranges(given: Iterable[str]) -> list[str]:
    """Returns the fewest CIDRs that cover exactly these addresses and ranges."""
    networks = [ipaddress.ip_network(item, strict=False) for item in given if item]
    four = ipaddress.collapse_addresses(n for n in networks if isinstance(n, ipaddress.IPv4Network))
    six = ipaddress.collapse_addresses(n for n in networks if isinstance(n, ipaddress.IPv6Network))
    return [str(network) for network in (*four, *six)]


def _warn_of_old_version(cluster: ClusterSurvey) -> Iterator[str]:
    services = registry.kubernetes_versions().values()
    oldest = min(
        (version for item in services for version in item.supported), key=parse_major_minor
    )
    match = re.search(r"[0-9]+\.[0-9]+", cluster.version)
    if match and parse_major_minor(match[0]) < parse_major_minor(oldest):
        yield (
            f"Kubernetes {match[0]} is older than any that warren creates ({oldest}); upgrade it if "
            "`warren up` reports unknown fields"
        )


def _choose_storage_class(region: JsonObject, cluster: ClusterSurvey) -> Iterator[str]:
    classes, wanted = cluster.storage_classes, region.get("storage_class", {}).get("name")
    if classes is None or wanted in classes:
        return
    if not classes:
        yield "the cluster has no storage class, so brokers get no volumes; install a provisioner"
        return
    chosen = max(classes, key=lambda name: classes[name])
    region["storage_class"] = {"name": chosen}
    if wanted:
        yield f"storage class {chosen}, since the cluster has no class {wanted}"
    elif not classes[chosen] and len(classes) > 1:
        yield f"storage class {chosen}, since none of {', '.join(classes)} is the default"


def _choose_broker_size(
    broker: JsonObject, cluster: ClusterSurvey, common: Mapping[str, Any]
) -> Iterator[str]:
    nodes = cluster.workers
    if not nodes[0].schedulable and not common.get("placement", {}).get("tolerations"):
        yield "every node is tainted or cordoned; write broker.placement.tolerations"
    replicas = common.get("replicas", _DEFAULT_REPLICAS if len(nodes) >= _DEFAULT_REPLICAS else 1)
    if replicas > len(nodes):
        broker["placement"] = {"host": "preferred"}
        yield f"brokers share nodes, since the cluster has fewer than {replicas} for them"
    elif "replicas" not in common and replicas == 1:
        broker["replicas"] = 1
        yield "one broker, since three need three nodes; queues are not replicated within the region"
    wanted = Resources().model_dump() | common.get("resources", {})
    cores, memory = (
        parse_quantity_or_zero(wanted[key]) * _HEADROOM for key in ("cpu_request", "memory")
    )
    room = sum(node.cores >= cores and node.memory >= memory for node in nodes)
    if "resources" in common:
        if room < min(replicas, len(nodes)):
            yield "the nodes may be too small for broker.resources; lower them if pods stay Pending"
    # Each node of kind reports the whole machine as its own.
    elif room < _DEFAULT_REPLICAS or nodes[0].provider == "kind":
        broker["resources"] = dict(_SMALL)
        yield "small brokers for a small cluster; raise broker.resources for production"


def _fit_to_namespace(
    region: JsonObject, broker: JsonObject, cluster: ClusterSurvey, common: Mapping[str, Any]
) -> Iterator[str]:
    platform = cluster.platform
    if platform.namespace:
        region["existing_namespace"] = True
        yield f"the namespace {platform.namespace} exists, so warren neither creates nor deletes it"
    elif not cluster.nodes:
        yield (
            "if you were given a namespace, write it as warren:namespace, and existing_namespace: true here "
            "(docs/clusters.md)"
        )
    if platform.has_cpu_quota:
        given = Resources().model_dump() | common.get("resources", {}) | broker.get("resources", {})
        limit = given["cpu_limit"] or max(
            _CPU_LIMIT, given["cpu_request"], key=parse_quantity_or_zero
        )
        broker["resources"] = broker.get("resources", {}) | {"cpu_limit": limit}
        broker["pods"] = {"cpu_limit": _CPU_LIMIT}
        yield "CPU limits, since the namespace has a quota on limits.cpu; check that the brokers fit"


def _fit_to_network(broker: JsonObject, cluster: ClusterSurvey) -> Iterator[str]:
    platform = cluster.platform
    if platform.cluster_domain not in ("", DEFAULT_CLUSTER_DOMAIN):
        broker["cluster_domain"] = platform.cluster_domain
    elif not (platform.cluster_domain or cluster.nodes):
        yield f"write broker.cluster_domain unless the cluster's domain is {DEFAULT_CLUSTER_DOMAIN}"
    if platform.has_node_resolver and platform.resolver:
        broker["resolvers"] = _collapse_ranges([platform.resolver])
    elif platform.has_node_resolver:
        yield "the nodes may answer DNS queries; write the cluster's DNS address under broker.resolvers"
    if platform.load_balancer_classes:
        yield (
            f"Services here use the load balancer classes {', '.join(platform.load_balancer_classes)}; for "
            "one of these, write broker.service.load_balancer_class with type: LoadBalancer"
        )


def _configure_node_port(
    region: JsonObject, broker: JsonObject, cluster: ClusterSurvey, common: Mapping[str, Any]
) -> Iterator[str]:
    free = (port for port in itertools.count(_NODE_PORT) if port not in cluster.node_ports)
    port, primary, node = next(free), next(free), cluster.workers[0]
    service: JsonObject = {"type": "NodePort", "node_port": port, "primary_node_port": primary}
    broker["service"] = service
    host = node.external_ip or node.internal_ip
    region["advertise"] = {"host": host, "port": port, "primary_port": primary}
    yield (
        f"clients and regions connect to a node port of {host}, and depend on that node; for a load "
        "balancer, use --service-type LoadBalancer"
    )
    if len(cluster.workers) > 1:
        # That node may have no broker. It forwards from its own address, or from that of its overlay
        # interface, which is in its pod CIDR.
        service["external_traffic_policy"] = "Cluster"
        service["allowed_sources"] = _collapse_ranges(
            [*common["service"]["allowed_sources"], node.internal_ip, node.pod_cidr]
        )
        yield "the node hides clients' addresses from allowed_sources; restrict the port by a firewall"


def _configure_egress(region: JsonObject, cluster: ClusterSurvey) -> Iterator[str]:
    addresses = [node.external_ip for node in cluster.nodes]
    if cluster.is_in_cloud:
        yield (
            "other regions accept links only from this region's egress; write the addresses of its NAT "
            "gateway there, or keep those of its nodes current"
        )
    else:
        addresses += [node.internal_ip for node in cluster.nodes]
    if ranges := _collapse_ranges(addresses):
        region["egress"] = ranges
