"""The EKS clusters, and the zone on Route 53."""

from dataclasses import dataclass, field
from typing import Any

import pulumi
from pulumi_aws import Provider
from stack_config import read_section

from warren.components import Failover, RabbitMQCluster, aws, types


@dataclass
class Cluster:
    """The keys of a region's `cluster` in `mq:regions`."""

    account: str
    region: str
    admins: list[str]
    api: types.ApiArgs
    permissions_boundary: str | None = None
    readers: list[str] = field(default_factory=list)
    previewers: list[str] = field(default_factory=list)
    network: types.EksNetworkArgs = field(default_factory=types.EksNetworkArgs)
    nodes: types.AwsNodesArgs = field(default_factory=types.AwsNodesArgs)
    tags: dict[str, str] = field(default_factory=dict)
    protect: bool = True


@dataclass
class Dns:
    """The keys of `mq:dns`."""

    account: str
    zone_id: str | None = None


def sign_in(name: str, region: str) -> pulumi.ResourceOptions:
    # Otherwise the provider signs in when it starts, and no update could fail over while its region is lost.
    provider = Provider(
        name, region=region, skip_credentials_validation=True, skip_requesting_account_id=True
    )
    return pulumi.ResourceOptions(providers=[provider])


def prepare_cluster(name: str, values: dict[str, Any]) -> tuple[aws.Cluster, None]:
    """Creates a cluster, and returns the `kubernetes` and `opts` that put a `RabbitMQCluster` there."""
    settings = read_section(Cluster, f"mq:regions.{name}.cluster", values)
    cluster = aws.Cluster(
        name,
        account=settings.account,
        region=settings.region,
        admins=settings.admins,
        api=settings.api,
        permissions_boundary=settings.permissions_boundary,
        readers=settings.readers,
        previewers=settings.previewers,
        network=settings.network,
        nodes=settings.nodes,
        tags=settings.tags,
        protect=settings.protect,
        opts=sign_in(name, settings.region),
    )
    return cluster, None


def create_dns(
    clusters: list[RabbitMQCluster], failover: Failover | None, values: dict[str, Any]
) -> aws.Dns:
    settings = read_section(Dns, "mq:dns", values)
    return aws.Dns(
        "names",
        clusters=clusters,
        failover=failover,
        account=settings.account,
        zone_id=settings.zone_id,
        opts=sign_in("names", "us-east-1"),
    )
