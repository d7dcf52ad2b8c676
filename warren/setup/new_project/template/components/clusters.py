"""The Kubernetes clusters, which exist already, and the name servers in them."""

from dataclasses import dataclass
from typing import Any

import pulumi
from pulumi_kubernetes import Provider
from stack_config import read_section

from warren.components import Failover, RabbitMQCluster, coredns


@dataclass
class Cluster:
    """The keys of a region's `cluster` in `mq:regions`."""

    context: str
    kubeconfig: str | None = None
    protect: bool | None = None


@dataclass
class Dns:
    """The keys of `mq:dns`."""

    image: str


def prepare_cluster(name: str, values: dict[str, Any]) -> tuple[None, pulumi.ResourceOptions]:
    """Returns the `kubernetes` and `opts` that put a `RabbitMQCluster` into a context of the kubeconfig."""
    settings = read_section(Cluster, f"mq:regions.{name}.cluster", values)
    provider = Provider(
        name,
        context=settings.context,
        kubeconfig=settings.kubeconfig,
        # Otherwise each change of a Secret or a ConfigMap replaces it.
        enable_config_map_mutable=True,
        enable_secret_mutable=True,
    )
    return None, pulumi.ResourceOptions(provider=provider, protect=settings.protect)


def create_dns(
    clusters: list[RabbitMQCluster], failover: Failover | None, values: dict[str, Any]
) -> coredns.Dns:
    settings = read_section(Dns, "mq:dns", values)
    return coredns.Dns(
        "names",
        clusters=clusters,
        failover=failover,
        image=settings.image,
    )
