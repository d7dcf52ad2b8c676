"""Sets and removes keys of a stack file in place, and keeps the format of everything else."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any, cast

import yaml

from warren.errors import WarrenError
from warren.runtime.stack_text import flow, scalar

Key = tuple[str, ...]
Edits = Mapping[Key, str | int | None]
"""Values by their path, such as ("broker", "image"). None removes a key, and mappings that become empty."""

_PLAIN = re.compile(r"[a-z][\w./@-]*(:[\w./@-]+)+|\d+[KMGT]i?")
"""Images and sizes: they need no quotes where the old value had none."""


def edited(text: str, edits: Edits) -> str:
    """The text of a stack file with other values.

    Raises:
        WarrenError: an edit would change other values too, as with YAML's aliases.
    """
    for (section, *rest), value in edits.items():
        path = ("config", f"warren:{section}", *rest)
        before = yaml.safe_load(text)
        wanted = _with(before, path, value)
        if wanted == before:
            continue
        text = _edit(text, yaml.compose(text, Loader=yaml.SafeLoader), path, wanted)
        if not _reads_as(text, wanted):
            raise WarrenError(
                f"{'.'.join(path[1:])}: cannot be edited without changing other values of the stack file.",
                "Write the keys around it without YAML's anchors and aliases, and run the command again.",
                2,
            )
    return text


def _reads_as(text: str, wanted: object) -> bool:
    try:
        return yaml.safe_load(text) == wanted
    except yaml.YAMLError:
        return False


def _with(values: Any, path: Key, value: object) -> Any:
    if not path:
        return value
    found = dict(cast("dict[str, Any]", values or {}))
    if value is None and path[0] not in found:
        return values
    found[path[0]] = _with(found.get(path[0]), path[1:], value)
    if found[path[0]] is None:
        del found[path[0]]
    return found or None


def _edit(text: str, node: yaml.Node, path: Key, wanted: Any) -> str:
    """The text in which a node has the value `wanted`, which differs from its own only at `path`."""
    if not path or not isinstance(node, yaml.MappingNode) or not node.value:
        plain = (
            isinstance(node, yaml.ScalarNode) and not node.style and _PLAIN.fullmatch(str(wanted))
        )
        new = str(wanted) if plain else flow(wanted)
        return text[: node.start_mark.index] + new + text[node.end_mark.index :]
    for number, (key, value) in enumerate(node.value):
        if key.value == path[0]:
            if path[0] in wanted:
                return _edit(text, value, path[1:], wanted[path[0]])
            return _without(text, node, number)
    name = path[0] if path[0].startswith("warren:") else scalar(path[0])
    entry, end = f"{name}: {flow(wanted.get(path[0]))}", _end(node.value[-1][1])
    if node.flow_style:
        return f"{text[:end]}, {entry}{text[end:]}"
    newline = "\r\n" if "\r\n" in text else "\n"
    end, indent = _after_line(text, end), " " * node.value[0][0].start_mark.column
    return f"{text[:end].removesuffix(newline)}{newline}{indent}{entry}{newline}{text[end:]}"


def _without(text: str, node: yaml.MappingNode, number: int) -> str:
    key, value = node.value[number]
    begin, end = key.start_mark.index, _end(value)
    if not node.flow_style:
        begin, end = begin - key.start_mark.column, _after_line(text, end)
    elif number:
        begin = _end(node.value[number - 1][1])
    else:
        end = node.value[1][0].start_mark.index
    return text[:begin] + text[end:]


def _end(node: yaml.Node) -> int:
    """A block has its end mark where the next thing begins; it ends with its last value."""
    if isinstance(node, yaml.CollectionNode) and not node.flow_style:
        return _end(node.value[-1][1] if isinstance(node, yaml.MappingNode) else node.value[-1])
    return node.end_mark.index


def _after_line(text: str, end: int) -> int:
    return text.find("\n", end - 1) + 1 or len(text)
