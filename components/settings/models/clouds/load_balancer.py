"""Whether the program reserves public addresses for the brokers' load balancer.

A load balancer's own address is lost with its Service. A reserved one stays when the Service is replaced, so
links, certificates, records and clients keep working.
"""

from __future__ import annotations

from collections.abc import Mapping

from warren.components.settings.models.broker.service import Service

_AWS = "service.beta.kubernetes.io/aws-load-balancer"
_AZURE = "service.beta.kubernetes.io/azure"

INTERNAL_ANNOTATIONS = {
    "networking.gke.io/load-balancer-type": "internal",
    "cloud.google.com/load-balancer-type": "internal",
    f"{_AZURE}-load-balancer-internal": "true",
    f"{_AWS}-internal": "",
    f"{_AWS}-scheme": "internal",
}
"""Annotations for an internal load balancer, with their value. AWS' cloud controller accepts any value but
`false` (cloud-provider-aws, `EnsureLoadBalancer`)."""

ADDRESS_ANNOTATIONS = (
    "networking.gke.io/load-balancer-ip-addresses",
    f"{_AZURE}-load-balancer-ipv4",
    f"{_AZURE}-pip-name",
    f"{_AWS}-eip-allocations",
)
"""Annotations that set the addresses of a load balancer."""

AWS_SUBNETS = f"{_AWS}-subnets"
"""Annotation with the subnets of a load balancer, which AWS otherwise finds by their tags."""

ADDRESS_SOURCE_ANNOTATIONS = (
    *ADDRESS_ANNOTATIONS,
    f"{_AZURE}-load-balancer-resource-group",
    f"{_AZURE}-pip-prefix-id",
    AWS_SUBNETS,
)
"""Annotations by which a stack sets the addresses, or where they come from."""

GCP_NETWORK_TIER = "cloud.google.com/network-tier"
GCP_GLOBAL_ACCESS = "networking.gke.io/internal-load-balancer-allow-global-access"

REPLACING_ANNOTATIONS = (
    *ADDRESS_SOURCE_ANNOTATIONS,
    *(f"{_AWS}-{key}" for key in ("type", "name", "private-ipv4-addresses", "ipv6-addresses")),
    *(f"{_AZURE}-{key}" for key in ("load-balancer-internal-subnet", "load-balancer-ipv6")),
    f"{_AZURE}-pip-ip-tags",
    "cloud.google.com/l4-rbs",
    GCP_NETWORK_TIER,
    "networking.gke.io/internal-load-balancer-subnet",
    "networking.gke.io/load-balancer-subnet",
)
"""Annotations whose change takes another load balancer, or another address."""


def needs_reserved_address(service: Service) -> bool:
    """Returns whether the Service is a load balancer with public addresses that the stack does not set
    itself."""
    return is_public_load_balancer(service) and not any(
        key in service.annotations for key in ADDRESS_SOURCE_ANNOTATIONS
    )


def is_public_load_balancer(service: Service) -> bool:
    """Returns whether the Service is a load balancer with public addresses."""
    return service.type == "LoadBalancer" and not is_internal_load_balancer(service.annotations)


def is_internal_load_balancer(annotations: Mapping[str, str]) -> bool:
    return any(
        annotations[key].lower() == value if value else annotations[key] not in ("", "false")
        for key, value in INTERNAL_ANNOTATIONS.items()
        if key in annotations
    )


def has_private_address(annotations: Mapping[str, str]) -> bool:
    """Returns whether a load balancer is internal, also by the default of the AWS Load Balancer Controller,
    which reads its scheme first."""
    if annotations.get(f"{_AWS}-type") not in ("external", "nlb-ip"):
        return is_internal_load_balancer(annotations)
    if scheme := annotations.get(f"{_AWS}-scheme"):
        return scheme != "internet-facing"
    return annotations.get(f"{_AWS}-internal") != "false"
