"""Reads the files of an import, whatever kind they are of."""

from __future__ import annotations

import json
import re
from contextlib import suppress
from pathlib import Path, PureWindowsPath
from typing import Any, cast

import yaml

from warren.errors import WarrenError
from warren.importing import configuration, helm, operators
from warren.importing.definitions import SECTIONS
from warren.importing.notes import Notes
from warren.importing.source import Source
from warren.importing.validation import has_more_values

LARGEST = 32 * 2**20
"""Bytes of a file; definitions of 100,000 queues have about 20 MB."""

_LARGEST_YAML = 4 * 2**20
"""Bytes of a YAML file, which takes a hundred times as long to read as JSON."""

_MOST_YAML = 1_000_000
"""Keys and values of a YAML file. By aliases, a kilobyte can have a billion."""

_PLUGINS = re.compile(r"\s*\[([\w\s,]*)\]\s*\.\s*")
"""The file `enabled_plugins`."""

_ERLANG = re.compile(r"(?:\s|%.*\n)*+\[(?:\s|%.*\n)*+\{\s*[a-z]\w*\s*,")
"""Begins a list of Erlang terms."""

_KINDS = (
    "RabbitMQ's definitions (rabbitmqctl export_definitions FILE), a rabbitmq.conf, Helm values of a chart "
    "for RabbitMQ, or objects of RabbitMQ's Kubernetes operators"
)


def read(file: Path, source: Source, notes: Notes) -> str:
    """Adds a file to what was read; returns what kind it is.

    Raises:
        WarrenError: it can't be read, or is none of these kinds; exit code 2.
    """
    text = _text(file)
    source.directories.append(file.parent)
    if _ERLANG.match(text):
        raise WarrenError(
            f"{file} has Erlang terms, as rabbitmq.config and advanced.config do.",
            "Write its settings as keys of a rabbitmq.conf, and import that.",
            2,
        )
    if plugins := _PLUGINS.fullmatch(text):
        source.plugins += re.findall(r"\w+", plugins[1])
        return "enabled plugins"
    if text.lstrip()[:1] in ("{", "["):
        documents = [_json(text, file)]
    elif file.suffix == ".conf" or (documents := _yaml(text, file)) is None:
        if "=" not in text or file.suffix == ".json":
            raise _unknown(file)
        source.configuration |= configuration.read(text, str(file))
        return "rabbitmq.conf"
    try:
        return _documents(_plain(documents, file), file, source, notes)
    except WarrenError as error:
        if error.message.startswith(str(file)):
            raise
        raise WarrenError(f"{file}: {error.message}", error.remedy, 2) from None
    except (AttributeError, KeyError, TypeError, ValueError):
        # Charts and operators have too many keys to check the type of each beforehand.
        raise WarrenError(
            f"{file} has a value of the wrong type, such as a string in place of a mapping.",
            "Find it with `helm lint` or `kubectl apply --dry-run=server`.",
            2,
        ) from None


def load_definitions(source: Source, notes: Notes) -> None:
    """Reads the definitions that rabbitmq.conf names from beside the files, unless some were read.

    Raises:
        WarrenError: they can't be read; exit code 2.
    """
    for key in (key for key in configuration.LOADING if key in source.configuration):
        # The path is one in the old brokers' file system.
        name = PureWindowsPath(source.configuration[key]).name
        beside = [] if source.has_export else _named(name, source.directories)
        for file in beside:
            read(file, source, notes)
        if source.has_export:
            origin = ", ".join(map(str, beside)) or "the imported definitions"
            notes.changed(("topology",), f"from {origin}, in place of {key}")
        else:
            notes.left_out(
                key,
                f"RabbitMQ does not start without the file that it names; put {name} beside the imported "
                "file, and import again",
            )


def _named(name: str, directories: list[Path]) -> list[Path]:
    """The first file of this name, or the JSON files in the first directory of this name."""
    for path in (directory / name for directory in directories if name.strip(".")):
        with suppress(OSError):
            if path.exists():
                return sorted(path.glob("*.json")) if path.is_dir() else [path]
    return []


