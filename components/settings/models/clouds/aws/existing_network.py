"""Settings of an existing VPC on AWS."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Annotated

from pydantic import Field

from warren.components.settings.models.clouds.base import ZONES
from warren.components.settings.models.clouds.existing_network import ExistingNetwork
from warren.components.settings.models.clouds.values import accept_output
from warren.components.settings.validation.model import Finding, Model, find_duplicates
from warren.components.settings.values import StringFormat
from warren.components.shared.pending import AcceptsListOutput

_ID = "[0-9a-f]{8}([0-9a-f]{9})?"
VpcId = Annotated[
    str,
    StringFormat(f"^vpc-{_ID}$", "a VPC's ID; write for example vpc-0123456789abcdef0"),
    accept_output("vpc-fffffffff{:08x}"),
]
_SUBNET_DUMMY = "subnet-fffffffff{:08x}"
SubnetId = Annotated[
    str,
    StringFormat(f"^subnet-{_ID}$", "a subnet's ID; write for example subnet-0123456789abcdef0"),
    accept_output(_SUBNET_DUMMY),
]
Subnets = Annotated[
    list[SubnetId],
    Field(min_length=ZONES, max_length=ZONES),
    AcceptsListOutput(_SUBNET_DUMMY.format, ZONES),
]


class AwsExistingNetwork(ExistingNetwork):
    """An existing VPC with subnets in three zones."""

    vpc: VpcId = Field(description="ID of the VPC.")
    private_subnets: Subnets = Field(
        description="IDs of three subnets in different zones, for nodes, pods and an internal load "
        "balancer. Another order replaces the node groups."
    )
    public_subnets: Subnets | None = Field(
        default=None,
        description="IDs of three subnets in the same zones with a route to an internet gateway; required "
        "for a public load balancer.",
    )

    def find_errors(self) -> Iterator[Finding]:
        yield from super().find_errors()
        yield from validate_subnets(self, "private_subnets", "public_subnets")


def validate_subnets(model: Model, private_key: str, public_key: str) -> Iterator[Finding]:
    """Reports subnets that are listed twice under these keys of a model."""
    private, public = (getattr(model, key) or [] for key in (private_key, public_key))
    yield from find_duplicates(private_key, private)
    yield from find_duplicates(public_key, public)
    for number, subnet in enumerate(public):
        if subnet in private:
            yield (
                (public_key, number),
                f"{subnet} is in {private_key} too; write one with a route to an internet gateway",
            )
