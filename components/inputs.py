"""Turns settings that may stand for an Output into the inputs of resources."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any, TypeVar

import pulumi

from warren.components.settings.validation.pending import Pending

_Plain = TypeVar("_Plain")


def as_input(value: _Plain) -> _Plain | pulumi.Output[str]:
    """Returns the Output that a setting stands for, or else the setting itself."""
    if not isinstance(value, Pending):
        return value
    position = value.position
    return value.source if position is None else value.source.apply(lambda items: items[position])


def as_input_list(values: Iterable[pulumi.Input[str]]) -> pulumi.Input[Sequence[pulumi.Input[str]]]:
    """Returns a list of settings as an input. An item that stands for a whole list gives all of that list."""
    items = list(values)
    if not any(_is_whole_list(item) for item in items):
        return [as_input(item) for item in items]
    parts = [
        item.source if isinstance(item, Pending) and item.position == 0 else [as_input(item)]
        for item in items
        if not (isinstance(item, Pending) and item.position)
    ]
    return join_lists(parts)


def join_lists(parts: Sequence[pulumi.Input[Sequence[Any]]]) -> pulumi.Output[list[Any]]:
    """Returns the items of all lists as one list."""
    return pulumi.Output.all(*parts).apply(lambda lists: [item for one in lists for item in one])


def _is_whole_list(item: object) -> bool:
    return isinstance(item, Pending) and item.position is not None


def drop_dependencies(value: pulumi.Input[str]) -> pulumi.Input[str]:
    """Returns a value that is known at the same time, but that makes no resource depend on its origin.

    When Pulumi deletes a resource before it replaces it, it replaces the dependent resources too.
    """
    if not isinstance(value, pulumi.Output):
        return value
    return pulumi.Output(
        set(), value.future(with_unknowns=True), value.is_known(), value.is_secret()
    )
