"""The AKS clusters, and the zone in Azure DNS."""

from typing import Any

import pulumi
from pulumi_azure_native import Provider

from warren.components import azure


def sign_in(name: str, arguments: dict[str, Any]) -> pulumi.ResourceOptions:
    provider = Provider(
        name, subscription_id=arguments["subscription"], tenant_id=arguments["tenant"]
    )
    return pulumi.ResourceOptions(providers=[provider])


def place_brokers(name: str, **arguments: Any) -> dict[str, Any]:
    """Creates a cluster, and returns the arguments that put a `RabbitMQCluster` there."""
    return {"kubernetes": azure.Cluster(name, opts=sign_in(name, arguments), **arguments)}


def create_dns(**arguments: Any) -> azure.Dns:
    return azure.Dns("names", opts=sign_in("names", arguments), **arguments)
