"""Arguments of `gcp.Cluster` and `gcp.StorageClass`."""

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
from warren.components.settings.models.clouds.existing_network import find_new_network_keys
from warren.components.settings.models.clouds.gcp.existing_network import (
    ControlPlane,
    GcpProject,
    Name,
    ServicesRange,
    validate_ranges,
)
from warren.components.settings.models.clouds.gcp.region import (
    GcpProjectNumber,
    GcpRegionName,
    GcpStorage,
    GkeSettings,
)
from warren.components.settings.models.clouds.gcp.rules import TAGS
from warren.components.settings.models.clouds.tags import Tags
from warren.components.settings.models.clouds.values import (
    accept_output,
    is_known,
)
from warren.components.settings.validation.model import Finding, prefix_findings
from warren.components.settings.values import StringFormat

_PROJECT = r"^(https://www\.googleapis\.com/compute/v1/)?projects/[^/]+"
NetworkId = Annotated[
    str,
    StringFormat(
        rf"{_PROJECT}/global/networks/[^/]+$", "a VPC network's ID; write its id, not its name"
    ),
    accept_output("projects/dummy/global/networks/output-{}"),
]
SubnetId = Annotated[
    str,
    StringFormat(
        rf"{_PROJECT}/regions/[^/]+/subnetworks/[^/]+$", "a subnet's ID; write its id, not its name"
    ),
    accept_output("projects/dummy/regions/dummy/subnetworks/output-{}"),
]
CryptoKeyId = Annotated[
    str,
    StringFormat(
        r"^projects/[^/]+/locations/[^/]+/keyRings/[^/]+/cryptoKeys/[^/]+$",
        "a Cloud KMS key's ID; write its id, not its name",
        1024,
    ),
    accept_output("projects/dummy/locations/dummy/keyRings/dummy/cryptoKeys/output-{}"),
]


class NetworkPath(NamedTuple):
    """The names in the ID of a subnet or a VPC network, whose region is `global`."""

    project: str
    region: str
    name: str


def parse_network_id(network_id: str) -> NetworkPath:
    project, *_, region, _, name = network_id.partition("projects/")[2].split("/")
    return NetworkPath(project, region, name)


class GcpClusterArguments(GkeSettings):
    """A GKE cluster, in a new VPC network or in yours."""

    api: OptionalApi = None
    project: GcpProject | None = Field(
        default=None, description="Project ID; the provider's by default."
    )
    project_number: GcpProjectNumber | None = Field(
        default=None, description="Number of the project; looked up by default."
    )
    region: Annotated[GcpRegionName, accept_output("us-output{}")] | None = Field(
        default=None,
        description="Google Cloud region, such as asia-northeast1; by default that of the provider that "
        "you pass.",
    )
    vpc_id: NetworkId | None = Field(
        default=None, description="ID of your VPC network or Shared VPC; a new network by default."
    )
    subnet_id: SubnetId | None = Field(
        default=None, description="ID of the nodes' subnet in your network, which spans all zones."
    )
    pods_range: Name | None = Field(
        default=None,
        description="Name of that subnet's secondary range for pods. Each node takes a /25 of it.",
    )
    services_range: ServicesRange = None
    control_plane: ControlPlane = None
    egress: OptionalEgress = None

    def find_errors(self) -> Iterator[Finding]:
        yield from super().find_errors()
        yield from validate_network_arguments(
            self, ["vpc_id", "subnet_id", "pods_range"], ["services_range", "control_plane"]
        )
        yield from validate_ranges(self.pods_range, self.services_range, self.control_plane)
        if self.vpc_id:
            yield from prefix_findings(
                ("network",),
                find_new_network_keys(self.network, "cidr", "nat_addresses", existing="vpc_id"),
            )
        if self.subnet_id and is_known(self.subnet_id) and is_known(self.region):
            region = parse_network_id(self.subnet_id).region
            if region != self.region:
                yield "subnet_id", f"it is in {region}; write a subnet in {self.region}"


class GcpStorageClassArguments(GcpStorage):
    """A class of persistent disks."""

    key: CryptoKeyId | None = Field(
        default=None,
        description="ID of the Cloud KMS key that encrypts the disks, which Compute Engine's service agent "
        "must be allowed to use; a key of Google's otherwise.",
    )
    tags: Tags = Field(default_factory=dict, description="Labels of new disks.")

    def find_errors(self) -> Iterator[Finding]:
        yield from super().find_errors()
        yield from TAGS.validate_tags(self.tags)
