"""Finds a valid change for each key of the schema, from the schema and every_key.yaml."""

from __future__ import annotations

import copy
import json
import re
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Any

import yaml

from warren.components.settings import SettingsError, parse

ROOT = Path(__file__).parents[4]
STACK = "keys"

Json = dict[str, Any]
Steps = tuple[str | int, ...]

_SCHEMA: Json = json.loads((ROOT / "schema" / "warren.schema.json").read_text("utf-8"))
_TOP: Json = _SCHEMA["properties"]["config"]["properties"]
_MODELS: dict[str, Json] = {
    "warren": {key.removeprefix("warren:"): schema for key, schema in _TOP.items()},
    **{name: model["properties"] for name, model in _SCHEMA["$defs"].items()},
}
TABLE: Json = yaml.safe_load(Path(__file__).with_name("every_key.yaml").read_text("utf-8"))
_TEXTS = ("other", "2h", "2Gi", "192.0.2.128/25")


@dataclass(frozen=True)
class Change:
    """Two valid stacks, as values of the `warren:` keys."""

    before: Json
    after: Json


@dataclass(frozen=True)
class _Place:
    """An object of a base stack; `depth` counts the objects around it that the stack leaves out."""

    stack: str
    path: Steps
    written: Json
    depth: int


def _list_options(schema: Json) -> list[Json]:
    """Returns the types of a union, besides null."""
    if union := schema.get("anyOf") or schema.get("oneOf"):
        return [one for member in union for one in _list_options(member)]
    return [] if schema.get("type") == "null" else [schema]


def _read_member(schema: Json) -> Json:
    """Returns the schema of a list's or a map's members."""
    patterns = list(schema.get("patternProperties", {}).values())
    return schema.get("items") or (patterns[0] if patterns else schema["additionalProperties"])


def list_keys() -> list[str]:
    """Returns `Model.key` of each key that is more than a group of other keys, or has a row in the table."""
    return [
        f"{model}.{key}"
        for model, keys in _MODELS.items()
        for key, schema in keys.items()
        if "$ref" not in schema or f"{model}.{key}" in TABLE["changes"]
    ]


def has_one_value(name: str) -> bool:
    """Whether a key allows only one value, and the table has no change to another model."""
    if name in TABLE["fixed"]:
        return True
    model, key = name.split(".")
    schema = _MODELS[model][key]
    return name not in TABLE["changes"] and ("const" in schema or len(schema.get("enum", ())) == 1)


def _merge(lower: Any, upper: Any) -> Any:
    """Merges maps deeply. `REMOVED` takes a key away."""
    if not isinstance(lower, dict) or not isinstance(upper, dict):
        return copy.deepcopy(upper)
    merged = {**lower, **{key: _merge(lower.get(key), value) for key, value in upper.items()}}
    return {key: value for key, value in merged.items() if value != "REMOVED"}


@cache
def read_stack(name: str) -> Json:
    """Returns a base stack."""
    return json.loads(json.dumps(_merge(TABLE["common"], TABLE["stacks"][name])))


def _walk_model(model: str, place: _Place) -> Iterator[tuple[str, _Place]]:
    yield model, place
    for key, schema in _MODELS[model].items():
        if key in place.written:
            yield from _walk_value(schema, place.written[key], place.stack, (*place.path, key))
        elif "$ref" in schema:
            inner = _Place(place.stack, (*place.path, key), {}, place.depth + 1)
            yield from _walk_model(schema["$ref"].rpartition("/")[2], inner)


def _walk_value(schema: Json, value: Any, stack: str, path: Steps) -> Iterator[tuple[str, _Place]]:
    for option in _list_options(schema):
        if "$ref" in option and isinstance(value, dict):
            model = option["$ref"].rpartition("/")[2]
            tags = {key: one["const"] for key, one in _MODELS[model].items() if "const" in one}
            if all(value.get(key) == tag for key, tag in tags.items()):
                yield from _walk_model(model, _Place(stack, path, value, 0))
        elif option.get("type") in ("object", "array") and isinstance(value, dict | list):
            for step, member in value.items() if isinstance(value, dict) else enumerate(value):
                yield from _walk_value(_read_member(option), member, stack, (*path, step))


