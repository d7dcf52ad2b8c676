"""How two versions of a resource's properties differ."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Literal, cast

from warren.values import MASK, is_secret, mask_secrets, reveal_secrets


@dataclass(frozen=True)
class PropertyChange:
    """A difference in one property. Secrets in `old` and `new` are masked.

    Attributes:
        path: such as `spec.replicas` or `spec.ports[0].port`.
    """

    path: str
    kind: Literal["add", "remove", "change"]
    old: Any
    new: Any


def diff(old: Any, new: Any, path: str = "") -> list[PropertyChange]:
    """Returns the differences between two values. A changed secret is reported without its value."""
    if is_secret(old) or is_secret(new):
        if reveal_secrets(old) == reveal_secrets(new):
            return []
        return [PropertyChange(path, "change", MASK, MASK)]
    if isinstance(old, dict) and isinstance(new, dict):
        return diff_mappings(cast("dict[str, Any]", old), cast("dict[str, Any]", new), path, diff)
    if isinstance(old, list) and isinstance(new, list):
        return _diff_lists(cast("list[Any]", old), cast("list[Any]", new), path)
    return (
        [] if old == new else [PropertyChange(path, "change", mask_secrets(old), mask_secrets(new))]
    )


def diff_mappings(
    old: Mapping[str, Any],
    new: Mapping[str, Any],
    path: str,
    compare: Callable[[Any, Any, str], list[PropertyChange]],
) -> list[PropertyChange]:
    """Returns the differences between two mappings; `compare` is called for the keys that both have."""
    changes: list[PropertyChange] = []
    for key in sorted({*old, *new}):
        place = f"{path}.{key}" if path else key
        if key not in old:
            changes.append(PropertyChange(place, "add", None, mask_secrets(new[key])))
        elif key not in new:
            changes.append(PropertyChange(place, "remove", mask_secrets(old[key]), None))
        else:
            changes += compare(old[key], new[key], place)
    return changes


def _diff_lists(old: Sequence[Any], new: Sequence[Any], path: str) -> list[PropertyChange]:
    changes: list[PropertyChange] = []
    for index in range(max(len(old), len(new))):
        place = f"{path}[{index}]"
        if index >= len(old):
            changes.append(PropertyChange(place, "add", None, mask_secrets(new[index])))
        elif index >= len(new):
            changes.append(PropertyChange(place, "remove", mask_secrets(old[index]), None))
        else:
            changes += diff(old[index], new[index], place)
    return changes
