"""Reads the text of an imported file, and parses its JSON or YAML."""

from __future__ import annotations

import json
import re
from pathlib import Path
from typing import Any, cast

import yaml

from warren.components.shared.quantities import format_size
from warren.errors import WarrenError
from warren.setup.importing import operators
from warren.setup.importing.validation import has_more_values

MAX_FILE_BYTES = 32 * 2**20
"""Definitions of 100,000 queues have about 20 MB."""

_MAX_DEPTH = 100
_MAX_YAML_BYTES = 4 * 2**20
"""YAML takes a hundred times as long to read as JSON."""

_MAX_YAML_VALUES = 1_000_000
"""Limits the keys and values of a YAML file: with aliases, a kilobyte can expand to a billion."""

_BARE_TEMPLATE = re.compile(r"^( *(?:- )?[\w.-]+: +)(\{\{.*\}\}.*)$", re.MULTILINE)

_TEMPLATE_ACTION = re.compile(r"[$%]\{[^}\n]*\}?|\{\{.*?\}\}|\{%.*?%\}|<%.*?%>")
"""Matches an action of Terraform, Helm, Jinja or ERB."""

_ACTION_LENGTH = 500
"""How far an action is looked for around an error: an export is one line of megabytes."""

_JSON_OR_COMMENT = re.compile(
    r'((?:"(?:[^"\\]++|\\.)*+"?|[^"/#]++)++)|(?://|#)[^\n]*|/\*.*?(?:\*/|\Z)', re.DOTALL
)
"""Matches a comment, or in its group the JSON up to the next one."""

_KINDS = (
    "RabbitMQ's definitions (rabbitmqctl export_definitions FILE), a rabbitmq.conf, Helm values of a chart "
    "for RabbitMQ (also in a HelmRelease, an Application or a helmfile), or objects of RabbitMQ's "
    "Kubernetes operators"
)


def strip_json_comments(text: str) -> str:
    """Replaces comments by white space, so that errors keep their line numbers."""
    return _JSON_OR_COMMENT.sub(lambda match: match[1] or re.sub(r"[^\n]", " ", match[0]), text)


def normalize_documents(documents: list[Any], file: Path) -> list[Any]:
    """Reduces the documents to JSON types, and replaces each `kind: List` by its items."""
    try:
        normalized = json.loads(json.dumps(documents, default=str, ensure_ascii=False).encode())
    except RecursionError:
        raise nothing_to_import_error(file) from None
    except UnicodeEncodeError:
        raise WarrenError(
            f"{file} contains an unpaired surrogate (\\ud800 to \\udfff).", "Export it again.", 2
        ) from None
    refuse_deep_nesting(normalized, str(file))
    return [
        item
        for one in normalized
        for item in (one["items"] if one.get("kind") == "List" else [one])
    ]


def refuse_deep_nesting(documents: list[Any], origin: str) -> None:
    """Raises WarrenError for what `json` parses, but the recursive conversion can't follow."""
    level = documents
    for _ in range(_MAX_DEPTH):
        level = [
            inner
            for item in level
            for inner in (item.values() if isinstance(item, dict) else item)
            if isinstance(inner, dict | list)
        ]
    if level:
        raise WarrenError(
            f"{origin} nests lists or mappings more than {_MAX_DEPTH} deep.", "Export it again.", 2
        )


def read_text(file: Path) -> str:
    try:
        if not file.is_file():
            raise WarrenError(f"{file} is not a file.", f"Name a file with {_KINDS}.", 2)
        size = file.stat().st_size
        if size > MAX_FILE_BYTES:
            raise WarrenError(
                f"{file} has {format_size(size)}, and {format_size(MAX_FILE_BYTES)} are the most.",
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


def parse_json(text: str, file: Path) -> dict[str, Any]:
    try:
        document = json.loads(text)
    except json.JSONDecodeError as error:
        if _is_in_template_action(text, error.pos):
            raise WarrenError(
                f"{file} is a template, and no JSON until it is rendered (line {error.lineno}).",
                "Import the rendered file, or export the running broker's definitions: "
                "rabbitmqctl export_definitions FILE.",
                2,
            ) from None
        if error.msg.startswith("Unterminated") or re.fullmatch(r"[\w.-]*\s*", text[error.pos :]):
            raise WarrenError(
                f"{file} ends in the middle, after {len(text)} characters.", "Export it again.", 2
            ) from None
        raise WarrenError(
            f"{file}, line {error.lineno}: invalid JSON: {error.msg}.", "Export it again.", 2
        ) from None
    except RecursionError, ValueError:
        raise nothing_to_import_error(file) from None
    if not isinstance(document, dict):
        raise nothing_to_import_error(file)
    return cast("dict[str, Any]", document)


def _is_in_template_action(text: str, position: int) -> bool:
    start = max(text.rfind("\n", 0, position) + 1, position - _ACTION_LENGTH)
    actions = _TEMPLATE_ACTION.finditer(text, start, position + _ACTION_LENGTH)
    return any(action.start() <= position < action.end() for action in actions)


def parse_yaml_mappings(text: str, file: Path) -> list[Any]:
    if len(text) > _MAX_YAML_BYTES:
        raise WarrenError(
            f"{file} has more than {format_size(_MAX_YAML_BYTES)}, the most for YAML.",
            "Import definitions as JSON: rabbitmqctl export_definitions FILE.",
            2,
        )
    try:
        parsed = _parse_yaml(operators.separate_documents(text))
    except RecursionError:
        raise nothing_to_import_error(file) from None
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
    except yaml.YAMLError, ValueError:
        raise nothing_to_import_error(file) from None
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


def nothing_to_import_error(file: Path) -> WarrenError:
    remedy = f"Name a file with {_KINDS}."
    if {".yaml", ".yml"} & set(file.suffixes):
        remedy += (
            " If these are the values of your own chart, import the operators' objects that it renders "
            "(`helm get manifest RELEASE`), or else the definitions."
        )
    return WarrenError(f"{file} has nothing to import.", remedy, 2)
