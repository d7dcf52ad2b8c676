"""Checks the types and the size of a document, before anything is converted."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from warren.errors import WarrenError

_REQUIRED_KEYS: Mapping[str, tuple[str, ...]] = {
    "permissions": ("user",),
    "topic_permissions": ("user",),
    "parameters": ("name", "component"),
    "policies": ("name", "pattern", "definition"),
    "bindings": ("source", "destination"),
}
"""Keys that the items of a section must have; `name` in other sections."""

_TEXTS = (
    "name", "vhost", "user", "type", "component", "pattern", "apply-to", "source", "destination",
    "destination_type", "routing_key", "exchange", "configure", "write", "read", "password_hash",
    "description", "default_queue_type",
)  # fmt: skip

_TYPES: Mapping[str, tuple[tuple[type, ...], str]] = {
    **dict.fromkeys(_TEXTS, ((str,), "a string")),
    **dict.fromkeys(("durable", "auto_delete", "internal"), ((bool,), "true or false")),
    **dict.fromkeys(("arguments", "definition", "metadata"), ((dict,), "an object")),
    "priority": ((int,), "an integer"),
    "tags": ((str, list), "a list"),
}


def validate_item(section: str, number: int, item: Mapping[str, Any]) -> dict[str, Any]:
    """Validates item `number` of a section of definitions, and returns it without its null values.

    Raises:
        WarrenError: a key is missing or has another type; exit code 2. The message has no value but the name.
    """
    name = item.get("name")
    path = f"{section}[{number}]" + (f" ({name[:60]!r})" if isinstance(name, str) else "")
    # A binding's arguments are matched with headers, which may be floats.
    if section != "bindings":
        item = {
            key: value if key == "password" else _convert_whole_floats(value)
            for key, value in item.items()
        }
    valid = _validate_keys(path, item, _REQUIRED_KEYS.get(section, ("name",)))
    if valid.get("component") == "operator_policy":
        value = valid.get("value")
        valid["value"] = _validate_keys(
            f"{path}.value", value if isinstance(value, dict) else {}, ("pattern", "definition")
        )
    return valid


def _convert_whole_floats(value: Any, depth: int = 2) -> Any:
    """Returns 60000 for 60000.0, as some tools write it, also in mappings down to `depth` levels."""
    if isinstance(value, dict) and depth:
        return {key: _convert_whole_floats(item, depth - 1) for key, item in value.items()}
    return int(value) if isinstance(value, float) and value.is_integer() else value


def _validate_keys(path: str, item: Mapping[str, Any], needed: tuple[str, ...]) -> dict[str, Any]:
    values = {key: value for key, value in item.items() if value is not None}
    faults = [f"'{key}' is missing" for key in needed if key not in values]
    for key in sorted(values.keys() & _TYPES.keys()):
        types, type_name = _TYPES[key]
        if dict in types and values[key] == []:
            values[key] = {}  # Erlang writes an empty property list so.
        elif not isinstance(values[key], types):
            faults.append(f"'{key}' is not {type_name}")
        elif key in _TEXTS and "\0" in values[key]:
            faults.append(f"'{key}' contains NUL")
    if values.get("destination_type", "queue") not in ("queue", "exchange"):
        faults.append("'destination_type' is neither queue nor exchange")
    if faults:
        raise WarrenError(f"{path}: {faults[0]}.", "Correct it, or export the file again.", 2)
    return values


def has_more_values(document: Any, limit: int) -> bool:
    """Returns whether it has more keys and values than `limit`, counting each repetition by a YAML alias,
    and each 100 characters of a string."""
    todo, count = [document], 1
    while todo and count <= limit:
        value = todo.pop()
        if isinstance(value, dict):
            count += 2 * len(value)
            todo += (*value, *value.values())
        elif isinstance(value, list | tuple):
            count += len(value)
            todo += value
        elif isinstance(value, str | bytes):
            count += len(value) // 100
    return count > limit
