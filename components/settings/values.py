"""Annotated types shared by the settings: names, durations, quantities, address ranges.

Each type refuses a wrong value with a message that says what to write. The parsers of durations and
quantities can be imported from here too, as released programs do.
"""

from __future__ import annotations

import ipaddress
import re
import ssl
from dataclasses import dataclass
from typing import Annotated, Any

from pydantic import (
    AfterValidator,
    BeforeValidator,
    GetCoreSchemaHandler,
    GetJsonSchemaHandler,
    StringConstraints,
    WithJsonSchema,
)
from pydantic_core import core_schema

from warren.components.settings.rabbitmq.patterns import find_pattern_error
from warren.components.shared.durations import DURATION, duration_ms, duration_seconds
from warren.components.shared.pending import AcceptsListOutput, AcceptsOutput
from warren.components.shared.quantities import QUANTITY, parse_quantity


def parse_major_minor(version: str) -> tuple[int, int]:
    """Returns the major and minor version: 1.36.2 is (1, 36)."""
    major, minor, *_ = version.split(".")
    return int(major), int(minor)


def _validate_duration(value: str) -> str:
    duration_ms(value)
    return value


def _validate_whole_seconds(value: str) -> str:
    duration_seconds(value)
    return value


CORES = r"^([0-9]{1,4}(\.[0-9]{1,3})?|[0-9]{1,7}m)$"
CIDR = r"^[0-9A-Fa-f:.]+/[0-9]{1,3}$"


def _string_schema(pattern: str) -> dict[str, Any]:
    return {"type": "string", "pattern": pattern}


def _validate_bytes(value: str) -> str:
    if value.endswith("m"):
        raise ValueError(f"'{value}' is in thousandths of a byte; write a size such as 4Gi")
    if parse_quantity(value) <= 0:
        raise ValueError(f"'{value}' is not greater than zero; write a size such as 4Gi")
    return value


def _validate_cores(value: str) -> str:
    if re.fullmatch(CORES, value) is None:
        raise ValueError(
            f"'{value}' is not a number of CPU cores; write for example 2, 1.5 or 500m"
        )
    if parse_quantity(value) < 0.001:
        raise ValueError(f"'{value}' is less than Kubernetes supports; write 1m or more")
    return value


@dataclass(frozen=True)
class StringFormat:
    """A string with a pattern, whose error message has words instead of the pattern.

    Attributes:
        pattern: a regular expression from ^ to $, which the JSON schema has too.
        expected: completes the message "'<value>' is not ...", and says what to write.
        max_length: maximum number of characters.
    """

    pattern: str
    expected: str
    max_length: int = 253

    def __get_pydantic_core_schema__(
        self, source: Any, handler: GetCoreSchemaHandler
    ) -> core_schema.CoreSchema:
        return core_schema.no_info_after_validator_function(self._validate, handler(source))

    def __get_pydantic_json_schema__(
        self, schema: core_schema.CoreSchema, handler: GetJsonSchemaHandler
    ) -> dict[str, Any]:
        return {**handler(schema), "pattern": self.pattern, "maxLength": self.max_length}

    def _validate(self, value: str) -> str:
        if len(value) > self.max_length:
            raise ValueError(
                f"{len(value)} characters are too many; write {self.max_length} or fewer"
            )
        # `$` alone would match before a trailing line break.
        if re.fullmatch(self.pattern, value) is None:
            raise ValueError(f"'{value[:60]}' is not {self.expected}")
        return value


MAX_NAME_BYTES = 255
"""Bytes of a name in AMQP (a short string)."""


@dataclass(frozen=True)
class RabbitMQName(StringFormat):
    """A name as RabbitMQ takes it, in UTF-8."""

    max_length: int = MAX_NAME_BYTES

    def __get_pydantic_json_schema__(
        self, schema: core_schema.CoreSchema, handler: GetJsonSchemaHandler
    ) -> dict[str, Any]:
        """Leaves out the pattern, which nobody could read."""
        least = {} if re.fullmatch(self.pattern, "") else {"minLength": 1}
        return {**handler(schema), **least, "maxLength": self.max_length}

    def _validate(self, value: str) -> str:
        size = len(value.encode())
        if size > self.max_length:
            raise ValueError(f"{size} bytes are too many; write {self.max_length} or fewer")
        # HTTP clients remove these two from the paths of the management API.
        if value in (".", ".."):
            raise ValueError(f"'{value}' can't be a name in the management API; write another")
        return super()._validate(value)


