"""Settings of an existing virtual network on Azure."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Annotated, Literal

from pydantic import Field

from warren.components.settings.models.clouds.base import ZONES
from warren.components.settings.models.clouds.existing_network import ExistingNetwork
from warren.components.settings.models.clouds.values import accept_output
from warren.components.settings.validation.model import Finding, find_duplicates
from warren.components.settings.values import StringFormat
from warren.components.shared.pending import AcceptsListOutput

_DUMMY = "output-{}"
GroupName = Annotated[
    str,
    StringFormat(r"^[-\w.()]*[-\w()]$", "a resource group's name; write the name, not the ID"),
    accept_output(_DUMMY),
]
Name = Annotated[
    str,
    StringFormat(r"^[A-Za-z0-9]([-\w.]{0,78}\w)?$", "a name in Azure; write the name, not the ID"),
    accept_output(_DUMMY),
]
Outbound = Literal["userAssignedNATGateway", "userDefinedRouting"]


class AzureExistingNetwork(ExistingNetwork):
    """An existing virtual network in the region's subscription and location."""

    resource_group: GroupName = Field(description="Resource group of the virtual network.")
    virtual_network: Name = Field(description="Name of the virtual network.")
    subnets: Annotated[list[Name], AcceptsListOutput(_DUMMY.format, ZONES)] = Field(
        description="Names of the nodes' subnets: one for all zones, or three for zones 1, 2 and 3."
    )
    outbound_type: Outbound = Field(
        default="userAssignedNATGateway",
        description="AKS' outbound type: the subnets have a NAT gateway, or a route table with a default "
        "route to your firewall.",
    )

    def find_errors(self) -> Iterator[Finding]:
        yield from super().find_errors()
        yield from validate_subnets("subnets", self.subnets)


def validate_subnets(key: str, subnets: list[str]) -> Iterator[Finding]:
    """Reports subnets that are listed twice, or are neither one nor three."""
    yield from find_duplicates(key, [name.lower() for name in subnets])
    if len(subnets) not in (1, ZONES):
        yield key, f"has {len(subnets)} subnets; write one for all zones, or three"
