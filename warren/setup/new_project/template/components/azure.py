"""The AKS clusters, and the zone in Azure DNS."""

from dataclasses import dataclass, field
from typing import Any

import pulumi
from pulumi_azure_native import Provider
from stack_config import read_section

from warren.components import Failover, RabbitMQCluster, azure, types


@dataclass
class Cluster:
    """The keys of a region's `cluster` in `mq:regions`."""

    subscription: str
    tenant: str
    location: str
    admin_groups: list[str]
    api: types.ApiArgs
    maintenance: types.MaintenanceArgs = field(default_factory=types.MaintenanceArgs)
    readers: list[str] = field(default_factory=list)
    previewers: list[str] = field(default_factory=list)
    network: types.AksNetworkArgs = field(default_factory=types.AksNetworkArgs)
    nodes: types.AzureNodesArgs = field(default_factory=types.AzureNodesArgs)
    tags: dict[str, str] = field(default_factory=dict)
    protect: bool = True


@dataclass
class Dns:
    """The keys of `mq:dns`."""

    subscription: str
    tenant: str
    location: str
    checker_ranges: list[str]


def sign_in(name: str, subscription: str, tenant: str) -> pulumi.ResourceOptions:
    provider = Provider(name, subscription_id=subscription, tenant_id=tenant)
    return pulumi.ResourceOptions(providers=[provider])


def prepare_cluster(name: str, values: dict[str, Any]) -> tuple[azure.Cluster, None]:
    """Creates a cluster, and returns the `kubernetes` and `opts` that put a `RabbitMQCluster` there."""
    settings = read_section(Cluster, f"mq:regions.{name}.cluster", values)
    cluster = azure.Cluster(
        name,
        subscription=settings.subscription,
        tenant=settings.tenant,
        location=settings.location,
        admin_groups=settings.admin_groups,
        api=settings.api,
        maintenance=settings.maintenance,
        readers=settings.readers,
        previewers=settings.previewers,
        network=settings.network,
        nodes=settings.nodes,
        tags=settings.tags,
        protect=settings.protect,
        opts=sign_in(name, settings.subscription, settings.tenant),
    )
    return cluster, None


def create_dns(
    clusters: list[RabbitMQCluster], failover: Failover | None, values: dict[str, Any]
) -> azure.Dns:
    settings = read_section(Dns, "mq:dns", values)
    return azure.Dns(
        "names",
        clusters=clusters,
        failover=failover,
        subscription=settings.subscription,
        tenant=settings.tenant,
        location=settings.location,
        checker_ranges=settings.checker_ranges,
        opts=sign_in("names", settings.subscription, settings.tenant),
    )
