"""Converts the user that RabbitMQ creates at its first start, from rabbitmq.conf or the environment."""

from __future__ import annotations

from typing import Any

from warren.components.shared.json_types import JsonObject
from warren.setup.importing.known_keys import note_unconverted_keys
from warren.setup.importing.kubernetes_fields import VARIABLE_KEYS
from warren.setup.importing.manifests import Manifests
from warren.setup.importing.notes import Notes
from warren.setup.importing.source import ImportSource
from warren.values import mapping_at

_VARIABLES = {
    "RABBITMQ_DEFAULT_USER": "default_user",
    "RABBITMQ_DEFAULT_PASS": "default_pass",
    "RABBITMQ_DEFAULT_VHOST": "default_vhost",
}
"""The keys of rabbitmq.conf that these variables override."""

_REFERENCES = {"secretKeyRef": "Secret", "configMapKeyRef": "ConfigMap"}


def take_default_user(
    variables: Any,
    path: str,
    manifests: Manifests,
    referrer: JsonObject | None,
    source: ImportSource,
    notes: Notes,
) -> Any:
    """Moves the default user from a container's `env` to rabbitmq.conf; returns the other variables.

    Args:
        referrer: the object whose namespace has the variables' Secrets.
    """
    if not isinstance(variables, list):
        return variables
    remaining: list[Any] = []
    for item in variables:
        name = str(mapping_at(item).get("name"))
        if name not in _VARIABLES:
            remaining.append(item)
            continue
        note_unconverted_keys(item, VARIABLE_KEYS, f"{path}: {name}.", notes)
        if value := _read_variable(item, manifests, referrer):
            source.add_configuration({_VARIABLES[name]: str(value)}, notes)
        else:
            notes.add_omission(
                f"{path}: {name}",
                "no file has its value; to keep the default user, import its Secret or ConfigMap too",
            )
    return remaining


def _read_variable(item: JsonObject, manifests: Manifests, referrer: JsonObject | None) -> Any:
    for field, kind in _REFERENCES.items():
        if reference := mapping_at(item, "valueFrom", field):
            key = str(reference.get("key"))
            return manifests.use_data(kind, reference.get("name"), referrer, [key]).get(key)
    return item.get("value")


def move_default_user(keys: dict[str, str], source: ImportSource) -> None:
    """Moves the default user from `keys` to the definitions, unless RabbitMQ did not create it."""
    names = {user["name"] for user in source.definitions.get("users", ())}
    is_beside_others = source.has_cluster_user and not source.has_export
    loads = any("definitions" in key for key in keys) or (names and not is_beside_others)
    if loads or "default_user" not in keys or keys["default_user"] in names:
        return
    name = keys.pop("default_user")
    tags = {"administrator": "true"} | {
        key.partition(".")[2]: keys.pop(key)
        for key in list(keys)
        if key.startswith("default_user_tags.")
    }
    user = {
        "name": name,
        "password": keys.pop("default_pass", None),
        "tags": [tag for tag, given in tags.items() if given == "true"],
    }
    rights = {
        key: keys.pop(f"default_permissions.{key}", ".*") for key in ("configure", "write", "read")
    }
    rights |= {"user": name, "vhost": keys.pop("default_vhost", "/")}
    source.add_definitions({"users": [user], "permissions": [rights]})


def drop_loopback_users(keys: dict[str, str], source: ImportSource, notes: Notes) -> None:
    """Leaves out the users that could connect from the broker's own machine alone."""
    definitions = source.definitions
    for name in {user["name"] for user in definitions.get("users", ())} - {"guest"}:
        if keys.get(f"loopback_users.{name}") != "true":
            continue
        del keys[f"loopback_users.{name}"]
        notes.add_omission(
            f"user '{name}'",
            "loopback_users lets it connect from localhost only, and a user of the stack could connect from "
            "all allowed sources",
        )
        for section, key in (
            ("users", "name"),
            ("permissions", "user"),
            ("topic_permissions", "user"),
        ):
            definitions[section] = [item for item in definitions[section] if item[key] != name]
