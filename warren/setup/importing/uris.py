"""Converts the URIs of a shovel's end or of an upstream to an external cluster and a vhost."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from typing import Any, cast
from urllib.parse import unquote, urlsplit

from pydantic import ValidationError

from warren.components.settings.models.external import External
from warren.components.settings.validation.model import Loc
from warren.components.shared.json_types import JsonObject
from warren.project.passwords import certificate_variable
from warren.setup.importing.external_clusters import ExternalClusters, OwnAddresses, is_loopback
from warren.setup.importing.notes import Notes

_FILES = ("cacertfile", "certfile", "keyfile")

_AS_IN_WARREN = {
    "verify": "verify_peer",
    "customize_hostname_check": "https",
    "connection_timeout": "10000",
    "auth_mechanism": "plain",
    "sasl": "plain",
}
"""Parameters of a URI that warren sets, with their values."""

_TLS_VERSIONS = {"tlsv1.2", "tlsv1.3"}

_KUBERNETES_HOST = re.compile(r"[a-z][\w-]*|.+\.svc(\..*)?")


class LeftOutError(Exception):
    """A shovel or upstream can't be converted; the message says why."""


@dataclass(frozen=True)
class _Uri:
    """A parsed URI. Two are equal if they differ in host and port alone.

    Attributes:
        host: empty for a direct connection within the broker.
        vhost: None if the URI has no path.
    """

    scheme: str
    host: str = field(compare=False)
    port: int | None = field(compare=False)
    user: str | None
    password: str | None = field(repr=False)
    vhost: str | None
    query: dict[str, str] = field(repr=False)

    @property
    def address(self) -> str:
        """The URI without login, vhost and parameters."""
        host = f"[{self.host}]" if ":" in self.host else self.host
        return f"{self.scheme}://{host}{f':{self.port}' if self.port else ''}"


@dataclass(frozen=True)
class Endpoint:
    """Where a shovel's end or an upstream connects.

    Attributes:
        external: the name of the external cluster; None for the imported one.
        vhost: None if the URI names none.
    """

    external: str | None
    vhost: str | None


def convert_uris(
    given: Any, loc: Loc, clusters: ExternalClusters, notes: Notes, *, is_amqp_1_0: bool = False
) -> Endpoint:
    """Converts a URI or a list of URIs, and adds their cluster to `clusters` if it is an external one.

    Args:
        loc: the path of the shovel or upstream in the settings.

    Raises:
        LeftOutError: a URI is invalid, or the settings can't express it.
    """
    texts = cast("list[Any]", given) if isinstance(given, list) else [given]
    first, *others = [_parse_uri(text) for text in texts or [None]]
    is_own = _is_own(first, clusters.own)
    addresses = [first.address]
    for other in others:
        if other == first and _is_own(other, clusters.own) == is_own:
            addresses.append(other.address)
        else:
            notes.add_change(
                loc,
                f"without its URI to {other.address}, whose cluster, login, vhost or parameters differ "
                "from those of the first",
            )
    uri = replace(first, query=dict(first.query))
    vhost = _read_amqp_1_0_vhost(uri, loc, notes) if is_amqp_1_0 else uri.vhost
    if vhost == "":
        notes.add_change(loc, "takes the default vhost, since its URI ends with an empty one")
    if not is_own:
        name = _add_cluster(uri, addresses, clusters, notes, is_amqp_1_0=is_amqp_1_0)
        _note_unconverted_parameters(uri.query, ("external", name), notes)
        return Endpoint(name, vhost or None)
    if uri.host or uri.user:
        login = f" as user '{uri.user}'" if uri.user else ""
        notes.add_change(
            loc,
            f"connects directly within its own cluster, instead of to {', '.join(addresses)}{login}",
        )
    _note_unconverted_parameters(uri.query, loc, notes)
    return Endpoint(None, vhost or None)


def _parse_uri(text: Any) -> _Uri:
    if not isinstance(text, str):
        raise LeftOutError(
            "RabbitMQ requires a URI, and the file has none; add the Secret with it there"
        )
    invalid = LeftOutError(
        "its URI is not of the form amqps://user:password@host:port/vhost; import it with the real one"
    )
    try:
        parts = urlsplit(text.strip())
        port = parts.port
    except ValueError:
        raise invalid from None
    if (
        not re.match(r"amqps?://", text.strip(), re.IGNORECASE)
        or "/" in parts.path[1:]
        or "#" in text
        or (port is not None and not (port and parts.hostname))
    ):
        raise invalid
    user, password = (None if x is None else unquote(x) for x in (parts.username, parts.password))
    pairs = (pair.partition("=") for pair in parts.query.split("&") if pair)
    query = {unquote(key): unquote(value) for key, _, value in pairs}
    vhost = unquote(parts.path[1:]) if parts.path else None
    return _Uri(parts.scheme, parts.hostname or "", port, user, password, vhost, query)


