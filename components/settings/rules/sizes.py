"""Finds the arguments that are too large to deploy, before minutes go into their validation.

`warren/project/yaml_values.py` has the same limits for a stack file.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from typing import cast

from warren.components.settings.validation.model import Finding

MAX_ENTRIES = 100_000
"""Entries of one argument, such as queues."""

MAX_CHARACTERS = 32_000_000
"""Characters of all strings in one argument."""


def find_oversized_arguments(arguments: Mapping[str, object]) -> Iterator[Finding]:
    for key, value in arguments.items():
        if (entries := len(_list_entries(value))) > MAX_ENTRIES:
            yield key, f"has {entries} entries, and the limit is {MAX_ENTRIES}; declare fewer"
        elif (characters := _count_characters(value)) > MAX_CHARACTERS:
            yield (
                key,
                f"has {characters} characters of text, and the limit is {MAX_CHARACTERS}; shorten the "
                "longest values",
            )


def _list_entries(value: object) -> Collection[object]:
    if isinstance(value, Mapping):
        return cast("Mapping[object, object]", value).items()
    return cast("Collection[object]", value) if isinstance(value, list | tuple) else ()


def _count_characters(value: object) -> int:
    if isinstance(value, str):
        return len(value)
    return sum(map(_count_characters, _list_entries(value)))
