"""The format of the stack's outputs, which `Estate` writes and all commands read.

This module does not import Pulumi, which keeps `status` and recovery commands fast. The classes are generic
in the type of strings: `str` for readers, `pulumi.Input[str]` for the program.
"""

from __future__ import annotations

import base64
import gzip
import json
import re
import zlib
from collections.abc import Mapping, Sequence
from dataclasses import MISSING, dataclass, fields, replace
from typing import Any, cast, get_origin

from warren.components.shared.client_settings import ClientOutputs, Endpoint, Publish, Retry
from warren.components.shared.document_compression import compress_to_text
from warren.components.shared.link_monitoring import LinkMonitoring
from warren.components.shared.state_format import (
    FORMAT_OUTPUT,
    NEWER_REMEDY,
    OLDER_REMEDY,
    STATE_FORMAT,
    describe_newer_format,
)

OUTPUTS_SECRET = "rabbitmq-estate"  # noqa: S105 - the name of a Secret
"""The Secret in each region with a copy of the outputs (see `record`)."""
OUTPUTS_COMPONENT = "estate"
"""Its label `app.kubernetes.io/component`."""
OUTPUTS_KEY = "estate.json.gz.base64"
"""The copy is compressed, since a Secret is limited to 1 MiB, and the data of links is repetitive."""

_OLDER_VERSION = re.compile(r"0\.\d\.")
"""0.10.0 is not among them: its outputs stay if 0.11.0's first update fails, and have the same format."""


class OutputsError(Exception):
    """The outputs are incomplete or have another format; the message contains the path.

    Attributes:
        remedy: the step for outputs that are too old or too new; otherwise "".
    """

    def __init__(self, text: str, remedy: str = "") -> None:
        super().__init__(text)
        self.remedy = remedy


@dataclass(frozen=True)
class RegionOutputs[Text]:
    """A region's outputs.

    Attributes:
        cloud: existing, aws, azure or gcp.
        role: primary, standby, witness or active.
        context: the cluster's context in the kubeconfig.
        kubeconfig: path or content; None for the user's default.
        cluster_name: RabbitMQ's `cluster_name`.
        replicas: the number of brokers.
        host: address of the AMQPS load balancer.
        port: AMQPS port at that address.
        server_name: name in the brokers' certificate.
        amqps: the URI that clients connect to.
        management: the management API's address inside the cluster.
    """

    cloud: str
    role: str
    context: Text
    kubeconfig: Text | None
    cluster_name: str
    replicas: int
    host: Text
    port: int
    server_name: str
    amqps: Text
    management: str


@dataclass(frozen=True)
class LinkOutputs:
    """A link between two regions.

    Attributes:
        watch: its monitoring data.
        upstream_queues: its queues with waiting messages in `from`. They are also in `watch`.
    """

    name: str
    kind: str
    from_: str
    to: str
    vhost: str
    watch: LinkMonitoring
    upstream_queues: Sequence[str] = ()


@dataclass(frozen=True)
class NamesOutputs[Text]:
    """The public DNS zone.

    Attributes:
        global_: the name that follows the primary.
        name_servers: the name servers of the zone, for the delegation.
    """

    global_: str
    name_servers: Any


@dataclass(frozen=True)
class StackOutputs[Text]:
    """All of a stack's outputs.

    Attributes:
        domain: the stack's DNS domain.
        namespace: Kubernetes namespace of the brokers in every region.
        primary: the declared primary region.
        epoch: number of the present role assignment.
        regions: the cluster and address of each region.
        links: the links that carry messages, with what to monitor of each.
        names: the DNS zone, or None.
        ca: the stack's CA certificate (PEM).
        users: passwords by user, the same in every region; secret. Without users with `password: hashed`.
        operators: passwords of warren's own users, by region and user; secret.
        client: connection settings for clients; None in the regions' copies of a stack file's outputs.
        lost: unavailable regions (`dr.lost`).
        version: the version of warren that last deployed the stack. None in the regions' copies, so that a
            new version alone changes no resource.
        declared_by: the class that has the roles in a program of the user's own: Estate, RabbitMQCluster or
            Failover. None for a stack file.
        roles_key: the key of the stack's config with the roles of `Failover.from_config`; otherwise None.
        state_format: the format of the state and of these outputs. warren refuses a higher one than it knows.
    """

    domain: str
    namespace: str
    primary: str
    epoch: int
    regions: Mapping[str, RegionOutputs[Text]]
    links: Sequence[LinkOutputs]
    names: NamesOutputs[Text] | None
    ca: Text
    users: Mapping[str, Text]
    operators: Mapping[str, Mapping[str, Text]]
    client: ClientOutputs[Text] | None = None
    lost: Sequence[str] = ()
    version: str | None = None
    declared_by: str | None = None
    roles_key: str | None = None
    state_format: int = STATE_FORMAT

    def password(self: StackOutputs[str], region: str, user: str) -> str:
        """Returns the password of one of warren's own users in a region."""
        return self.operators[region][user]


