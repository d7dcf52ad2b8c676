"""Reads the files of an import, and detects the kind of each."""

from __future__ import annotations

import json
import re
from collections.abc import Generator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from functools import reduce
from pathlib import Path, PureWindowsPath
from typing import Any, cast

import yaml

from warren.errors import WarrenError
from warren.importing import configuration, helm, operators, placeholders, releases
from warren.importing.definitions import SECTIONS
from warren.importing.manifests import Manifests, is_manifest
from warren.importing.notes import Notes
from warren.importing.operator_users import complete_users
from warren.importing.source import ImportSource
from warren.importing.validation import has_more_values

Item = dict[str, Any]

MAX_FILE_BYTES = 32 * 2**20
"""Definitions of 100,000 queues have about 20 MB."""

_MAX_YAML_BYTES = 4 * 2**20
"""YAML takes a hundred times as long to read as JSON."""

_MAX_YAML_VALUES = 1_000_000
"""Limits the keys and values of a YAML file: with aliases, a kilobyte can expand to a billion."""

_PLUGINS = re.compile(r"\s*\[([\w\s,]*)\]\s*\.\s*")
"""Matches the content of `enabled_plugins`."""

_ERLANG = re.compile(r"(?:\s|%.*\n)*+\[(?:\s|%.*\n)*+\{\s*[a-z]\w*\s*,")
"""Matches the beginning of a list of Erlang terms."""

_TERRAFORM = re.compile(r'^(resource|module|provider|variable) +"[^"\n]+"[^\n{]*\{', re.MULTILINE)

_BARE_TEMPLATE = re.compile(r"^( *(?:- )?[\w.-]+: +)(\{\{.*\}\}.*)$", re.MULTILINE)

_JSON_OR_COMMENT = re.compile(
    r'((?:"(?:[^"\\]++|\\.)*+"?|[^"/#]++)++)|(?://|#)[^\n]*|/\*.*?(?:\*/|\Z)', re.DOTALL
)
"""Matches a comment, or in its group the JSON up to the next one."""

_KINDS = (
    "RabbitMQ's definitions (rabbitmqctl export_definitions FILE), a rabbitmq.conf, Helm values of a chart "
    "for RabbitMQ (also in a HelmRelease, an Application or a helmfile), or objects of RabbitMQ's "
    "Kubernetes operators"
)


@dataclass(frozen=True)
class _File:
    """A file that was read.

    Attributes:
        documents: its JSON or YAML; None if it is neither.
    """

    path: Path
    text: str
    documents: list[Item] | None


def read_file(file: Path, source: ImportSource, notes: Notes) -> str:
    """Adds one file to `source` as `read_files` does, and returns its kind."""
    return read_files([file], source, notes)[0]


def read_files(paths: Sequence[Path], source: ImportSource, notes: Notes) -> list[str]:
    """Adds files to what was read; returns what kind each is.

    They are read together, since objects refer to Secrets in other files, and Helm merges values.

    Raises:
        WarrenError: one can't be read, or none has anything to import; exit code 2.
    """
    loaded = [_load_file(path) for path in paths]
    manifests = Manifests(item for file in loaded for item in file.documents or ())
    counts_before = {key: len(source.definitions.get(key, ())) for key in SECTIONS}
    releases_by_file = [_take_releases(file, manifests, notes) for file in loaded]
    charts = [
        file for file, file_releases in zip(loaded, releases_by_file, strict=True) if file_releases
    ]
    name = ", ".join(str(file.path) for file in charts)
    release = releases.combine_releases(
        [item for file_releases in releases_by_file for item in file_releases], notes
    )
    kinds: list[str] = []
    for file, file_releases in zip(loaded, releases_by_file, strict=True):
        source.directories.append(file.path.parent)
        with _errors_naming_file(str(file.path)):
            kind = _add_file_content(file, manifests, source, notes, is_values=bool(file_releases))
        kinds.append(kind or ("Helm values" if file_releases else ""))
        # In the place of the last of them, since a later file overrides an earlier one.
        if file_releases and file is charts[-1]:
            with _errors_naming_file(name):
                helm.convert_release(release, name, manifests, source, notes)
    if paths and not any(kinds) and not source.has_export:
        raise _nothing_to_import_error(paths[0])
    if charts:
        with _errors_naming_file(name):
            helm.add_chart_user(release, manifests, source, notes)
    documents = (item for file in loaded for item in file.documents or ())
    with _errors_naming_file(", ".join(map(str, paths))):
        complete_users([*filter(operators.is_operator_object, documents)], manifests, source, notes)
    for file, kind in zip(loaded, kinds, strict=True):
        if not kind and not any(map(is_manifest, file.documents or ())):
            notes.add_omission(str(file.path), "it has nothing to import")
    manifests.note_unused(notes)
    # Only of files: in a running RabbitMQ, every name is a real one.
    for key, count in counts_before.items():
        if items := source.definitions.get(key):
            items[count:] = list(placeholders.items_without_placeholders(key, items[count:], notes))
    return [kind or "nothing of RabbitMQ's own" for kind in kinds]


