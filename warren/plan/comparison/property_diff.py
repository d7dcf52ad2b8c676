"""Differences of two property values for readers: list entries by name, text by line."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Sequence
from typing import Any, cast

from warren.plan.differences import PropertyChange, diff_mappings
from warren.values import MASK, is_secret, mask_secrets, reveal_secrets

_NAME_KEYS = ("name", "key", "id")


def diff_properties(old: Any, new: Any, path: str = "") -> list[PropertyChange]:
    """Returns the differences by property path. Changed secrets are listed without their values.

    List entries are matched by name if they have one, otherwise by content, so that an added entry does not
    change all that follow. JSON in strings is parsed.
    """
    if _canonical_json(reveal_secrets(old)) == _canonical_json(reveal_secrets(new)):
        return []
    if is_secret(old) or is_secret(new):
        return [PropertyChange(path, "change", MASK, MASK)]
    return _diff_content(*_parse_json_pair(old, new), path)


def _diff_content(old: Any, new: Any, path: str) -> list[PropertyChange]:
    if _canonical_json(old) == _canonical_json(new):
        return [
            PropertyChange(path, "change", "a document", "the same content, formatted differently")
        ]
    if isinstance(old, dict) and isinstance(new, dict):
        return diff_mappings(
            cast("dict[str, Any]", old), cast("dict[str, Any]", new), path, diff_properties
        )
    if isinstance(old, list) and isinstance(new, list):
        return _diff_lists(cast("list[Any]", old), cast("list[Any]", new), path)
    if isinstance(old, str) and isinstance(new, str) and "\n" in old + new:
        return _diff_lists(old.splitlines(), new.splitlines(), f"{path} line")
    return [PropertyChange(path, "change", mask_secrets(old), mask_secrets(new))]


def _parse_json_pair(old: Any, new: Any) -> tuple[Any, Any]:
    """Parses both values if they are JSON texts; otherwise returns them unchanged."""
    if not (isinstance(old, str) and isinstance(new, str)):
        return old, new
    if not (old[:1] in ("{", "[") and new[:1] == old[:1]):
        return old, new
    try:
        return json.loads(old), json.loads(new)
    except ValueError:
        return old, new


def _diff_lists(old: Sequence[Any], new: Sequence[Any], path: str) -> list[PropertyChange]:
    before, after = _entries_by_name(old), _entries_by_name(new)
    if before is not None and after is not None:
        changes: list[PropertyChange] = []
        for name in [*before, *(name for name in after if name not in before)]:
            entry_path = f"{path}[{name}]"
            if name not in after:
                changes.append(
                    PropertyChange(entry_path, "remove", mask_secrets(before[name]), None)
                )
            elif name not in before:
                changes.append(PropertyChange(entry_path, "add", None, mask_secrets(after[name])))
            else:
                changes += diff_properties(before[name], after[name], entry_path)
    else:
        changes = _diff_unnamed_entries(old, new, path)
    return changes or [
        PropertyChange(path, "change", "entries", "the same, in another order or format")
    ]


def _diff_unnamed_entries(
    old: Sequence[Any], new: Sequence[Any], path: str
) -> list[PropertyChange]:
    """Returns the entries that only one list has, or their differences if they pair up."""
    removed, added = _entries_missing_from(old, new), _entries_missing_from(new, old)
    structured = all(isinstance(item, dict | list) for _, item in [*removed, *added])
    if len(removed) == len(added) and (
        structured or [i for i, _ in removed] == [i for i, _ in added]
    ):
        # They pair up: treat them as changed entries.
        return [
            change
            for (index, before), (_, after) in zip(removed, added, strict=True)
            for change in diff_properties(before, after, f"{path}[{index}]")
        ]
    return [
        *(
            PropertyChange(f"{path}[{index}]", "remove", mask_secrets(item), None)
            for index, item in removed
        ),
        *(
            PropertyChange(f"{path}[{index}]", "add", None, mask_secrets(item))
            for index, item in added
        ),
    ]


def _entries_missing_from(items: Sequence[Any], others: Sequence[Any]) -> list[tuple[int, Any]]:
    unmatched = Counter(_canonical_json(item) for item in others)
    missing: list[tuple[int, Any]] = []
    for index, item in enumerate(items):
        if unmatched[_canonical_json(item)]:
            unmatched[_canonical_json(item)] -= 1
        else:
            missing.append((index, item))
    return missing


def _entries_by_name(items: Sequence[Any]) -> dict[str, Any] | None:
    """Returns the entries by name; None if not all have a unique name."""
    by_name = {_entry_name(item): item for item in items}
    return (
        None if len(by_name) != len(items) or None in by_name else cast("dict[str, Any]", by_name)
    )


def _entry_name(item: Any) -> str | None:
    if not isinstance(item, dict):
        return None
    entry = cast("dict[str, Any]", item)
    entry = {**cast("dict[str, Any]", entry.get("metadata") or {}), **entry}
    return next((str(entry[key]) for key in _NAME_KEYS if isinstance(entry.get(key), str)), None)


def _canonical_json(value: Any) -> str:
    return json.dumps(value, sort_keys=True)
