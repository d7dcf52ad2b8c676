"""`warren:clouds:AwsEntry`: the reserved public addresses of a region's AMQPS load balancer, one for each
zone.

A Network Load Balancer has an address in each of its subnets, and they can only be set when it is created.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

import pulumi
from pulumi_aws import ec2


@dataclass(frozen=True)
class AwsReservedAddressesArgs:
    """Arguments of the addresses.

    Attributes:
        zones: number of zones, each with a public subnet.
    """

    zones: int
    protect: bool
    tags: Mapping[str, pulumi.Input[str]]


class AwsReservedAddresses(pulumi.ComponentResource):
    """The Elastic IPs of a region's load balancer.

    Attributes:
        allocations: their allocation IDs, joined by commas for the Service's annotation.
    """

    allocations: pulumi.Output[str]
    addresses: list[pulumi.Output[str]]
    resources: list[pulumi.Resource]

    def __init__(
        self, name: str, args: AwsReservedAddressesArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("warren:clouds:AwsEntry", name, None, opts)
        elastic_ips = [
            ec2.Eip(
                address_name,
                domain="vpc",
                tags={**args.tags, "Name": address_name},
                opts=pulumi.ResourceOptions(parent=self, protect=args.protect or None),
            )
            for address_name in (f"{name}-entry-{number}" for number in range(1, args.zones + 1))
        ]
        self.resources = [*elastic_ips]
        self.allocations = pulumi.Output.all(*(item.allocation_id for item in elastic_ips)).apply(
            ",".join
        )
        self.addresses = [item.public_ip for item in elastic_ips]
        self.register_outputs({"addresses": self.addresses})
