"""Collects what a failover leaves for the next update, so that the update can name it."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping, Sequence
from functools import partial
from typing import Any, cast

import pulumi

from warren.components.shared.sdk_internals import SIGNATURE_KEY, get_run_values
from warren.components.state.deployed import get_known_state
from warren.components.state.resources import ResourceKey, read_fields, read_texts

_ONLY_DECLARED = ("spec", "data")
"""The inputs of a Kubernetes object to which its provider adds nothing."""


class HeldChanges:
    """The resources that differ from what the program says."""

    def __init__(self) -> None:
        self._changed: set[ResourceKey] = set()
        self._comparisons: list[tuple[ResourceKey, Callable[[], Awaitable[bool]]]] = []

    def add_resource(self, key: ResourceKey) -> None:
        """Records a resource that is new, removed or unfinished."""
        self._changed.add(key)

    def compare_inputs(
        self, key: ResourceKey, wanted: Mapping[str, Any], ignored: Sequence[str]
    ) -> None:
        """Records a deployed resource if its inputs turn out to differ outside its `ignore_changes`."""
        if deployed := get_known_state().find_inputs(key):
            paths = [_normalize_name(path) for path in ignored]
            self._comparisons.append((key, partial(_has_other_inputs, deployed, wanted, paths)))

    def compare_documents(
        self, key: ResourceKey, held: pulumi.Output[Any], wanted: pulumi.Output[Any]
    ) -> None:
        async def has_changed() -> bool:
            return await held.future() != await wanted.future()

        self._comparisons.append((key, has_changed))

    async def list_resources(self) -> list[ResourceKey]:
        """Returns them once their inputs are known."""
        changed = {key for key, has_changed in self._comparisons if await has_changed()}
        return sorted(self._changed | changed)


def get_held_changes() -> HeldChanges:
    return get_run_values().setdefault("held_changes", HeldChanges())


async def _has_other_inputs(
    deployed: Mapping[str, Any], wanted: Mapping[str, Any], ignored: Sequence[str]
) -> bool:
    if wanted.get("string_data") is not None:
        deployed = {**deployed, "stringData": read_texts(deployed)}
    # The SDK adds `compat` to a Helm release, and the provider drops it.
    return await _has_other_value(deployed, wanted, (), [*ignored, "compat"])


async def _has_other_value(
    deployed: Any, wanted: Any, path: tuple[str, ...], ignored: Sequence[str]
) -> bool:
    """Compares the given inputs, since providers add defaults to those that they store."""
    if ".".join(path) in ignored or SIGNATURE_KEY in read_fields(deployed):
        return False
    if isinstance(wanted, pulumi.Output):
        if not await wanted.is_known():
            return True
        wanted = await cast("pulumi.Output[Any]", wanted).future()
    if wanted is None:
        return len(path) > 1 and path[0] in _ONLY_DECLARED and bool(deployed)
    if isinstance(wanted, str | int | float):
        # The Kubernetes provider drops `readOnly: false` and the like.
        return bool(wanted) if deployed is None else wanted != deployed
    return await _has_other_members(deployed, wanted, path, ignored)


async def _has_other_members(
    deployed: object, wanted: object, path: tuple[str, ...], ignored: Sequence[str]
) -> bool:
    old = _list_members(deployed)
    new = _list_members(wanted)
    if isinstance(wanted, Sequence) and len(old) != len(new):
        return True
    for name in old.keys() | new.keys():
        if await _has_other_value(old.get(name), new.get(name), (*path, name), ignored):
            return True
    return False


def _list_members(value: object) -> dict[str, Any]:
    if isinstance(value, list | tuple):
        return {str(index): item for index, item in enumerate(cast("Sequence[Any]", value))}
    fields = read_fields(value)
    return {_normalize_name(name): fields[name] for name in fields}


def _normalize_name(name: str) -> str:
    """Makes Python's name of a property equal to the provider's, and `a[0]` to `a.0`."""
    return name.replace("_", "").replace("[", ".").replace("]", "").lower()
