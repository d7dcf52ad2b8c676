"""Compares an existing network with its settings, before a cluster is created in it.

The providers look the network up in previews and updates. In the offline plan all fields of their answers are
None, and nothing is checked.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from ipaddress import IPv4Network, ip_network

import pulumi

from warren.components.settings.errors import format_findings
from warren.components.settings.models.clouds.existing_network import EXISTING
from warren.components.settings.validation.model import Finding, prefix_findings
from warren.components.shared.inputs import (
    as_input,
)

OWN_NETWORK = (
    "warren created this network for the region, and would now delete it; don't name it as an existing "
    "network"
)


RefuseNetwork = Callable[[Sequence[Finding]], None]
"""Raises an error for findings, which are named by their keys under `network.existing`."""


def require_valid_network(
    refuse: RefuseNetwork, findings: pulumi.Output[list[Finding]] | None, value: pulumi.Input[str]
) -> pulumi.Output[str]:
    """Returns `value` as an output, which fails with a `pulumi.RunError` if there are findings.

    Args:
        findings: the errors; None without a lookup.
        value: an ID that resources may only use if the network is right.
    """

    def raise_on_findings(problems: list[Finding]) -> pulumi.Input[str]:
        if problems:
            refuse(problems)
        return as_input(value)

    return pulumi.Output.from_input(
        as_input(value) if findings is None else findings.apply(raise_on_findings)
    )


def refuse_network_of_region(region: str, findings: Sequence[Finding]) -> None:
    """Raises a `pulumi.RunError` with the findings by their paths in the settings."""
    messages = format_findings(prefix_findings(("regions", region, *EXISTING), findings))
    raise pulumi.RunError("\n".join(["The existing network can't be used:", *messages]))


def validate_subnet_ranges(
    cidr: str, subnet: str, ranges: Iterable[str | None]
) -> Iterator[Finding]:
    """Yields an error for each IPv4 range of a subnet outside `cidr`, where overlaps would go unnoticed.

    A cluster outside an estate has "" as `cidr`, and no other ranges to overlap.
    """
    for text in filter(None, ranges if cidr else ()):
        network = ip_network(text)
        if isinstance(network, IPv4Network) and not network.subnet_of(IPv4Network(cidr)):
            yield "cidr", f"{cidr} does not contain {text} of {subnet}; write a range that does"


def has_tags(tags: Mapping[str, str] | None, own_tags: Mapping[str, str]) -> bool:
    """Returns whether a resource has all tags that warren gives to those of a region."""
    return own_tags.items() <= (tags or {}).items()
