"""Names in the report whatever the import has read and does not carry over.

Each converter lists the keys that it carries. Any other key is reported, so a key that nobody thought of
can't get lost in silence.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from warren.components.shared.json_types import JsonObject
from warren.setup.importing.notes import Notes

type KnownKeys = Mapping[str, str | KnownKeys]
"""By key: `CARRIED`, why the key is left out, or the known keys of its mapping or of its list's items."""

CARRIED = ""
"""The converter carries the key's whole value over, or reports what it changes."""

UNKNOWN_KEY_REASON = "unknown to the import; docs/configuration.md may have a setting for it"


def mark_as_carried(*keys: str) -> dict[str, str | KnownKeys]:
    """Returns known keys that are all `CARRIED`."""
    return dict.fromkeys(keys, CARRIED)


def is_empty(value: Any) -> bool:
    """Returns whether a value says nothing. `false` and 0 say something."""
    if isinstance(value, dict):
        return all(map(is_empty, value.values()))
    return value in (None, [], "")


def note_unconverted_keys(values: Any, known: KnownKeys, path: str, notes: Notes) -> None:
    """Notes each key that has a value and is not carried over, at any depth.

    Args:
        path: the prefix of the keys in the report.
    """
    if isinstance(values, list):
        for number, item in enumerate(values):
            note_unconverted_keys(item, known, f"{path.removesuffix('.')}[{number}].", notes)
    elif isinstance(values, dict):
        for key, value in values.items():
            entry = known.get(key, UNKNOWN_KEY_REASON)
            if not isinstance(entry, str):
                note_unconverted_keys(value, entry, f"{path}{key}.", notes)
            elif entry != CARRIED and not is_empty(value):
                notes.add_omission(f"{path}{key}", entry)
    elif not is_empty(values):
        notes.add_omission(path.removesuffix("."), "it is not a mapping")


def note_disabled_keys(section: JsonObject, path: str, notes: Notes) -> None:
    """Notes a section of a chart's values that has settings, and is not enabled."""
    if not is_empty({key: value for key, value in section.items() if key != "enabled"}):
        notes.add_omission(path, "the chart ignores it without enabled: true")


def note_replaced_values(earlier: JsonObject, later: JsonObject, path: str, notes: Notes) -> None:
    """Notes each value of `earlier` for which `later` has another one."""
    for key, value in later.items():
        before = earlier.get(key)
        if isinstance(before, dict) and isinstance(value, dict):
            note_replaced_values(before, value, f"{path}{key}.", notes)
        elif before != value and not is_empty(before):
            notes.add_omission(f"the earlier value of {path}{key}", "a later one replaces it")
