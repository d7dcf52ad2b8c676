"""Sets and removes keys of a stack file in place, and keeps the format of everything else."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, cast

from warren.errors import WarrenError
from warren.project.yaml_edit import rewrite_yaml
from warren.project.yaml_values import parse_yaml

Key = tuple[str, ...]
Edits = Mapping[Key, str | int | None]
"""Values by their path, such as ("broker", "image"). None removes a key, and mappings that become empty."""


def apply_edits(text: str, edits: Edits) -> str:
    """Returns the text of a stack file with other values.

    Raises:
        WarrenError: an edit would change other values too, as with YAML's aliases.
    """
    for (section, *rest), value in edits.items():
        path = ("config", f"warren:{section}", *rest)
        edited = rewrite_yaml(text, _copy_with_value(parse_yaml(text), path, value))
        if edited is None:
            raise WarrenError(
                f"{'.'.join(path[1:])}: cannot be edited without changing other values of the stack file.",
                "Write the keys around it without YAML's anchors and aliases, and run the command again.",
                2,
            )
        text = edited
    return text


def _copy_with_value(values: Any, path: Key, value: object) -> Any:
    if not path:
        return value
    copy = dict(cast("dict[str, Any]", values or {}))
    if value is None and path[0] not in copy:
        return values
    copy[path[0]] = _copy_with_value(copy.get(path[0]), path[1:], value)
    if copy[path[0]] is None:
        del copy[path[0]]
    return copy or None
