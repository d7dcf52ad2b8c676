"""The Kubernetes clusters, which exist already, and the name servers in them."""

from typing import Any

import pulumi
from pulumi_kubernetes import Provider

from warren.components import coredns


def place_brokers(name: str, *, protect: bool | None = None, **access: Any) -> dict[str, Any]:
    """Returns the arguments that put a `RabbitMQCluster` into a context of the kubeconfig."""
    # Otherwise each change of a Secret or a ConfigMap replaces it.
    provider = Provider(name, enable_config_map_mutable=True, enable_secret_mutable=True, **access)
    return {"opts": pulumi.ResourceOptions(provider=provider, protect=protect)}


def create_dns(**arguments: Any) -> coredns.Dns:
    return coredns.Dns("names", **arguments)
