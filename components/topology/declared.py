"""`warren:topology:Declared`: shows the reviewer of a preview what a change declares.

Pulumi prints the definitions as `[secret]`, because they hold password hashes. The settings that they are
made from hold no secret, so they are the input of this component, once for all regions.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from typing import Any, cast

import pulumi
from pydantic import BaseModel

DECLARED = "warren:topology:Declared"


class Declared(pulumi.ComponentResource):
    """Settings as a text with a line for each object. The component creates nothing.

    Of a text Pulumi prints the changed lines and two around them; of a map, all entries.

    Args:
        settings: models, or maps or lists of models, by their key in the stack file.
    """

    def __init__(
        self, name: str, settings: Mapping[str, object], opts: pulumi.ResourceOptions | None = None
    ) -> None:
        super().__init__(DECLARED, name, {"declared": render_declared(settings)}, opts)
        self.register_outputs({})


def render_declared(settings: Mapping[str, object]) -> str:
    """Returns a line for each object, with its path and the keys that the user has set."""
    lines = sorted(line for key, value in settings.items() for line in _list_lines(key, value))
    # Pulumi prints all of a text that is a map in YAML, which no text with this first line is.
    return "".join(f"{line}\n" for line in ["settings", *lines])


def _list_lines(path: str, value: object) -> Iterator[str]:
    if isinstance(value, BaseModel):
        fields = type(value).model_fields
        nested = {name for name in value.model_fields_set if _has_models(getattr(value, name))}
        own = value.model_dump(mode="json", by_alias=True, exclude_unset=True, exclude=nested)
        if own or not nested:
            yield f"{path} {json.dumps(own, sort_keys=True, ensure_ascii=False)}"
        for name in nested:
            yield from _list_lines(f"{path}.{fields[name].alias or name}", getattr(value, name))
    elif isinstance(value, Mapping):
        for name, item in cast("Mapping[str, object]", value).items():
            yield from _list_lines(f"{path}.{name}", item)
    else:
        # Without positions, so that one more entry changes no other line.
        for item in cast("list[object]", value):
            yield from _list_lines(f"{path}[]", item)


def _has_models(value: Any) -> bool:
    """Returns whether a value is a map or a list of models."""
    items = cast("Any", value).values() if isinstance(value, Mapping) else value
    return isinstance(value, Mapping | list) and any(isinstance(one, BaseModel) for one in items)
