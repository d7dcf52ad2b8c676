"""Renders the part of Helm's templates that needs only the chart's values: `{{ .Values.auth.username }}`.

All other actions stay in the text, where `variables` finds them.
"""

from __future__ import annotations

import json
import re
from typing import Any

from warren.components.shared.json_types import JsonObject
from warren.setup.importing.notes import Notes
from warren.setup.importing.variables import VARIABLE_REASON

_VALUE = re.compile(r"\{\{-?\s*\$?\.Values\.([\w.]+)\s*(\|\s*(?:quote|toJson)\s*)?-?\}\}")
_BLOCK = re.compile(r"\{\{-?\s*(if|range|with|else|end)\b([^{}]*?)-?\}\}")
_CONDITION = re.compile(r"\s*(not\s+)?\.Values\.([\w.]+)\s*")


def render_values(text: str, values: JsonObject) -> str:
    """Returns the text with the values that it refers to, as far as they are known."""

    def substitute(match: re.Match[str]) -> str:
        value = _look_up(values, match[1])
        if not isinstance(value, str | int | float) or value == "":
            return match[0]
        return value if isinstance(value, str) and not match[2] else json.dumps(value)

    return _VALUE.sub(substitute, text)


def render_configuration(text: str, values: JsonObject, values_key: str, notes: Notes) -> str:
    """Renders a template of rabbitmq.conf. Lines that are switched off or can't be rendered become empty.

    Args:
        values_key: the template's key in the values.
    """
    lines: list[str] = []
    blocks: list[bool | None] = []  # the enclosing conditions; None for an unknown one
    for number, line in enumerate(text.splitlines(), 1):
        before = list(blocks)
        actions = _BLOCK.findall(line)
        for action, condition in actions:
            _apply_block_action(blocks, action, condition, values)
        setting = render_values(_BLOCK.sub("", line), values).strip()
        key = setting.partition("=")[0].strip()
        lines.append("")
        if not setting or setting.startswith("#") or (False in before and not actions):
            continue
        if actions or None in before or "{{" in key:
            named = re.fullmatch(r"[\w.-]+", key) and "=" in setting
            notes.add_omission(key if named else f"{values_key}, line {number}", VARIABLE_REASON)
        else:
            lines[-1] = setting
    return "\n".join(lines)


def _apply_block_action(
    blocks: list[bool | None], action: str, condition: str, values: JsonObject
) -> None:
    if action == "end":
        del blocks[-1:]
    elif action == "else":
        blocks[-1:] = [None if condition.strip() or was is None else not was for was in blocks[-1:]]
    else:
        match = _CONDITION.fullmatch(condition) if action == "if" else None
        value = _look_up(values, match[2]) if match else None
        blocks.append(None if match is None or value is None else bool(value) != bool(match[1]))


def _look_up(values: Any, path: str) -> Any:
    for key in path.split("."):
        values = values.get(key) if isinstance(values, dict) else None
    return values
