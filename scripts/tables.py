"""Renders the keys of a model's JSON schema as rows of a Markdown table."""

from __future__ import annotations

import json
from collections.abc import Iterator
from typing import Any, cast

from warren.components.shared.pending import SCHEMA_KEY

Json = dict[str, Any]


def render_key_rows(model: Json, page: str = "") -> Iterator[str]:
    """Yields a row for each key: name, type, default and meaning. The kind and required keys come first.

    Args:
        page: the page with the tables of other models, if the rows are for another one.
    """
    required = set(cast("list[str]", model.get("required", [])))
    fields = cast("Json", model["properties"])
    for key in sorted(fields, key=lambda key: key not in required and "const" not in fields[key]):
        field = fields[key]
        default = "**required**" if key in required else _format_default(field)
        yield format_row(f"`{key}`", _format_type(field, page), default, describe_key(field))


def describe_key(field: Json) -> str:
    """Returns a key's meaning as one line."""
    meaning = " ".join(str(field.get("description", "")).split())
    if not meaning and "const" in field:
        return "Says which kind this is; the other keys depend on it."
    return meaning


def format_row(*cells: str) -> str:
    return f"| {' | '.join(map(_escape_cell, cells))} |"


def _escape_cell(text: str) -> str:
    """Escapes `|` and `<` for a Markdown table; `<` stays between backticks."""
    parts = text.replace("|", "\\|").split("`")
    return "`".join(x if n % 2 else x.replace("<", "\\<") for n, x in enumerate(parts))


def _format_default(field: Json) -> str:
    if "default" not in field:
        return "see there" if "$ref" in field else "depends" if "enum" in field else "empty"
    value = field["default"]
    return "none" if value is None else f"`{json.dumps(value)}`"


_MAX_LISTED_CHOICES = 20
"""The most choices that a cell lists. An editor still offers all of them, such as a cloud's locations."""


def _format_type(field: Json, page: str) -> str:
    """Describes a type in words, with the bounds that the schema has."""
    kind = str(field.get("type", "any"))
    if "$ref" in field:
        name = str(field["$ref"]).rsplit("/", 1)[-1]
        text = f"[{name}]({page}#{name.lower()})"
    elif "const" in field:
        text = f"`{json.dumps(field['const'])}`"
    elif "enum" in field and len(field["enum"]) > _MAX_LISTED_CHOICES:
        text = kind
    elif "enum" in field:
        text = " or ".join(f"`{item}`" for item in field["enum"])
    elif choices := field.get("anyOf") or field.get("oneOf"):
        kinds = [_format_type(item, page) for item in choices if item.get("type") != "null"]
        text = " or ".join(dict.fromkeys(kinds))
    elif kind == "array":
        text = f"list of {_format_type(field.get('items', {}), page)}"
    elif kind == "object":
        text = f"map of {_format_type(read_map_values(field), page)}"
    else:
        text = f"{kind}{_format_bounds(field)}"
    return f"Input of {text}" if page and field.get(SCHEMA_KEY) else text


def read_map_values(field: Json) -> Json:
    """Returns the schema of a map's values. A map with checked keys has it under their pattern."""
    values = field.get("additionalProperties")
    if not isinstance(values, dict):
        values = next(iter(cast("Json", field.get("patternProperties", {})).values()), {})
    return cast("Json", values)


def _format_bounds(field: Json) -> str:
    words = {
        "minimum": "≥",
        "exclusiveMinimum": ">",
        "maximum": "≤",
        "exclusiveMaximum": "<",
    }
    bounds = [f"{word} {field[key]}" for key, word in words.items() if key in field]
    if "pattern" in field:
        bounds.append(f"`{field['pattern']}`")
    return f" {', '.join(bounds)}" if bounds else ""
