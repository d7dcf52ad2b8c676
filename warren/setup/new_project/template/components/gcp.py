"""The GKE clusters, and the zone in Cloud DNS."""

from typing import Any

import pulumi
from pulumi_gcp import Provider

from warren.components import gcp


def sign_in(name: str, arguments: dict[str, Any]) -> pulumi.ResourceOptions:
    provider = Provider(name, project=arguments["project"])
    return pulumi.ResourceOptions(providers=[provider])


def place_brokers(name: str, **arguments: Any) -> dict[str, Any]:
    """Creates a cluster, and returns the arguments that put a `RabbitMQCluster` there."""
    return {"kubernetes": gcp.Cluster(name, opts=sign_in(name, arguments), **arguments)}


def create_dns(**arguments: Any) -> gcp.Dns:
    return gcp.Dns("names", opts=sign_in("names", arguments), **arguments)
