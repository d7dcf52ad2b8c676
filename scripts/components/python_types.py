"""Renders `components/types.py`: a TypedDict for each class's arguments, and for each model in them."""

from __future__ import annotations

import json
import keyword
import re
import textwrap
from graphlib import TopologicalSorter

from scripts.components.catalog import (
    Json,
    describe_components,
    list_choices,
    read_model_name,
)
from scripts.tables import describe_key, read_map_values
from warren.components.settings.models.dr import ROLE_KEYS
from warren.components.shared.pending import SCHEMA_KEY

_HEAD = '''\
# Generated from the settings' models by `python -m scripts.schema --write`. Do not edit.
"""The types of the components' keyword arguments, with the meaning and the default of each key."""

# fmt: off

from collections.abc import Awaitable, Mapping, Sequence
from typing import Literal, Required, TypeAlias, TypedDict, TypeVar

from pulumi import Output

_T = TypeVar("_T")

Input: TypeAlias = _T | Awaitable[_T] | Output[_T]
"""The same type as `pulumi.Input`, whose forward reference `typing.get_type_hints` can't resolve."""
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
    # With postponed annotations, a TypedDict would not know its required keys at run time.
    used_models = {name: _list_used_models(models[name]) for name in sorted(models)}
    order = TopologicalSorter(used_models).static_order()
    parts = [_render_class(f"{name}Args", models[name]) for name in order]
    parts += [_render_class(name_keywords(item.name), item.settings) for item in components]
    (failover,) = (item.settings for item in components if item.name == "Failover")
    parts.append(_render_class("FailoverConfigKeywords", _drop_roles(failover)))
    return "\n\n".join([_HEAD, *parts])


def _drop_roles(failover: Json) -> Json:
    properties = failover["properties"].items()
    return {
        "description": "Arguments of `Failover.from_config`: those of `Failover`, without the roles.",
        "properties": {key: field for key, field in properties if key not in ROLE_KEYS},
    }


def _list_used_models(model: Json) -> list[str]:
    return re.findall(r'"#/\$defs/(\w+)"', json.dumps(model))


def _render_class(name: str, model: Json) -> str:
    """A key such as `from` can't be an attribute. It comes from a base, and the class's text explains it."""
    paragraphs = [str(model["description"]).partition("\n\n")[0]]
    attributes: list[str] = []
    inherited: list[str] = []
    for key, field in model["properties"].items():
        is_required = key in model.get("required", ())
        kind = _render_type(field)
        if is_required and (name.removesuffix("Args"), key) not in _OPTIONAL:
            kind = f"Required[{kind}]"
        text = describe_key(field)
        if not is_required:
            text += _describe_default(field)
        if keyword.iskeyword(key):
            inherited.append(f'"{key}": {kind}')
            paragraphs.append(f"`{key}`: {text}")
        else:
            attributes.append(f"    {key}: {kind}\n{_render_docstring([text])}")
    body = "\n".join([_render_docstring(paragraphs), *attributes])
    if not inherited:
        return f"class {name}(TypedDict, total=False):\n{body}"
    base = f'_{name} = TypedDict("_{name}", {{{", ".join(inherited)}}}, total=False)'
    return f"{base}\n\n\nclass {name}(_{name}, total=False):\n{body}"


def _describe_default(field: Json) -> str:
    if "default" in field:
        return f" Default: `{_render_value(field['default'])}`."
    return " Each of its keys has its own default." if "$ref" in field else " Default: empty."


def _render_docstring(paragraphs: list[str]) -> str:
    indent = " " * 4
    wrapped = [
        "\n".join(
            textwrap.wrap(
                " ".join(text.split()), 100, break_long_words=False, break_on_hyphens=False
            )
        )
        for text in paragraphs
    ]
    text = "\n\n".join(wrapped).replace("\\", "\\\\")
    return textwrap.indent(f'"""{text}"""\n', indent)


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
