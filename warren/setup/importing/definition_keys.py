"""The keys of RabbitMQ's definitions that the import carries over, and the notes on all others."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from warren.components.shared.json_types import JsonObject
from warren.setup.importing.known_keys import KnownKeys, mark_as_carried, note_unconverted_keys
from warren.setup.importing.notes import Notes

_VHOST_METADATA = mark_as_carried("description", "tags", "default_queue_type")
_VHOST_LIMITS = mark_as_carried("max-connections", "max-queues")
_POLICY = mark_as_carried("pattern", "definition", "priority", "apply-to")
_DECLARATION = mark_as_carried("name", "vhost", "type", "durable", "auto_delete", "arguments")

_KEYS: Mapping[str, KnownKeys] = {
    "vhosts": {
        **mark_as_carried("name"),
        **_VHOST_METADATA,
        "metadata": _VHOST_METADATA,
        "limits": _VHOST_LIMITS,
    },
    "users": {
        **mark_as_carried("name", "password", "password_hash", "hashing_algorithm", "tags"),
        "limits": mark_as_carried("max-connections", "max-channels"),
    },
    "permissions": mark_as_carried("user", "vhost", "configure", "write", "read"),
    "topic_permissions": mark_as_carried("user", "vhost", "exchange", "write", "read"),
    "parameters": mark_as_carried("name", "vhost", "component", "value"),
    "global_parameters": mark_as_carried("name", "value"),
    "policies": {**mark_as_carried("name", "vhost"), **_POLICY},
    "queues": _DECLARATION,
    "exchanges": {**_DECLARATION, **mark_as_carried("internal")},
    "bindings": mark_as_carried(
        "vhost", "source", "destination", "destination_type", "routing_key", "arguments"
    ),
}

_VALUE_KEYS: Mapping[str, KnownKeys] = {
    "operator_policy": _POLICY,
    "vhost-limits": _VHOST_LIMITS,
}
"""By a parameter's component. The converters of shovels and upstreams report their own keys."""

_IDENTITIES = {
    "permissions": ("vhost", "user"),
    "topic_permissions": ("vhost", "user", "exchange"),
    "parameters": ("vhost", "component", "name"),
}
"""The keys that identify an item; vhost and name in other sections. Bindings replace nothing."""


def select_items(section: str, items: Iterable[JsonObject], notes: Notes) -> list[JsonObject]:
    """Returns the last item of each name in a section. Notes the earlier ones, and all unknown keys."""
    selected: dict[object, JsonObject] = {}
    keys = _IDENTITIES.get(section, ("vhost", "name"))
    for number, item in enumerate(items):
        name = item.get("name", item.get("user", item.get("source")))
        path = f"{section}['{name}']."
        note_unconverted_keys(item, _KEYS[section], path, notes)
        if known := _VALUE_KEYS.get(item.get("component", "")):
            note_unconverted_keys(item.get("value"), known, f"{path}value.", notes)
        identity = number if section == "bindings" else tuple(item.get(key, "/") for key in keys)
        if selected.get(identity, item) != item:
            notes.add_omission(
                f"the first '{name}' of {section}", "a later one of this name replaces it"
            )
        selected[identity] = item
    return list(selected.values())
