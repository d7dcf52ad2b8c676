"""Reads the files of an import, and detects the kind of each."""

from __future__ import annotations

import re
from collections.abc import Generator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from functools import reduce
from pathlib import Path, PureWindowsPath

from warren.components.shared.json_types import JsonObject
from warren.errors import WarrenError
from warren.setup.importing import configuration, helm, operators, releases, variables
from warren.setup.importing.chart_user import add_chart_user
from warren.setup.importing.definitions import SECTIONS
from warren.setup.importing.erlang_terms import refuse_erlang_terms
from warren.setup.importing.manifests import Manifests, is_manifest
from warren.setup.importing.notes import Notes
from warren.setup.importing.operator_users import complete_users
from warren.setup.importing.parsing import (
    normalize_documents,
    nothing_to_import_error,
    parse_json,
    parse_yaml_mappings,
    read_text,
    strip_json_comments,
)
from warren.setup.importing.source import ImportSource

_PLUGINS = re.compile(r"\s*\[([\w\s,]*)\]\s*\.\s*")
"""Matches the content of `enabled_plugins`."""

_TERRAFORM = re.compile(r'^(resource|module|provider|variable) +"[^"\n]+"[^\n{]*\{', re.MULTILINE)


@dataclass(frozen=True)
class _File:
    """A file that was read.

    Attributes:
        documents: its JSON or YAML; None if it is neither.
    """

    path: Path
    text: str
    documents: list[JsonObject] | None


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
    _take_overlays(loaded, releases_by_file, notes)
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
            with _errors_naming_file(name), source.noting_replacements(notes):
                helm.convert_release(release, name, manifests, source, notes)
    if paths and not any(kinds) and not source.has_export:
        raise nothing_to_import_error(paths[0])
    if charts:
        with _errors_naming_file(name):
            add_chart_user(release, manifests, source, notes)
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
            items[count:] = list(variables.items_without_variables(key, items[count:], notes))
    return [kind or "nothing of RabbitMQ's own" for kind in kinds]


def _load_file(file: Path) -> _File:
    text = read_text(file)
    refuse_erlang_terms(text, str(file))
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
    bare = "" if is_yaml else strip_json_comments(text)
    is_json = not is_yaml and (
        (file.suffix == ".json" and "{" in bare)
        or text.lstrip()[:1] in ("{", "[")
        or re.match(r'\s*\{\s*"', bare)
    )
    documents = [parse_json(bare, file)] if is_json else parse_yaml_mappings(text, file)
    with _errors_naming_file(str(file)):
        return _File(file, text, normalize_documents(documents, file))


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
    except AttributeError, KeyError, TypeError, ValueError, RecursionError:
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


def _take_overlays(
    files: Sequence[_File], releases_by_file: Sequence[list[releases.Release]], notes: Notes
) -> None:
    """Adds the values files that have too few keys to be recognized by themselves."""
    base = next((item for found in releases_by_file for item in found), None)
    for file, file_releases in zip(files, releases_by_file, strict=True):
        if base is None or file_releases:
            continue
        for document in file.documents or ():
            if not is_manifest(document) and not document.keys() & set(SECTIONS):
                file_releases.extend(releases.find_overlay(document, base, helm.KNOWN_KEYS, notes))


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
        keys = configuration.parse_rabbitmq_conf(file.text, str(file.path), notes)
        source.add_configuration(keys, notes)
        return "rabbitmq.conf"
    kinds: dict[str, None] = {}
    for document in file.documents:
        if operators.is_operator_object(document):
            operators.convert_object(document, str(file.path), manifests, source, notes)
            kinds["operators' objects"] = None
        elif not (is_values or is_manifest(document)) and document.keys() & set(SECTIONS):
            source.add_export(document)
            kinds["definitions"] = None
        elif not (is_values or is_manifest(document)) and len(file.documents) > 1:
            notes.add_omission(
                f"the document with {', '.join(document)} in {file.path}",
                "it has nothing to import",
            )
    return ", ".join(kinds)


def _parse_values(text: str, file: Path) -> JsonObject:
    return reduce(
        releases.merge_values, normalize_documents(parse_yaml_mappings(text, file), file), {}
    )


def _read_values_file(path: str, release: Path) -> JsonObject | None:
    """Returns the Helm values in a file that a release names; None if there is no such file."""
    file = release.parent / path
    try:
        if not file.is_file():
            return None
        is_empty = not file.stat().st_size
    except OSError:
        return None
    return {} if is_empty else _parse_values(read_text(file), file)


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
