"""Reads a YAML file of the project with limits: plain values, string keys, no duplicate keys.

Builds the values from PyYAML's events: its composer recurses without a limit, and does not count aliases, by
which a file of a kilobyte can have a billion values.
"""

from __future__ import annotations

import re
import stat
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, cast

import yaml

from warren.errors import WarrenError

MAX_BYTES = 4 * 2**20
"""Bytes of a file; enough for 10,000 queues with their arguments and bindings."""

MAX_DEPTH = 40
MAX_VALUES = 400_000
"""Values of a file, including those repeated by aliases."""

_FAST_LOADER: Any = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
"""libyaml's where PyYAML has it, which takes a tenth of the time."""

_RESOLVER = yaml.SafeLoader("")
_PLAIN = "tag:yaml.org,2002:"
_KINDS = {f"{_PLAIN}{kind}" for kind in ("str", "int", "float", "bool", "null")}
# As in components/settings/load.py, for which `status` would have to load all settings.
_NO_TEXT = re.compile("[\0\ud800-\udfff]")
_NO_CHARACTER = (
    "contains NUL, an unpaired surrogate (\\ud800 to \\udfff) or an invalid character; write the character "
    "itself instead of an escape"
)
_SPACES = "[\u00a0\u2007\u202f\u3000]"
# In the indentation of a key, or between a key and its value: YAML takes it as a part of the text there.
_NO_SPACE = re.compile(
    rf"^ *{_SPACES}[\s-]*[\w.:-]+:(\s|$)|^[\s-]*[\w.:-]+:{_SPACES}", re.MULTILINE
)
_WORDS = {"yes", "no", "on", "off", "y", "n"}


@dataclass
class _Node:
    """A mapping or list under construction.

    Attributes:
        value: the dict or list so far.
        line: where it begins.
        anchor: its name for aliases.
        key: the key of a mapping, the key that waits for its value.
        size: values in it, aliases resolved.
        merged: what `<<` brings in, under the mapping's own keys.
    """

    value: Any
    line: int
    anchor: str | None
    key: str | None = None
    size: int = 1
    merged: list[dict[str, Any]] = field(default_factory=list[dict[str, Any]])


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
        content = _parse_text(file, text)
    except yaml.MarkedYAMLError as error:
        mark = error.problem_mark or error.context_mark
        where = f", line {mark.line + 1}" if mark else ""
        raise WarrenError(
            f"{file}{where}: invalid YAML: {error.problem or error.context}.",
            "Fix it, and run the command again.",
            2,
        ) from None
    except yaml.YAMLError, RecursionError:
        raise _invalid_file_error(file, "invalid YAML: it contains an invalid character") from None
    if not isinstance(content, dict):
        raise _invalid_file_error(file, "it is not a mapping")
    return cast("dict[str, Any]", content)


def _parse_text(file: Path, text: str) -> Any:
    try:
        return _ValueBuilder(file).build_document(text, _FAST_LOADER)
    except yaml.YAMLError:
        # PyYAML's own parser says better what is wrong.
        return _ValueBuilder(file).build_document(text, yaml.SafeLoader)


def _invalid_file_error(file: Path, what: str, line: int | None = None) -> WarrenError:
    where = f", line {line}" if line is not None else ""
    return WarrenError(f"{file}{where}: {what}.", "Fix it, and run the command again.", 2)


