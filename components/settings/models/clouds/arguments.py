"""What the arguments of `aws.Cluster`, `azure.Cluster` and `gcp.Cluster` have in common."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Annotated

from pydantic import Field

from warren.components.settings.models.clouds.base import Api
from warren.components.settings.models.clouds.existing_network import validate_egress
from warren.components.settings.models.clouds.values import EgressCidrs
from warren.components.settings.validation.model import Finding, Model

OptionalApi = Annotated[
    Api | None,
    Field(
        description="Access to the Kubernetes API; required in a new network. In your own network the "
        "default is a private endpoint, which only a runner in that network reaches."
    ),
]
OptionalEgress = Annotated[
    EgressCidrs | None,
    Field(
        description="Address ranges (CIDR) of outgoing connections from your own network, such as those of "
        "its NAT gateways. Without them the output `egress` is empty."
    ),
]


def validate_network_arguments(
    arguments: Model, required: Sequence[str], optional: Sequence[str]
) -> Iterator[Finding]:
    """Reports an existing network that is named in part, and a new one whose API nobody could reach.

    Args:
        required: the arguments that name an existing network.
        optional: the other arguments that apply to an existing network only, besides `egress`.
    """
    given = [key for key in (*required, *optional, "egress") if getattr(arguments, key) is not None]
    for key in required if given else ():
        if key not in given:
            yield (
                key,
                f"missing, and {given[0]} is for a network of your own; write both, or neither",
            )
    if not given and vars(arguments)["api"] is None:
        yield (
            "api",
            "missing, and no runner is in a new network; write api={'authorized': [...]} with the "
            "address ranges of your operators and CI runners",
        )
    yield from validate_egress(vars(arguments)["egress"] or [])
