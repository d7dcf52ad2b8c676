"""Annotations of the AMQPS service on Azure.

AKS' own cloud controller makes a rule of the cluster's Standard load balancer, which passes TCP
through untouched with the client's address, and turns `loadBalancerSourceRanges` into network
security rules.
"""

from __future__ import annotations

from collections.abc import Mapping

import pulumi

from warren.components.clouds.clusters.addresses import plan_zonal_subnets
from warren.components.clouds.clusters.private_address import check_address_in_subnet
from warren.components.settings.models.clouds.azure import AzureRegion
from warren.components.settings.models.clouds.azure.facts import AZURE_ADDRESS, AZURE_SUBNET
from warren.components.settings.models.clouds.load_balancer import has_private_load_balancer
from warren.components.shared.inputs import apply_inputs, join_tags

_PREFIX = "service.beta.kubernetes.io/azure"
IDLE_MINUTES = 30
"""Azure drops idle connections after 4 minutes by default. Heartbeats are far more frequent."""


def service_annotations(
    tags: Mapping[str, pulumi.Input[str]],
    address: tuple[pulumi.Input[str], pulumi.Input[str]] | None,
) -> dict[str, pulumi.Input[str]]:
    """Returns the annotations for TCP pass-through, fast health probes and the public address.

    Args:
        tags: the tags of an address that AKS creates.
        address: resource group and name of the reserved address; None lets AKS create one
            (cloud-provider-azure, pkg/consts: `ServiceAnnotationPIPNameDualStack`,
            `ServiceAnnotationLoadBalancerResourceGroup`).
    """
    if address is None:
        tagged = join_tags(tags)
        address_annotations: dict[str, pulumi.Input[str]] = {f"{_PREFIX}-pip-tags": tagged}
    else:
        address_annotations = {
            f"{_PREFIX}-load-balancer-resource-group": address[0],
            f"{_PREFIX}-pip-name": address[1],
        }
    return {
        f"{_PREFIX}-load-balancer-tcp-idle-timeout": str(IDLE_MINUTES),
        f"{_PREFIX}-load-balancer-health-probe-interval": "5",
        f"{_PREFIX}-load-balancer-health-probe-num-of-probe": "2",
        **address_annotations,
    }


def warn_of_address_outside_subnet(region: str, settings: AzureRegion) -> None:
    """An internal load balancer is in the cluster's own subnet, which is that of the system pool, unless an
    annotation names another (cloud-provider-azure, `reconcileFrontendIPConfigs`)."""
    annotations = settings.broker.service.annotations
    address = annotations.get(AZURE_ADDRESS)
    is_in_own_subnet = settings.has_new_network() and AZURE_SUBNET not in annotations
    if address and is_in_own_subnet and has_private_load_balancer(settings):

        def warn(known: str, cidr: str) -> None:
            subnet = plan_zonal_subnets(cidr).private[0]
            check_address_in_subnet(region, AZURE_ADDRESS, known, subnet)

        apply_inputs(warn, address, settings.network.cidr)
