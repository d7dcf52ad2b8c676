"""An AKS cluster in a virtual network of yours, created by your provider."""

import pulumi
from pulumi_azure_native import Provider, network, resources

from warren.components import azure

provider = Provider(
    "platform", subscription_id="00000000-0000-4000-8000-000000000001", location="swedencentral"
)
mine = pulumi.ResourceOptions(providers=[provider])
tags = {"project": "platform", "stack": pulumi.get_stack(), "region": "west"}

group = resources.ResourceGroup("platform", tags=tags, opts=mine).name
address = network.PublicIPAddress(
    "platform",
    resource_group_name=group,
    sku={"name": "Standard"},
    public_ip_allocation_method="Static",
    tags=tags,
    opts=mine,
)
nat = network.NatGateway(
    "platform",
    resource_group_name=group,
    sku={"name": "Standard"},
    public_ip_addresses=[{"id": address.id}],
    tags=tags,
    opts=mine,
)
spoke = network.VirtualNetwork(
    "platform",
    resource_group_name=group,
    address_space={"address_prefixes": ["10.50.0.0/16"]},
    tags=tags,
    opts=pulumi.ResourceOptions(providers=[provider], ignore_changes=["subnets"]),
)
subnet = network.Subnet(
    "nodes",
    resource_group_name=group,
    virtual_network_name=spoke.name,
    address_prefix="10.50.0.0/24",
    nat_gateway={"id": nat.id},
    opts=mine,
)

# The provider gives subscription, tenant and location. Its identity has to be in one of the groups.
cluster = azure.Cluster(
    "west",
    subnet_ids=[subnet.id],
    egress=[pulumi.Output.format("{0}/32", address.ip_address)],
    admin_groups=["00000000-0000-4000-8000-000000000003"],
    api={"authorized": ["203.0.113.0/26"]},
    opts=mine,
)

pulumi.export("kubeconfig", cluster.kubeconfig)
