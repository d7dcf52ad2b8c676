"""Edits YAML text in place, and keeps the format of everything else.

Replaces text at the positions that PyYAML reports: libraries that write the YAML again change quotes, spaces
and line ends on lines that nobody edited.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import suppress
from typing import Any

import yaml

from warren.project.stack_text import format_inline, format_scalar
from warren.project.yaml_values import compose_yaml, parse_yaml

type _Splice = tuple[int, int, str]
"""Two positions, and the new text between them."""

_LINE_END = re.compile(r"\r\n?|\n")
_PLAIN = re.compile(r"[a-z][\w./@-]*(:[\w./@-]+)+|\d+[KMGT]i?")
"""Images, sizes and keys of the config: they need no quotes."""


def rewrite_yaml(text: str, wanted: Any, *, adds_on_top: bool = False) -> str | None:
    """Returns the text with the values `wanted`; None if edits in place don't give them, as with aliases.

    Args:
        adds_on_top: new keys go to the top of their mapping, not to its end.

    Raises:
        yaml.YAMLError: the text is no YAML.
    """
    body = text.removeprefix("\ufeff")  # libyaml's positions don't count it
    edited, root = body, compose_yaml(body)
    splices = _plan_splices(body, root, parse_yaml(body), wanted, adds_on_top) if root else ()
    for begin, end, new in sorted(splices, reverse=True):
        edited = edited[:begin] + new + edited[end:]
    with suppress(yaml.YAMLError):
        if parse_yaml(edited) == wanted:
            return text.removesuffix(body) + edited
    return None


def _plan_splices(
    text: str, node: yaml.Node, old: Any, new: Any, on_top: bool, key_column: int = -1
) -> Iterator[_Splice]:
    if old == new:
        return
    if isinstance(node, yaml.MappingNode) and isinstance(new, dict) and old and new:
        for index, (key, value) in enumerate(node.value):
            if (name := key.value) in old and name in new:
                column = key.start_mark.column
                yield from _plan_splices(text, value, old[name], new[name], on_top, column)
            elif name in old:
                yield _remove_entry(text, node, index)
        own = {key.value for key, _ in node.value}
        if entries := [
            f"{name if _PLAIN.fullmatch(name) else format_scalar(name)}: {format_inline(value)}"
            for name, value in new.items()
            if name not in own and value != old.get(name)
        ]:
            yield _add_entries(text, node, entries, on_top)
    elif isinstance(node, yaml.SequenceNode) and isinstance(new, list) and len(old) == len(new):
        for item, before, after in zip(node.value, old, new, strict=True):
            yield from _plan_splices(text, item, before, after, on_top)
    else:
        is_plain = isinstance(node, yaml.ScalarNode) and not node.style
        value = str(new) if is_plain and _PLAIN.fullmatch(str(new)) else format_inline(new)
        begin, end = node.start_mark.index, _find_end(node)
        # A missing value begins right after its colon. A list of dashes may stand at its key's
        # indentation, and one in brackets may not.
        space = " " if begin == end else "  " if node.start_mark.column == key_column else ""
        yield begin, end, space + value


def _add_entries(text: str, mapping: yaml.MappingNode, entries: list[str], on_top: bool) -> _Splice:
    end = _find_end(mapping.value[0 if on_top else -1][1])
    if mapping.flow_style:
        return end, end, "".join(f", {entry}" for entry in entries)
    first = mapping.value[0][0].start_mark
    newline = found[0] if (found := _LINE_END.search(text)) else "\n"
    at = first.index - first.column if on_top else _find_next_line(text, end)
    lines = "".join(f"{' ' * first.column}{entry}{newline}" for entry in entries)
    return at, at, lines if text.endswith(("\n", "\r"), 0, at) else newline + lines


def _remove_entry(text: str, mapping: yaml.MappingNode, index: int) -> _Splice:
    """Removes one of several entries of a mapping, with its line or its comma."""
    key, value = mapping.value[index]
    begin, end = key.start_mark.index, _find_end(value)
    if not mapping.flow_style:
        return begin - key.start_mark.column, _find_next_line(text, end), ""
    if index:
        return _find_end(mapping.value[index - 1][1]), end, ""
    return begin, mapping.value[1][0].start_mark.index, ""


def _find_end(node: yaml.Node) -> int:
    """Returns where a node's last value ends: PyYAML ends a block only where the next thing begins."""
    if isinstance(node, yaml.CollectionNode) and not node.flow_style:
        return _find_end(
            node.value[-1][1] if isinstance(node, yaml.MappingNode) else node.value[-1]
        )
    return node.end_mark.index


def _find_next_line(text: str, position: int) -> int:
    return found.end() if (found := _LINE_END.search(text, position - 1)) else len(text)
