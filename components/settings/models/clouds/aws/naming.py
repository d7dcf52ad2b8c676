"""Settings of a zone on Route 53."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Annotated, ClassVar, Literal

from pydantic import Field

from warren.components.settings.models.clouds.aws.region import AwsAccount
from warren.components.settings.models.clouds.aws.rules import TAGS
from warren.components.settings.models.clouds.tags import Tags
from warren.components.settings.models.clouds.values import accept_output
from warren.components.settings.models.naming import NamingBase
from warren.components.settings.validation.model import Finding
from warren.components.settings.values import StringFormat

CheckerRegion = Literal[
    "us-east-1",
    "us-west-1",
    "us-west-2",
    "eu-west-1",
    "ap-southeast-1",
    "ap-southeast-2",
    "ap-northeast-1",
    "sa-east-1",
]
"""Regions of Route 53's health checkers (Route 53 API, HealthCheckConfig, Regions)."""

CHECKERS: Mapping[str, tuple[str, ...]] = {
    "us-east-1": ("54.243.31.192/26", "107.23.255.0/26"),
    "us-west-1": ("54.183.255.128/26", "54.241.32.64/26"),
    "us-west-2": ("54.244.52.192/26", "54.245.168.0/26"),
    "eu-west-1": ("54.228.16.0/26", "176.34.159.192/26"),
    "ap-southeast-1": ("54.251.31.128/26", "54.255.254.192/26"),
    "ap-southeast-2": ("54.252.79.128/26", "54.252.254.192/26"),
    "ap-northeast-1": ("54.248.220.0/26", "54.250.253.192/26"),
    "sa-east-1": ("54.232.40.64/26", "177.71.207.128/26"),
}
"""Their addresses, as AWS publishes them (ip-ranges.json, ROUTE53_HEALTHCHECKS)."""

EVERYWHERE_CHECKERS = "15.177.0.0/18"
"""The range that checkers of all regions use (ip-ranges.json, region GLOBAL)."""


class AwsNaming(NamingBase):
    """A zone on Route 53. The global name consists of failover records with health checks."""

    CHECK_TIMEOUT: ClassVar[int] = 6
    """Route 53 waits four seconds for the connection, and two for the status."""

    cloud: Literal["aws"]  # pyright: ignore[reportIncompatibleVariableOverride] - frozen
    account: AwsAccount = Field(description="AWS account of the zone.")
    zone_id: (
        Annotated[
            str,
            StringFormat(r"^Z[A-Z0-9]+$", "the ID of a Route 53 zone, such as Z0123456789ABC", 32),
            accept_output("ZOUTPUT{}"),
        ]
        | None
    ) = Field(default=None, description="ID of an existing zone; a new one by default.")

    source_regions: Annotated[list[CheckerRegion], Field(min_length=3)] = Field(
        default=["us-east-1", "eu-west-1", "ap-southeast-1"],
        description="Regions of Route 53's health checkers, three or more. Each adds two address ranges "
        "that every region's load balancer allows.",
    )
    tags: Tags = Field(
        default_factory=dict, description="Your tags for a new zone and the health checks."
    )

    def find_errors(self) -> Iterator[Finding]:
        yield from super().find_errors()
        yield from TAGS.validate_tags(self.tags)

    def compute_seconds_to_pass(self) -> int:
        """Counts the threshold, which Route 53 applies in both directions."""
        return self.health_check.failures * self.health_check.interval

    def fixed_checker_ranges(self) -> Sequence[str]:
        chosen = dict.fromkeys(self.source_regions)
        return (EVERYWHERE_CHECKERS, *(range_ for region in chosen for range_ in CHECKERS[region]))
