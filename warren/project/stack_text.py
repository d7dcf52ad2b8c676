"""Writes a stack file: a line for each object, and comments before what they are about."""

from __future__ import annotations

import json
import re
import textwrap
from collections.abc import Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any, cast

if TYPE_CHECKING:
    from warren.components.settings.validation.model import Loc

_WORDS = {"no", "yes", "on", "off", "true", "false", "null", "y", "n", "nan", "inf"}
"""YAML's own, in any of its versions."""

_BLOCKS = (
    ("topology",),
    ("topology", "vhosts"),
    ("topology", "vhosts", None),
    ("topology", "vhosts", None, None),
    ("topology", "users"),
    ("topology", "limits"),
    ("broker",),
    ("broker", "configuration"),
    ("regions",),
)
"""Paths whose values are written line by line; others are in braces if they fit. None is any name."""

_WIDTH = 110


def format_scalar(value: object) -> str:
    """Returns a value as YAML, in quotes where a text could be read as something else."""
    if not isinstance(value, str):
        return json.dumps(value)
    plain = re.fullmatch(r"[A-Za-z][A-Za-z0-9_./-]*|[0-9.]+/[0-9]+", value)
    if plain and value.lower() not in _WORDS:
        return value
    # YAML ends a line at these, and does not take others as they are.
    return re.sub(
        r"[\x7f-\xa0\u2028\u2029\ufeff\ufffe\uffff]",
        lambda found: f"\\u{ord(found[0]):04x}",
        json.dumps(value, ensure_ascii=False),
    )


def format_inline(value: Any) -> str:
    """Returns a value in one line, mappings in braces."""
    if isinstance(value, Mapping):
        inner = ", ".join(
            f"{format_scalar(str(key))}: {format_inline(item)}" for key, item in value.items()
        )
        return f"{{ {inner} }}" if inner else "{}"
    if isinstance(value, list):
        return f"[{', '.join(map(format_inline, value))}]"
    return format_scalar(value)


def format_stack_file(
    values: Mapping[str, Any], remarks: Mapping[Loc, Sequence[str]], head: str
) -> str:
    """Returns the text of a stack file.

    Args:
        values: the config. A key without a prefix gets `warren:`.
        remarks: comments, by the path of the key that they are about.
        head: lines before `config:`.
    """
    lines = [head, "config:"]
    # An entry for each key around a comment: in braces there would be no line for it.
    remarks = {loc[:end]: () for loc in remarks for end in range(1, len(loc))} | dict(remarks)
    for key, value in values.items():
        lines += _format_entry((key,), key if ":" in key else f"warren:{key}", value, 1, remarks)
    return "\n".join(lines) + "\n"


def _format_entry(
    loc: Loc, key: str, value: Any, depth: int, remarks: Mapping[Loc, Sequence[str]]
) -> Iterator[str]:
    indent = "  " * depth
    for remark in remarks.get(loc, ()):
        yield from textwrap.wrap(
            remark, _WIDTH, initial_indent=f"{indent}# ", subsequent_indent=f"{indent}# "
        )
    line = f"{indent}{key}: {format_inline(value)}"
    commented = isinstance(value, Mapping) and any((*loc, name) in remarks for name in value)
    if (
        not value
        or not isinstance(value, Mapping | list)
        or (not commented and not _is_block(loc) and len(line) <= _WIDTH)
    ):
        yield line
    elif isinstance(value, list):
        yield f"{indent}{key}:"
        yield from (f"{indent}  - {format_inline(item)}" for item in value)
    else:
        yield f"{indent}{key}:"
        for name, item in cast("Mapping[str, Any]", value).items():
            yield from _format_entry(
                (*loc, name), format_scalar(str(name)), item, depth + 1, remarks
            )


def _is_block(loc: Loc) -> bool:
    return any(
        len(block) == len(loc)
        and all(part in (None, own) for part, own in zip(block, loc, strict=True))
        for block in _BLOCKS
    )
