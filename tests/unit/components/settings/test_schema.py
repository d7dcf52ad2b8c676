"""The schema is fresh, takes the stack files of this repository and refuses wrong ones."""

from __future__ import annotations

import copy
from functools import cache
from pathlib import Path
from typing import Any

import jsonschema
import pytest
import yaml

from scripts import schema
from tests.support.paths import PROD_FILE, PROJECT

ROOT = Path(__file__).parents[4]
FILES = [*sorted(PROJECT.glob("Pulumi.*.yaml")), *sorted(ROOT.glob("examples/*/Pulumi.*.yaml"))]


@cache
def _validator() -> jsonschema.Draft202012Validator:
    document = schema.build_schema()
    jsonschema.Draft202012Validator.check_schema(document)
    return jsonschema.Draft202012Validator(document)


def _prod() -> dict[str, Any]:
    return yaml.safe_load(PROD_FILE.read_text("utf-8"))


def test_generated_schema_and_reference_are_up_to_date() -> None:
    assert schema.find_stale_files() == [], "run: python -m scripts.schema --write"


def test_stale_generated_file_is_detected(tmp_path: Path) -> None:
    for path, text in schema.render_files().items():
        (tmp_path / path).parent.mkdir(exist_ok=True)
        (tmp_path / path).write_text(text, "utf-8")
    assert schema.find_stale_files(tmp_path) == []
    (tmp_path / schema.PAGE).write_text("old", "utf-8")
    (tmp_path / schema.SCHEMA).unlink()
    assert schema.find_stale_files(tmp_path) == [schema.SCHEMA, schema.PAGE]


@pytest.mark.parametrize("path", FILES, ids=lambda path: path.name)
def test_stack_files_are_valid(path: Path) -> None:
    found = list(_validator().iter_errors(yaml.safe_load(path.read_text("utf-8"))))
    assert not found, [f"{error.json_path}: {error.message}" for error in found]


def test_schema_check_covers_dev_and_prod() -> None:
    assert {"Pulumi.dev.yaml", "Pulumi.prod.yaml"} <= {path.name for path in FILES}


@pytest.mark.parametrize(
    ("path", "value"),
    [
        (("warren:domian",), "mq.example.com"),
        (("warren:domain",), 7),
        (("warren:broker", "replicas"), 0),
        (("warren:broker", "replica"), 3),
        (("warren:broker", "configuration", "heartbeat"), 1),
        (("warren:regions", "use1", "cloud"), "ibm"),
        (("warren:regions", "use1", "api"), {"authorized": []}),
        (("warren:regions", "weu", "subscription"), "not-an-id"),
        (("warren:links",), {"from": "use1"}),
        (("warren:dr", "epoch"), 0),
        (("warren:regions", "EAST"), {"cloud": "existing", "context": "east"}),
        (("warren:regions", "use1", "region"), "mars"),
        (("warren:regions", "weu", "location"), "mars"),
        (("warren:broker", "drain_timeout"), "5 min"),
        (("warren:tls",), {"certificate_validity": "5 min"}),
    ],
    ids=lambda item: "/".join(item) if isinstance(item, tuple) else "",
)
def test_schema_rejects_wrong_values(path: tuple[str, ...], value: object) -> None:
    document = copy.deepcopy(_prod())
    place = document["config"]
    for key in path[:-1]:
        place = place[key]
    place[path[-1]] = value
    assert not _validator().is_valid(document)


def test_other_namespaces_are_left_alone() -> None:
    document = _prod()
    document["config"]["aws:region"] = "us-east-1"
    assert _validator().is_valid(document)


def test_every_key_has_a_meaning_on_the_page() -> None:
    rows = [line for line in schema.render_reference().splitlines() if line.startswith("| `")]
    assert len(rows) > 100
    assert not [row for row in rows if row.endswith("|  |")]
