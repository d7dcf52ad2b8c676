"""Two protected estates in one program, in your VPCs and your zones, by your provider."""

import pulumi
from pulumi_aws import Provider, route53

from warren.components import Estate
from warren.components.types import AwsRegionArgs

ACCOUNT = "123456789012"
ROLE = f"arn:aws:iam::{ACCOUNT}:role/deploy"

assumed = Provider("platform", region="us-east-2", assume_roles=[{"role_arn": ROLE}])
network = pulumi.StackReference("acme/network/prod")
tags = {"project": "platform", "stack": pulumi.get_stack(), "region": "global"}


def describe_region(location: str) -> AwsRegionArgs:
    """Returns a region in the VPC that the network's stack has there."""
    vpc = network.require_output(location)
    return {
        "cloud": "aws",
        "account": ACCOUNT,
        "region": location,
        "admins": [ROLE],
        "api": {"authorized": ["203.0.113.0/26"]},
        "network": {
            "existing": {
                "vpc": vpc["id"],
                "cidr": vpc["cidr"],
                "private_subnets": vpc["private_subnets"],
                "public_subnets": vpc["public_subnets"],
                "egress": vpc["egress"],
            }
        },
    }


for name in ("orders", "payments"):
    domain = f"{name}.mq.example.com"
    zone = route53.Zone(name, name=domain, tags=tags, opts=pulumi.ResourceOptions(provider=assumed))
    estate = Estate(
        name,
        domain=domain,
        regions={"east": describe_region("us-east-2"), "west": describe_region("us-west-2")},
        broker={"service": {"allowed_sources": network.require_output("offices")}},
        naming={"cloud": "aws", "account": ACCOUNT, "zone_id": zone.zone_id},
        dr={
            "primary": "east",
            "standby": ["west"],
        },
        topology={"vhosts": {name: {"queues": {"work": {}}}}},
        opts=pulumi.ResourceOptions(providers=[assumed], protect=True),
    )
    pulumi.export(name, estate.global_name)