def _plain(documents: list[Any], file: Path) -> list[Any]:
    """The documents with JSON's types only, and the items of kubectl's lists in place of these."""
    try:
        found = json.loads(json.dumps(documents, default=str, ensure_ascii=False).encode())
    except RecursionError:
        raise _unknown(file) from None
    except UnicodeEncodeError:
        raise WarrenError(
            f"{file} contains an unpaired surrogate (\\ud800 to \\udfff).", "Export it again.", 2
        ) from None
    return [
        item for one in found for item in (one["items"] if one.get("kind") == "List" else [one])
    ]


def _text(file: Path) -> str:
    try:
        if not file.is_file():
            raise WarrenError(f"{file} is not a file.", f"Name a file with {_KINDS}.", 2)
        size = file.stat().st_size
        if size > LARGEST:
            raise WarrenError(
                f"{file} has {size / 2**20:.0f} MiB, and {LARGEST // 2**20} are the most.",
                "Export each vhost by itself.",
                2,
            )
        data = file.read_bytes()
    except OSError as error:
        raise WarrenError(f"Cannot read {file}: {error.strerror}.", "Check the file.", 2) from None
    try:
        # UTF-8, 16 or 32, with or without a byte order mark: PowerShell redirects output as UTF-16.
        text = data.decode(json.detect_encoding(data))
    except UnicodeDecodeError:
        raise WarrenError(f"{file} is not UTF-8 text.", "Save it as UTF-8.", 2) from None
    if not text.strip():
        raise WarrenError(f"{file} is empty.", "Export it again.", 2)
    return text


def _json(text: str, file: Path) -> dict[str, Any]:
    """The object of a JSON file."""
    try:
        document = json.loads(text)
    except json.JSONDecodeError as error:
        if error.msg.startswith("Unterminated") or re.fullmatch(r"[\w.-]*\s*", text[error.pos :]):
            raise WarrenError(
                f"{file} ends in the middle, after {len(text)} characters.", "Export it again.", 2
            ) from None
        raise WarrenError(
            f"{file}, line {error.lineno}: invalid JSON: {error.msg}.", "Export it again.", 2
        ) from None
    except (RecursionError, ValueError):
        raise _unknown(file) from None
    if not isinstance(document, dict):
        raise _unknown(file)
    return cast("dict[str, Any]", document)


def _yaml(text: str, file: Path) -> list[Any] | None:
    """The documents of a YAML file; None if it is none, as a rabbitmq.conf is not."""
    if len(text) > _LARGEST_YAML:
        raise WarrenError(
            f"{file} has more than {_LARGEST_YAML // 2**20} MiB, the most for YAML.",
            "Import definitions as JSON: rabbitmqctl export_definitions FILE.",
            2,
        )
    try:
        found = [item for item in yaml.safe_load_all(operators.documents(text)) if item is not None]
    except RecursionError:
        raise _unknown(file) from None
    except yaml.MarkedYAMLError as error:
        if any("=" in line and ":" not in line for line in text.splitlines()):
            return None
        line = error.problem_mark.line + 1 if error.problem_mark else 1
        # Its message quotes an unknown tag or alias, which may be a password that begins with ! or *.
        problem = re.sub(r"(tag|alias|handle) ['\"].*", r"\1", str(error.problem))
        raise WarrenError(
            f"{file}, line {line}: invalid YAML: {problem}.", "Correct it.", 2
        ) from None
    except (yaml.YAMLError, ValueError):
        raise _unknown(file) from None
    if has_more_values(found, _MOST_YAML):
        raise WarrenError(f"{file} has more than {_MOST_YAML} values.", "Remove its aliases.", 2)
    return found if all(isinstance(item, dict) for item in found) else None


def _documents(documents: list[Any], file: Path, source: Source, notes: Notes) -> str:
    if any(operators.is_object(item) for item in documents):
        operators.convert(documents, str(file), source, notes)
        return "operators' objects"
    if len(documents) == 1 and helm.is_helm(documents[0]):
        helm.convert(documents[0], str(file), source, notes)
        return "Helm values"
    if len(documents) == 1 and documents[0].keys() & set(SECTIONS):
        source.add_export(documents[0])
        return "definitions"
    raise _unknown(file)


def _unknown(file: Path) -> WarrenError:
    return WarrenError(f"{file} has nothing to import.", f"Name a file with {_KINDS}.", 2)