_OUTPUT_CLASSES = (
    RegionOutputs,
    LinkOutputs,
    NamesOutputs,
    StackOutputs,
    ClientOutputs,
    Endpoint,
    Retry,
    Publish,
)


_OMITTED_IF_NONE = {"protocols", "global_ca", "version", "declared_by", "roles_key"}
"""Fields that are not exported without a value."""


def serialize_outputs(value: Any) -> Any:
    """Converts output classes to the plain mappings and lists that Pulumi exports."""
    if isinstance(value, LinkMonitoring):
        return value.to_data()
    if isinstance(value, _OUTPUT_CLASSES):
        by_field: dict[str, Any] = {
            item.name.rstrip("_"): serialize_outputs(getattr(cast("Any", value), item.name))
            for item in fields(cast("Any", value))
            if item.name not in _OMITTED_IF_NONE
            or getattr(cast("Any", value), item.name) is not None
        }
        return by_field
    if isinstance(value, Mapping):
        mapping = cast("Mapping[str, Any]", value)
        return {key: serialize_outputs(item) for key, item in mapping.items()}
    if isinstance(value, list | tuple):
        return [serialize_outputs(item) for item in cast("Sequence[Any]", value)]
    return value


def encode_outputs_copy(exported: Mapping[str, Any]) -> str:
    """Encodes the copy of the outputs that each region stores, as base64 of gzip of JSON. Passwords are
    left out, and so are the client settings of a stack file, which its users' Secrets have.

    Args:
        exported: the result of `serialize_outputs`, with all values resolved.
    """
    client = exported.get("client") if exported.get("declared_by") else None
    without_passwords = {**exported, "users": {}, "operators": {}, "client": client}
    text = json.dumps(without_passwords, sort_keys=True).encode()
    return compress_to_text(text)


def decode_outputs_copy(encoded: str) -> StackOutputs[str]:
    """Reads the copy of the outputs in a region.

    Raises:
        OutputsError: it has another format.
    """
    return parse_stack_outputs(unpack_outputs_copy(encoded))


def unpack_outputs_copy(encoded: str) -> Mapping[str, Any]:
    """Returns the keys of a region's copy, whatever its format number.

    Raises:
        OutputsError: it is no packed mapping.
    """
    try:
        decoded: object = json.loads(gzip.decompress(base64.b64decode(encoded)))
    except ValueError, OSError, EOFError, zlib.error:
        raise OutputsError("the region's copy of the outputs has an unknown format") from None
    if not isinstance(decoded, dict):
        raise OutputsError("the region's copy of the outputs is not a mapping")
    return cast("dict[str, Any]", decoded)


def parse_stack_outputs(exported: Mapping[str, Any]) -> StackOutputs[str]:
    """Reads exported outputs, with secrets decrypted. Unknown outputs of newer programs are ignored.

    Raises:
        OutputsError: they are too old or too new, or something is missing or has another type.
    """
    _check_format(exported)
    values = dict(exported)
    regions = _require_mapping(values, "regions")
    links = values.get("links")
    if not isinstance(links, list):
        raise OutputsError("links: a list is expected")
    return _parse_dataclass(
        StackOutputs[str],
        {
            **values,
            "regions": {
                name: _parse_dataclass(RegionOutputs[str], item, f"regions.{name}")
                for name, item in regions.items()
            },
            "links": [
                parse_link_outputs(item, f"links[{index}]")
                for index, item in enumerate(cast("list[Any]", links))
            ],
            "names": values.get("names")
            and _parse_dataclass(NamesOutputs[str], values["names"], "names"),
            "users": _require_mapping(values, "users"),
            "operators": _require_mapping(values, "operators"),
            "client": parse_client_outputs(values["client"]) if values.get("client") else None,
        },
        "",
    )


