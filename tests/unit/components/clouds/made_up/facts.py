"""What settings know of the made-up cloud."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import Annotated, Literal

from pydantic import AfterValidator, Field

from warren.components.settings.models.clouds import registry
from warren.components.settings.models.clouds.base import CloudRegion
from warren.components.settings.models.clouds.changes import TypeFacts
from warren.components.settings.models.clouds.registry import CloudFacts, LoadBalancerFacts, Machine
from warren.components.settings.models.clouds.values import NetworkCidr
from warren.components.settings.models.naming import NamingBase
from warren.components.settings.models.region import AddressType, Finding


class MadeUpRegion(CloudRegion):
    """A region on the made-up cloud."""

    cloud: Literal["made-up"]  # pyright: ignore[reportIncompatibleVariableOverride] - frozen
    island: Annotated[
        str, AfterValidator(lambda value: registry.validate_location(value, "made-up"))
    ] = Field(description="Where.")
    boat: Annotated[
        str, AfterValidator(lambda value: registry.validate_machine_type(value, "made-up"))
    ] = Field(default="boat-4", description="Machine type.")
    sea: NetworkCidr = Field(default="10.60.0.0/16", description="Network.")

    def find_errors(self) -> Iterator[Finding]:
        yield from super().find_errors()
        if self.island == "atlantis":
            yield "island", "atlantis sank; choose another"

    def node_type_and_count(self) -> tuple[str, int]:
        return self.boat, 1

    def exclusive_ranges(self) -> Mapping[str, str]:
        return {"sea": self.sea}

    def count_egress_ranges(self) -> int:
        return 1

    def load_balancer_record_type(self) -> AddressType:
        return "AAAA"

    def cloud_location(self) -> str:
        return self.island


class MadeUpNaming(NamingBase):
    """A zone on the made-up cloud."""

    cloud: Literal["made-up"]  # pyright: ignore[reportIncompatibleVariableOverride] - frozen


def _machine(name: str) -> Machine | None:
    match = re.fullmatch(r"boat-(\d)", name)
    return Machine(cores=int(match[1]), gib=4.0 * int(match[1])) if match else None


FACTS = CloudFacts(
    key="made-up",
    title="the made-up cloud",
    region=MadeUpRegion,
    component="tests.unit.components.clouds.made_up.component",
    naming=MadeUpNaming,
    has_location={"utopia", "laputa", "atlantis"}.__contains__,
    example_location="utopia",
    parse_machine=_machine,
    example_machine="boat-4",
    holding={"made-up:sea:Harbour": "cluster"},
    replacing={"made-up:sea:Harbour": ("island",)},
    addresses={"made-up:sea:Buoy": "position"},
    types={"made-up:sea:Harbour": TypeFacts(zones="quay")},
    load_balancer=LoadBalancerFacts(internal={"made-up/flag": ["white"]}),
    lasting_disk_driver="barrels.made-up",
    kms_scheme="chest://",
    kms_location=r"//(\w+)/",
)