def _require_scalar(value: object) -> object:
    """Refuses lists and mappings with one error; a union would report one for each of its types."""
    if not isinstance(value, str | int | float | bool):
        raise ValueError("should be a single value: a string, a number, true or false")
    return value


def _require_unit(value: Any) -> Any:
    if isinstance(value, int | float) and not isinstance(value, bool):
        raise ValueError(
            f"{value} has no unit; write {value}ms for milliseconds, as RabbitMQ counts, or {value}s"
        )
    return value


def _require_quotes(value: object) -> object:
    """Accepts strings only, since YAML reads an unquoted 4.10 as 4.1."""
    if isinstance(value, int | float) and not isinstance(value, bool):
        raise ValueError(
            f"put quotes around {value}, or YAML reads it as a number and drops its zeros"
        )
    return value


def _normalize_cidr(value: str) -> str:
    try:
        return str(ipaddress.ip_network(value))
    except ValueError as error:
        raise ValueError(
            f"'{value}' is not an address range such as 10.0.0.0/16 ({error})"
        ) from None


def is_ip_address(host: str) -> bool:
    try:
        ipaddress.ip_address(host)
    except ValueError:
        return False
    return True


def _require_ipv4(value: str) -> str:
    if ipaddress.ip_network(value).version != 4:
        raise ValueError(f"'{value}' is not an IPv4 range")
    return value


def _validate_regex(value: str, *, has_variables: bool = False) -> str:
    reason = find_pattern_error(value, has_variables=has_variables)
    if reason is not None:
        raise ValueError(reason)
    return value


def _validate_topic_regex(value: str) -> str:
    return _validate_regex(value, has_variables=True)


Scalar = Annotated[str | int | float | bool, BeforeValidator(_require_scalar)]
"""The value of a free key, such as an argument of a queue."""

Duration = Annotated[
    str,
    BeforeValidator(_require_unit),
    AfterValidator(_validate_duration),
    WithJsonSchema(_string_schema(DURATION)),
]
"""A duration: a number and a unit (`ms`, `s`, `m`, `h`, `d`)."""

Seconds = Annotated[
    str,
    BeforeValidator(_require_unit),
    AfterValidator(_validate_whole_seconds),
    WithJsonSchema(_string_schema(DURATION)),
]
"""A duration in whole seconds."""

Bytes = Annotated[
    str,
    BeforeValidator(_require_quotes),
    AfterValidator(_validate_bytes),
    WithJsonSchema(_string_schema(QUANTITY)),
]
"""A Kubernetes quantity of bytes, as text: `20Gi`, `512Mi`, `100M`."""

Cores = Annotated[
    str,
    BeforeValidator(_require_quotes),
    AfterValidator(_validate_cores),
    WithJsonSchema(_string_schema(CORES)),
]
"""A Kubernetes quantity of CPU, as text: `2`, `500m`, `1.5`."""

Cidr = Annotated[str, AfterValidator(_normalize_cidr), WithJsonSchema(_string_schema(CIDR))]
"""An IPv4 or IPv6 network in CIDR form, with no host bits set."""


def make_dummy_range(number: int) -> str:
    """Returns a single address as a range, from the block that no network uses (RFC 1112)."""
    return f"{ipaddress.IPv4Address('240.0.0.1') + 2 * number}/32"


def make_dummy_name(number: int) -> str:
    return f"output-{number}.invalid"


CidrInputs = Annotated[
    list[Annotated[Cidr, AcceptsOutput(make_dummy_range)]],
    AcceptsListOutput(make_dummy_range),
]
"""Address ranges. In a program, each range or the whole list may be an Output."""

TextInput = Annotated[str, AcceptsOutput(make_dummy_name)]
"""Any text. In a program it may be an Output."""

Ipv4Cidr = Annotated[Cidr, AfterValidator(_require_ipv4)]
"""An IPv4 network in CIDR form."""

Regex = Annotated[str, StringConstraints(min_length=1), AfterValidator(_validate_regex)]
"""A regular expression that RabbitMQ (PCRE) and Python read alike (`rabbitmq/patterns.py`)."""

TopicRegex = Annotated[str, StringConstraints(min_length=1), AfterValidator(_validate_topic_regex)]
"""A `Regex` that may have RabbitMQ's variables, such as `{username}`."""

