"""Annotations of the AMQPS service on AWS.

A Network Load Balancer by the cloud controller that EKS itself runs. The AWS Load Balancer Controller has
more features, but it is another component with a webhook that would have to run during a disaster, and EKS
Auto Mode's load balancer needs its nodes. The built-in controller has all that AMQPS needs: TCP pass-through,
the client's address, and `loadBalancerSourceRanges`, which it turns into rules of the nodes' security group.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

import pulumi

from warren.components.settings.models.clouds.aws.facts import AWS_SUBNETS
from warren.components.shared.inputs import (
    apply_inputs,
    join_tags,
)

_PREFIX = "service.beta.kubernetes.io/aws-load-balancer"


ALLOCATIONS = f"{_PREFIX}-eip-allocations"
"""This annotation is read only when the load balancer is created, and needs one address for each subnet
(cloud-provider-aws, pkg/providers/v1: `ServiceAnnotationLoadBalancerEIPAllocations`, `ensureLoadBalancerv2`).
AmazonEKSClusterPolicy lets the control plane look them up (ec2:DescribeAddresses)."""


def service_annotations(
    tags: Mapping[str, pulumi.Input[str]],
    allocations: pulumi.Input[str] | None,
    subnets: Sequence[str] = (),
) -> dict[str, pulumi.Input[str]]:
    """Returns the annotations for TCP pass-through. A connection may be idle for 350 s, so heartbeats of
    60 s keep it open.

    Traffic crosses zones: each region has few brokers, and clients hold their connections for
    long, so that without it one zone's broker could get all of them.

    Args:
        allocations: the allocation IDs of the reserved addresses, joined by commas; None lets AWS pick
            addresses.
        subnets: IDs of its subnets; by default AWS finds them by their tags.
    """
    placement: dict[str, pulumi.Input[str]] = (
        {} if allocations is None else {ALLOCATIONS: allocations}
    )
    if subnets:
        # Sorted, since a change of the annotation replaces the Service.
        placement[AWS_SUBNETS] = apply_inputs(lambda ids: ",".join(sorted(ids)), list(subnets))
    return {
        f"{_PREFIX}-type": "nlb",
        f"{_PREFIX}-cross-zone-load-balancing-enabled": "true",
        # The controller can't set the check's timeout (6 s for HTTP, 10 s for TCP), and for another interval
        # it replaces the target groups of a running load balancer (`ensureLoadBalancerv2`).
        f"{_PREFIX}-healthcheck-interval": "10",
        f"{_PREFIX}-healthcheck-healthy-threshold": "2",
        f"{_PREFIX}-healthcheck-unhealthy-threshold": "2",
        f"{_PREFIX}-additional-resource-tags": join_tags(tags),
        **placement,
    }
