"""Settings of a zone on Cloud DNS."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Annotated, ClassVar, Literal

from pydantic import Field

from warren.components.settings.models.clouds.gcp.region import GcpProject, GcpRegionName
from warren.components.settings.models.clouds.gcp.rules import TAGS
from warren.components.settings.models.clouds.tags import Tags
from warren.components.settings.models.clouds.values import accept_output
from warren.components.settings.models.naming import NamingBase
from warren.components.settings.models.region import AddressType
from warren.components.settings.validation.model import Finding
from warren.components.settings.validation.suggestions import suggest_dns
from warren.components.settings.values import StringFormat


class GcpNaming(NamingBase):
    """A zone on Cloud DNS. The global name is a failover routing policy."""

    CHECK_TIMEOUT: ClassVar[int] = 10

    cloud: Literal["gcp"]  # pyright: ignore[reportIncompatibleVariableOverride] - frozen
    project: GcpProject = Field(description="ID of the zone's project.")
    zone: (
        Annotated[
            str,
            StringFormat(
                r"^[a-z]([-a-z0-9]{0,61}[a-z0-9])?$",
                "the name of a managed zone: lower-case letters, digits and '-', a letter first",
                63,
            ),
            accept_output("output-{}"),
        ]
        | None
    ) = Field(default=None, description="Name of an existing managed zone; a new one by default.")
    dnssec: bool = Field(
        default=True,
        description="Whether the zone is signed with DNSSEC. A signed zone supports one address with a "
        "health check per region, and a region on AWS has three.",
    )
    source_regions: Annotated[list[GcpRegionName], Field(min_length=3, max_length=3)] = Field(
        default=["us-central1", "europe-west1", "asia-east1"],
        description="The three regions of Cloud DNS' health checkers.",
    )
    tags: Tags = Field(default_factory=dict, description="Your labels for a new zone.")

    def find_errors(self) -> Iterator[Finding]:
        yield from TAGS.validate_tags(self.tags)

    def find_check_errors(self) -> Iterator[Finding]:
        if self.health_check.interval != 30:
            yield (
                ("health_check", "interval"),
                "checks of external addresses need 30 seconds or more; write 30",
            )

    def find_record_obstacle(
        self, address: AddressType | None, reserved_addresses: int, is_only_candidate: bool
    ) -> tuple[str, str] | None:
        """Cloud DNS checks addresses only, no host names, and one per region if the zone is signed."""
        if address == "CNAME" and not reserved_addresses:
            return (
                "cloud",
                "Cloud DNS has health checks for addresses only, and region '{region}' has a host "
                "name; write aws or azure",
            )
        if reserved_addresses > 1 and self.dnssec and not is_only_candidate:
            return (
                "dnssec",
                "a signed zone supports one address with a health check per region, and region "
                f"'{{region}}' has {reserved_addresses}; write dnssec: false (for an existing zone, "
                f"turn DNSSEC off first), or {suggest_dns('aws')}, or {suggest_dns('azure')}",
            )
        return None