def _check_format(exported: Mapping[str, Any]) -> None:
    number = exported.get(FORMAT_OUTPUT)
    if isinstance(number, int | float) and number > STATE_FORMAT:
        raise OutputsError(describe_newer_format(int(number)), NEWER_REMEDY)
    version = exported.get("version")
    # The regions' copies have neither a version nor passwords.
    is_unversioned = version is None and number is None and bool(exported.get("users"))
    if is_unversioned or _OLDER_VERSION.match(str(version)):
        raise OutputsError("a release before 0.11.0 has written them", OLDER_REMEDY)


def replace_roles(
    exported: Mapping[str, Any], primary: str, epoch: int, lost: Sequence[str]
) -> dict[str, Any]:
    """Returns a stack's outputs with the roles after a promotion. Secret markers are kept.

    Args:
        exported: outputs of the last `up`.
        primary: the new primary; the old one gets its former role.
        lost: unavailable regions.
    """
    regions: Mapping[str, Mapping[str, Any]] = exported.get("regions") or {}
    before = regions.get(primary, {}).get("role")
    changed: dict[str, Any] = {}
    for name, region in regions.items():
        role = "primary" if name == primary else region.get("role")
        if name != primary and role == "primary":
            role = before
        changed[name] = {**region, "role": role}
    return {
        **exported,
        "primary": primary,
        "epoch": epoch,
        "lost": list(lost),
        "regions": changed,
    }


def parse_link_outputs(given: Any, path: str) -> LinkOutputs:
    """Reads a link from exported outputs; `path` is for error messages."""
    link = _parse_dataclass(LinkOutputs, given, path)
    try:
        return replace(
            link,
            watch=LinkMonitoring.from_data(cast("Any", link.watch)),
            upstream_queues=tuple(link.upstream_queues),
        )
    except KeyError, TypeError, IndexError:
        raise OutputsError(f"{path}.watch: has an unknown format") from None


def parse_client_outputs(given: Any) -> ClientOutputs[str]:
    """Reads the connection settings for clients from exported outputs."""
    if not isinstance(given, dict):
        raise OutputsError("client: should be a mapping")
    values = cast("dict[str, Any]", given)
    regions = _require_mapping(values, "regions")
    nested = {
        "global": _parse_dataclass(Endpoint[str], values.get("global"), "client.global"),
        "regions": {
            name: _parse_dataclass(Endpoint[str], item, f"client.regions.{name}")
            for name, item in regions.items()
        },
        "retry": _parse_dataclass(Retry, values.get("retry"), "client.retry"),
        "publish": _parse_dataclass(Publish, values.get("publish"), "client.publish"),
    }
    return _parse_dataclass(ClientOutputs[str], {**values, **nested}, "client")


def _require_mapping(exported: Mapping[str, Any], key: str) -> Mapping[str, Any]:
    value = exported.get(key)
    if not isinstance(value, dict):
        raise OutputsError(f"{key}: should be a mapping")
    return cast("dict[str, Any]", value)


_OPTIONAL = {"kubeconfig"}
"""Pulumi omits None in objects."""


def _parse_dataclass[Parsed](kind: type[Parsed], given: Any, path: str) -> Parsed:
    if not isinstance(given, dict):
        raise OutputsError(f"{path}: should be a mapping")
    values = cast("dict[str, Any]", given)
    arguments: dict[str, Any] = {}
    for item in fields(get_origin(kind) or cast("Any", kind)):
        key = item.name.rstrip("_")
        if key in values:
            arguments[item.name] = int(values[key]) if item.type == "int" else values[key]
        elif key in _OPTIONAL:
            arguments[item.name] = None
        elif item.default is MISSING:
            raise OutputsError(f"{f'{path}.' if path else ''}{key}: is missing")
    return kind(**arguments)
