"""Describes each public component from its signature, docstrings and `_ARGUMENTS`."""

from __future__ import annotations

import ast
import functools
import inspect
import itertools
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Any, cast

from pydantic.json_schema import models_json_schema

from provider.public_classes import CLASSES, VALUES, import_component

Json = dict[str, Any]

_KEPT_ARGUMENTS = ("authority", "failover")
"""The attributes that are no outputs, since only Python has them."""


@dataclass(frozen=True)
class Entry:
    """An argument of a constructor's signature, or an output.

    Attributes:
        annotation: its type, as the source has it.
    """

    annotation: str
    description: str
    is_required: bool = False


@dataclass(frozen=True)
class Component:
    """A public class.

    Attributes:
        name: as programs write it, such as `aws.Cluster`.
        text: its docstring without the sections; indented paragraphs are examples.
        objects: the arguments that are not settings, such as other components and secrets.
        settings: the JSON schema of the other arguments.
    """

    name: str
    text: str
    objects: Mapping[str, Entry]
    settings: Json
    outputs: Mapping[str, Entry]


@functools.cache
def describe_components() -> tuple[list[Component], Json]:
    """Returns the components, and the JSON schemas of the models that their settings refer to, by name."""
    names = (*CLASSES[:2], *VALUES, *CLASSES[2:])
    classes = {name: import_component(name) for name in names}
    _, schema = models_json_schema([(one._ARGUMENTS, "validation") for one in classes.values()])
    models = cast("Json", schema["$defs"])
    components = [
        Component(
            name,
            read_text(one),
            dict(_list_objects(one)),
            models.pop(one._ARGUMENTS.__name__),
            dict(_list_outputs(one)),
        )
        for name, one in classes.items()
    ]
    return components, models


def read_section(owner: object, title: str) -> dict[str, str]:
    """Returns the entries of a docstring's section, such as `Args`, as sentences."""
    section = re.search(
        rf"^{title}:\n((?: {{4}}.*\n?)+)", inspect.getdoc(owner) or "", re.MULTILINE
    )
    entries = re.findall(
        r"^ {4}(\w+): (.*(?:\n {8}.*)*)", section[1] if section else "", re.MULTILINE
    )
    return {name: " ".join((text[0].upper() + text[1:]).split()) for name, text in entries}


def read_text(owner: object) -> str:
    """Returns a docstring without its sections."""
    text = re.split(
        r"^(?:Attributes|Args|Raises):$", inspect.getdoc(owner) or "", flags=re.MULTILINE
    )[0]
    return text.replace("Example:\n", "").strip()


def _list_objects(component: type) -> Iterator[tuple[str, Entry]]:
    descriptions = read_section(component.__init__, "Args")
    for name, parameter in inspect.signature(component).parameters.items():
        if parameter.kind is parameter.KEYWORD_ONLY and name != "opts":
            annotation = str(parameter.annotation).removesuffix(" | None")
            yield name, Entry(annotation, descriptions[name], parameter.default is parameter.empty)


def read_attribute_docstrings(component: type) -> dict[str, Entry]:
    """Returns the public attributes that an editor explains: those with a docstring below them."""
    entries: dict[str, Entry] = {}
    for base in reversed(component.__mro__):
        if not base.__module__.startswith("warren."):
            continue
        definition = cast("ast.ClassDef", ast.parse(inspect.getsource(base)).body[0])
        for pair in itertools.pairwise(definition.body):
            match pair:
                case (
                    ast.AnnAssign(target=ast.Name(id=name), annotation=annotation),
                    ast.Expr(value=ast.Constant(value=str(text))),
                ) if not name.startswith("_"):
                    entries[name] = Entry(ast.unparse(annotation), " ".join(text.split()))
                case _:
                    pass
    return entries


def _list_outputs(component: type) -> Iterator[tuple[str, Entry]]:
    for name, entry in read_attribute_docstrings(component).items():
        if name not in _KEPT_ARGUMENTS:
            yield name, entry


def list_choices(field: Json) -> list[Json]:
    """Returns the members of a union, or else the field alone."""
    members = cast("list[Json]", field.get("anyOf") or field.get("oneOf") or [])
    return [choice for member in members for choice in list_choices(member)] or [field]


def read_model_name(field: Json) -> str:
    return str(field["$ref"]).rpartition("/")[2]
