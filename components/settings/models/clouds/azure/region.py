"""Settings of a region on Azure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Annotated, ClassVar, Literal, Self

from pydantic import AfterValidator, Field, ValidationInfo, WithJsonSchema, model_validator

from warren.components.settings.models.broker.placement import Toleration
from warren.components.settings.models.clouds import registry
from warren.components.settings.models.clouds.azure.existing_network import AzureExistingNetwork
from warren.components.settings.models.clouds.azure.facts import AKS, ZONAL_LOCATIONS, require_zones
from warren.components.settings.models.clouds.azure.rules import (
    TAGS,
    validate_aks_service_cidr,
    validate_log_retention,
    validate_reserved_ranges,
    validate_system_vm_size,
    validate_vm_size,
)
from warren.components.settings.models.clouds.base import (
    ROOM_FOR_PODS,
    ZONES,
    CloudRegion,
    ClusterSettings,
    Maintenance,
    Reclaim,
    Spot,
    validate_disk_performance_keys,
)
from warren.components.settings.models.clouds.existing_network import (
    EXISTING,
    find_new_network_keys,
)
from warren.components.settings.models.clouds.load_balancer import (
    is_internal_load_balancer,
    is_public_load_balancer,
)
from warren.components.settings.models.clouds.values import (
    UUID_DUMMY,
    NetworkCidr,
    PrivateCidr,
    Uuid,
    accept_output,
    is_known,
    is_private,
)
from warren.components.settings.models.clouds.versions import validate_kubernetes_version
from warren.components.settings.models.region import AMQPS_PORT, PRIMARY_PORT, AddressType
from warren.components.settings.validation.model import (
    PARTIAL,
    Finding,
    Loc,
    Model,
    find_duplicates,
)
from warren.components.settings.validation.suggestions import suggest_dns
from warren.components.settings.values import Series, TextInput
from warren.components.shared.argument_names import name_key
from warren.components.shared.pending import AcceptsListOutput

AzureLocation = Annotated[
    str,
    AfterValidator(lambda value: registry.validate_location(value, "azure")),
    AfterValidator(require_zones),
    WithJsonSchema({"type": "string", "enum": list(ZONAL_LOCATIONS)}),
]
AzureMachine = Annotated[
    str, AfterValidator(lambda value: registry.validate_machine_type(value, "azure"))
]

Ports = list[Annotated[int, Field(ge=1, le=65535)]]

SPOT_KEY = "kubernetes.azure.com/scalesetpriority"
"""Key of the label and the taint that AKS puts on spot nodes, with the value `spot`."""


NEW_NETWORK_KEYS = ("cidr", "public_ports", "network_watcher", "network_watcher_group")
"""The keys of `network` that have no effect in an existing network."""


class AksNetwork(Model):
    """Address ranges of an AKS cluster, and the ports and flow logs of a new virtual network."""

    cidr: NetworkCidr = Field(
        default="10.0.0.0/16",
        description=f"Address range of the virtual network, {ROOM_FOR_PODS}; it may not overlap another "
        "region's.",
    )
    services: PrivateCidr = Field(
        default="172.20.0.0/16",
        description="Address range of Kubernetes Services, used inside the cluster only.",
    )
    pods: PrivateCidr = Field(
        default="172.21.0.0/16",
        description="Address range of the pods' overlay network, used inside the cluster only.",
    )
    public_ports: Ports = Field(
        default_factory=list[int],
        description="TCP ports that the network security group opens to the internet, for load balancers.",
    )
    network_watcher_group: Annotated[str, Field(min_length=1), accept_output("output-{}")] = Field(
        default="NetworkWatcherRG",
        description="Resource group of the subscription's Network Watcher, for the flow logs.",
    )
    network_watcher: TextInput | None = Field(
        default=None,
        description="Name of the Network Watcher; by default NetworkWatcher_<location>, which Azure "
        "creates itself.",
    )


class AzureNetwork(AksNetwork):
    """Address ranges of an Azure region."""

    public_ports: Ports = Field(
        default=[AMQPS_PORT, PRIMARY_PORT],
        description="TCP ports that the network security group opens to the internet: AMQPS, the page "
        "/primary, and 443 if you have a management Ingress.",
    )
    existing: AzureExistingNetwork | None = Field(
        default=None,
        description="An existing virtual network to use instead of a new one. "
        "A running region can't change its network.",
    )

    def find_errors(self) -> Iterator[Finding]:
        if self.existing:
            yield from find_new_network_keys(self, *NEW_NETWORK_KEYS)


class AzureNodes(Model):
    """Nodes of an Azure region: a node pool in each zone, and a system node pool for AKS' own pods."""

    machine_type: AzureMachine = Field(
        default="Standard_D4s_v5", description="VM size: 4 vCPU, 16 GiB."
    )
    per_zone: Annotated[int, Field(ge=1, le=20)] = Field(
        default=1, description="Nodes in each of the three zones."
    )
    disk_gb: Annotated[int, Field(ge=30, le=1000)] = Field(
        default=64, description="OS disk in GiB."
    )
    system_machine_type: AzureMachine = Field(
        default="Standard_D4s_v5",
        description="VM size of the system node pool, with 4 or more vCPUs, as AKS requires. AKS can't "
        "change it: without this key an existing cluster keeps its size.",
    )
    spot: Spot = False


