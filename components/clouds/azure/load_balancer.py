"""Annotations of the AMQPS service on Azure.

AKS' own cloud controller makes a rule of the cluster's Standard load balancer, which passes TCP
through untouched with the client's address, and turns `loadBalancerSourceRanges` into network
security rules.
"""

from __future__ import annotations

from collections.abc import Mapping

import pulumi

from warren.components.shared.inputs import join_tags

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
