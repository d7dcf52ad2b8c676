"""Converts the authentication backends of a rabbitmq.conf: LDAP, OAuth 2 and HTTP."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterator, Mapping
from contextlib import suppress
from typing import Any
from urllib.parse import urlsplit

from warren.components.settings.validation.credentials import is_credential
from warren.project.passwords import login_variable
from warren.setup.importing.notes import Notes
from warren.setup.importing.source import ImportSource
from warren.setup.importing.variables import is_variable

PRIVATE_RANGES = ("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16")
"""Private address ranges (RFC 1918)."""

BACKENDS = ("ldap", "oauth2", "http")

FILE_KEY = re.compile(r"(cacert|cert|key|dh)file$|\.signing_keys\.")
"""Keys whose value is the path of a file."""

_LOC = ("broker", "authentication")

_LDAP_VARIABLE = re.compile(
    r"(?<!\$)\$\{(username|user_dn|ad_domain|ad_user|vhost|resource|name|permission|routing_key|peeraddr"
    r"|client_id|variable_map\.\w+)\}"
)
"""What RabbitMQ's LDAP backend fills in by itself, in patterns and queries."""


def is_unresolved(text: str) -> bool:
    """Returns whether a setting of LDAP has a variable that is not one of the backend's own."""
    return is_variable(_LDAP_VARIABLE.sub("", text))


def drop_unused_passwords(source: ImportSource, notes: Notes) -> None:
    """Removes the users' passwords if those alone let nobody into the old brokers, as they would now."""
    if _has_internal_backend(source):
        return
    for user in source.definitions.get("users", ()):
        given = [user.pop(key, None) for key in ("password", "password_hash")]
        if any(given):
            notes.add_omission(
                f"the password of '{user['name']}'",
                "auth_backends of the old brokers did not let a user in by that password alone",
            )


def _has_internal_backend(source: ImportSource) -> bool:
    """Returns whether an entry of `auth_backends` has only RabbitMQ's own backend, as by default."""
    if listed := re.search(r"(?m)^[^%\n]*\{\s*auth_backends\s*,([^\]]*)", source.advanced_config):
        return bool(re.search(r"_internal\b", re.sub(r"%.*|\{[^}]*\}?", "", listed[1])))
    keys = source.configuration
    cached = {text for key, text in keys.items() if key.startswith("auth_cache.cached_backend")}
    entries: dict[str, set[str]] = {}
    for key, text in keys.items():
        if key.startswith("auth_backends."):
            names = (cached or {"internal"}) if text.endswith("cache") else {text}
            entry = entries.setdefault(key.split(".")[1], set())
            entry.update(name.removeprefix("rabbit_auth_backend_") for name in names)
    return not entries or {"internal"} in entries.values()


def convert_authentication(keys: dict[str, str], notes: Notes) -> dict[str, Any]:
    """Returns the settings under `broker.authentication`; empty if only RabbitMQ's own users log in.

    The order of the backends and their secrets are removed from `keys`, the keys of rabbitmq.conf.
    """
    backends = list(dict.fromkeys(_pop_backends(keys, notes)))
    if not backends:
        return {}
    prefixes = (*(f"auth_{name}." for name in backends), "management.oauth_")
    backend_keys = {key: text for key, text in keys.items() if key.startswith(prefixes)}
    endpoints = list(_backend_servers(backend_keys)) or [("", 443)]
    notes.add_change(_LOC, "RabbitMQ's own users are asked first, since warren's are among them")
    try:
        servers = sorted({str(ipaddress.ip_network(host)) for host, _ in endpoints})
    except ValueError:
        servers = list(PRIVATE_RANGES)
        notes.add_change(
            (*_LOC, "servers"),
            "brokers may reach login servers in private networks only; write the servers' own ranges",
        )
    settings = {
        "backends": backends,
        "servers": servers,
        "ports": sorted({port for _, port in endpoints}),
    }
    by_variable: dict[str, str] = {}
    for key in (key for key in backend_keys if is_credential(key.rpartition(".")[2], "text")):
        del keys[key]
        if (owner := by_variable.setdefault(login_variable(key), key)) != key:
            notes.add_omission(key, f"{login_variable(key)} holds the secret of {owner}")
    secrets = list(by_variable.values())
    return settings | ({"secrets": secrets} if secrets else {})


def _pop_backends(keys: dict[str, str], notes: Notes) -> Iterator[str]:
    for key in sorted(key for key in keys if key.startswith("auth_backends.")):
        name = keys.pop(key).removeprefix("rabbit_auth_backend_")
        if name == "cache":
            name = keys.pop("auth_cache.cached_backend", "").removeprefix("rabbit_auth_backend_")
            notes.add_omission(f"{key} = cache", "brokers ask the cached backend directly")
        name = "oauth2" if name == "oauth" else name
        # With separate backends for login and rights, the first alone could grant more than it did.
        if key.count(".") > 1 or name not in (*BACKENDS, "internal"):
            notes.add_omission(
                key,
                "broker.authentication has LDAP, OAuth 2 and HTTP, each for both login and rights: "
                "docs/rabbitmq.md",
            )
        elif name != "internal":
            yield name


def _backend_servers(keys: Mapping[str, str]) -> Iterator[tuple[str, int]]:
    """Yields host and port of each server that the backends' keys name."""
    for key, text in keys.items():
        with suppress(ValueError):
            if key.startswith("auth_ldap.servers."):
                yield text, int(keys.get("auth_ldap.port", 389))
            elif re.match(r"https?://", text):
                url = urlsplit(text)
                yield url.hostname or "", url.port or (443 if url.scheme == "https" else 80)
