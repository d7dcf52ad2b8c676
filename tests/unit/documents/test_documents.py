"""Files that the documents name between backticks are there, and the examples parse."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

import jsonschema
import pytest
import yaml

from scripts import schema
from warren.components.settings import SettingsError, parse

ROOT = Path(__file__).parents[3]
DOCUMENTS = (
    "README.md",
    "CONTRIBUTING.md",
    "docs/architecture.md",
    "docs/internals.md",
    "docs/configuration.md",
    "docs/changes.md",
    "docs/clouds.md",
    "docs/own-project.md",
    "lab/README.md",
)
PATH = re.compile(r"[A-Za-z_.][\w.-]*(?:/[\w.-]+)*/?")
ENDINGS = (".py", ".md", ".yaml", ".toml", ".json", ".erl", "/")
NOT_FILES = {
    ".venv/bin/warren": "made by `make`",
    ".warren/pulumi": "made by a run",
    ".lab/kubeconfig": "the same",
    "clusters.py": "made by `warren init`",
    "stack_config.py": "the same",
}


def read(document: str) -> str:
    return (ROOT / document).read_text("utf-8")


def named(text: str) -> set[str]:
    """Paths from the root that stand between backticks."""
    tokens = re.findall(r"`([^`\n]+)`", re.sub(r"```.*?```", "", text, flags=re.S))
    folders = {item.name for item in ROOT.iterdir() if item.is_dir()}
    return {
        token
        for token in tokens
        if PATH.fullmatch(token)
        and token not in NOT_FILES
        and ("/" in token.rstrip("/") or token.endswith(ENDINGS))
        and (token.split("/")[0] in folders or token.endswith(ENDINGS[:-1]))
    }


def missing(text: str) -> list[str]:
    return sorted(path for path in named(text) if not (ROOT / path).exists())


def test_missing_file_is_detected() -> None:
    assert missing("`components/program.py`, `components/nowhere.py`, `no.md`, `4.10`") == [
        "components/nowhere.py",
        "no.md",
    ]


@pytest.mark.parametrize("document", DOCUMENTS)
def test_files_named_in_documents_exist(document: str) -> None:
    assert named(read(document))
    assert missing(read(document)) == []


def test_erlang_names_in_the_architecture_exist() -> None:
    sources = (ROOT / "components" / "erlang" / "apps").glob("*/*/*.[eh]rl")
    code = " ".join(f"{file.parts[-3]} {file.read_text('utf-8')}" for file in sources)
    names = re.findall(r"`(warren_\w+)`", read("docs/architecture.md") + read("docs/internals.md"))
    assert set(names) <= set(re.findall(r"warren_\w+", code))


def shortest() -> dict[str, Any]:
    match = re.search(r"```yaml\n(.*?)```", read("docs/configuration.md"), re.S)
    assert match
    return yaml.safe_load(match[1])


def test_the_shortest_stack_file_parses() -> None:
    file = shortest()
    jsonschema.Draft202012Validator(schema.build_schema()).validate(file)
    settings = parse({key.removeprefix("warren:"): x for key, x in file["config"].items()})
    assert list(settings.regions) == ["east"]


@pytest.mark.parametrize("key", ["domain", "broker", "regions", "dr"])
def test_every_key_of_the_shortest_stack_file_is_required(key: str) -> None:
    given = {name.removeprefix("warren:"): x for name, x in shortest()["config"].items()}
    del given[key]
    with pytest.raises(SettingsError):
        parse(given)
