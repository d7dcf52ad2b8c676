"""`warren:clouds:GcpNetwork`: a VPC network with one subnet, which spans the region's zones.

Google's subnets and NAT gateways are regional, so both survive the loss of a zone.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

import pulumi
from pulumi_gcp import compute

from warren.components.clouds.clusters.addresses import plan_regional_subnets
from warren.components.shared.inputs import (
    as_input,
    derive_setting,
)

PODS_RANGE = "pods"
SERVICES_RANGE = "services"


@dataclass(frozen=True)
class NetworkAttachment:
    """Where a cluster is in a network.

    Attributes:
        network: ID of the VPC network.
        subnet: ID of the nodes' subnet.
        pods_range: name of its secondary range for pods.
        services_range: name of that for Services; None for a range that GKE manages.
        control_plane: a /28 for the private endpoint; None for an address in the subnet.
    """

    network: pulumi.Input[str]
    subnet: pulumi.Input[str]
    pods_range: str
    services_range: str | None
    control_plane: str | None


@dataclass(frozen=True)
class GcpNetworkArgs:
    """Arguments of the network.

    Attributes:
        cidr: the block that contains all of the region's ranges.
        nat_addresses: the number of fixed addresses for outgoing connections.
    """

    region: pulumi.Input[str]
    cidr: str
    nat_addresses: int
    labels: Mapping[str, pulumi.Input[str]]


class GcpNetwork(pulumi.ComponentResource):
    """The VPC network of a region.

    Attributes:
        subnet: the subnet of nodes, pods and Services.
        pods: the subnet's range for pods; it stands for an Output if the block does.
        attachment: the cluster's place in the network.
        egress: the fixed addresses of outgoing connections, as /32 ranges.
        nat: the NAT gateway for outgoing connections.
        ready: the resources that must exist before nodes can reach the internet.
    """

    network: compute.Network
    subnet: compute.Subnetwork
    pods: str
    attachment: NetworkAttachment
    egress: list[pulumi.Output[str]]
    nat: compute.RouterNat
    ready: list[pulumi.Resource]

    def __init__(
        self, name: str, args: GcpNetworkArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("warren:clouds:GcpNetwork", name, None, opts)
        child = pulumi.ResourceOptions(parent=self)
        nodes, self.pods, services, control_plane = (
            _plan_range(args.cidr, part) for part in ("nodes", "pods", "services", "control_plane")
        )
        self.network = compute.Network(
            name, auto_create_subnetworks=False, routing_mode="REGIONAL", opts=child
        )
        # Google's implied deny rule logs nothing, so this one denies the same traffic and logs it.
        compute.Firewall(
            f"{name}-refused",
            network=self.network.id,
            direction="INGRESS",
            priority=65534,
            source_ranges=["0.0.0.0/0"],
            denies=[compute.FirewallDenyArgs(protocol="all")],
            log_config=compute.FirewallLogConfigArgs(metadata="INCLUDE_ALL_METADATA"),
            opts=child,
        )
        self.subnet = compute.Subnetwork(
            name,
            network=self.network.id,
            region=args.region,
            ip_cidr_range=as_input(nodes),
            secondary_ip_ranges=[
                compute.SubnetworkSecondaryIpRangeArgs(
                    range_name=PODS_RANGE, ip_cidr_range=as_input(self.pods)
                ),
                compute.SubnetworkSecondaryIpRangeArgs(
                    range_name=SERVICES_RANGE, ip_cidr_range=as_input(services)
                ),
            ],
            private_ip_google_access=True,
            log_config=compute.SubnetworkLogConfigArgs(
                aggregation_interval="INTERVAL_1_MIN",
                flow_sampling=0.5,
                metadata="INCLUDE_ALL_METADATA",
            ),
            opts=child,
        )
        self.attachment = NetworkAttachment(
            self.network.id, self.subnet.id, PODS_RANGE, SERVICES_RANGE, control_plane
        )
        addresses = [
            compute.Address(
                f"{name}-{number + 1}",
                region=args.region,
                address_type="EXTERNAL",
                network_tier="PREMIUM",
                labels=dict(args.labels),
                opts=child,
            )
            for number in range(args.nat_addresses)
        ]
        self.egress = [pulumi.Output.concat(address.address, "/32") for address in addresses]
        router = compute.Router(name, network=self.network.id, region=args.region, opts=child)
        self.nat = compute.RouterNat(
            name,
            router=router.name,
            region=args.region,
            nat_ip_allocate_option="MANUAL_ONLY",
            nat_ips=[address.self_link for address in addresses],
            source_subnetwork_ip_ranges_to_nat="ALL_SUBNETWORKS_ALL_IP_RANGES",
            log_config=compute.RouterNatLogConfigArgs(enable=True, filter="ERRORS_ONLY"),
            opts=child,
        )
        self.ready = [self.nat]
        self.register_outputs({"network": self.network.id, "egress": self.egress})


def _plan_range(block: str, part: str) -> str:
    return derive_setting(lambda known: getattr(plan_regional_subnets(known), part), block)
