"""Settings of a zone on Azure DNS."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Literal

from pydantic import Field

from warren.components.settings.models.clouds.azure.rules import ZONE_TAGS
from warren.components.settings.models.clouds.tags import Tags
from warren.components.settings.models.clouds.values import Uuid
from warren.components.settings.models.naming import NamingBase, validate_checker_ranges
from warren.components.settings.validation.model import Finding
from warren.components.settings.values import TextInput


class AzureNaming(NamingBase):
    """A zone on Azure DNS. The global name is a Traffic Manager profile with priority routing."""

    cloud: Literal["azure"]  # pyright: ignore[reportIncompatibleVariableOverride] - frozen
    subscription: Uuid = Field(description="ID of the zone's subscription.")
    tenant: Uuid = Field(description="ID of the subscription's Entra tenant.")
    location: str = Field(default="westeurope", description="Location of a new resource group.")
    resource_group: TextInput | None = Field(
        default=None,
        description="Resource group of an existing zone with the name of the domain; both are created by "
        "default.",
    )
    tags: Tags = Field(
        default_factory=dict,
        description="Your tags for a new zone, its resource group and the Traffic Manager profile.",
    )

    def find_errors(self) -> Iterator[Finding]:
        yield from ZONE_TAGS.validate_tags(self.tags)

    def find_check_errors(self) -> Iterator[Finding]:
        yield from validate_checker_ranges(
            self, "Traffic Manager's probes (service tag AzureTrafficManager)"
        )