def _is_own(uri: _Uri, own: OwnAddresses) -> bool:
    if is_loopback(uri.host) and uri.port and str(uri.port) not in own.ports:
        raise LeftOutError(
            f"port {uri.port} of {uri.host} may be another broker on the old machine; import it with that "
            "broker's address, or with amqp:// alone for the imported cluster"
        )
    return not uri.host or own.has_host(uri.host)


def _read_amqp_1_0_vhost(uri: _Uri, loc: Loc, notes: Notes) -> str | None:
    """Removes the parameter `hostname` where it names a vhost, and returns that vhost."""
    if uri.vhost:
        notes.add_change(loc, f"without the path '{uri.vhost}' of its URI, which AMQP 1.0 ignores")
    hostname = uri.query.get("hostname", "")
    if hostname.startswith("vhost:") or hostname == uri.host:
        del uri.query["hostname"]
    return hostname.removeprefix("vhost:") if hostname.startswith("vhost:") else None


def _add_cluster(
    uri: _Uri, addresses: list[str], clusters: ExternalClusters, notes: Notes, *, is_amqp_1_0: bool
) -> str:
    """Adds the URI's cluster and returns its name. The converted parameters are removed from the URI."""
    unique = list(dict.fromkeys(addresses))
    cluster: JsonObject = {"uris": unique} if unique[1:] else {"uri": unique[0]}
    is_encrypted, query = uri.scheme == "amqps", uri.query
    files = {key: query.pop(key) for key in _FILES if is_encrypted and key in query}
    cluster |= _convert_login(uri, has_certificate="certfile" in files, is_amqp_1_0=is_amqp_1_0)
    if is_encrypted and query.get("server_name_indication", "disable") != "disable":
        server_name = query.pop("server_name_indication")
        # Such a name works around Erlang's check of wildcard certificates, which warren's links pass.
        if server_name.lower() != f"*.{uri.host.partition('.')[2]}":
            cluster["server_name"] = server_name
    if is_amqp_1_0 and is_encrypted and {*query.get("versions", "").split(",")} <= _TLS_VERSIONS:
        cluster["tls_versions"] = query.pop("versions").split(",")
    if not is_amqp_1_0 and re.fullmatch(r"[1-9][0-9]{0,3}", query.get("heartbeat", "")):
        cluster["heartbeat"] = int(query.pop("heartbeat"))
    try:
        External.model_validate(cluster)
    except ValidationError:
        raise LeftOutError("the host, user or server name in its URI is not valid") from None
    label = re.sub(r"[^a-z0-9]+", "-", uri.host)[:30].strip("-")
    name = clusters.add(
        label if label[:1].isalpha() else f"host-{label}".strip("-"),
        cluster,
        uri.password if "user" in cluster else None,
        files,
    )
    for text in _describe_manual_steps(name, uri, cluster, files):
        notes.add_change(("external", name), text)
    return name


def _convert_login(uri: _Uri, *, has_certificate: bool, is_amqp_1_0: bool) -> JsonObject:
    login: JsonObject = {"client_certificate": True} if has_certificate else {}
    key = "sasl" if is_amqp_1_0 else "auth_mechanism"
    mechanism = uri.query.get(key, "").lower()
    if has_certificate and mechanism == "external":
        del uri.query[key]
        return login
    if uri.user and uri.password:
        return {"user": uri.user, **login}
    if has_certificate and is_amqp_1_0:
        if mechanism == "anon":
            del uri.query[key]
        return login | {"sasl": "anonymous"}
    raise LeftOutError(
        "its URI has no user and password, and no login by certificate; declare it with one of them: "
        "docs/links.md#external-clusters"
    )


def _describe_manual_steps(
    name: str, uri: _Uri, cluster: JsonObject, files: JsonObject
) -> Iterator[str]:
    if "cacertfile" in files:
        yield f"its certificate is verified; write ca, with the content of {files['cacertfile']}"
    elif uri.scheme == "amqps":
        yield "its certificate is verified; write ca unless its CA is public"
    if paths := [files[key] for key in _FILES[1:] if key in files]:
        yield (
            f"needs the content of {' and '.join(paths)} in the stack's secret "
            f"warren:external-{name}.pem, or in {certificate_variable(name)} for the embedded engine"
        )
    if uri.user and "user" not in cluster:
        yield f"logs in by its certificate, without the user '{uri.user}' of its URI"
    if _KUBERNETES_HOST.fullmatch(uri.host):
        yield (
            f"{uri.host} may be a Service in Kubernetes. If it is that of the imported cluster, remove "
            "external from its shovels and upstreams; otherwise each region has to resolve the name"
        )


def _note_unconverted_parameters(query: dict[str, str], loc: Loc, notes: Notes) -> None:
    # Only their names, since `password` is among them.
    if keys := [key for key, value in query.items() if _AS_IN_WARREN.get(key) != value]:
        notes.add_change(loc, f"without these parameters of its URI: {', '.join(keys)}")