@cache
def _list_places() -> list[tuple[str, _Place]]:
    tops = [_Place(stack, (), read_stack(stack), 0) for stack in TABLE["stacks"]]
    return [found for top in tops for found in _walk_model("warren", top)]


def _derive_values(schema: Json, value: Any) -> Iterator[Any]:
    """Yields values that may be valid in place of one."""
    yield from schema.get("examples", ())
    for option in _list_options(schema):
        kind = option.get("type")
        if members := option.get("enum"):
            start = members.index(value) + 1 if value in members else 0
            yield from members[start:] + members[:start]
        elif kind == "boolean":
            yield from (not value, bool(value))
        elif kind in ("integer", "number"):
            if isinstance(value, int | float):
                steps = (1, -1, 2) if kind == "integer" else (0.05, -0.05)
                yield from (value + step for step in steps)
            yield from (option[bound] for bound in ("minimum", "maximum") if bound in option)
        elif kind == "string":
            texts = (*(_vary_text(value) if isinstance(value, str) else ()), *_TEXTS)
            yield from (text for text in texts if re.search(option.get("pattern", ""), text))
        elif kind == "array":
            items = value or []
            last = items[-1] if items else None
            yield from ([*items[:-1], new] for new in _derive_values(option["items"], last))
            yield from (items[:-1], [*items, last])
        elif kind == "object" and not value:
            yield from ({"other": new} for new in _derive_values(_read_member(option), None))
        elif "$ref" in option and value is not None:
            yield "REMOVED"


def _vary_text(text: str) -> Iterator[str]:
    if number := re.search(r"\d+(?=\D*$)", text):
        raised = str(int(number[0]) + 1).zfill(len(number[0]))
        yield f"{text[: number.start()]}{raised}{text[number.end() :]}"
    yield f"{text}x"


def _rename(value: Any, old: str) -> Any:
    """Renames a map's key, and whatever refers to it."""
    return json.loads(json.dumps(value).replace(json.dumps(old), json.dumps(f"{old}x")))


def _lay(stack: Json, path: Steps, values: Json) -> Json:
    """Returns a copy of a stack with values merged into one of its objects."""
    top = {"": copy.deepcopy(stack)}
    parent: Any = top
    *steps, last = ("", *path)
    for step in steps:
        parent = parent[step] if isinstance(parent, list) else parent.setdefault(step, {})
    parent[last] = _merge(
        parent[last] if isinstance(parent, list) else parent.get(last, {}), values
    )
    return top[""]


def _propose_stacks(name: str, place: _Place) -> Iterator[Json]:
    model, key = name.split(".")
    stack, schema = read_stack(place.stack), _MODELS[model][key]
    if name in TABLE["changes"]:
        row = dict(TABLE["changes"][name])
        elsewhere = row.pop("STACK", {})
        yield _merge(_lay(stack, place.path, row), elsewhere)
        return
    value = place.written.get(key, schema.get("default"))
    if value and any(option.get("type") == "object" for option in _list_options(schema)):
        yield _rename(stack, list(value)[-1])
        last = list(value)[-1]
        yield _lay(stack, place.path, {key: {last: "REMOVED", f"{last}x": value[last]}})
    for new in (*TABLE["values"].get(key, ()), *_derive_values(schema, value)):
        if new != value and "REMOVED" not in (new if isinstance(new, list) else ()):
            yield _lay(stack, place.path, {key: new})


@cache
def _parse_stack(name: str) -> object:
    return parse(read_stack(name), STACK)


@cache
def find_change(name: str) -> Change:
    """Returns the first valid change of a key that changes the settings.

    Stacks that write the key are tried first, then those that write its object.

    Raises:
        LookupError: there is none.
    """
    model, key = name.split(".")
    places = [place for owner, place in _list_places() if owner == model]
    reason = f"no stack has a {model}" if not places else "no value changes the settings"
    errors: list[str] = []
    for place in sorted(places, key=lambda one: (key not in one.written, one.depth)):
        before = _parse_stack(place.stack)
        for stack in _propose_stacks(name, place):
            try:
                if parse(stack, STACK) != before:
                    return Change(read_stack(place.stack), stack)
            except SettingsError as error:
                errors.append(str(error))
    raise LookupError(
        f"{name} has no valid change; add one to every_key.yaml. {errors[0] if errors else reason}"
    )
