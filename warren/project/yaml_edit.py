"""Edits YAML text in place, and keeps the format of everything else.

Uses the positions that PyYAML reports, since a library that writes the YAML again would change quotes, line
lengths and indentation.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass

import yaml


@dataclass(frozen=True, order=True)
class Splice:
    """A replacement for the text between two positions."""

    begin: int
    end: int
    text: str = ""


def apply_splices(text: str, splices: Iterable[Splice]) -> str:
    """Returns the edited text. The positions of all splices refer to the given text."""
    for splice in sorted(splices, reverse=True):
        text = text[: splice.begin] + splice.text + text[splice.end :]
    return text


def index_values(node: yaml.Node | None) -> dict[str, yaml.Node]:
    """Returns a mapping's values by their keys; nothing for other nodes."""
    entries = node.value if isinstance(node, yaml.MappingNode) else ()
    return {key.value: value for key, value in entries if isinstance(key, yaml.ScalarNode)}


def replace_value(node: yaml.Node, value: str) -> Splice:
    """Replaces a node by a value that is given as YAML."""
    begin, end = node.start_mark.index, _find_end(node)
    # A missing value begins right after its key's colon.
    return Splice(begin, end, f" {value}" if begin == end else value)


def insert_entries(mapping: yaml.MappingNode, beside: yaml.Node, entries: Sequence[str]) -> Splice:
    """Adds entries (`key: value`) after the value `beside` in braces, or else before the first key."""
    if mapping.flow_style:
        end = _find_end(beside)
        return Splice(end, end, "".join(f", {entry}" for entry in entries))
    begin, indent = mapping.start_mark.index, " " * mapping.start_mark.column
    return Splice(begin, begin, "".join(f"{entry}\n{indent}" for entry in entries))


def append_entry(text: str, mapping: yaml.MappingNode, entry: str) -> Splice:
    """Adds an entry (`key: value`) after the last one of a mapping."""
    last = mapping.value[-1][1]
    if mapping.flow_style:
        return insert_entries(mapping, last, [entry])
    newline = "\r\n" if "\r\n" in text else "\n"
    end, indent = (
        _find_next_line(text, _find_end(last)),
        " " * mapping.value[0][0].start_mark.column,
    )
    missing_newline = "" if text.endswith(newline, 0, end) else newline
    return Splice(end, end, f"{missing_newline}{indent}{entry}{newline}")


def remove_entry(text: str, mapping: yaml.MappingNode, index: int) -> Splice:
    """Removes one of several entries of a mapping, with its line or its comma."""
    key, value = mapping.value[index]
    begin, end = key.start_mark.index, _find_end(value)
    if not mapping.flow_style:
        return Splice(begin - key.start_mark.column, _find_next_line(text, end))
    if index:
        return Splice(_find_end(mapping.value[index - 1][1]), end)
    return Splice(begin, mapping.value[1][0].start_mark.index)


def _find_end(node: yaml.Node) -> int:
    """Returns where a node's last value ends: PyYAML ends a block only where the next thing begins."""
    if isinstance(node, yaml.CollectionNode) and not node.flow_style:
        return _find_end(
            node.value[-1][1] if isinstance(node, yaml.MappingNode) else node.value[-1]
        )
    return node.end_mark.index


def _find_next_line(text: str, position: int) -> int:
    return text.find("\n", position - 1) + 1 or len(text)
