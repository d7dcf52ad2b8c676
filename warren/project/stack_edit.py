"""Sets and removes keys of a stack file in place, and keeps the format of everything else."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any, cast

import yaml

from warren.errors import WarrenError
from warren.project.stack_text import format_inline, format_scalar
from warren.project.yaml_edit import (
    Splice,
    append_entry,
    apply_splices,
    remove_entry,
    replace_value,
)

Key = tuple[str, ...]
Edits = Mapping[Key, str | int | None]
"""Values by their path, such as ("broker", "image"). None removes a key, and mappings that become empty."""

_PLAIN = re.compile(r"[a-z][\w./@-]*(:[\w./@-]+)+|\d+[KMGT]i?")
"""Images and sizes: they need no quotes where the old value had none."""


def apply_edits(text: str, edits: Edits) -> str:
    """Returns the text of a stack file with other values.

    Raises:
        WarrenError: an edit would change other values too, as with YAML's aliases.
    """
    for (section, *rest), value in edits.items():
        path = ("config", f"warren:{section}", *rest)
        before = yaml.safe_load(text)
        wanted = _copy_with_value(before, path, value)
        if wanted == before:
            continue
        root = yaml.compose(text, Loader=yaml.SafeLoader)
        text = apply_splices(text, [_plan_splice(text, root, path, wanted)])
        if not _is_parsed_as(text, wanted):
            raise WarrenError(
                f"{'.'.join(path[1:])}: cannot be edited without changing other values of the stack file.",
                "Write the keys around it without YAML's anchors and aliases, and run the command again.",
                2,
            )
    return text


def _is_parsed_as(text: str, wanted: object) -> bool:
    try:
        return yaml.safe_load(text) == wanted
    except yaml.YAMLError:
        return False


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


def _plan_splice(text: str, node: yaml.Node, path: Key, wanted: Any) -> Splice:
    """Returns the edit that gives a node the value `wanted`, which differs from its own only at `path`."""
    if not path or not isinstance(node, yaml.MappingNode) or not node.value:
        plain = (
            isinstance(node, yaml.ScalarNode) and not node.style and _PLAIN.fullmatch(str(wanted))
        )
        return replace_value(node, str(wanted) if plain else format_inline(wanted))
    for number, (key, value) in enumerate(node.value):
        if key.value == path[0]:
            if path[0] in wanted:
                return _plan_splice(text, value, path[1:], wanted[path[0]])
            return remove_entry(text, node, number)
    name = path[0] if path[0].startswith("warren:") else format_scalar(path[0])
    return append_entry(text, node, f"{name}: {format_inline(wanted.get(path[0]))}")
