"""Annotated types that the clouds' settings share: address ranges and identifiers."""

from __future__ import annotations

import ipaddress
from typing import Annotated

from pydantic import AfterValidator, Field
from pydantic_core import PydanticCustomError

from warren.components.settings.values import Ipv4Cidr, StringFormat, make_dummy_range
from warren.components.shared.pending import AcceptsListOutput, AcceptsOutput, Pending

MIN_API_PREFIX_LENGTH = 8
"""Shortest prefix length that is allowed for the Kubernetes API."""


def _refuse_public_range(value: str) -> str:
    if ipaddress.ip_network(value).prefixlen < MIN_API_PREFIX_LENGTH:
        raise ValueError(
            f"'{value}' opens the Kubernetes API to the public internet; write the ranges of your "
            "operators and CI runners"
        )
    return value


_PRIVATE = tuple(
    ipaddress.IPv4Network(item)
    for item in ("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "100.64.0.0/10")
)
"""RFC 1918 and the shared space of RFC 6598. The other ranges that Python calls private can't be used for a
cloud's network."""


def is_private(cidr: str) -> bool:
    """Returns whether an IPv4 range is one for private networks."""
    return any(ipaddress.IPv4Network(cidr).subnet_of(item) for item in _PRIVATE)


def _require_private(value: str) -> str:
    if not is_private(value):
        raise ValueError(
            f"'{value}' is not a private range; write one within 10.0.0.0/8, 172.16.0.0/12 or "
            "192.168.0.0/16"
        )
    return value


def _validate_network_size(value: str) -> str:
    if not 16 <= ipaddress.ip_network(value).prefixlen <= 20:
        raise ValueError(
            f"'{value}' is not between /16 and /20, the size for nodes and pods in three zones; "
            "write for example 10.0.0.0/16"
        )
    return value


def make_dummy_network(number: int) -> str:
    """Returns a /16 from the block that no network uses (RFC 1112), so that it overlaps no other range."""
    return str(ipaddress.IPv4Network((0xF4000000 + (number << 12), 16), strict=False))


def accept_output(template: str) -> AcceptsOutput:
    """Lets a string be an Output, whose dummy value is the template with a number."""
    return AcceptsOutput(template.format)


def is_known(value: str | None) -> bool:
    """Returns whether a setting has a value that rules can judge: it is neither missing nor an Output."""
    return value is not None and not isinstance(value, Pending)


def is_list_output(values: list[str]) -> bool:
    """Returns whether a list stands for one Output as a whole."""
    return any(isinstance(item, Pending) and item.position is not None for item in values)


_NETWORK_OUTPUT = AcceptsOutput(make_dummy_network)
Ipv4CidrInput = Annotated[Ipv4Cidr, _NETWORK_OUTPUT]
PlainPrivateCidr = Annotated[Ipv4Cidr, AfterValidator(_require_private)]
PrivateCidr = Annotated[PlainPrivateCidr, _NETWORK_OUTPUT]
NetworkCidr = Annotated[PlainPrivateCidr, AfterValidator(_validate_network_size), _NETWORK_OUTPUT]
AuthorizedCidr = Annotated[
    Ipv4Cidr, AfterValidator(_refuse_public_range), AcceptsOutput(make_dummy_range)
]
AuthorizedCidrs = Annotated[
    list[AuthorizedCidr], Field(min_length=1, max_length=40), AcceptsListOutput(make_dummy_range)
]
EgressCidrs = Annotated[
    list[Annotated[Ipv4Cidr, AcceptsOutput(make_dummy_range)]],
    Field(min_length=1, max_length=40),
    AcceptsListOutput(make_dummy_range),
]


def require_quoted_digits(value: object) -> object:
    """Refuses unquoted digits, which YAML reads as a number, and as an octal one after a leading zero. The
    value may differ from what was written, so the error does not show it."""
    if isinstance(value, int | float) and not isinstance(value, bool):
        raise PydanticCustomError(
            "finding",
            "put quotes around it, or YAML reads it as a number, and as a different one if it begins "
            "with 0",
        )
    return value


UUID_DUMMY = "ffffffff-0000-4000-8000-{:012x}"
Uuid = Annotated[
    str,
    StringFormat(
        r"^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$",
        "a UUID in lower case; write for example 00000000-0000-4000-8000-000000000001",
    ),
    accept_output(UUID_DUMMY),
]
