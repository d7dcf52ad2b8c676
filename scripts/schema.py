"""Writes what is made from the settings' models: the JSON Schema of a stack file and the page of its keys,
and the components' types, schema and reference.

`python -m scripts.schema --write` writes them, `--check` fails where one is stale.
Editors complete `Pulumi.*.yaml` by the schema through the file's first line, `MODELINE`.
"""

from __future__ import annotations

import argparse
import json
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any, cast

from scripts.components.pulumi_schema import render_pulumi_schema
from scripts.components.python_types import render_python_types
from scripts.components.reference import render_component_reference
from scripts.page_head import HEAD, MINIMAL
from scripts.tables import render_key_rows
from warren.components.settings.load import PREFIX, list_deprecated_keys
from warren.components.settings.models.stack import Settings

ROOT = Path(__file__).resolve().parents[1]
SCHEMA = "schema/warren.schema.json"
PAGE = "docs/configuration.md"
MODELINE = f"# yaml-language-server: $schema={SCHEMA}"

Json = dict[str, Any]

_SECRET: Json = {
    "description": "A secret that `pulumi config set --secret` has written.",
    "type": "object",
    "required": ["secure"],
}


def build_schema() -> Json:
    """The schema of a whole stack file (JSON Schema 2020-12)."""
    own = Settings.model_json_schema(by_alias=True, mode="validation")
    definitions = cast("Json", own.pop("$defs"))
    properties = cast("Json", own["properties"])
    for item in (own, definitions):
        _forbid_unmatched_keys(item)
    _accept_old_names(own, definitions)
    return {
        "$schema": "https://json-schema.org/draft/2020-12/schema",
        "title": "Stack of warren: RabbitMQ across clouds and regions",
        "type": "object",
        "additionalProperties": False,
        "required": ["config"],
        "properties": {
            "config": {
                "type": "object",
                "description": own.get("description", ""),
                "properties": {f"{PREFIX}:{key}": item for key, item in properties.items()},
                # Other programs' and providers' keys are theirs to check.
                "patternProperties": {
                    f"^(?!{PREFIX}:)[^:]+:.+$": True,
                    f"^{PREFIX}:(password|receiver|login|external|backup)-.+$": _SECRET,
                },
                "additionalProperties": False,
                "required": [f"{PREFIX}:{key}" for key in own.get("required", [])],
            },
            "encryptionsalt": {"type": "string", "description": "Written by Pulumi."},
            "secretsprovider": {"type": "string", "description": "Who encrypts the secrets."},
            "encryptedkey": {"type": "string", "description": "Written by Pulumi."},
            "environment": {"description": "Pulumi ESC environments to import."},
        },
        "$defs": definitions,
    }


def _accept_old_names(own: Json, definitions: Json) -> None:
    """Editors take a key that was renamed; the page of all keys leaves it out."""
    for part in own["properties"]:
        for old, new in list_deprecated_keys(part):
            name = next(_references(own["properties"][part]))
            keys = definitions[name]["properties"]
            keys[old] = {key: value for key, value in keys[new].items() if key != "description"}
            keys[old]["deprecated"] = True


def _forbid_unmatched_keys(value: Any) -> None:
    """Forbids keys that match no `patternProperties`; pydantic's schema would let them pass."""
    if isinstance(value, dict):
        held = cast("Json", value)
        if held.get("type") == "object" and "patternProperties" in held:
            held.setdefault("additionalProperties", False)
        for item in held.values():
            _forbid_unmatched_keys(item)
    elif isinstance(value, list):
        for item in cast("list[Any]", value):
            _forbid_unmatched_keys(item)


def render_reference() -> str:
    """The page of all keys: a table a model, in the order in which one meets them."""
    document = build_schema()
    config = document["properties"]["config"]
    parts = [HEAD.format(modeline=MODELINE, minimal=_format_yaml_block(MINIMAL))]
    parts.append(_render_section("config", config, config["description"]))
    for name in _reachable_models(config, document["$defs"]):
        item = document["$defs"][name]
        parts.append(_render_section(name, item, str(item.get("description", ""))))
    return "\n".join(parts)


def _format_yaml_block(text: str) -> str:
    return f"```yaml\n{text}```\n"


def _reachable_models(config: Json, definitions: Json) -> Iterator[str]:
    """Names of models in the order of reading, each once."""
    seen: set[str] = set()
    queue = list(_references(config))
    while queue:
        name = queue.pop(0)
        if name in seen:
            continue
        seen.add(name)
        if "properties" in definitions[name]:
            yield name
        queue = [*_references(definitions[name]), *queue]


def _references(value: Any) -> Iterator[str]:
    if isinstance(value, dict):
        mapping = cast("Json", value)
        if isinstance(mapping.get("$ref"), str):
            yield str(mapping["$ref"]).rsplit("/", 1)[-1]
        for key, item in mapping.items():
            if key != "discriminator":
                yield from _references(item)
    elif isinstance(value, list):
        for item in cast("list[Any]", value):
            yield from _references(item)


def _render_section(name: str, item: Json, description: str) -> str:
    lines = [f"## {name}", "", " ".join(description.split()), ""]
    lines += ["| key | type | default | meaning |", "|---|---|---|---|", *render_key_rows(item)]
    return "\n".join(lines) + "\n"


def render_files() -> dict[str, str]:
    """The files' contents by their path in the project."""
    return {
        SCHEMA: json.dumps(build_schema(), indent=1, ensure_ascii=False) + "\n",
        PAGE: render_reference(),
        "components/types.py": render_python_types(),
        "provider/schema.json": render_pulumi_schema(),
        "docs/reference.md": render_component_reference(),
    }


def find_stale_files(root: Path = ROOT) -> list[str]:
    """Files that are missing or not as the models say."""
    return [
        path
        for path, text in render_files().items()
        if not (root / path).is_file() or (root / path).read_text("utf-8") != text
    ]


def main(arguments: list[str] | None = None) -> int:
    """Writes or checks the files; 1 where one is stale."""
    parser = argparse.ArgumentParser(prog="python -m scripts.schema")
    action = parser.add_mutually_exclusive_group(required=True)
    action.add_argument("--write", action="store_true", help="write the files")
    action.add_argument("--check", action="store_true", help="fail if one of them is stale")
    options = parser.parse_args(arguments)
    if options.write:
        for path, text in render_files().items():
            (ROOT / path).parent.mkdir(exist_ok=True)
            (ROOT / path).write_text(text, "utf-8")
        return 0
    stale_files = find_stale_files()
    if stale_files:
        sys.stderr.write(
            f"{' and '.join(stale_files)}: not as the models in components/settings say. "
            "Run: python -m scripts.schema --write\n"
        )
    return 1 if stale_files else 0


if __name__ == "__main__":
    sys.exit(main())
