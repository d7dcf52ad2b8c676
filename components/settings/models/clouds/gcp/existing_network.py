"""Settings of an existing VPC network on Google Cloud."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator
from typing import Annotated

from pydantic import Field

from warren.components.settings.models.clouds.base import ZONES
from warren.components.settings.models.clouds.existing_network import ExistingNetwork
from warren.components.settings.models.clouds.values import (
    Ipv4CidrInput,
    PlainPrivateCidr,
    accept_output,
    make_dummy_network,
)
from warren.components.settings.validation.model import Finding
from warren.components.settings.values import StringFormat
from warren.components.shared.pending import AcceptsOutput

NODE_RANGE = 128
"""Addresses of the pods' range that each node takes: twice its 64 pods."""

GcpProject = Annotated[
    str,
    StringFormat(
        r"^[a-z][-a-z0-9]{4,28}[a-z0-9]$",
        "a project's ID: 6 to 30 lower-case letters, digits and '-', a letter first",
    ),
    accept_output("output-{}"),
]
Name = Annotated[
    str,
    StringFormat(
        r"^[a-z]([-a-z0-9]{0,61}[a-z0-9])?$", "a name in Google Cloud; write the name, not the path"
    ),
    accept_output("output-{}"),
]
ControlPlane = Annotated[
    Annotated[
        PlainPrivateCidr,
        AcceptsOutput(lambda number: make_dummy_network(number).replace("/16", "/28")),
    ]
    | None,
    Field(
        description="An unused /28 for the control plane's private endpoint; by default it has an address "
        "in the nodes' subnet."
    ),
]
ServicesRange = Annotated[
    Name | None,
    Field(
        description="Name of the subnet's secondary range for Services; a range that GKE manages by "
        "default."
    ),
]


class GcpExistingNetwork(ExistingNetwork):
    """An existing VPC network or Shared VPC, with a subnet in the region."""

    host_project: GcpProject | None = Field(
        default=None,
        description="ID of a Shared VPC's host project; the region's project by default.",
    )
    vpc: Name = Field(description="Name of the VPC network.")
    subnet: Name = Field(description="Name of the nodes' subnet.")
    pods_range: Name = Field(description="Name of the subnet's secondary range for pods.")
    pods_cidr: Ipv4CidrInput = Field(
        description="Addresses of that range, which network policies need. Each node takes a /25."
    )
    services_range: ServicesRange = None
    control_plane: ControlPlane = None

    def find_errors(self) -> Iterator[Finding]:
        yield from super().find_errors()
        yield from validate_ranges(self.pods_range, self.services_range, self.control_plane)

    def validate_pod_range_size(self, per_zone: int) -> Iterator[Finding]:
        """Reports a range for pods that is too small for so many nodes in each zone, and one more in
        upgrades."""
        nodes = ZONES * (per_zone + 1)
        needed = 32 - (nodes * NODE_RANGE - 1).bit_length()
        if self.pods_cidr and ipaddress.IPv4Network(self.pods_cidr).prefixlen > needed:
            yield (
                "pods_cidr",
                f"{self.pods_cidr} is too small for the {nodes} nodes during an upgrade; use a "
                f"secondary range of /{needed} or larger",
            )


def validate_ranges(
    pods_range: str | None, services_range: str | None, control_plane: str | None
) -> Iterator[Finding]:
    """Reports ranges in an existing network that GKE refuses."""
    if services_range and services_range == pods_range:
        yield "services_range", "is the pods' range; write another, or remove the key"
    if control_plane and not control_plane.endswith("/28"):
        yield "control_plane", f"{control_plane} is not a size that GKE accepts; write a /28"
