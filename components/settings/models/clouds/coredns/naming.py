"""Settings of a zone on the stack's own name servers, for laptops, tests and private networks."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from typing import Annotated, Literal, Self

from pydantic import Field

from warren.components.settings.models.naming import NamingBase, Ttl
from warren.components.settings.rabbitmq.images import Image
from warren.components.settings.validation.model import Finding, Model
from warren.components.settings.values import (
    Bytes,
    CidrInputs,
    Cores,
    ObjectRefInput,
    TextInput,
)

_FOLLOW_SECONDS = 4
"""A follower asks once a second, and waits up to 2 s for silent regions. CoreDNS reloads twice a second."""


class NameServerResources(Model):
    """CPU and memory of one name server (Kubernetes quantities)."""

    cpu_request: Cores = Field(default="50m", description="CPU request.")
    memory: Bytes = Field(default="128Mi", description="Memory request and limit.")


class NameServerService(Model):
    """Service of a region's name servers: port 53, UDP and TCP."""

    type: Literal["LoadBalancer", "ClusterIP"] = Field(
        default="LoadBalancer",
        description="Type of the Kubernetes Service. ClusterIP if only the region's own cluster uses it, "
        "or has no load balancers.",
    )
    annotations: dict[str, TextInput] = Field(
        default_factory=dict,
        description="Annotations of the Service, for example for an internal load balancer, or for UDP and "
        "TCP on one.",
    )
    allowed_sources: CidrInputs = Field(
        default_factory=list,
        description="Address ranges (CIDR) that may send queries; broker.service.allowed_sources by "
        "default.",
    )


class CorednsNaming(NamingBase):
    """A zone that CoreDNS serves in every region.

    Every region's name servers answer for all regions, and work without the others. With a standby each
    server asks the regions which one is primary, and the global name points to that one; without, to
    `dr.primary`.
    """

    cloud: Literal["coredns"]  # pyright: ignore[reportIncompatibleVariableOverride] - frozen
    ttl: Ttl = Field(default=5, description="TTL of the records in seconds.")
    image: Image = Field(
        default="coredns/coredns:1.14.7",
        description="CoreDNS image, with the plugins file, errors, health, ready and prometheus.",
    )
    image_pull_policy: Literal["IfNotPresent", "Always", "Never"] = Field(
        default="IfNotPresent", description="Image pull policy."
    )
    image_pull_secrets: list[ObjectRefInput] = Field(
        default_factory=list,
        description="Names of existing pull secrets in the brokers' namespace.",
    )
    replicas: Annotated[int, Field(ge=1, le=9)] = Field(
        default=2, description="Number of name servers in each region."
    )
    resources: NameServerResources = Field(
        default_factory=NameServerResources, description="CPU and memory of a name server."
    )
    service: NameServerService = Field(
        default_factory=NameServerService, description="Service of the name servers."
    )

    def find_errors(self) -> Iterator[Finding]:
        for key in ("health_check", "checker_ranges"):
            if key in self.model_fields_set:
                yield (
                    key,
                    "has no effect with cloud: coredns, whose name servers follow the primary "
                    "themselves; remove it",
                )

    def with_defaults(self, fenced: bool, is_private: bool) -> Self:
        del fenced, is_private  # there are no health checks
        return self

    def compute_seconds_to_fail(self) -> int:
        """Returns 0, since the highest epoch wins whatever the old primary answers."""
        return 0

    def compute_seconds_to_pass(self) -> int:
        return _FOLLOW_SECONDS

    def name_server_labels(self, regions: Collection[str]) -> tuple[str, ...]:
        return tuple(name_server_label(region) for region in regions)

    def can_be_queried_directly(self) -> bool:
        return self.service.type == "LoadBalancer"

    def name_server_annotations(self) -> Mapping[str, str] | None:
        return self.service.annotations if self.service.type == "LoadBalancer" else None


def name_server_label(region: str) -> str:
    """Returns the name of a region's name servers in the zone, relative to the domain."""
    return f"ns-{region}"
