"""Settings of an existing network that a region uses, on any cloud."""

from __future__ import annotations

from collections.abc import Iterator

from pydantic import Field

from warren.components.settings.models.clouds.values import (
    MIN_API_PREFIX_LENGTH,
    EgressCidrs,
    Ipv4CidrInput,
)
from warren.components.settings.validation.model import Finding, Model, find_duplicates
from warren.components.settings.validation.open_ranges import shortest_prefix_length

EXISTING = ("network", "existing")
"""The path of an existing network in the settings of a region."""


class ExistingNetwork(Model):
    """A network that warren neither creates, changes nor deletes."""

    cidr: Ipv4CidrInput = Field(
        description="Address range that contains the nodes' subnets. The ranges that warren allocates may "
        "not overlap it."
    )
    egress: EgressCidrs = Field(
        description="Address ranges (CIDR) of the nodes' outgoing connections, such as those of your NAT "
        "gateways. Linked regions allow them.",
    )

    def find_errors(self) -> Iterator[Finding]:
        yield from validate_egress(self.egress)


def validate_egress(egress: list[str]) -> Iterator[Finding]:
    """Reports ranges of outgoing connections that are listed twice, or are open to everybody."""
    yield from find_duplicates("egress", egress)
    if shortest_prefix_length(egress) < MIN_API_PREFIX_LENGTH:
        yield (
            "egress",
            "these ranges would open linked regions to the public internet; write the addresses "
            "of your NAT gateways or firewall",
        )


def find_new_network_keys(
    model: Model, *keys: str, existing: str = "network.existing"
) -> Iterator[Finding]:
    """Reports those of the keys that are written, although they only apply to a network that warren
    creates. `existing` is the key that names the existing network."""
    for key in keys:
        if key in model.model_fields_set:
            yield key, f"has no effect with {existing}; remove it"
