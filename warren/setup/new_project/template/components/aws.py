"""The EKS clusters, and the zone on Route 53."""

from typing import Any

import pulumi
from pulumi_aws import Provider

from warren.components import aws


def sign_in(name: str, arguments: dict[str, Any]) -> pulumi.ResourceOptions:
    # Otherwise the provider signs in when it starts, and no update could fail over while its region is lost.
    region = arguments.get("region", "us-east-1")
    provider = Provider(
        name, region=region, skip_credentials_validation=True, skip_requesting_account_id=True
    )
    return pulumi.ResourceOptions(providers=[provider])


def place_brokers(name: str, **arguments: Any) -> dict[str, Any]:
    """Creates a cluster, and returns the arguments that put a `RabbitMQCluster` there."""
    return {"kubernetes": aws.Cluster(name, opts=sign_in(name, arguments), **arguments)}


def create_dns(**arguments: Any) -> aws.Dns:
    return aws.Dns("names", opts=sign_in("names", arguments), **arguments)
