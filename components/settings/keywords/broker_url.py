"""Splits the URL that a hoster hands out into the arguments of an `ExternalBroker`."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from functools import partial
from urllib.parse import parse_qs, unquote, urlsplit

import pulumi
from pydantic import TypeAdapter

from warren.components.settings.keywords.validation import build_argument_error, refuse_arguments
from warren.components.settings.models.external import AmqpUri
from warren.components.shared.pending import is_plans_dummy

_PARTS = ("uri", "user", "password", "vhost")
_FORM = "amqps://USER:PASSWORD@HOST/VHOST"


def split_broker_url(
    name: str, url: pulumi.Input[str], given: Collection[str]
) -> Mapping[str, pulumi.Input[str]]:
    """Returns `uri`, `user`, `password` and `vhost`.

    Args:
        name: the broker's.
        given: the names of its other arguments.

    Raises:
        ArgumentError: the URL is wrong, or a part is given twice. The text does not repeat the URL.
    """
    twice = [key for key in (*_PARTS, "uris") if key in given]
    text = "is a part of url; remove one of them"
    refuse_arguments("ExternalBroker", name, [(key, text) for key in twice])
    if isinstance(url, str):
        return _parse_url(name, url)
    parts = pulumi.Output.secret(url).apply(partial(_parse_url, name))
    # The address is in a NetworkPolicy, which a preview should show.
    return {key: parts[key] for key in _PARTS} | {"uri": pulumi.Output.unsecret(parts["uri"])}


def _parse_url(name: str, url: str | None) -> dict[str, str]:
    def build_error(text: str) -> Exception:
        return build_argument_error("ExternalBroker", name, [("url", text)])

    try:
        parts = urlsplit(_FORM if is_plans_dummy(url) else str(url).strip())
        address = f"{parts.scheme}://{parts.netloc.rpartition('@')[2]}"
        TypeAdapter[str](AmqpUri).validate_python(address)
    except ValueError:
        raise build_error(f"write {_FORM}, with percent-encoding for / ? and #") from None
    if not parts.username or not parts.password:
        raise build_error(f"has no login; write {_FORM}, or pass uri, user and password apart")
    if parts.fragment or parse_qs(parts.query).keys() - {"heartbeat"}:
        raise build_error("has options after the vhost; remove them, and pass ca or server_name")
    return {
        "uri": address,
        "user": unquote(parts.username),
        "password": unquote(parts.password),
        "vhost": unquote(parts.path[1:]) or "/",
    }
