"""Arguments of `azure.Cluster` and `azure.StorageClass`."""

# The models are frozen, and the class fills in what is left out from its provider.
# pyright: reportIncompatibleVariableOverride=false

from __future__ import annotations

from collections.abc import Iterator
from typing import Annotated, NamedTuple

from pydantic import Field

from warren.components.settings.models.clouds.arguments import (
    OptionalApi,
    OptionalEgress,
    validate_network_arguments,
)
from warren.components.settings.models.clouds.azure.existing_network import (
    GroupName,
    Outbound,
    validate_subnets,
)
from warren.components.settings.models.clouds.azure.region import (
    NEW_NETWORK_KEYS,
    AksSettings,
    AzureDisks,
    AzureLocation,
)
from warren.components.settings.models.clouds.azure.rules import (
    TAGS,
    validate_reserved_ranges,
    validate_vm_size,
)
from warren.components.settings.models.clouds.base import ZONES
from warren.components.settings.models.clouds.existing_network import find_new_network_keys
from warren.components.settings.models.clouds.tags import Tags
from warren.components.settings.models.clouds.values import (
    Uuid,
    accept_output,
    is_known,
    is_private,
)
from warren.components.settings.validation.model import Finding, prefix_findings
from warren.components.settings.values import StringFormat
from warren.components.shared.pending import AcceptsListOutput

_GROUP = r"^/subscriptions/[^/]+/resource[Gg]roups/[^/]+/providers"
_GROUP_DUMMY = "/subscriptions/dummy/resourceGroups/dummy/providers"
_SUBNET_DUMMY = f"{_GROUP_DUMMY}/Microsoft.Network/virtualNetworks/dummy/subnets/output-{{}}"
SubnetId = Annotated[
    str,
    StringFormat(
        rf"{_GROUP}/Microsoft\.Network/virtualNetworks/[^/]+/subnets/[^/]+$",
        "a subnet's ID; write the subnet's id, not its name",
        1024,
    ),
    accept_output(_SUBNET_DUMMY),
]
DiskEncryptionSetId = Annotated[
    str,
    StringFormat(
        rf"{_GROUP}/Microsoft\.Compute/diskEncryptionSets/[^/]+$",
        "a disk encryption set's ID; write its id, not that of its key",
        1024,
    ),
    accept_output(f"{_GROUP_DUMMY}/Microsoft.Compute/diskEncryptionSets/output-{{}}"),
]


class SubnetPath(NamedTuple):
    """The names in a subnet's ID."""

    subscription: str
    resource_group: str
    virtual_network: str
    subnet: str


def parse_subnet_id(subnet_id: str) -> SubnetPath:
    parts = subnet_id.split("/")
    return SubnetPath(parts[2], parts[4], parts[8], parts[10])


class AzureClusterArguments(AksSettings):
    """An AKS cluster, in a new virtual network or in yours."""

    api: OptionalApi = None
    subscription: Uuid | None = Field(
        default=None,
        description="Subscription ID; the provider's by default. A provider of another one is refused.",
    )
    tenant: Uuid | None = Field(
        default=None,
        description="ID of the subscription's Entra tenant; the provider's by default.",
    )
    location: Annotated[AzureLocation, accept_output("output{}")] | None = Field(
        default=None,
        description="Azure location with availability zones, such as swedencentral; by default that of the "
        "provider that you pass.",
    )
    subnet_ids: Annotated[list[SubnetId], AcceptsListOutput(_SUBNET_DUMMY.format, ZONES)] | None = (
        Field(
            default=None,
            description="IDs of the nodes' subnets in your virtual network: one for all zones, or three for "
            "zones 1, 2 and 3. A new virtual network by default.",
        )
    )
    outbound_type: Outbound | None = Field(
        default=None,
        description="How your subnets reach the internet: by a NAT gateway, which is the default, or by a "
        "route table with a default route to your firewall.",
    )
    egress: OptionalEgress = None

    def find_errors(self) -> Iterator[Finding]:
        yield from super().find_errors()
        yield from validate_network_arguments(self, ["subnet_ids"], ["outbound_type"])
        yield from validate_vm_size(("nodes", "machine_type"), self.nodes.machine_type)
        yield from validate_reserved_ranges(
            {("network", key): getattr(self.network, key) for key in ("cidr", "services", "pods")}
        )
        if self.subnet_ids is not None:
            yield from self._validate_own_network(self.subnet_ids)

    def _validate_own_network(self, subnet_ids: list[str]) -> Iterator[Finding]:
        yield from validate_subnets("subnet_ids", subnet_ids)
        yield from prefix_findings(
            ("network",),
            find_new_network_keys(self.network, *NEW_NETWORK_KEYS, existing="subnet_ids"),
        )
        if self.api and self.api.public and all(map(is_private, self.egress or ())):
            yield (
                "egress",
                "has no public range, so a public Kubernetes API would refuse the nodes; write the public "
                "addresses of your NAT gateways or firewall, or leave api out",
            )
        paths = [parse_subnet_id(item.lower()) for item in subnet_ids if is_known(item)]
        if len({path[:-1] for path in paths}) > 1:
            yield "subnet_ids", "they are in several virtual networks; write subnets of one"
        elif paths and is_known(self.subscription) and paths[0].subscription != self.subscription:
            yield (
                "subnet_ids",
                f"they are in subscription {paths[0].subscription}; write subnets of {self.subscription}",
            )


class AzureStorageClassArguments(AzureDisks):
    """A class of managed disks."""

    key: DiskEncryptionSetId | None = Field(
        default=None,
        description="ID of the disk encryption set that encrypts the disks, which the cluster's identity "
        "must be allowed to read; a key of Azure's otherwise.",
    )
    resource_group: GroupName | None = Field(
        default=None,
        description="Name of the resource group of new disks. By default that of AKS' nodes, which is "
        "deleted with the cluster, and with all disks in it.",
    )
    tags: Tags = Field(default_factory=dict, description="Tags of new disks.")

    def find_errors(self) -> Iterator[Finding]:
        yield from super().find_errors()
        yield from TAGS.validate_tags(self.tags)
