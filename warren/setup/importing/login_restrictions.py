"""Keeps an import from letting in anybody whom the old brokers refused."""

from __future__ import annotations

import re
from collections.abc import Iterator

from warren.components.settings.models.broker.authentication import (
    API_BACKENDS,
    HTTP_METHOD,
    LDAP_TLS,
    VHOST_QUERY,
    find_open_logins,
    lacks_internal_api_backend,
)
from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.validation.credentials import is_credential
from warren.components.shared.json_types import JsonObject
from warren.setup.importing.logins import BACKENDS, FILE_KEY, is_unresolved
from warren.setup.importing.notes import Notes
from warren.setup.importing.source import ImportSource
from warren.values import mapping_at

_PAGE = "docs/rabbitmq.md#logins-by-ldap-oauth-2-or-http"

_STOCK_DEFAULTS = {
    LDAP_TLS: (False, "as on the old brokers, passwords go to the directory without TLS"),
    HTTP_METHOD: ("get", "as on the old brokers, passwords go in the URL; write post if you can"),
}
"""RabbitMQ's defaults that a stack has to spell out, with their notes."""

_UNREAD = re.compile(r"\w*[cC]onfiguration(ExistingSecret|, line \d+)?")
"""What the report calls those parts of a chart's rabbitmq.conf and advanced.config that were not read."""


def restrict_logins(broker: JsonObject, source: ImportSource, notes: Notes) -> None:
    """Closes each backend that may lack a restriction of the old brokers. `broker` are valid settings."""
    additional = mapping_at(broker, "configuration", "additional")
    of_api = {str(value) for key, value in additional.items() if key.startswith(API_BACKENDS)}
    for name in BACKENDS:
        is_listed = name in mapping_at(broker, "authentication").get("backends", ())
        is_of_api = any(name.removesuffix("2") in item or "cache" in item for item in of_api)
        is_configured = any(key.startswith(f"auth_{name}.") for key in source.configuration)
        if not (is_listed or (is_of_api and is_configured)):
            continue
        lost = list(dict.fromkeys(_list_lost_settings(name, additional, source, notes)))
        if name == "ldap" and not lost and VHOST_QUERY not in additional:
            _close_directory(broker, notes)
        if lost:
            _remove_backend(name, broker, lost, notes)
    _admit_own_users(additional, notes)
    _write_stock_defaults(broker, notes)


def _write_stock_defaults(broker: JsonObject, notes: Notes) -> None:
    """Keeps working logins as they were, where the old brokers had a default that a stack refuses."""
    settings = Broker.model_validate(broker)
    open_logins = find_open_logins(settings.authentication, settings.configuration.additional)
    missing = {loc[-1] for loc, _ in open_logins}
    for key, (value, text) in _STOCK_DEFAULTS.items():
        if key in missing:
            broker.setdefault("configuration", {}).setdefault("additional", {})[key] = value
            notes.add_change(("broker", "configuration", "additional", key), text)


def _admit_own_users(additional: JsonObject, notes: Notes) -> None:
    """Appends RabbitMQ's own users to the management API's backends, since warren logs in as one."""
    if not lacks_internal_api_backend(additional):
        return
    numbers = re.findall(rf"(?m)^{re.escape(API_BACKENDS)}(\d+)", "\n".join(additional))
    key = f"{API_BACKENDS}{max(map(int, numbers), default=0) + 1}"
    additional[key] = "internal"
    notes.add_change(
        ("broker", "configuration", "additional", key),
        "warren needs it for its administrator. It also lets the stack's other users with a tag in",
    )


def _list_lost_settings(
    name: str, additional: JsonObject, source: ImportSource, notes: Notes
) -> Iterator[str]:
    """Yields what may have restricted a backend, and is not in the stack."""
    text = re.sub(r"(?m)^\s*%.*", "", source.advanced_config)
    mentions = ("auth_backends", f"rabbitmq_auth_backend_{name}")
    if any(word in text for word in mentions) or is_unresolved(text):
        yield "advanced.config"
    omitted = [note.what for note in notes.entries if note.kind == "left out"]
    # advanced.config itself is judged by its text, and `ldap` is a section of Bitnami's values.
    yield from (
        what
        for what in omitted
        if what == name or (_UNREAD.fullmatch(what) and what != "advancedConfiguration")
    )
    for key in (*source.configuration, *omitted):
        # Without a password or a certificate, logins fail.
        is_harmless = FILE_KEY.search(key) or is_credential(key.rpartition(".")[2], "text")
        is_relevant = key.startswith((f"auth_{name}.", API_BACKENDS)) and not is_harmless
        if is_relevant and key not in additional:
            yield key
    # RabbitMQ goes by the name, whichever backend has let the user in. guest stays restricted.
    for key, value in source.configuration.items():
        if key.startswith("loopback_users.") and key != "loopback_users.guest" and value == "true":
            yield key


def _close_directory(broker: JsonObject, notes: Notes) -> None:
    """Lets no account in: most queries are in an advanced.config, which the import may never have seen."""
    additional = broker.setdefault("configuration", {}).setdefault("additional", {})
    additional[VHOST_QUERY] = "{constant, false}"
    notes.add_change(
        ("broker", "configuration", "additional", VHOST_QUERY),
        "lets no account in, since without queries every account of the directory has all rights. Write "
        f"the queries of your advanced.config under auth_ldap.queries, or name a group: {_PAGE}",
    )


def _remove_backend(name: str, broker: JsonObject, lost: list[str], notes: Notes) -> None:
    logins = mapping_at(broker, "authentication")
    logins["backends"] = [other for other in logins.get("backends", ()) if other != name]
    secrets = [key for key in logins.pop("secrets", ()) if not key.startswith(f"auth_{name}.")]
    if secrets:
        logins["secrets"] = secrets
    if not logins["backends"]:
        broker.pop("authentication", None)
        notes.entries = [x for x in notes.entries if x.loc[:2] != ("broker", "authentication")]
    additional = mapping_at(broker, "configuration", "additional")
    if of_api := [key for key in additional if key.startswith(API_BACKENDS)]:
        for key in of_api:
            del additional[key]
        additional[f"{API_BACKENDS}1"] = "internal"
    risk = (
        "every account of the directory could have all rights. Write the missing settings under "
        "broker.configuration.additional, queries as auth_ldap.queries.*"
        if name == "ldap"
        else "it could let in more people. Write the missing settings under broker.configuration.additional"
    )
    notes.add_omission(
        f"the login backend {name}",
        f"without {', '.join(lost)}, {risk}. Then add the backend and its secrets to "
        f"broker.authentication: {_PAGE}",
    )
