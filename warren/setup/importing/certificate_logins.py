"""Leaves the users without a password that logged in by a client certificate alone."""

from __future__ import annotations

from warren.components.shared.json_types import JsonObject
from warren.setup.importing.notes import Notes
from warren.setup.importing.source import ImportSource
from warren.values import mapping_at

_TEXT = (
    "without a password, as in the old brokers: only a certificate with this common name logs in: "
    "docs/applications.md#client-certificates"
)
_RENAME = (
    "without a password. The old brokers took another field of a certificate for the user's name, so rename "
    "the user to its certificate's common name: docs/applications.md#client-certificates"
)


def remove_passwords(values: JsonObject, source: ImportSource, notes: Notes) -> set[str]:
    """Writes `password: none` for those users in the stack's values, and returns their names."""
    if "client_ca" not in values["broker"]:
        return set()
    without_hash = {
        item["name"]
        for item in source.definitions.get("users", ())
        if item.get("password_hash") == "" and not item.get("password")
    }
    takes_passwords = _takes_passwords(source)
    # A tag opens the management API, which takes passwords in any case.
    users = {
        name: user
        for name, user in mapping_at(values, "topology", "users").items()
        if user["role"] == "application"
        and (name in without_hash or not (takes_passwords or user.get("tags")))
    }
    locs = [("topology", "users", name) for name in users]
    replaced = set(locs)
    notes.entries = [
        note
        for note in notes.entries
        if not (note.loc in replaced and note.text.startswith("gets a new password"))
    ]
    # RabbitMQ's default is the distinguished name.
    has_common_names = source.configuration.get("ssl_cert_login_from") == "common_name"
    for loc, user in zip(locs, users.values(), strict=True):
        user["password"] = "none"  # noqa: S105
        notes.add_change(loc, _TEXT if has_common_names else _RENAME)
    return set(users)


def _takes_passwords(source: ImportSource) -> bool:
    """MQTT and STOMP do not read `auth_mechanisms`, and prefer a client's password to its certificate."""
    keys = source.configuration
    mechanisms = {value for key, value in keys.items() if key.startswith("auth_mechanisms.")}
    return mechanisms != {"EXTERNAL"} or any(
        str(plugin).endswith(("_mqtt", "_stomp")) for plugin in source.plugins
    )
