"""Applies `ignore_changes`: these properties keep their old values."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import Any, cast

_STEP = re.compile(r"[^.\[\]]+")


def apply_ignore_changes(
    old: Mapping[str, Any], new: Mapping[str, Any], ignored: Sequence[str]
) -> dict[str, Any]:
    """Returns the new inputs with the old values of ignored properties, as Pulumi registers them.

    Args:
        old: inputs of the existing resource.
        new: inputs that the program gives.
        ignored: paths such as `version` or `agentPoolProfiles[0].vmSize`.
    """
    result = dict(new)
    for path in ignored:
        steps = [int(step) if step.isdigit() else step for step in _STEP.findall(path)]
        result = _restore_old_value(old, result, steps)
    return result


def _restore_old_value(old: Any, new: Any, steps: Sequence[str | int]) -> Any:
    """Returns `new` with the value that `old` has at the path; unchanged if one of the two has no such
    path."""
    step, *others = steps
    if isinstance(old, dict) and isinstance(new, dict):
        before, after = cast("dict[Any, Any]", old), dict(cast("dict[Any, Any]", new))
        if others:
            if step in before and step in after:
                after[step] = _restore_old_value(before[step], after[step], others)
        elif step in before:
            after[step] = before[step]
        else:
            after.pop(step, None)
        return after
    if isinstance(old, list) and isinstance(new, list) and isinstance(step, int):
        before_items, items = cast("list[Any]", old), list(cast("list[Any]", new))
        if step < min(len(before_items), len(items)):
            items[step] = (
                _restore_old_value(before_items[step], items[step], others)
                if others
                else before_items[step]
            )
        return items
    return new
