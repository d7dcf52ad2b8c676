"""Reads a YAML file of the project, and refuses what is too large, ambiguous or probably a mistake."""

from __future__ import annotations

import re
import stat
from dataclasses import dataclass
from pathlib import Path
from typing import Any, cast

import yaml

from warren.errors import WarrenError
from warren.project.yaml_values import (
    GO_NUMBER,
    TAG,
    RefusedYamlError,
    compose_yaml,
    construct_values,
    refuse_excess,
)

MAX_BYTES = 4 * 2**20
"""Bytes of a file; enough for 10,000 queues with their arguments and bindings."""

_KINDS = {GO_NUMBER, *(TAG + kind for kind in ("str", "int", "float", "bool", "null", "merge"))}
# As in components/settings/load.py, for which `status` would have to load all settings.
_NO_TEXT = re.compile("[\0\ud800-\udfff]")
_NO_CHARACTER = (
    "contains NUL, an unpaired surrogate (\\ud800 to \\udfff) or an invalid character; write the character "
    "itself instead of an escape"
)
_SPACES = "[\u00a0\u2007\u202f\u3000]"
# Within one line, and without backtracking: many empty lines or dashes would take quadratic time.
_KEY = r"(?:[^\S\n]|-)*+[\w.:-]+:"
# In the indentation of a key, or between a key and its value: YAML takes it as a part of the text there.
_NO_SPACE = re.compile(rf"^ *{_SPACES}{_KEY}(\s|$)|^{_KEY}{_SPACES}", re.MULTILINE)
_DECIMAL = re.compile(r"-?(?=.{1,18}$)(0|[1-9][0-9]*)(\.[0-9]+)?")


def read_mapping(file: Path) -> dict[str, Any]:
    """Reads a file whose top level is a mapping.

    Raises:
        WarrenError: it cannot be read, or is invalid; exit code 2.
    """
    try:
        file_status = file.stat()
        if not stat.S_ISREG(file_status.st_mode):
            # A pipe or device may never end.
            raise _invalid_file_error(file, "it is not a regular file")
        data = file.read_bytes() if file_status.st_size <= MAX_BYTES else None
    except FileNotFoundError:
        raise WarrenError(
            f"{file} does not exist.",
            "Run the command in the project directory, or set --cwd.",
            2,
        ) from None
    except OSError as error:
        raise WarrenError(
            f"Cannot read {file}: {error.strerror}.", "Fix this, and run the command again.", 2
        ) from None
    if data is None:
        raise _invalid_file_error(file, f"it is larger than {MAX_BYTES} bytes")
    try:
        text = data.decode("utf-8-sig")
    except UnicodeDecodeError as error:
        line = data[: error.start].count(b"\n") + 1
        raise WarrenError(
            f"{file}, line {line}: not valid UTF-8.", "Save the file as UTF-8.", 2
        ) from None
    if strange := _NO_SPACE.search(text):
        raise _invalid_file_error(
            file,
            "a no-break space, as web pages and word processors write it; replace it with a normal one",
            text.count("\n", 0, strange.start()) + 1,
        )
    try:
        if root := compose_yaml(text):
            _check_node(root, "", (), _Size())
        content = construct_values(root)
    except yaml.MarkedYAMLError as error:
        mark, problem = error.problem_mark or error.context_mark, error.problem or error.context
        what = str(problem) if isinstance(error, RefusedYamlError) else f"invalid YAML: {problem}"
        what = what.replace(r"character '\t' that cannot start any token", "a tab; write spaces")
        raise _invalid_file_error(file, what, mark.line + 1 if mark else None) from None
    except yaml.YAMLError:
        raise _invalid_file_error(file, "invalid YAML: it contains an invalid character") from None
    if not isinstance(content, dict):
        raise _invalid_file_error(file, "it is not a mapping")
    return cast("dict[str, Any]", content)


def _invalid_file_error(file: Path, what: str, line: int | None = None) -> WarrenError:
    where = f", line {line}" if line is not None else ""
    return WarrenError(f"{file}{where}: {what}.", "Fix it, and run the command again.", 2)


@dataclass
class _Size:
    """What a file holds so far, with its aliases expanded."""

    values: int = 0
    characters: int = 0


def _check_node(node: yaml.Node, path: str, parents: tuple[yaml.Node, ...], size: _Size) -> None:
    """Follows aliases and counts their values too: with them, a kilobyte can have a billion."""
    size.values += 1
    if isinstance(node, yaml.ScalarNode):
        size.characters += len(node.value)
        refuse_excess(node, 0, size.values, size.characters)
        _check_scalar(node, path)
        return
    if node in parents:
        raise RefusedYamlError(f"{path[1:]}: the alias refers to itself", node)
    if node.tag not in (f"{TAG}map", f"{TAG}seq"):
        raise RefusedYamlError("YAML tags are not supported", node)
    parents = (*parents, node)
    refuse_excess(node, len(parents), size.values, size.characters)
    if isinstance(node, yaml.SequenceNode):
        for index, item in enumerate(node.value):
            _check_node(item, f"{path}[{index}]", parents, size)
        return
    seen: set[str] = set()
    for key, value in node.value:
        if not isinstance(key, yaml.ScalarNode) or (not key.value and key.tag != f"{TAG}str"):
            raise RefusedYamlError("a key is empty or not a string", key)
        _check_scalar(key, path)
        if key.tag not in (f"{TAG}str", f"{TAG}merge", GO_NUMBER):
            raise RefusedYamlError(f"the key '{key.value}' is not a string; quote it", key)
        if key.value in seen:
            raise RefusedYamlError(f"duplicate key '{key.value}'", key)
        seen.add(key.value)
        size.characters += len(key.value)
        _check_node(value, f"{path}.{key.value}", parents, size)


def _check_scalar(node: yaml.ScalarNode, path: str) -> None:
    text: str = node.value
    if _NO_TEXT.search(text):
        raise RefusedYamlError(f"{path[1:] or 'a key or text'}: {_NO_CHARACTER}", node)
    if node.tag == f"{TAG}str":
        return
    shown = text if len(text) <= 40 else f"{text[:40]}..."
    if node.tag not in _KINDS:
        raise RefusedYamlError(
            f"YAML reads '{shown}' as a date or another type; quote it if it is a string", node
        )
    if node.tag == f"{TAG}bool" and text.lower() not in ("true", "false"):
        raise RefusedYamlError(
            f"'{shown}' is a boolean in some versions of YAML; write true or false, or quote it if it is "
            "a string",
            node,
        )
    # Pulumi reads 012345678901 as a number, and drops the zero.
    has_zero = node.tag == GO_NUMBER and re.fullmatch(r"-?0\d+", text)
    if has_zero or (node.tag in (f"{TAG}int", f"{TAG}float") and not _DECIMAL.fullmatch(text)):
        raise RefusedYamlError(
            f"the number '{shown}' is ambiguous in YAML, or too long; quote it, or write decimal digits "
            "without leading zeros",
            node,
        )
