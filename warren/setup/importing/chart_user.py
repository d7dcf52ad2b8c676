"""Adds the one user that a Helm chart creates."""

from __future__ import annotations

from typing import Any

from warren.components.shared.json_types import JsonObject
from warren.setup.importing.helm import TEMPLATED, USERNAME, with_bitnami_keys
from warren.setup.importing.known_keys import (
    mark_as_carried,
    note_replaced_values,
    note_unconverted_keys,
)
from warren.setup.importing.manifests import Manifests
from warren.setup.importing.notes import Notes
from warren.setup.importing.releases import Release, is_unknown_chart
from warren.setup.importing.source import ImportSource
from warren.setup.importing.variables import VARIABLE_REASON, drop_variables
from warren.values import mapping_at


def add_chart_user(
    release: Release, manifests: Manifests, source: ImportSource, notes: Notes
) -> None:
    """Adds the chart's one user, which applications use too. Call it after all definitions are read."""
    if is_unknown_chart(release):
        note_unconverted_keys(mapping_at(release.values, "auth"), {"tls": ""}, "auth.", notes)
        return
    values, default = with_bitnami_keys(release)
    # `convert` has noted the variables.
    auth = drop_variables(values.get("auth") or {}, TEMPLATED, Notes())
    name = str(auth.get("username") or default)
    key = auth.get("existingSecretPasswordKey") or "rabbitmq-password"
    password = manifests.use_data("Secret", auth.get("existingPasswordSecret"), keys=[key]).get(key)
    login = {"password": str(given)} if (given := password or auth.get("password")) else {}
    if isinstance(auth.get("password"), dict | list):
        notes.add_omission("auth.password", VARIABLE_REASON)
        login = {}
    users: list[JsonObject] = source.definitions.get("users", [])
    if declared := [user for user in users if user["name"] == name]:
        # RabbitMQ creates no default user where it loads definitions, and an export has the present password.
        if not declared[-1].get("password_hash") and not declared[-1].get("password"):
            declared[-1].update(login)
        elif login and login["password"] != declared[-1].get("password"):
            notes.add_omission("auth.password", f"the definitions have the password of '{name}'")
    elif not users and _is_user_in_rabbitmq_conf(auth.get("username"), source):
        # The chart's configuration has RabbitMQ's own keys for this user, which are converted later.
        default_user_keys = {"default_user": name} | (
            {"default_pass": login["password"]} if login else {}
        )
        note_replaced_values(default_user_keys, source.configuration, "", notes)
        source.configuration = default_user_keys | source.configuration
    elif auth.get("enabled") is not False and (auth.get("username") or login or not users):
        if not auth.get("username"):
            owner = "Bitnami's" if default == USERNAME else "CloudPirates'"
            notes.add_change(
                ("topology", "users"),
                f"user '{name}' is the default of {owner} chart, with all permissions in vhost '/'; "
                "remove it if your chart is another",
            )
        allowed = dict.fromkeys(("configure", "write", "read"), ".*")
        source.add_definitions(
            {
                "users": [{"name": name, "tags": "administrator", **login}],
                "permissions": [{"user": name, "vhost": "/", **allowed}],
            }
        )
    elif auth.get("username") or login:
        notes.add_omission("auth", "the chart creates no user with enabled: false")
    if password and auth.get("password") not in (None, "", password):
        notes.add_omission("auth.password", "the chart takes the password from its Secret")
    reasons = {
        **mark_as_carried("enabled", "username", "password", "tls", "existingSecretPasswordKey"),
        "existingPasswordSecret": "" if password else "name the file with this Secret too",
        **dict.fromkeys(("erlangCookie", "existingErlangSecret"), "warren makes the Erlang cookie"),
    }
    note_unconverted_keys(auth, reasons, "auth.", notes)


def _is_user_in_rabbitmq_conf(username: Any, source: ImportSource) -> bool:
    """Returns whether rabbitmq.conf says more about the chart's user, or names one where the values do
    not."""
    keys = source.configuration
    if "default_user" in keys:
        return not username or keys["default_user"] == str(username)
    return "default_vhost" in keys
