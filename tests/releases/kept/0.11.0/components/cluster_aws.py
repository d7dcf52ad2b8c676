"""An EKS cluster in a VPC of yours, created by a provider that assumes a role."""

import pulumi
from pulumi_aws import Provider, ec2

from warren.components import aws

assumed = Provider(
    "platform",
    region="us-east-2",
    assume_roles=[{"role_arn": "arn:aws:iam::123456789012:role/deploy"}],
)
mine = pulumi.ResourceOptions(providers=[assumed])
tags = {"project": "platform", "stack": pulumi.get_stack(), "region": "east"}

vpc = ec2.Vpc(
    "platform", cidr_block="10.40.0.0/16", enable_dns_hostnames=True, tags=tags, opts=mine
)
gateway = ec2.InternetGateway("platform", vpc_id=vpc.id, opts=mine)
nat = ec2.NatGateway(
    "platform", vpc_id=gateway.vpc_id, availability_mode="regional", tags=tags, opts=mine
)
route = ec2.Route(
    "platform",
    route_table_id=vpc.main_route_table_id,
    destination_cidr_block="0.0.0.0/0",
    nat_gateway_id=nat.id,
    opts=mine,
)
subnets = [
    ec2.Subnet(
        f"private-{zone}",
        vpc_id=vpc.id,
        cidr_block=f"10.40.{zone * 32}.0/19",
        availability_zone_id=f"use2-az{zone}",
        tags=tags,
        opts=mine,
    )
    for zone in (1, 2, 3)
]

# The provider gives the region and the account. Its role administers the cluster, also in the kubeconfig.
cluster = aws.Cluster(
    "east",
    vpc_id=vpc.id,
    subnet_ids=[subnet.id for subnet in subnets],
    api={"authorized": ["203.0.113.0/26"]},
    opts=pulumi.ResourceOptions(providers=[assumed], depends_on=[route]),
)

pulumi.export("kubeconfig", cluster.kubeconfig)
