"""`warren:clouds:AzureNetwork`: a virtual network with a subnet for each of three zones' nodes.

Azure's subnets span zones, but NAT gateways do not. So each zone's nodes have their own subnet, gateway
and address, and the loss of a zone does not cut the others off the internet.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

import pulumi
from pulumi_azure_native import network, storage

from warren.components.clouds.azure.identity import AzureIdentity, identity_id_list
from warren.components.clouds.azure.names import (
    NETWORK_CONTRIBUTOR,
    STORAGE_BLOB_DATA_CONTRIBUTOR,
    globally_unique_name,
)
from warren.components.clouds.clusters.addresses import plan_zonal_inputs
from warren.components.shared.inputs import (
    apply_inputs,
    as_input,
)
from warren.components.state.deployed import get_known_state
from warren.components.state.later_lines import GrowingList, compute_at_end

ZONES = ("1", "2", "3")
NAT_IDLE_MINUTES = 10
"""This is far longer than a link's heartbeat, and the broker closes clients' idle connections earlier."""


@dataclass(frozen=True)
class AzureNetworkArgs:
    """Arguments of the network.

    Attributes:
        public_ports: TCP ports let through from the Internet to load balancers.
        broker_ports: further ports, which later lines of the program add.
        ports_rule: the name of the security rule that opens them, and what it calls them.
        owner: the strings from which the globally unique name of the flow logs' storage account is
            derived.
        private_api: whether the cluster's API has no public address.
    """

    resource_group: pulumi.Input[str]
    location: pulumi.Input[str]
    cidr: str
    public_ports: Sequence[int]
    ports_rule: tuple[str, str]
    identity: AzureIdentity
    owner: tuple[pulumi.Input[str], ...]
    watcher_group: pulumi.Input[str]
    watcher: pulumi.Input[str]
    log_retention_days: int
    tags: Mapping[str, pulumi.Input[str]]
    private_api: bool = False
    broker_ports: GrowingList[int] | None = None


class AzureNetwork(pulumi.ComponentResource):
    """The virtual network of a region.

    Attributes:
        subnets: the nodes' subnets, one for each zone.
        egress: the fixed addresses of outgoing connections, as /32 ranges.
        ready: the role assignments that the control plane needs before it uses the subnets.
    """

    network_id: pulumi.Input[str]
    network_name: pulumi.Input[str]
    subnets: list[network.Subnet]
    egress: list[pulumi.Output[str]]
    ready: list[pulumi.Resource]

    def __init__(
        self, name: str, args: AzureNetworkArgs, opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__("warren:clouds:AzureNetwork", name, None, opts)
        self._args = args
        self._child = pulumi.ResourceOptions(parent=self)
        virtual_network = network.VirtualNetwork(
            name,
            resource_group_name=args.resource_group,
            address_space=network.AddressSpaceArgs(address_prefixes=[as_input(args.cidr)]),
            tags=dict(args.tags),
            # Subnets are separate resources, so the network's own list of them is ignored.
            opts=pulumi.ResourceOptions(parent=self, ignore_changes=["subnets"]),
        )
        self.network_id, self.network_name = virtual_network.id, virtual_network.name
        security_group = self._create_security_group(name)
        self.subnets, self.egress, self.ready = [], [], []
        for zone, cidr in zip(ZONES, plan_zonal_inputs(args.cidr)[1], strict=True):
            subnet = self._create_zone_subnet(
                f"{name}-{zone}", zone, cidr, virtual_network, security_group
            )
            self.subnets.append(subnet)
            self.ready.append(
                args.identity.assign_role(
                    f"{name}-{zone}-subnet",
                    args.identity.cluster,
                    NETWORK_CONTRIBUTOR,
                    subnet.id,
                    self,
                )
            )
        if args.private_api:
            # AKS links its private DNS zone to the network, which takes virtualNetworks/join/action.
            self.ready.append(
                args.identity.assign_role(
                    f"{name}-network",
                    args.identity.cluster,
                    NETWORK_CONTRIBUTOR,
                    virtual_network.id,
                    self,
                )
            )
        self._create_flow_log(name, virtual_network)
        self.register_outputs({"network": virtual_network.id, "egress": self.egress})

    def _create_zone_subnet(
        self,
        name: str,
        zone: str,
        cidr: pulumi.Input[str],
        virtual_network: network.VirtualNetwork,
        security_group: network.NetworkSecurityGroup,
    ) -> network.Subnet:
        args = self._args
        address = network.PublicIPAddress(
            name,
            resource_group_name=args.resource_group,
            sku=network.PublicIPAddressSkuArgs(
                name=network.PublicIPAddressSkuName.STANDARD,
                tier=network.PublicIPAddressSkuTier.REGIONAL,
            ),
            public_ip_allocation_method=network.IPAllocationMethod.STATIC,
            public_ip_address_version=network.IPVersion.I_PV4,
            zones=[zone],
            tags=dict(args.tags),
            # Azure fills it in once the gateway uses the address.
            opts=pulumi.ResourceOptions(parent=self, ignore_changes=["natGateway"]),
        )
        gateway = network.NatGateway(
            name,
            resource_group_name=args.resource_group,
            sku=network.NatGatewaySkuArgs(name=network.NatGatewaySkuName.STANDARD),
            public_ip_addresses=[network.SubResourceArgs(id=address.id)],
            idle_timeout_in_minutes=NAT_IDLE_MINUTES,
            zones=[zone],
            tags=dict(args.tags),
            opts=self._child,
        )
        self.egress.append(address.ip_address.apply(lambda ip: f"{ip}/32"))
        # One after the other: Azure refuses two changes of a virtual network at once.
        after = self.subnets[-1:]
        return network.Subnet(
            name,
            resource_group_name=args.resource_group,
            virtual_network_name=virtual_network.name,
            address_prefix=cidr,
            default_outbound_access=False,
            nat_gateway=network.SubResourceArgs(id=gateway.id),
            network_security_group=network.NetworkSecurityGroupArgs(id=security_group.id),
            opts=pulumi.ResourceOptions(parent=self, depends_on=after),
        )

    def _create_security_group(self, name: str) -> network.NetworkSecurityGroup:
        """Creates a security group that denies all traffic from the internet, except to the public ports.

        AKS opens each Service's port to its allowed sources in a second group, and traffic has to pass
        both. This one keeps other Services closed, whatever they request.
        """
        args = self._args
        rules = [
            *_open_ports(*args.ports_rule, 100, args.public_ports),
            network.SecurityRuleArgs(
                name="health-probes",
                # Probes come from the public address 168.63.129.16. Without this rule the last one may
                # drop them, and the load balancer would consider every node down.
                description="The load balancer's health probes",
                priority=110,
                direction=network.SecurityRuleDirection.INBOUND,
                access=network.SecurityRuleAccess.ALLOW,
                protocol=network.SecurityRuleProtocol.TCP,
                source_address_prefix="AzureLoadBalancer",
                source_port_range="*",
                destination_address_prefix="*",
                destination_port_range="*",
            ),
            network.SecurityRuleArgs(
                name="nothing-else",
                priority=4000,
                direction=network.SecurityRuleDirection.INBOUND,
                access=network.SecurityRuleAccess.DENY,
                protocol=network.SecurityRuleProtocol.ASTERISK,
                source_address_prefix="Internet",
                source_port_range="*",
                destination_address_prefix="*",
                destination_port_range="*",
            ),
        ]
        return network.NetworkSecurityGroup(
            name,
            resource_group_name=args.resource_group,
            security_rules=_add_broker_ports(name, rules, args.broker_ports)
            if args.broker_ports
            else rules,
            tags=dict(args.tags),
            opts=self._child,
        )

    def _create_flow_log(self, name: str, virtual_network: network.VirtualNetwork) -> None:
        args = self._args
        account = storage.StorageAccount(
            f"{name}-flow",
            resource_group_name=args.resource_group,
            account_name=apply_inputs(globally_unique_name, "warrenflow", *args.owner),
            kind=storage.Kind.STORAGE_V2,
            sku=storage.SkuArgs(name=storage.SkuName.STANDARD_ZRS),
            minimum_tls_version=storage.MinimumTlsVersion.TLS1_2,
            enable_https_traffic_only=True,
            allow_blob_public_access=False,
            allow_cross_tenant_replication=False,
            allow_shared_key_access=False,
            network_rule_set=storage.NetworkRuleSetArgs(
                default_action=storage.DefaultAction.DENY, bypass=storage.Bypass.AZURE_SERVICES
            ),
            tags=dict(args.tags),
            opts=self._child,
        )
        grant = args.identity.assign_role(
            f"{name}-flow",
            args.identity.flow_logs,
            STORAGE_BLOB_DATA_CONTRIBUTOR,
            account.id,
            self,
        )
        network.FlowLog(
            name,
            resource_group_name=args.watcher_group,
            network_watcher_name=args.watcher,
            location=args.location,
            target_resource_id=virtual_network.id,
            storage_id=account.id,
            enabled=True,
            format=network.FlowLogFormatParametersArgs(
                type=network.FlowLogFormatType.JSON, version=2
            ),
            retention_policy=network.RetentionPolicyParametersArgs(
                enabled=True, days=args.log_retention_days
            ),
            identity=network.ManagedServiceIdentityArgs(
                type=network.ResourceIdentityType.USER_ASSIGNED,
                user_assigned_identities=identity_id_list(args.identity.flow_logs),
            ),
            tags=dict(args.tags),
            opts=pulumi.ResourceOptions(parent=self, depends_on=[grant]),
        )


def _open_ports(
    name: str, title: str, priority: int, ports: Sequence[int]
) -> list[network.SecurityRuleArgs]:
    rule = network.SecurityRuleArgs(
        name=name,
        description=f"{title}; allowed sources are decided by the service",
        priority=priority,
        direction=network.SecurityRuleDirection.INBOUND,
        access=network.SecurityRuleAccess.ALLOW,
        protocol=network.SecurityRuleProtocol.TCP,
        source_address_prefix="Internet",
        source_port_range="*",
        destination_address_prefix="*",
        destination_port_ranges=[str(port) for port in ports],
    )
    return [rule] if ports else []


def _add_broker_ports(
    name: str, rules: Sequence[network.SecurityRuleArgs], ports: GrowingList[int]
) -> pulumi.Output[list[network.SecurityRuleArgs]]:
    """Returns the rules with one for the brokers. Each update of the group would delete a separate rule."""
    state = get_known_state()
    group = (
        one for urn, one in state.outputs.items() if urn.endswith(f":NetworkSecurityGroup::{name}")
    )
    is_open = any(
        rule.get("name") == "brokers" for one in group for rule in one.get("securityRules") or ()
    )
    return compute_at_end(
        lambda: [*rules, *_open_ports("brokers", "RabbitMQ", 101, sorted(ports.take_items()))],
        is_patient=is_open,
    )
