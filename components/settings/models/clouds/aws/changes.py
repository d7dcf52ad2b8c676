"""What changes of AWS' resources mean."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, cast

from warren.components.settings.models.clouds.changes import (
    Inputs,
    TypeFacts,
)


def _read_api_ranges(inputs: Inputs) -> list[Any] | None:
    """A public endpoint without ranges is open to the world."""
    network: Inputs = inputs.get("vpcConfig") or {}
    if not network.get("endpointPublicAccess"):
        return []
    ranges = network.get("publicAccessCidrs")
    return cast("list[Any]", ranges) if isinstance(ranges, list) else None


TYPES: Mapping[str, TypeFacts] = {
    "pulumi:providers:aws": TypeFacts(owners={"allowedAccountIds": "account", "region": "region"}),
    "aws:cloudwatch/logGroup:LogGroup": TypeFacts("logs"),
    "aws:ec2/vpc:Vpc": TypeFacts("network"),
    "aws:ec2/subnet:Subnet": TypeFacts("network", zones="availabilityZoneId"),
    # The tags of instances (`tagSpecifications`) count: they make a new version of a launch template.
    "aws:ec2/launchTemplate:LaunchTemplate": TypeFacts(machines="(?!tags)"),
    "aws:eks/cluster:Cluster": TypeFacts(
        subnets=(
            r"vpcConfig\.subnetIds.",
            "EKS accepts only subnets of the same VPC and zones, and otherwise `up` fails",
        ),
        version="version$",
        read_api_ranges=_read_api_ranges,
    ),
    "aws:eks/nodeGroup:NodeGroup": TypeFacts(
        "nodes", version="version$", machines="releaseVersion$"
    ),
    "aws:route53/record:Record": TypeFacts(read_dns_name=lambda inputs: inputs.get("name")),
}
