"""Asks a cluster for its version, nodes, storage classes and load balancers. It only reads."""

from __future__ import annotations

import ipaddress
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from urllib.parse import urlencode

from warren.clients.kubeconfig import read_context_namespace
from warren.clients.kubernetes import LIST_LIMIT, ApiError, Cluster
from warren.clients.reasons import UnansweredError
from warren.components.settings import Settings
from warren.components.shared.json_types import JsonObject
from warren.components.shared.quantities import parse_quantity_or_zero
from warren.errors import WarrenError
from warren.setup.new_project.contexts import KubeContext
from warren.setup.new_project.platform import Platform, survey_platform

_CLOUDS = ("aws", "azure", "gce", "digitalocean", "linode", "ibm", "scaleway")
"""Schemes of nodes' `providerID` whose cloud controller creates load balancers."""

_DEFAULT_CLASS = "storageclass.kubernetes.io/is-default-class"


@dataclass(frozen=True)
class Node:
    """What the survey reads of a Kubernetes node.

    Attributes:
        internal_ip: its InternalIP, IPv4 if it has both; "" without one.
        external_ip: its ExternalIP likewise.
        pod_cidr: its pod CIDR; "" if the network plugin assigns addresses itself.
        cores: allocatable CPU.
        memory: allocatable bytes.
        provider: scheme of its `providerID`, such as aws or kind.
        schedulable: whether it takes pods without tolerations, now or once it is ready.
    """

    internal_ip: str
    external_ip: str
    pod_cidr: str
    cores: float
    memory: float
    provider: str
    schedulable: bool


@dataclass(frozen=True)
class ClusterSurvey:
    """What a cluster has.

    Attributes:
        version: the Kubernetes version, such as v1.36.3.
        nodes: its nodes; none if the user may not list them.
        storage_classes: whether each is a default one, by name. Those with a provisioner come first.
            None if the user may not list them.
        has_load_balancers: whether a Service has one, or a cloud or MetalLB is there to create them.
            True if the user may not look.
        node_ports: the node ports that Services already use.
    """

    version: str
    nodes: Sequence[Node]
    storage_classes: Mapping[str, bool] | None
    has_load_balancers: bool
    node_ports: frozenset[int]
    platform: Platform = field(default_factory=Platform)

    @property
    def is_in_cloud(self) -> bool:
        """Whether its nodes are a cloud's machines, which are replaced, and may be behind NAT."""
        return any(node.provider in _CLOUDS for node in self.nodes)

    @property
    def workers(self) -> Sequence[Node]:
        """The nodes that brokers can run on; all if each has a taint."""
        return [node for node in self.nodes if node.schedulable] or self.nodes

    def summary(self) -> str:
        if not self.nodes:
            return f"Kubernetes {self.version}; this user may not list its nodes"
        classes = "unknown" if self.storage_classes is None else ", ".join(self.storage_classes)
        return (
            f"Kubernetes {self.version}, {len(self.nodes)} node{'s' * (len(self.nodes) > 1)}, "
            f"{'load balancers' if self.has_load_balancers else 'no load balancer found'}, "
            f"storage classes: {classes or 'none'}"
        )


def survey_cluster(context: KubeContext, directory: Path) -> ClusterSurvey:
    """Surveys the cluster of a context; `directory` is the project's.

    Raises:
        WarrenError: the context is unknown, or its cluster does not answer, refuses or has no nodes.
    """
    cluster = Cluster(context.kubeconfig, context.name, directory)
    try:
        version = cluster.check_reachable(attempts=1)
        listed = _list_all(cluster, "/api/v1/nodes")
        nodes = [_parse_node(item) for item in listed or ()]
        classes = _list_all(cluster, "/apis/storage.k8s.io/v1/storageclasses")
        services = _list_all(cluster, "/api/v1/services")
        groups = [group["name"] for group in cluster.request("GET", "/apis").get("groups", ())]
        # An administrator's context may name any namespace, and a tenant's names the one that was given.
        own = "" if nodes else read_context_namespace(context.kubeconfig, context.name, directory)
        namespace = own or Settings.model_fields["namespace"].default
        platform = survey_platform(cluster, namespace, services or (), groups)
    except ApiError as error:
        raise WarrenError(
            f"{cluster.description} refused: {error}.", "Check the user's rights."
        ) from None
    except UnansweredError as error:
        raise WarrenError(f"{error.summary}.", error.reason.remedy) from None
    except KeyError, ValueError:
        raise WarrenError(
            f"{cluster.description} does not answer as Kubernetes does.",
            "Check the server's address.",
        ) from None
    if listed == []:
        raise WarrenError(f"The cluster of context '{context.name}' has no nodes.", "Add some.")
    return ClusterSurvey(
        version,
        nodes,
        None if classes is None else _parse_storage_classes(classes),
        services is None
        or not nodes
        or "metallb.io" in groups
        or any(node.provider in _CLOUDS for node in nodes)
        or any(map(_has_usable_load_balancer, services)),
        frozenset(
            port.get("nodePort", 0)
            for item in services or ()
            for port in item["spec"].get("ports", ())
        ),
        platform,
    )


def _parse_storage_classes(classes: list[JsonObject]) -> dict[str, bool]:
    classes.sort(key=lambda item: item.get("provisioner") == "kubernetes.io/no-provisioner")
    return {
        meta["name"]: meta.get("annotations", {}).get(_DEFAULT_CLASS) == "true"
        for meta in (item["metadata"] for item in classes)
    }


def _list_all(cluster: Cluster, path: str) -> list[JsonObject] | None:
    """Returns the objects of a kind; None if the user may not list them."""
    items: list[JsonObject] = []
    query: JsonObject = {"limit": LIST_LIMIT}
    while True:
        try:
            page = cluster.request("GET", f"{path}?{urlencode(query)}")
        except ApiError as error:
            if error.status == 403:
                return None
            raise
        items += page.get("items") or []
        query["continue"] = page.get("metadata", {}).get("continue")
        if not query["continue"]:
            return items


def _has_usable_load_balancer(service: JsonObject) -> bool:
    """Returns whether a Service got an address that other clusters can use from the default load balancer
    class."""
    ingress = service.get("status", {}).get("loadBalancer", {}).get("ingress", ())
    return "loadBalancerClass" not in service["spec"] and any(
        item.get("ip", item.get("hostname")) not in ("localhost", "127.0.0.1") for item in ingress
    )


def _parse_node(item: JsonObject) -> Node:
    spec, status = item.get("spec", {}), item.get("status", {})

    def address(kind: str) -> str:
        addresses = [
            entry["address"] for entry in status.get("addresses", ()) if entry["type"] == kind
        ]
        return min(addresses, key=lambda text: ipaddress.ip_address(text).version, default="")

    # A cluster that was created a moment ago has nodes that are not ready yet.
    tainted = any(
        taint["effect"] != "PreferNoSchedule" and taint["key"] != "node.kubernetes.io/not-ready"
        for taint in spec.get("taints", ())
    )
    return Node(
        address("InternalIP"),
        address("ExternalIP"),
        spec.get("podCIDR", ""),
        parse_quantity_or_zero(status.get("allocatable", {}).get("cpu")),
        parse_quantity_or_zero(status.get("allocatable", {}).get("memory")),
        spec.get("providerID", "").partition(":")[0],
        not tainted and not spec.get("unschedulable"),
    )
