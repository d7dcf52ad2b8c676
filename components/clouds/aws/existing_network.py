"""`warren:clouds:AwsExistingVpc`: looks up and checks an existing VPC. It creates nothing."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any

import pulumi
from pulumi_aws import ec2

from warren.components.clouds.clusters.lookups import Ask, ask_cloud
from warren.components.clouds.clusters.network_checks import (
    OWN_NETWORK,
    RefuseNetwork,
    has_tags,
    require_valid_network,
    validate_subnet_ranges,
)
from warren.components.settings.models.clouds.aws.existing_network import AwsExistingNetwork
from warren.components.settings.models.clouds.aws.facts import WITHOUT_CONTROL_PLANES
from warren.components.settings.validation.model import Finding
from warren.components.shared.inputs import (
    as_input,
    resolve_model,
)


@dataclass(frozen=True)
class AwsExistingVpcArgs:
    """Arguments of the lookup.

    Attributes:
        own_tags: warren's tags of the region, which mark a VPC that it created.
        lost: whether the region is unavailable. A lookup would fail the whole `up`, so there is none.
    """

    settings: AwsExistingNetwork
    region: pulumi.Input[str]
    own_tags: Mapping[str, str]
    refuse: RefuseNetwork
    lost: bool = False
    ask: Ask = ask_cloud


class AwsExistingVpc(pulumi.ComponentResource):
    """The VPC of a region; its name is the region's.

    Attributes:
        subnets: IDs of the nodes' subnets, one a zone. They fail if the VPC can't be used.
        cidr: the VPC's primary address range; not set for a lost region.
    """

    subnets: list[pulumi.Output[str]]
    cidr: pulumi.Output[str]

    def __init__(
        self, name: str, args: AwsExistingVpcArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("warren:clouds:AwsExistingVpc", name, None, opts)
        settings, lookup = args.settings, pulumi.InvokeOutputOptions(parent=self)
        ids = [*settings.private_subnets, *(settings.public_subnets or ())]

        def look_up() -> pulumi.Output[list[Any]]:
            vpc = ec2.get_vpc_output(id=as_input(settings.vpc), region=args.region, opts=lookup)
            subnets = (
                ec2.get_subnet_output(id=as_input(item), region=args.region, opts=lookup)
                for item in ids
            )
            found = pulumi.Output.all(resolve_model(settings), vpc, *subnets)
            return found.apply(
                lambda known: [known[1].cidr_block, [*_validate_network(args.own_tags, *known)]]
            )

        findings = None
        if not args.lost:
            answer = args.ask("network", look_up)
            self.cidr, findings = answer[0], answer[1]
        self.subnets = [
            require_valid_network(args.refuse, findings, item) for item in settings.private_subnets
        ]
        self.register_outputs({})


def _validate_network(
    own_tags: Mapping[str, str],
    settings: AwsExistingNetwork,
    vpc: ec2.GetVpcResult,
    *found: ec2.GetSubnetResult,
) -> Iterator[Finding]:
    if not vpc.id:
        return
    if has_tags(vpc.tags, own_tags):
        yield "vpc", OWN_NETWORK
    if not (vpc.enable_dns_hostnames and vpc.enable_dns_support):
        yield "vpc", "nodes can't join EKS without DNS hostnames and DNS resolution; enable both"
    private, public = settings.private_subnets, settings.public_subnets or []
    subnets = dict(zip([*private, *public], found, strict=True))
    for item, subnet in subnets.items():
        if subnet.vpc_id != settings.vpc:
            key = "private_subnets" if item in private else "public_subnets"
            yield key, f"{item} is in {subnet.vpc_id}; write a subnet of {settings.vpc}"
    for item in private:
        subnet = subnets[item]
        yield from validate_subnet_ranges(settings.cidr, item, [subnet.cidr_block])
        if subnet.map_public_ip_on_launch:
            yield "private_subnets", f"{item} gives nodes public addresses; write a private subnet"
        if (zone := subnet.availability_zone_id) in WITHOUT_CONTROL_PLANES:
            yield "private_subnets", f"EKS does not support {zone} of {item}; write another subnet"
    zones = sorted({subnets[item].availability_zone_id for item in private})
    if len(zones) < len(private):
        yield (
            "private_subnets",
            f"they are in {', '.join(zones)} only; write subnets of three zones",
        )
    elif public and sorted(subnets[item].availability_zone_id for item in public) != zones:
        yield (
            "public_subnets",
            f"a load balancer reaches nodes in its own zones only; write subnets of {', '.join(zones)}",
        )