Label = Annotated[
    str,
    StringFormat(
        r"^[a-z]([-a-z0-9]{0,38}[a-z0-9])?$",
        "a name of lower-case letters, digits and '-', beginning with a letter, of up to 40 "
        "characters; write for example east or use1",
        40,
    ),
]
"""A DNS label of at most 40 characters: lower-case letters, digits and '-', beginning with a letter. DNS
allows 63, but resource names contain it."""

DnsName = Annotated[
    str,
    StringFormat(
        # Resolvers and certificates read a name whose last part is a number as an address.
        r"^([a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?\.)+(?![0-9]+$)[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$",
        "a DNS name in lower case, with two or more parts of up to 63 characters and no trailing "
        "dot; write for example mq.example.com",
    ),
]
"""A fully qualified DNS name without the trailing dot."""

ClusterDomain = Annotated[
    str,
    StringFormat(
        r"^([a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?\.)*[a-z]([-a-z0-9]{0,61}[a-z0-9])?$",
        "a DNS domain in lower case, without a trailing dot; write for example cluster.local",
        # A broker's host name has up to 71 characters more, and Erlang allows a node name 255.
        128,
    ),
]
"""The DNS domain of a Kubernetes cluster, which may have a single part."""

ObjectName = Annotated[
    str,
    RabbitMQName(
        r"^[^\u0000-\u001f\u007f-\u009f]+$",
        "a name of one or more characters, none of them a control character",
    ),
]
"""A name of an exchange, queue, policy, vhost or user: up to 255 bytes, without control characters. It may
have spaces, colons, slashes, quotes and non-ASCII letters, so quote or escape it wherever it is a part of
something else."""

ExchangeName = Annotated[
    str,
    RabbitMQName(r"^[^\u0000-\u001f\u007f-\u009f]*$", "a name without control characters"),
]
"""The name of an exchange, or an empty text for the default exchange."""

Series = Annotated[
    str,
    BeforeValidator(_require_quotes),
    StringFormat(r"^[0-9]{1,3}\.[0-9]{1,3}$", 'a release series; write for example "4.3"', 7),
]
"""A release series such as "4.3", as text."""

ObjectRef = Annotated[
    str,
    StringFormat(
        r"^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$",
        "the name of a Kubernetes object: lower-case letters, digits, '-' and '.'",
    ),
]
"""Name of a Kubernetes object (RFC 1123 subdomain)."""

ObjectRefInput = Annotated[ObjectRef, AcceptsOutput(make_dummy_name)]
"""Name of a Kubernetes object. In a program it may be an Output."""

ClassNameInput = Annotated[
    str,
    StringFormat(
        r"^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*)?$",
        "the name of a StorageClass, as `kubectl get storageclass` lists it: lower-case letters, digits, "
        "'-' and '.'",
    ),
    AcceptsOutput(make_dummy_name),
]
"""Name of a StorageClass, or an empty text for volumes without a class. In a program it may be an Output."""

LabelKey = Annotated[
    str,
    StringFormat(
        r"^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$",
        "the key of a Kubernetes label or annotation; write for example example.com/disk",
        317,
    ),
]
"""Key of a label, taint or annotation, with or without a prefix."""

LabelValue = Annotated[
    str,
    StringFormat(
        r"^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$",
        "a Kubernetes label's value: letters, digits, '-', '_' and '.', 63 at most",
        63,
    ),
]
"""Value of a label or taint."""

LabelValueInput = Annotated[LabelValue, AcceptsOutput(make_dummy_name)]
"""Value of a label. In a program it may be an Output."""

Tag = Annotated[
    str,
    StringFormat(
        r"^[^\s,]([^,\r\n]*[^\s,])?$", "a tag: text without commas and surrounding spaces", 255
    ),
]
"""A tag of a user or vhost: an atom in RabbitMQ, and commas separate them in its tools."""


def _validate_routing_key(value: str) -> str:
    if len(value.encode()) > 255:
        raise ValueError(f"{len(value.encode())} bytes are too many; write 255 or fewer")
    return value


RoutingKey = Annotated[str, AfterValidator(_validate_routing_key)]
"""Up to 255 bytes, AMQP's short string."""


def _validate_certificate(value: str) -> str:
    try:
        ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).load_verify_locations(cadata=value)
    except ssl.SSLError, ValueError, TypeError:
        raise ValueError("not a certificate; write the CA's certificate in PEM") from None
    return value


CaCertificates = Annotated[str, AfterValidator(_validate_certificate)]
"""One or more certificates in PEM."""
