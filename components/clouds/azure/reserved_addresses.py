"""`warren:clouds:AzureEntry`: the reserved public address of a region's AMQPS load balancer.

It has a resource group of its own: AKS must be Network Contributor on the address's group (AKS, "Use a
static public IP address"), and should not have that role on the region's network.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

import pulumi
from pulumi_azure_native import network, resources

from warren.components.clouds.azure.identity import AzureIdentity
from warren.components.clouds.azure.names import NETWORK_CONTRIBUTOR
from warren.components.clouds.azure.network import ZONES


@dataclass(frozen=True)
class AzureReservedAddressesArgs:
    """Arguments of the address.

    Attributes:
        identity: the region's identities, of which the control plane's uses the address.
    """

    location: pulumi.Input[str]
    identity: AzureIdentity
    protect: bool
    tags: Mapping[str, pulumi.Input[str]]


class AzureReservedAddresses(pulumi.ComponentResource):
    """The public IP address of a region's load balancer.

    Attributes:
        group: name of its resource group.
        address: the name of the address resource.
        ready: the role assignment that lets the cluster use the address.
    """

    group: pulumi.Output[str]
    address: pulumi.Output[str]
    ip: pulumi.Output[str]
    ready: pulumi.Resource
    resource: pulumi.Resource

    def __init__(
        self,
        name: str,
        args: AzureReservedAddressesArgs,
        opts: pulumi.ResourceOptions | None = None,
    ) -> None:
        super().__init__("warren:clouds:AzureEntry", name, None, opts)
        protected = pulumi.ResourceOptions(parent=self, protect=args.protect or None)
        group = resources.ResourceGroup(
            f"{name}-entry", location=args.location, tags=dict(args.tags), opts=protected
        )
        address = network.PublicIPAddress(
            f"{name}-entry",
            resource_group_name=group.name,
            sku=network.PublicIPAddressSkuArgs(
                name=network.PublicIPAddressSkuName.STANDARD,
                tier=network.PublicIPAddressSkuTier.REGIONAL,
            ),
            public_ip_allocation_method=network.IPAllocationMethod.STATIC,
            public_ip_address_version=network.IPVersion.I_PV4,
            zones=list(ZONES),
            tags=dict(args.tags),
            opts=protected,
        )
        self.group, self.address, self.resource = group.name, address.name, address
        # Azure returns no address only while it is dynamic and unused.
        self.ip = address.ip_address.apply(lambda ip: ip or "")
        self.ready = args.identity.assign_role(
            f"{name}-entry", args.identity.cluster, NETWORK_CONTRIBUTOR, group.id, self
        )
        self.register_outputs({"address": address.ip_address})
