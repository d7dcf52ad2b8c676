"""Renders `components/types.py`: a TypedDict for each class's arguments, and for each model in them."""

from __future__ import annotations

import json
import keyword
import textwrap

from scripts.components.catalog import (
    Json,
    describe_components,
    list_choices,
    read_model_name,
)
from scripts.tables import read_map_values
from warren.components.shared.pending import SCHEMA_KEY

_HEAD = '''\
# Generated from the settings' models by `python -m scripts.schema --write`. Do not edit.
"""The types of the components' keyword arguments. docs/configuration.md explains each key."""

# fmt: off

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Literal, Required, TypedDict

from pulumi import Input
'''
_SCALARS = {"string": "str", "integer": "int", "number": "float", "boolean": "bool", "null": "None"}
_MAX_CHOICES = 20
"""A longer list, such as that of a cloud's locations, is checked when the program runs."""

_OPTIONAL = {
    ("ExistingRegion", "context"),
    *(("EstateKeywords", key) for key in ("domain", "regions", "dr")),
}
"""Keys that a stack file needs and a program does not, since it can pass a provider, or `EstateArgs`."""


def name_keywords(component: str) -> str:
    """Returns the name of a class's TypedDict, such as `AwsClusterKeywords`."""
    return "".join(part[0].upper() + part[1:] for part in component.split(".")) + "Keywords"


def render_python_types() -> str:
    components, models = describe_components()
    parts = [_render_class(name_keywords(one.name), one.settings) for one in components]
    parts += [_render_class(f"{name}Args", model) for name, model in sorted(models.items())]
    return "\n\n".join([_HEAD, *parts])


def _render_class(name: str, model: Json) -> str:
    owner = name.removesuffix("Args")
    fields = {
        key: f"Required[{_render_type(field)}]"
        if (key in model.get("required", ()) and (owner, key) not in _OPTIONAL)
        else _render_type(field)
        for key, field in model["properties"].items()
    }
    if any(keyword.iskeyword(key) or not key.isidentifier() for key in fields):
        entries = "".join(f'    "{key}": {_quote_type(kind)},\n' for key, kind in fields.items())
        return f'{name} = TypedDict("{name}", {{\n{entries}}}, total=False)\n'
    summary = " ".join(str(model["description"]).partition("\n\n")[0].split())
    docstring = textwrap.fill(
        f'"""{summary}"""', 104, initial_indent=" " * 4, subsequent_indent=" " * 4
    )
    lines = "".join(f"    {key}: {kind}\n" for key, kind in fields.items())
    return f"class {name}(TypedDict, total=False):\n{docstring}\n\n{lines}"


def _quote_type(kind: str) -> str:
    """Returns a type as an expression that may name classes which are defined later."""
    inner = (
        kind.removeprefix("Required[").removesuffix("]") if kind.startswith("Required[") else kind
    )
    quoted = repr(inner) if "Args" in inner else inner
    return quoted if inner == kind else f"Required[{quoted}]"


def _render_type(field: Json) -> str:
    kinds = list(dict.fromkeys(map(_render_choice, list_choices(field))))
    return " | ".join(sorted(kinds, key=lambda kind: kind == "None"))


def _render_choice(field: Json) -> str:
    values = [field["const"]] if "const" in field else field.get("enum", ())
    if "$ref" in field:
        kind = f"{read_model_name(field)}Args"
    elif 0 < len(values) <= _MAX_CHOICES:
        kind = f"Literal[{', '.join(map(_render_value, values))}]"
    elif field["type"] == "array":
        kind = f"Sequence[{_render_type(field['items'])}]"
    elif field["type"] == "object":
        kind = f"Mapping[str, {_render_type(read_map_values(field))}]"
    else:
        kind = _SCALARS[field["type"]]
    return f"Input[{kind}]" if field.get(SCHEMA_KEY) else kind


def _render_value(value: object) -> str:
    return json.dumps(value) if isinstance(value, str) else repr(value)
