"""`warren:clouds:AzureExistingVnet`: checks an existing virtual network, and lets the cluster use it.

It creates role assignments only. The subnets keep their network security groups, routes and NAT gateways.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass

import pulumi
from pulumi_azure_native import network

from warren.components.clouds.azure.identity import AzureIdentity
from warren.components.clouds.azure.names import NETWORK_CONTRIBUTOR
from warren.components.clouds.azure.network import ZONES
from warren.components.clouds.clusters.cluster_base import label_items
from warren.components.clouds.clusters.lookups import Ask, ask_cloud
from warren.components.clouds.clusters.network_checks import (
    OWN_NETWORK,
    RefuseNetwork,
    has_tags,
    require_valid_network,
    validate_subnet_ranges,
)
from warren.components.settings.models.clouds.azure.existing_network import AzureExistingNetwork
from warren.components.settings.validation.model import Finding
from warren.components.shared.inputs import (
    as_input,
    format_input,
    resolve_model,
)


@dataclass(frozen=True)
class AzureExistingVnetArgs:
    """Arguments of the lookup.

    Attributes:
        private_api: whether the cluster's API has no public address.
        own_tags: warren's tags of the region, which mark a network that it created.
        lost: whether the region is unavailable. A lookup would fail the whole `up`, so there is none.
    """

    settings: AzureExistingNetwork
    subscription: pulumi.Input[str]
    location: pulumi.Input[str]
    identity: AzureIdentity
    private_api: bool
    own_tags: Mapping[str, str]
    refuse: RefuseNetwork
    lost: bool = False
    ask: Ask = ask_cloud


class AzureExistingVnet(pulumi.ComponentResource):
    """The virtual network of a region; its name is the region's.

    Attributes:
        subnets: ID of the nodes' subnet for each zone. They fail if the network can't be used.
        ready: role assignments that the control plane needs before it uses the subnets.
    """

    network_id: pulumi.Input[str]
    network_name: pulumi.Input[str]
    subnets: list[pulumi.Output[str]]
    ready: list[pulumi.Resource]

    def __init__(
        self, name: str, args: AzureExistingVnetArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("warren:clouds:AzureExistingVnet", name, None, opts)
        settings, identity = args.settings, args.identity

        def look_up() -> pulumi.Output[list[Finding]]:
            found = network.get_virtual_network_output(
                resource_group_name=as_input(settings.resource_group),
                virtual_network_name=as_input(settings.virtual_network),
                opts=pulumi.InvokeOutputOptions(parent=self),
            )
            return pulumi.Output.all(resolve_model(settings), args.location, found).apply(
                lambda known: [*_validate_network(args.own_tags, *known)]
            )

        findings = None if args.lost else args.ask("network", look_up)
        network_id = format_input(
            "/subscriptions/{}/resourceGroups/{}/providers/Microsoft.Network/virtualNetworks/{}",
            args.subscription,
            settings.resource_group,
            settings.virtual_network,
        )
        self.network_id, self.network_name = network_id, as_input(settings.virtual_network)
        scopes = {
            f"subnet-{label}": require_valid_network(
                args.refuse, findings, format_input("{}/subnets/{}", network_id, item)
            )
            for label, item in label_items(settings.subnets).items()
        }
        self.subnets = [*scopes.values()] * (len(ZONES) // len(scopes))
        if args.private_api:
            # AKS links its private DNS zone to the network, which takes virtualNetworks/join/action.
            scopes = {"network": require_valid_network(args.refuse, findings, network_id)}
        self.ready = [
            identity.assign_role(
                f"{name}-{key}", identity.cluster, NETWORK_CONTRIBUTOR, scope, self
            )
            for key, scope in scopes.items()
        ]
        self.register_outputs({})


def _validate_network(
    own_tags: Mapping[str, str],
    settings: AzureExistingNetwork,
    location: str,
    virtual_network: network.GetVirtualNetworkResult,
) -> Iterator[Finding]:
    if not virtual_network.location:
        return
    if has_tags(virtual_network.tags, own_tags):
        yield "virtual_network", OWN_NETWORK
    if virtual_network.location.replace(" ", "").lower() != location:
        yield (
            "virtual_network",
            f"it is in {virtual_network.location}; write one in {location}",
        )
    subnets = {(item.name or "").lower(): item for item in virtual_network.subnets or ()}
    for name in settings.subnets:
        subnet = subnets.get(name.lower())
        if subnet is None:
            yield "subnets", f"there is no subnet {name}; write one of: {', '.join(subnets)}"
            continue
        yield from validate_subnet_ranges(
            settings.cidr, name, subnet.address_prefixes or [subnet.address_prefix]
        )
        if subnet.delegations:
            yield "subnets", f"{name} is delegated to a service, which AKS refuses; write another"
        routed = settings.outbound_type == "userDefinedRouting"
        if not (subnet.route_table if routed else subnet.nat_gateway):
            needed = "route table" if routed else "NAT gateway"
            yield "outbound_type", f"{name} has no {needed}; attach one, or write the other type"