class _ValueBuilder:
    def __init__(self, file: Path) -> None:
        self._file = file
        self._open: list[_Node] = []
        self._anchors: dict[str, tuple[Any, int]] = {}
        self._result: Any = None
        self._documents = 0
        self._total = 0

    def build_document(self, text: str, parser: Any) -> Any:
        line = 1
        try:
            for event in cast("Iterator[Any]", yaml.parse(text, Loader=parser)):
                line = event.start_mark.line + 1
                self._handle_event(event, line)
        except ValueError, OverflowError:
            # An escape beyond all characters, as "\\U0011ffff".
            raise self._make_error(f"{self._current_path()}: {_NO_CHARACTER}", line) from None
        return self._result

    def _current_path(self) -> str:
        path = ""
        for node in self._open:
            if isinstance(node.value, list):
                path += f"[{len(cast('list[Any]', node.value))}]"
            elif node.key is not None:
                path += f".{node.key}"
        return path.removeprefix(".") or "a key or text"

    def _make_error(self, what: str, line: int) -> WarrenError:
        return _invalid_file_error(self._file, what, line)

    def _handle_event(self, event: Any, line: int) -> None:
        if isinstance(event, yaml.DocumentStartEvent):
            self._documents += 1
            if self._documents > 1:
                raise self._make_error("a second YAML document is not allowed", line)
        elif isinstance(event, yaml.AliasEvent):
            if event.anchor not in self._anchors:
                raise self._make_error(
                    f"alias '*{event.anchor}' is undefined, or refers to itself", line
                )
            value, size = self._anchors[event.anchor]
            self._add_value(value, size, line)
        elif isinstance(event, yaml.ScalarEvent):
            value = self._parse_scalar(event, line)
            if event.anchor:
                self._anchors[event.anchor] = (value, 1)
            self._add_value(value, 1, line, key=event)
        elif isinstance(event, yaml.MappingStartEvent | yaml.SequenceStartEvent):
            if event.tag not in (None, f"{_PLAIN}map", f"{_PLAIN}seq"):
                raise self._make_error("YAML tags are not supported", line)
            if len(self._open) >= MAX_DEPTH:
                raise self._make_error(f"it is nested deeper than {MAX_DEPTH} levels", line)
            empty: Any = {} if isinstance(event, yaml.MappingStartEvent) else []
            self._open.append(_Node(empty, line, event.anchor))
        elif isinstance(event, yaml.MappingEndEvent | yaml.SequenceEndEvent):
            node = self._open.pop()
            for more in node.merged:
                node.value = {**more, **node.value}
            if node.anchor:
                self._anchors[node.anchor] = (node.value, node.size)
            self._add_value(node.value, node.size, node.line)

    def _add_value(self, value: Any, size: int, line: int, key: Any = None) -> None:
        self._total += 1
        if not self._open:
            self._result = value
            return
        node = self._open[-1]
        if isinstance(node.value, list):
            cast("list[Any]", node.value).append(value)
        elif node.key is None:
            node.key = self._validate_key(value, key, node, line)
            return
        elif node.key == "<<":
            self._merge(node, value, line)
            node.key = None
        else:
            node.value[node.key] = value
            node.key = None
        node.size += size
        if node.size > MAX_VALUES or self._total > MAX_VALUES:
            raise self._make_error(f"it has more than {MAX_VALUES} values, including aliases", line)

    def _merge(self, node: _Node, value: Any, line: int) -> None:
        found = cast("list[Any]", value) if isinstance(value, list) else [value]
        if not all(isinstance(item, dict) for item in found):
            raise self._make_error("'<<' needs a mapping, or a list of mappings", line)
        node.merged += cast("list[dict[str, Any]]", found)

    def _validate_key(self, value: Any, event: Any, node: _Node, line: int) -> str:
        if not isinstance(value, str):
            written = getattr(event, "value", "")
            raise self._make_error(
                f"the key '{written}' is not a string; quote it"
                if isinstance(written, str) and written
                else "a key is empty or not a string",
                line,
            )
        if value in node.value:
            raise self._make_error(f"duplicate key '{value}'", line)
        return value

    def _parse_scalar(self, event: Any, line: int) -> Any:
        text: str = event.value
        if _NO_TEXT.search(text):
            raise self._make_error(f"{self._current_path()}: {_NO_CHARACTER}", line)
        if event.tag is None and not event.implicit[0]:
            return text  # in quotes
        tag = event.tag or _RESOLVER.resolve(yaml.ScalarNode, text, event.implicit)
        if tag == f"{_PLAIN}merge":
            return text
        shown = text if len(text) <= 40 else f"{text[:40]}..."
        if tag not in _KINDS:
            raise self._make_error(
                f"YAML reads '{shown}' as a date or another type; quote it if it is a string",
                line,
            )
        if tag == f"{_PLAIN}bool":
            if text.lower() in _WORDS:
                raise self._make_error(
                    f"'{shown}' is a boolean in some versions of YAML; write true or false, or quote "
                    "it if it is a string",
                    line,
                )
            return text.lower() == "true"
        if tag == f"{_PLAIN}null":
            return None
        # Pulumi reads 012345678901 as a number, and drops the zero; YAML 1.1 calls it text.
        if tag in (f"{_PLAIN}int", f"{_PLAIN}float") or re.fullmatch(r"-?0\d+", text):
            return self._parse_number(text, shown, line)
        return text

    def _parse_number(self, text: str, shown: str, line: int) -> int | float:
        digits = text.removeprefix("-")
        whole, dot, rest = digits.partition(".")
        right = whole.isdecimal() and whole.isascii() and (whole == "0" or whole[0] != "0")
        if dot:
            right = right and rest.isdecimal() and rest.isascii()
        if not right or len(digits) > 18:
            raise self._make_error(
                f"the number '{shown}' is ambiguous in YAML, or too long; quote it, or write decimal digits "
                "without leading zeros",
                line,
            )
        return float(text) if dot else int(text)
