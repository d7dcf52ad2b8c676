"""Settings of a region on Google Cloud."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Annotated, ClassVar, Literal

from pydantic import AfterValidator, BeforeValidator, Field, WithJsonSchema

from warren.components.settings.models.clouds import registry
from warren.components.settings.models.clouds.base import (
    ROOM_FOR_PODS,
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
from warren.components.settings.models.clouds.gcp.existing_network import (
    GcpExistingNetwork,
    GcpProject,
)
from warren.components.settings.models.clouds.gcp.facts import (
    GCP_GLOBAL_ACCESS,
    GCP_INTERNAL_CLASS,
    GCP_NETWORK_TIER,
    GCP_TYPE,
    REGIONS,
)
from warren.components.settings.models.clouds.gcp.rules import (
    TAGS,
    validate_disk_type,
    validate_zone_names,
)
from warren.components.settings.models.clouds.load_balancer import (
    is_public_load_balancer,
    needs_reserved_address,
)
from warren.components.settings.models.clouds.values import (
    NetworkCidr,
    accept_output,
    is_known,
    require_quoted_digits,
)
from warren.components.settings.models.region import AddressType, RegionBase
from warren.components.settings.validation.model import (
    Finding,
    Loc,
    Model,
    find_duplicates,
    prefix_findings,
)
from warren.components.settings.values import StringFormat

GcpRegionName = Annotated[
    str,
    AfterValidator(lambda value: registry.validate_location(value, "gcp")),
    WithJsonSchema({"type": "string", "enum": list(REGIONS)}),
]
GcpMachine = Annotated[
    str, AfterValidator(lambda value: registry.validate_machine_type(value, "gcp"))
]
GcpProjectNumber = Annotated[
    str,
    BeforeValidator(require_quoted_digits),
    StringFormat(r"^[0-9]{6,20}$", "a project's number: digits in quotes"),
    accept_output("999999{:06d}"),
]
GcpPrincipal = Annotated[
    str,
    StringFormat(
        r"^[A-Za-z0-9._+-]+@[a-z0-9.-]+$",
        "an email address without a prefix; write for example read@example.iam.gserviceaccount.com",
        254,
    ),
    accept_output("output-{}@dummy.invalid"),
]


class GkeNetwork(Model):
    """Address ranges of a new VPC network."""

    cidr: NetworkCidr = Field(
        default="10.0.0.0/16",
        description=f"Address range of nodes, pods, Services and control plane, {ROOM_FOR_PODS}; it may "
        "not overlap another region's.",
    )
    nat_addresses: Annotated[int, Field(ge=1, le=8)] = Field(
        default=2, description="Number of static NAT addresses for outgoing connections."
    )


class GcpNetwork(GkeNetwork):
    """Address ranges of a Google Cloud region."""

    existing: GcpExistingNetwork | None = Field(
        default=None,
        description="An existing VPC network to use instead of a new one. "
        "A running region can't change its network.",
    )

    def find_errors(self) -> Iterator[Finding]:
        if self.existing:
            yield from find_new_network_keys(self, "cidr", "nat_addresses")


class GcpNodes(Model):
    """Nodes of a Google Cloud region: a node pool in each zone."""

    machine_type: GcpMachine = Field(
        default="n2-standard-4", description="Machine type: 4 vCPU, 16 GiB."
    )
    per_zone: Annotated[int, Field(ge=1, le=20)] = Field(
        default=1, description="Nodes in each of the three zones."
    )
    disk_gb: Annotated[int, Field(ge=20, le=1000)] = Field(
        default=50, description="Boot disk in GiB."
    )
    spot: Spot = False


class GcpStorage(Model):
    """Persistent disks of the brokers."""

    type: Literal["pd-ssd", "pd-balanced", "hyperdisk-balanced"] = Field(
        default="pd-ssd", description="Disk type."
    )
    iops: Annotated[int, Field(ge=3000, le=160000)] | None = Field(
        default=None, description="IOPS; Hyperdisk only."
    )
    throughput: Annotated[int, Field(ge=140, le=2400)] | None = Field(
        default=None, description="Throughput in MiB/s; Hyperdisk only."
    )
    reclaim: Reclaim = Field(default="Retain", description="Reclaim policy of the disks.")

    def find_errors(self) -> Iterator[Finding]:
        if not self.type.startswith("hyperdisk"):
            yield from validate_disk_performance_keys(self, self.type, "type: hyperdisk-balanced")


class GkeSettings(ClusterSettings):
    """A GKE cluster with its network and nodes."""

    project: GcpProject = Field(description="Project ID.")
    project_number: GcpProjectNumber = Field(
        description="Project number, which identifies the service agents that use the encryption keys."
    )
    region: GcpRegionName = Field(description="Google Cloud region, such as asia-northeast1.")
    zones: Annotated[list[str], Field(min_length=3, max_length=3)] | None = Field(
        default=None, description="Three zones of the region; the first three by default."
    )
    release_channel: Literal["RAPID", "REGULAR", "STABLE", "EXTENDED"] = Field(
        default="STABLE",
        description="Release channel, by which GKE chooses and upgrades the Kubernetes version.",
    )
    maintenance: Maintenance = Field(default_factory=Maintenance, description="Upgrade window.")
    readers: list[GcpPrincipal] = Field(
        default_factory=list,
        description="Email addresses of the service accounts or users that search for drift. "
        "They may read the objects and Secrets of all namespaces, and forward the brokers' ports.",
    )
    previewers: list[GcpPrincipal] = Field(
        default_factory=list,
        description="Email addresses of the service accounts or users that preview pull requests. "
        "They may read no Secret in the cluster, and forward no port.",
    )
    network: GkeNetwork = Field(default_factory=GkeNetwork, description="Address ranges.")
    nodes: GcpNodes = Field(default_factory=GcpNodes, description="Nodes.")

    def find_errors(self) -> Iterator[Finding]:
        yield from super().find_errors()
        yield from TAGS.validate_tags(self.tags)
        yield from find_duplicates("readers", self.readers)
        yield from find_duplicates("previewers", self.previewers)
        if is_known(self.region):
            yield from validate_zone_names(self.region, self.zones or ())


class GcpRegion(GkeSettings, CloudRegion):
    """A region on Google Cloud: a VPC network and a GKE cluster."""

    reserved: ClassVar[int] = 1

    cloud: Literal["gcp"]  # pyright: ignore[reportIncompatibleVariableOverride] - frozen
    network: GcpNetwork = Field(  # pyright: ignore[reportIncompatibleVariableOverride] - frozen
        default_factory=GcpNetwork, description="Network and address ranges."
    )
    storage: GcpStorage = Field(default_factory=GcpStorage, description="Broker volumes.")

    def find_errors(self) -> Iterator[Finding]:
        yield from super().find_errors()
        yield from validate_disk_type(self.nodes.machine_type, self.storage.type)
        if existing := self.network.existing:
            yield from prefix_findings(
                EXISTING, existing.validate_pod_range_size(self.nodes.per_zone)
            )
        service = self.broker.service
        tier = service.annotations.get(GCP_NETWORK_TIER, "")
        if tier.lower() == "standard" and needs_reserved_address(service):
            yield (
                ("broker", "service", "annotations", GCP_NETWORK_TIER),
                "the address that warren reserves is of the Premium tier; remove it, or name an address of "
                "your own in networking.gke.io/load-balancer-ip-addresses",
            )

    def find_misread_load_balancer(self) -> Iterator[Finding]:
        service = self.broker.service
        is_internal = (service.load_balancer_class or "").startswith(GCP_INTERNAL_CLASS)
        if is_internal and is_public_load_balancer(service):
            yield (
                ("broker", "service", "load_balancer_class"),
                "makes the load balancer internal, while warren goes by the annotations, and treats it "
                f"as public; add the annotation {GCP_TYPE}: Internal",
            )

    def can_refuse_mixed_protocols(self) -> bool:
        """One of GKE's controllers does (cloud-provider-gcp, `checkMixedProtocol`)."""
        return True

    def find_internal_obstacle(self, peer: RegionBase) -> str | None:
        is_global = self.broker.service.annotations.get(GCP_GLOBAL_ACCESS) == "true"
        if is_global or not isinstance(peer, GcpRegion) or peer.region == self.region:
            return None
        return f'only clients in {self.region} reach it. Add the annotation {GCP_GLOBAL_ACCESS}: "true"'

    def exclusive_ranges(self) -> Mapping[str | Loc, str]:
        existing = self.network.existing
        if existing is None:
            return {("network", "cidr"): self.network.cidr}
        return (
            {(*EXISTING, "control_plane"): existing.control_plane} if existing.control_plane else {}
        )

    def existing_ranges(self) -> Mapping[str | Loc, str]:
        existing = self.network.existing
        if existing is None:
            return {}
        return {(*EXISTING, "cidr"): existing.cidr, (*EXISTING, "pods_cidr"): existing.pods_cidr}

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
        return len(existing.egress) if existing else self.network.nat_addresses

    def load_balancer_record_type(self) -> AddressType:
        return "A"

    def cloud_location(self) -> str:
        return self.region

    def owner_and_realm(self) -> tuple[str, str]:
        """Returns the project; all projects are one realm."""
        return self.project, self.cloud