class AzureDisks(Model):
    """Type and performance of managed disks."""

    sku: Literal["Premium_LRS", "Premium_ZRS", "PremiumV2_LRS"] = Field(
        default="Premium_LRS",
        description="Disk type. ZRS survives the loss of a zone; with V2 you set the IOPS.",
    )
    iops: Annotated[int, Field(ge=3000, le=80000)] | None = Field(
        default=None, description="IOPS; PremiumV2_LRS only."
    )
    throughput: Annotated[int, Field(ge=125, le=1200)] | None = Field(
        default=None, description="Throughput in MB/s; PremiumV2_LRS only."
    )
    reclaim: Reclaim = Field(default="Retain", description="Reclaim policy of the disks.")

    def find_errors(self) -> Iterator[Finding]:
        if self.sku != "PremiumV2_LRS":
            yield from validate_disk_performance_keys(self, self.sku, "sku: PremiumV2_LRS")


class AzureStorage(AzureDisks):
    """Managed disks of the brokers."""

    resource_group: Literal["region", "nodes"] = Field(
        default="region",
        description="Resource group of new disks: the region's, or the one of AKS' nodes, which is deleted "
        "with the cluster. Without this key an existing storage class keeps its group.",
    )


class AksSettings(ClusterSettings):
    """An AKS cluster with its network and nodes."""

    subscription: Uuid = Field(description="Subscription ID.")
    tenant: Uuid = Field(description="ID of the subscription's Entra tenant.")
    location: AzureLocation = Field(
        description="Azure location with availability zones, such as swedencentral."
    )
    kubernetes: Series = Field(
        default="1.36",
        description="Kubernetes minor version. The default is for new clusters: left out, a cluster keeps "
        "the version that it has.",
    )
    upgrade_channel: Literal["patch", "stable", "node-image", "none"] = Field(
        default="patch",
        description="Auto-upgrade channel of AKS, which upgrades in the maintenance window. With stable it "
        "also chooses the minor version, and `kubernetes` applies to new clusters only.",
    )
    maintenance: Maintenance = Field(default_factory=Maintenance, description="Upgrade window.")
    admin_groups: Annotated[
        list[Uuid], Field(min_length=1), AcceptsListOutput(UUID_DUMMY.format)
    ] = Field(
        description="Object IDs of the Entra groups that administer the cluster. The deploying identity "
        "has to be in one of them.",
    )
    readers: list[Uuid] = Field(
        default_factory=list,
        description="Object IDs of the Entra groups that search for drift. "
        "They may read the objects and Secrets of all namespaces, and forward the brokers' ports.",
    )
    previewers: list[Uuid] = Field(
        default_factory=list,
        description="Object IDs of the Entra groups that preview pull requests. "
        "They may read no Secret in the cluster, and forward no port.",
    )
    login: Literal["azurecli", "workloadidentity", "msi", "devicecode", "azd"] = Field(
        default="azurecli",
        description="Login method of kubelogin; AAD_LOGIN_METHOD overrides it. With devicecode, log in "
        "with kubelogin first, since an `up` does not show the code. By default the method of a provider "
        "that your program passes, if its settings name one.",
    )
    network: AksNetwork = Field(default_factory=AksNetwork, description="Address ranges and ports.")
    nodes: AzureNodes = Field(default_factory=AzureNodes, description="Nodes.")

    def has_pinned_kubernetes_version(self) -> bool:
        return self.upgrade_channel != "stable" and super().has_pinned_kubernetes_version()

    def find_errors(self) -> Iterator[Finding]:
        yield from super().find_errors()
        yield from TAGS.validate_tags(self.tags)
        yield from validate_kubernetes_version(AKS, self.kubernetes)
        yield from find_duplicates("admin_groups", self.admin_groups)
        yield from find_duplicates("readers", self.readers)
        yield from find_duplicates("previewers", self.previewers)
        for group in self.previewers:
            if is_known(group) and group in self.readers:
                yield "previewers", f"{group} is in readers too, who may read Secrets; remove one"
        yield from validate_aks_service_cidr(self.network.services)
        yield from validate_system_vm_size(self.nodes.system_machine_type)
        yield from validate_log_retention(self.log_retention_days)


