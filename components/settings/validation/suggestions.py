"""Valid keys at a place in the settings, for "did you mean"."""

from __future__ import annotations

import difflib
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from typing import Annotated, Any, Union, get_args, get_origin

from pydantic import BaseModel

from warren.components.shared.argument_names import is_stack_shaped

Location = Sequence[str | int]


def suggest_similar(word: str, candidates: Iterable[str]) -> str:
    """Returns a suffix such as `; did you mean 'replicas'?`, or "" if nothing is similar."""
    close_matches = difflib.get_close_matches(word.lower(), candidates, n=1, cutoff=0.65)
    return f"; did you mean '{close_matches[0]}'?" if close_matches else ""


def describe_undeclared(noun: str, name: str, declared: Iterable[str], scope: str = "") -> str:
    """Says that something is not declared, and what is: `no queue 'oders' (declared: orders); did you
    ...`."""
    candidates = sorted(declared)
    return (
        f"no {noun} '{name}'{scope} (declared: "
        f"{', '.join(candidates) or 'none'}){suggest_similar(name, candidates)}"
    )


def list_valid_keys(model: type[BaseModel], location: Location, values: Any = None) -> list[str]:
    """Returns the keys of the models that are valid at a location.

    Skips the tags of unions that pydantic puts into a location.

    Args:
        values: what was validated. Without it, the keys are those of all clouds and kinds of links.
    """
    annotations: list[Any] = [model]
    for part in location:
        inner = [item for one in annotations for item in _list_inner_annotations(one, part, values)]
        with suppress(LookupError, TypeError):
            values = values[part] if inner else values
        # The tag of a union is not a key: stay at the union's models.
        annotations = inner or annotations
    models = [item for annotation in annotations for item in _list_models(annotation, values)]
    return sorted({key for item in models for key in _list_field_keys(item)})


def _list_field_keys(model: type[BaseModel]) -> Iterator[str]:
    for name, field in model.model_fields.items():
        yield field.alias or name


def _list_inner_annotations(annotation: Any, part: str | int, value: Any) -> Iterator[Any]:
    for model in _list_models(annotation, value):
        for name, field in model.model_fields.items():
            if part in (name, field.alias):
                yield field.annotation
    for kind in _unwrap_annotation(annotation, value):
        arguments = get_args(kind)
        if get_origin(kind) is list and isinstance(part, int):
            yield arguments[0]
        elif get_origin(kind) is dict and isinstance(part, str):
            yield arguments[1]


def _list_models(annotation: Any, value: Any) -> Iterator[type[BaseModel]]:
    for kind in _unwrap_annotation(annotation, value):
        if isinstance(kind, type) and get_origin(kind) is None and issubclass(kind, BaseModel):
            yield kind


def _unwrap_annotation(annotation: Any, value: Any) -> Iterator[Any]:
    """Yields the types that an annotation allows, without Annotated, unions and None."""
    origin = get_origin(annotation)
    if origin is Annotated:
        kind, *marks = get_args(annotation)
        # Regions and zones have their models in a marker instead of a union.
        members = [mark.list_models(value) for mark in marks if hasattr(mark, "members")]
        if members:
            yield from (model for models in members for model in models)
        else:
            yield from _unwrap_annotation(kind, value)
    elif origin is Union:
        for item in get_args(annotation):
            yield from _unwrap_annotation(item, value)
    else:
        yield annotation


def suggest_dns(cloud: str) -> str:
    """Returns how the reader chooses a cloud's DNS."""
    return f"write naming.cloud: {cloud}" if is_stack_shaped() else f"use {cloud}.Dns"
