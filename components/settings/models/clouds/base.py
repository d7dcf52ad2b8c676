"""Settings of the clusters that warren creates, and of their regions, on any cloud.

None of them is a credential: providers take the deploying identity from the environment.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Annotated, ClassVar, Literal

from pydantic import Field

from warren.components.settings.models.clouds import registry
from warren.components.settings.models.clouds.load_balancer import needs_reserved_address
from warren.components.settings.models.clouds.tags import Tags
from warren.components.settings.models.clouds.values import MIN_API_PREFIX_LENGTH, AuthorizedCidrs
from warren.components.settings.models.region import RegionBase
from warren.components.settings.validation.model import Finding, Model
from warren.components.settings.validation.open_ranges import shortest_prefix_length
from warren.components.settings.values import StringFormat, parse_quantity
from warren.components.shared.argument_names import name_key

ROOM_FOR_PODS = "/16 to /20"

ZONES = 3

ALLOCATABLE_FRACTION = 0.8
"""Fraction of a small node that is left for brokers beside the kubelet and system pods."""

Spot = Annotated[
    bool,
    Field(
        description="Uses spot nodes, which cost less, but which the cloud can evict at any time, also all "
        "at once. A change replaces the node pools."
    ),
]
Reclaim = Literal["Retain", "Delete"]
LogRetention = Literal[1, 3, 5, 7, 14, 30, 60, 90, 120, 150, 180, 365, 400, 545, 731]
Weekday = Literal["Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday"]


class Api(Model):
    """Access to the cluster's Kubernetes API."""

    authorized: AuthorizedCidrs = Field(
        description="Address ranges (CIDR) of operators and CI runners, the only ones that may connect.",
    )
    public: bool = Field(
        default=True,
        description="Whether the API has a public endpoint, restricted to the authorized ranges. With "
        "false, you can only deploy from inside the region's network.",
    )


class Maintenance(Model):
    """Weekly maintenance window for upgrades of control plane and nodes. Use a different day for each
    region."""

    day: Weekday = Field(default="Sunday", description="Day of the week.")
    start: Annotated[
        str,
        StringFormat(
            r"^([01][0-9]|2[0-3]):[0-5][0-9]$", "a time of day; write hh:mm, for example 03:00"
        ),
    ] = Field(default="00:00", description="Start as hh:mm in UTC.")
    hours: Annotated[int, Field(ge=12, le=24)] = Field(
        default=12,
        description="Length in hours. GKE requires 48 hours in 32 days, so 12 per week.",
    )


def validate_disk_performance_keys(storage: Model, kind: str, remedy: str) -> Iterator[Finding]:
    """Reports IOPS and throughput of a disk type that has no such settings."""
    for key in ("iops", "throughput"):
        if getattr(storage, key) is not None:
            yield key, f"{kind} derives it from the disk's size; remove it, or write {remedy}"


class ClusterSettings(Model):
    """Settings of a cluster that warren creates, for a region or as a component by itself."""

    api: Api = Field(description="Access to the Kubernetes API.")
    protect: bool = Field(
        default=True,
        description="Protects clusters, volumes and encryption keys from deletion. To delete them, "
        "first run an `up` with protect: false.",
    )
    log_retention_days: LogRetention = Field(
        default=90, description="Retention of control plane and flow logs in days."
    )
    tags: Tags = Field(
        default_factory=dict,
        description="Your tags (labels on Google Cloud) for the cloud resources, beside project, "
        "stack and region.",
    )

    def has_pinned_kubernetes_version(self) -> bool:
        """Returns whether the settings have the Kubernetes version. Without it an existing cluster keeps
        its version."""
        return "kubernetes" in self.model_fields_set

    def find_errors(self) -> Iterator[Finding]:
        yield from super().find_errors()
        if self.api and shortest_prefix_length(self.api.authorized) < MIN_API_PREFIX_LENGTH:
            yield (
                ("api", "authorized"),
                "together these ranges open the Kubernetes API to the public internet; write those "
                "of your operators and CI runners",
            )


class CloudRegion(ClusterSettings, RegionBase):
    """Settings of a region whose cluster warren creates."""

    reserved: ClassVar[int] = 0
    """Number of public addresses that the program reserves for the load balancer."""

    def uses_spot_nodes(self) -> bool:
        return False

    def has_tags_key(self) -> bool:
        """Returns whether the stack file has the key `tags`, even an empty one."""
        return "tags" in self.model_fields_set

    def find_warnings(self) -> Iterator[Finding]:
        if self.uses_spot_nodes():
            yield (
                ("nodes", "spot"),
                "the brokers run on spot nodes, which the cloud can evict all at once. Quorum queues "
                "are unavailable until most brokers have a node again; write false unless the "
                "region may be down",
            )

    def node_type_and_count(self) -> tuple[str, int]:
        """Returns the machine type of the brokers' nodes, and their number in each zone."""
        raise NotImplementedError

    def has_new_network(self) -> bool:
        return not self.existing_ranges()

    def reserves_addresses(self) -> bool:
        return needs_reserved_address(self.broker.service)

    def count_reserved_addresses(self) -> int:
        return self.reserved if self.advertise is None and self.reserves_addresses() else 0

    def find_errors(self) -> Iterator[Finding]:
        """Also checks that the brokers fit on the nodes."""
        yield from super().find_errors()
        machine_type, per_zone = self.node_type_and_count()
        broker = self.broker
        most = broker.max_replicas
        if broker.placement.host == "required" and most > ZONES * per_zone:
            needed = -(-most // ZONES)
            yield (
                ("nodes", "per_zone"),
                f"{most} brokers need a node each, and there are {ZONES * per_zone}; write {needed}",
            )
        machine = registry.cloud_facts(self.cloud).parse_machine(machine_type)
        if machine is None:
            return
        for key, unit, has, asked in (
            ("memory", "GiB", machine.gib, parse_quantity(broker.resources.memory) / 2**30),
            ("cpu_request", "vCPUs", machine.cores, parse_quantity(broker.resources.cpu_request)),
        ):
            if has is not None and asked > ALLOCATABLE_FRACTION * has:
                yield (
                    ("nodes", "machine_type"),
                    f"{machine_type} has {has:g} {unit}, of which {ALLOCATABLE_FRACTION * has:g} are "
                    "available to a "
                    f"broker that requests {getattr(broker.resources, key)}; write a larger machine "
                    f"type, or lower {name_key('broker.resources', key)}",
                )