def _load_file(file: Path) -> _File:
    text = _read_text(file)
    if _ERLANG.match(text):
        raise WarrenError(
            f"{file} has Erlang terms, as rabbitmq.config and advanced.config do.",
            "Write its settings as keys of a rabbitmq.conf, and import that.",
            2,
        )
    if file.suffix in (".tf", ".tfvars", ".hcl") or _TERRAFORM.search(text):
        raise WarrenError(
            f"{file} is a file of Terraform, which warren can't read.",
            "Import what it made: the output of `helm get values RELEASE -o yaml`, or of `rabbitmqctl "
            "export_definitions FILE`.",
            2,
        )
    is_yaml = bool({".yaml", ".yml"} & set(file.suffixes))
    if _PLUGINS.fullmatch(text) or (not is_yaml and _is_configuration(text, file)):
        return _File(file, text, None)
    bare = "" if is_yaml else _strip_json_comments(text)
    is_json = not is_yaml and (
        (file.suffix == ".json" and "{" in bare)
        or text.lstrip()[:1] in ("{", "[")
        or re.match(r'\s*\{\s*"', bare)
    )
    documents = [_parse_json(bare, file)] if is_json else _parse_yaml_mappings(text, file)
    with _errors_naming_file(str(file)):
        return _File(file, text, _normalize_documents(documents, file))


def _strip_json_comments(text: str) -> str:
    """Replaces comments by white space, so that errors keep their line numbers."""
    return _JSON_OR_COMMENT.sub(lambda match: match[1] or re.sub(r"[^\n]", " ", match[0]), text)


def _is_configuration(text: str, file: Path) -> bool:
    """Returns whether its name, or its first line that is no comment, is that of a rabbitmq.conf."""
    lines = (line.strip() for line in text.splitlines())
    first = next((line for line in lines if line and not line.startswith("#")), "")
    if first[:1] in ("{", "[") or file.suffix == ".json":
        return False
    return file.suffix == ".conf" or re.match(r"[\w.$-]+\s*=", first) is not None


@contextmanager
def _errors_naming_file(name: str) -> Generator[None]:
    try:
        yield
    except WarrenError as error:
        if error.message.startswith(name):
            raise
        raise WarrenError(f"{name}: {error.message}", error.remedy, 2) from None
    except (AttributeError, KeyError, TypeError, ValueError, RecursionError):
        # Charts and operators have too many keys to check the type of each beforehand.
        raise WarrenError(
            f"{name} has a value of the wrong type, such as a string in place of a mapping.",
            "Find it with `helm lint` or `kubectl apply --dry-run=server`.",
            2,
        ) from None


def _take_releases(file: _File, manifests: Manifests, notes: Notes) -> list[releases.Release]:
    reader = releases.ValuesReader(
        lambda text: _parse_values(text, file.path),
        lambda path: _read_values_file(path, file.path),
        manifests,
        notes,
    )
    file_releases: list[releases.Release] = []
    with _errors_naming_file(str(file.path)):
        for document in file.documents or ():
            if document_releases := list(releases.find_releases(document, reader)):
                file_releases += document_releases
                manifests.mark_used(document)
    return file_releases


def _add_file_content(
    file: _File, manifests: Manifests, source: ImportSource, notes: Notes, *, is_values: bool
) -> str:
    """Adds what a file has besides Helm values. Returns its kind; "" if it has nothing else."""
    if file.documents is None:
        if plugins := _PLUGINS.fullmatch(file.text):
            source.plugins += re.findall(r"\w+", plugins[1])
            return "enabled plugins"
        if "=" not in file.text:
            return ""
        source.configuration |= configuration.parse_rabbitmq_conf(file.text, str(file.path))
        return "rabbitmq.conf"
    kinds: dict[str, None] = {}
    for document in file.documents:
        if operators.is_operator_object(document):
            operators.convert_object(document, str(file.path), manifests, source, notes)
            kinds["operators' objects"] = None
        elif not (is_values or is_manifest(document)) and document.keys() & set(SECTIONS):
            source.add_export(document)
            kinds["definitions"] = None
    return ", ".join(kinds)


def _parse_values(text: str, file: Path) -> Item:
    return reduce(
        releases.merge_values, _normalize_documents(_parse_yaml_mappings(text, file), file), {}
    )


def _read_values_file(path: str, release: Path) -> Item | None:
    """Returns the Helm values in a file that a release names; None if there is no such file."""
    file = release.parent / path
    try:
        if not file.is_file():
            return None
        is_empty = not file.stat().st_size
    except OSError:
        return None
    return {} if is_empty else _parse_values(_read_text(file), file)


