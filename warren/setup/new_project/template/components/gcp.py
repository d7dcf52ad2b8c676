"""The GKE clusters, and the zone in Cloud DNS."""

from dataclasses import dataclass, field
from typing import Any

import pulumi
from pulumi_gcp import Provider
from stack_config import read_section

from warren.components import Failover, RabbitMQCluster, gcp, types


@dataclass
class Cluster:
    """The keys of a region's `cluster` in `mq:regions`."""

    project: str
    project_number: str
    region: str
    api: types.ApiArgs
    maintenance: types.MaintenanceArgs = field(default_factory=types.MaintenanceArgs)
    readers: list[str] = field(default_factory=list)
    previewers: list[str] = field(default_factory=list)
    network: types.GkeNetworkArgs = field(default_factory=types.GkeNetworkArgs)
    nodes: types.GcpNodesArgs = field(default_factory=types.GcpNodesArgs)
    tags: dict[str, str] = field(default_factory=dict)
    protect: bool = True


@dataclass
class Dns:
    """The keys of `mq:dns`."""

    project: str
    health_check: types.HealthCheckArgs


def sign_in(name: str, project: str) -> pulumi.ResourceOptions:
    provider = Provider(name, project=project)
    return pulumi.ResourceOptions(providers=[provider])


def prepare_cluster(name: str, values: dict[str, Any]) -> tuple[gcp.Cluster, None]:
    """Creates a cluster, and returns the `kubernetes` and `opts` that put a `RabbitMQCluster` there."""
    settings = read_section(Cluster, f"mq:regions.{name}.cluster", values)
    cluster = gcp.Cluster(
        name,
        project=settings.project,
        project_number=settings.project_number,
        region=settings.region,
        api=settings.api,
        maintenance=settings.maintenance,
        readers=settings.readers,
        previewers=settings.previewers,
        network=settings.network,
        nodes=settings.nodes,
        tags=settings.tags,
        protect=settings.protect,
        opts=sign_in(name, settings.project),
    )
    return cluster, None


def create_dns(
    clusters: list[RabbitMQCluster], failover: Failover | None, values: dict[str, Any]
) -> gcp.Dns:
    settings = read_section(Dns, "mq:dns", values)
    return gcp.Dns(
        "names",
        clusters=clusters,
        failover=failover,
        project=settings.project,
        health_check=settings.health_check,
        opts=sign_in("names", settings.project),
    )
