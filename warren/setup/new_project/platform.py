"""Reads how a cluster differs from what warren assumes (docs/clusters.md), as far as the user may read."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Sequence
from dataclasses import dataclass

from warren.clients.kubernetes import ApiError, Cluster
from warren.components.shared.json_types import JsonObject
from warren.values import mapping_at

_API_NAME = "kubernetes.default.svc."
_AUTO_MODE_GROUP = "eks.amazonaws.com"


@dataclass(frozen=True)
class Platform:
    """What the cluster's owners have decided.

    Attributes:
        namespace: an existing namespace for the brokers; "" if warren can create its own.
        has_cpu_quota: whether that namespace has a quota on `limits.cpu`.
        cluster_domain: "" if it can't be read.
        has_node_resolver: whether the nodes answer DNS queries, and no pod in kube-system.
        resolver: the address of the cluster's DNS; "" if it can't be read.
        load_balancer_classes: those of the cluster's Services.
    """

    namespace: str = ""
    has_cpu_quota: bool = False
    cluster_domain: str = ""
    has_node_resolver: bool = False
    resolver: str = ""
    load_balancer_classes: Sequence[str] = ()


def survey_platform(
    cluster: Cluster, namespace: str, services: Sequence[JsonObject], groups: Sequence[str]
) -> Platform:
    """Asks the cluster.

    Args:
        namespace: where the brokers would run.
        services: those of all namespaces; none if the user may not list them.
        groups: the cluster's API groups.
    """
    path = f"/api/v1/namespaces/{namespace}"
    found = _read_if_allowed(cluster, path)
    # A namespace that warren has created belongs to a stack, which must go on managing it.
    labels = mapping_at(found, "metadata", "labels")
    is_given = bool(found) and labels.get("app.kubernetes.io/component") != "namespace"
    quotas = _read_if_allowed(cluster, f"{path}/resourcequotas") if is_given else {}
    addresses = {
        (meta.get("namespace"), meta.get("name")): item["spec"].get("clusterIP", "")
        for item in services
        for meta in [mapping_at(item, "metadata")]
    }
    is_auto_mode = _AUTO_MODE_GROUP in groups
    resolver = addresses.get(("kube-system", "kube-dns"), "")
    if is_auto_mode and not resolver and (api := addresses.get(("default", "kubernetes"))):
        resolver = str(ipaddress.ip_address(api) + 9)  # the tenth address of the Services' range
    return Platform(
        namespace if is_given else "",
        any("limits.cpu" in mapping_at(item, "spec", "hard") for item in quotas.get("items", ())),
        _read_cluster_domain(cluster),
        # NodeLocal DNSCache has this Service, and can answer at the address of kube-dns.
        is_auto_mode or ("kube-system", "kube-dns-upstream") in addresses,
        resolver,
        sorted({name for item in services if (name := item["spec"].get("loadBalancerClass"))}),
    )


def _read_cluster_domain(cluster: Cluster) -> str:
    """Returns the domain that CoreDNS serves, or else the one in the API server's certificate."""
    config = _read_if_allowed(cluster, "/api/v1/namespaces/kube-system/configmaps/coredns")
    corefile = str(mapping_at(config, "data").get("Corefile", ""))
    if served := re.search(r"^\s*kubernetes[ \t]+([a-z0-9.-]+)", corefile, re.MULTILINE):
        return served[1].rstrip(".")
    names = {name for name in cluster.fetch_server_names() if name.startswith(_API_NAME)}
    return names.pop().removeprefix(_API_NAME) if len(names) == 1 else ""


def _read_if_allowed(cluster: Cluster, path: str) -> JsonObject:
    try:
        return cluster.request("GET", path)
    except ApiError as error:
        if error.status in (403, 404):
            return {}
        raise