def load_definitions(source: ImportSource, notes: Notes) -> None:
    """Reads the definitions that rabbitmq.conf names from beside the files, unless some were read.

    Raises:
        WarrenError: they can't be read; exit code 2.
    """
    for key in (key for key in configuration.DEFINITIONS_PATH_KEYS if key in source.configuration):
        # The path is one in the old brokers' file system.
        name = PureWindowsPath(source.configuration[key]).name
        beside = [] if source.has_export else _find_definitions_files(name, source.directories)
        for file in beside:
            read_file(file, source, notes)
        if source.has_export:
            origin = ", ".join(map(str, beside)) or "the imported definitions"
            notes.add_change(("topology",), f"from {origin}, in place of {key}")
        else:
            notes.add_omission(
                key,
                f"RabbitMQ does not start without the file that it names; put {name} beside the imported "
                "file, and import again",
            )


def _find_definitions_files(name: str, directories: list[Path]) -> list[Path]:
    """Returns the first file of this name, or the JSON files in the first directory of this name."""
    for path in (directory / name for directory in directories if name.strip(".")):
        with suppress(OSError):
            if path.exists():
                return sorted(path.glob("*.json")) if path.is_dir() else [path]
    return []


def _normalize_documents(documents: list[Any], file: Path) -> list[Any]:
    """Reduces the documents to JSON types, and replaces each `kind: List` by its items."""
    try:
        normalized = json.loads(json.dumps(documents, default=str, ensure_ascii=False).encode())
    except RecursionError:
        raise _nothing_to_import_error(file) from None
    except UnicodeEncodeError:
        raise WarrenError(
            f"{file} contains an unpaired surrogate (\\ud800 to \\udfff).", "Export it again.", 2
        ) from None
    return [
        item
        for one in normalized
        for item in (one["items"] if one.get("kind") == "List" else [one])
    ]


def _read_text(file: Path) -> str:
    try:
        if not file.is_file():
            raise WarrenError(f"{file} is not a file.", f"Name a file with {_KINDS}.", 2)
        size = file.stat().st_size
        if size > MAX_FILE_BYTES:
            raise WarrenError(
                f"{file} has {size / 2**20:.0f} MiB, and {MAX_FILE_BYTES // 2**20} are the most.",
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


def _parse_json(text: str, file: Path) -> dict[str, Any]:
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
        raise _nothing_to_import_error(file) from None
    if not isinstance(document, dict):
        raise _nothing_to_import_error(file)
    return cast("dict[str, Any]", document)


def _parse_yaml_mappings(text: str, file: Path) -> list[Any]:
    if len(text) > _MAX_YAML_BYTES:
        raise WarrenError(
            f"{file} has more than {_MAX_YAML_BYTES // 2**20} MiB, the most for YAML.",
            "Import definitions as JSON: rabbitmqctl export_definitions FILE.",
            2,
        )
    try:
        parsed = _parse_yaml(operators.separate_documents(text))
    except RecursionError:
        raise _nothing_to_import_error(file) from None
    except yaml.MarkedYAMLError as error:
        line = error.problem_mark.line + 1 if error.problem_mark else 1
        if re.search(r"^\s*\{[{%]", text, re.MULTILINE):
            raise WarrenError(
                f"{file} is a template, and no YAML until it is rendered.",
                "Import the output of `helm get values RELEASE -o yaml` or `helmfile write-values`.",
                2,
            ) from None
        # Its message quotes an unknown tag or alias, which may be a password that begins with ! or *.
        problem = re.sub(r"(tag|alias|handle) ['\"].*", r"\1", str(error.problem))
        raise WarrenError(
            f"{file}, line {line}: invalid YAML: {problem}.", "Correct it.", 2
        ) from None
    except (yaml.YAMLError, ValueError):
        raise _nothing_to_import_error(file) from None
    if has_more_values(parsed, _MAX_YAML_VALUES):
        raise WarrenError(
            f"{file} has more than {_MAX_YAML_VALUES} values.", "Remove its aliases.", 2
        )
    return [item for item in parsed if isinstance(item, dict)]


def _parse_yaml(text: str) -> list[Any]:
    try:
        return list(yaml.safe_load_all(text))
    except yaml.MarkedYAMLError:
        # In the templates of helmfile and Ansible, a value may be an action without quotes.
        quoted = _BARE_TEMPLATE.sub(lambda match: match[1] + json.dumps(match[2]), text)
        if quoted == text:
            raise
        return list(yaml.safe_load_all(quoted))


def _nothing_to_import_error(file: Path) -> WarrenError:
    return WarrenError(f"{file} has nothing to import.", f"Name a file with {_KINDS}.", 2)
