"""Turns settings that may stand for an Output into the inputs of resources."""

from __future__ import annotations

import copy
import operator
from collections.abc import Awaitable, Callable, Iterable, Mapping, Sequence
from typing import Any, cast

import pulumi
from pydantic import BaseModel

from warren.components.shared.pending import Pending


def as_input[Plain](value: Plain) -> Plain | pulumi.Output[str]:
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


def as_nested_inputs[Plain](value: Plain) -> Plain:
    """Returns a value in which each setting that stands for an Output is that Output, at any depth.

    A resource waits for these Outputs, but does not depend on their origins (`drop_dependencies`): a Secret
    that is replaced must not take the brokers along that mount it.

    Args:
        value: dicts, lists and the argument classes of Kubernetes.
    """
    return _map_pending(value, lambda pending: drop_dependencies(as_input(pending)))


def as_input_map(values: Mapping[str, pulumi.Input[str]]) -> dict[str, pulumi.Input[str]]:
    """Returns tags, labels or annotations as `as_nested_inputs` does."""
    return as_nested_inputs(dict(values))


def apply_nested[Nested, Plain](
    function: Callable[[Nested], Plain], value: Nested
) -> Plain | pulumi.Output[Plain]:
    """Calls a function with nested models, dicts and lists that have their Outputs' values in them.

    Returns:
        The function's result if no setting stands for an Output, and otherwise an Output of it.
    """
    found: list[Pending] = []
    _map_pending(value, lambda pending: found.append(pending) or pending)

    def call(*known: str) -> Plain:
        by_id = dict(zip(map(id, found), known, strict=True))
        return function(_map_pending(value, lambda pending: by_id[id(pending)]))

    return apply_inputs(call, *found)


def _map_pending(value: Any, change: Callable[[Pending], object]) -> Any:
    """Returns a nested value with each dummy value changed. Only what contains a changed one is copied."""
    if isinstance(value, Pending):
        return change(value)
    if isinstance(value, list):
        items = cast("list[object]", value)
        mapped = [_map_pending(item, change) for item in items]
        return items if all(map(operator.is_, items, mapped, strict=False)) else mapped
    if isinstance(value, dict):
        fields = cast("dict[str, object]", value)
        values = list(fields.values())
        mapped = _map_pending(values, change)
        return fields if mapped is values else dict(zip(fields, mapped, strict=True))
    if isinstance(value, BaseModel) or _is_kubernetes_args(type(value)):
        fields = _map_pending(vars(value), change)
        if fields is not vars(value):
            value = copy.copy(value)
            vars(value).update(fields)
    return value


def _is_kubernetes_args(kind: type) -> bool:
    return kind.__module__.startswith("pulumi_kubernetes.") and kind.__name__.endswith("Args")


def join_tags(tags: Mapping[str, pulumi.Input[str]]) -> pulumi.Input[str]:
    """Returns tags as the clouds' controllers read them: `a=1,b=2`."""
    keys = sorted(tags)
    return apply_inputs(
        lambda values: ",".join(f"{key}={value}" for key, value in zip(keys, values, strict=True)),
        [tags[key] for key in keys],
    )


def apply_inputs[Plain](
    function: Callable[..., Plain], *values: Any
) -> Plain | pulumi.Output[Plain]:
    """Calls a function with the values of inputs and settings, or of lists of them.

    Returns:
        The function's result if all values are plain, and otherwise an Output of it.
    """
    if not any(map(_has_output, values)):
        return function(*values)
    inputs = [as_input_list(item) if isinstance(item, list) else as_input(item) for item in values]
    return pulumi.Output.all(*inputs).apply(lambda known: function(*known))


def format_input(template: str, *values: pulumi.Input[str]) -> pulumi.Input[str]:
    """Fills in a template of `str.format` with inputs or settings."""
    return apply_inputs(template.format, *values)


def derive_setting(function: Callable[[str], str], value: str) -> str:
    """Returns what a function makes of a setting, which stands for an Output if the setting does."""
    if not isinstance(value, Pending):
        return function(value)
    return Pending(function(value), apply_inputs(function, value))


def derive_list_setting(function: Callable[[list[str]], list[str]], values: list[str]) -> list[str]:
    """Returns what a function makes of a list of settings, whose length may depend on their values."""
    derived = apply_inputs(function, values)
    return [Pending(values[0], derived, 0)] if isinstance(derived, pulumi.Output) else derived


def resolve_model[SomeModel: BaseModel](model: SomeModel) -> pulumi.Input[SomeModel]:
    """Returns a model with the values of its Outputs in place of their dummy values; not in nested models."""
    fields = vars(model)
    return apply_inputs(
        lambda *known: model.model_copy(update=dict(zip(fields, known, strict=True))),
        *fields.values(),
    )


def resolve_mapping(values: Mapping[str, object]) -> pulumi.Output[Mapping[str, Any]]:
    """Returns one Output for a mapping with inputs at any depth. The SDK types them as unresolved."""
    return pulumi.Output.from_input(values)


def _has_output(value: object) -> bool:
    items: Iterable[object] = value if isinstance(value, list) else [value]
    return any(isinstance(item, Pending | pulumi.Output) for item in items)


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
    # With the unknowns, the SDK puts no None in their place.
    future = cast("Awaitable[str]", value.future(with_unknowns=True))
    return pulumi.Output(set(), future, value.is_known(), value.is_secret())


def mark_missing_as_unknown(value: pulumi.Output[str]) -> pulumi.Output[str]:
    """Returns a computed output, which is unknown under a test's mocks that only hand the inputs back."""
    return value.apply(
        lambda known: cast("str", pulumi.UNKNOWN) if cast("object", known) is None else known
    )


def replace_unknown(value: pulumi.Input[Any], fallback: object) -> pulumi.Output[Any]:
    """Returns a value, or the fallback if any part of the value is unknown. Both are equally secret."""
    whole = pulumi.Output.from_input(value)

    async def choose() -> object:
        if await whole.is_known():
            return whole
        return pulumi.Output.secret(fallback) if await whole.is_secret() else fallback

    return pulumi.Output.from_input(choose())