class AzureRegion(AksSettings, CloudRegion):
    """A region on Azure: a resource group, a virtual network and an AKS cluster."""

    reserved: ClassVar[int] = 1

    cloud: Literal["azure"]  # pyright: ignore[reportIncompatibleVariableOverride] - frozen
    network: AzureNetwork = Field(  # pyright: ignore[reportIncompatibleVariableOverride] - frozen
        default_factory=AzureNetwork, description="Network and address ranges."
    )
    storage: AzureStorage = Field(default_factory=AzureStorage, description="Broker volumes.")

    @model_validator(mode="after")
    def _tolerate_spot(self, info: ValidationInfo) -> Self:
        """Adds the taint of spot nodes to the brokers' tolerations, which all pods of the region have."""
        if info.context == PARTIAL or not self.nodes.spot:
            return self
        placement = self.broker.placement
        spot = Toleration(key=SPOT_KEY, value="spot", effect="NoSchedule")
        if spot not in placement.tolerations:
            placement = placement.model_copy(update={"tolerations": [*placement.tolerations, spot]})
            # The model is frozen, and its constructor would discard a copy.
            object.__setattr__(
                self, "broker", self.broker.model_copy(update={"placement": placement})
            )
        return self

    def find_errors(self) -> Iterator[Finding]:
        yield from super().find_errors()
        existing = self.network.existing
        if existing and self.api.public and all(map(is_private, existing.egress)):
            yield (
                (*EXISTING, "egress"),
                "has no public range, so the Kubernetes API would refuse the nodes; add the public "
                "addresses of your NAT gateways or firewall, or write api.public: false",
            )
        if not existing and self.management is not None and 443 not in self.network.public_ports:
            yield (
                ("network", "public_ports"),
                "the network security group would block the management Ingress on 443; add 443",
            )
        yield from validate_reserved_ranges(
            {**self.exclusive_ranges(), **self.existing_ranges(), **self.cluster_internal_ranges()}
        )
        yield from validate_vm_size(
            ("nodes", "machine_type"), self.nodes.machine_type, sku=self.storage.sku
        )

    def find_name_server_obstacle(self, annotations: Mapping[str, str]) -> str | None:
        """The security group of a new network opens only the brokers' ports to the internet."""
        if not self.has_new_network() or is_internal_load_balancer(annotations):
            return None
        return (
            f"the network's security group blocks port 53 from the internet; {suggest_dns('azure')}, "
            f"an internal load balancer in {name_key('naming.service.annotations')}"
        )

    def find_warnings(self) -> Iterator[Finding]:
        yield from super().find_warnings()
        existing = self.network.existing
        routed = existing is not None and existing.outbound_type == "userDefinedRouting"
        if routed and is_public_load_balancer(self.broker.service) and self.advertise is None:
            yield (
                (*EXISTING, "outbound_type"),
                "replies to clients of the public load balancer leave through your firewall, which "
                "drops them (asymmetric routing); use an internal load balancer, or a DNAT rule "
                "with the firewall's address as advertise.host",
            )

    def validate_firewall_rules(self, ranges: int, ports: Sequence[int]) -> Iterator[Finding]:
        """Reports ports of the load balancer that the network security group would block."""
        del ranges
        if self.network.existing:
            return
        if PRIMARY_PORT in ports and PRIMARY_PORT not in self.network.public_ports:
            yield (
                ("network", "public_ports"),
                "the network security group would block health checks of the page /primary on "
                f"{PRIMARY_PORT}; add {PRIMARY_PORT}",
            )
        for port in ports:
            if port not in (AMQPS_PORT, PRIMARY_PORT, *self.network.public_ports):
                yield (
                    ("network", "public_ports"),
                    f"the network security group would block clients on {port}; add {port}",
                )

    def exclusive_ranges(self) -> Mapping[str | Loc, str]:
        return {} if self.network.existing else {("network", "cidr"): self.network.cidr}

    def existing_ranges(self) -> Mapping[str | Loc, str]:
        existing = self.network.existing
        return {(*EXISTING, "cidr"): existing.cidr} if existing else {}

    def cluster_internal_ranges(self) -> Mapping[str | Loc, str]:
        return {("network", key): getattr(self.network, key) for key in ("services", "pods")}

    def node_type_and_count(self) -> tuple[str, int]:
        return self.nodes.machine_type, self.nodes.per_zone

    def uses_spot_nodes(self) -> bool:
        return self.nodes.spot

    def list_new_network_ranges(self) -> list[str]:
        return [] if self.network.existing else [self.network.cidr]

    def list_given_egress(self) -> list[str]:
        return self.network.existing.egress if self.network.existing else []

    def count_egress_ranges(self) -> int:
        existing = self.network.existing
        return len(existing.egress) if existing else ZONES

    def load_balancer_record_type(self) -> AddressType:
        return "A"

    def cloud_location(self) -> str:
        return self.location

    def owner_and_realm(self) -> tuple[str, str]:
        """Returns the subscription and its tenant."""
        return self.subscription, self.tenant
