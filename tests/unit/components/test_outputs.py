"""A stack's outputs are read through their dataclasses, by everybody."""

import asyncio
import re
from dataclasses import fields
from pathlib import Path

import pulumi
import pytest

from tests.support.dev_values import dev_with_changes
from tests.support.recorder import record
from warren.components import __version__
from warren.components.outputs import (
    RegionOutputs,
    StackOutputs,
    parse_stack_outputs,
    serialize_outputs,
)
from warren.components.program import build
from warren.components.settings import parse
from warren.status.reconcile import restore_administrators

ROOT = Path(__file__).parents[3]
READERS = ("benchmarks", "lab", "provider", "scripts", "tests/golden", "tests/lab", "warren")
OTHERS = {"cloud", "role", "replicas"}
"""Keys that descriptions of a version and Kubernetes' objects have as well."""
ESTATE = "|".join(item.name for item in fields(StackOutputs))
REGION = "|".join(item.name for item in fields(RegionOutputs) if item.name not in OTHERS)
OPENED = r"(?:\[|\.get\()[\"']"
BY_KEY = re.compile(
    rf"""\b(?:(?:outputs|known){OPENED}(?:{ESTATE})|spec{OPENED}(?:{REGION}))["']"""
)
OTHER_VERSION = "warren/comparison/description.py"
"""What it reads was written by another version's components, in whichever form that had."""


def by_key(text: str) -> list[str]:
    return [line.strip() for line in text.splitlines() if BY_KEY.search(line)]


def test_source_scan_detects_raw_key_access() -> None:
    assert by_key('a = outputs["regions"]\nb = spec["region"]\nc = spec.get("host")') == [
        'a = outputs["regions"]',
        'c = spec.get("host")',
    ]


@pytest.mark.parametrize("folder", READERS)
def test_outputs_are_never_read_by_raw_keys(folder: str) -> None:
    files = [*(ROOT / folder).rglob("*.py")]
    assert files
    found = {
        name: lines
        for file in files
        if (lines := by_key(file.read_text("utf-8")))
        and (name := str(file.relative_to(ROOT))) != OTHER_VERSION
    }
    assert found == {}


def test_foreign_outputs_skip_restoring_the_administrator(tmp_path: Path) -> None:
    """The run's own error is then what is told."""
    assert not restore_administrators({"address": "192.0.2.1"}, tmp_path, print)


def test_outputs_without_a_lost_key_have_no_lost_regions() -> None:
    now = serialize_outputs(
        StackOutputs[str](
            "x.test", "rabbitmq", "east", 1, {}, [], None, "ca", {}, {}, None, ["west"]
        )
    )
    assert parse_stack_outputs(now).lost == ["west"]
    del now["lost"]
    assert list(parse_stack_outputs(now).lost) == []


def test_outputs_have_the_version_and_those_of_older_releases_open_without() -> None:
    old = serialize_outputs(
        StackOutputs[str]("x.test", "rabbitmq", "east", 1, {}, [], None, "ca", {}, {})
    )
    assert "version" not in old
    assert parse_stack_outputs(old).version is None
    assert parse_stack_outputs({**old, "version": "1.2.3"}).version == "1.2.3"


def test_outputs_list_lost_regions_and_mark_passwords_secret() -> None:
    found = {}

    def program() -> None:
        estate = build(parse(dev_with_changes("dr/lost", ["west"])))
        found.update(estate.exports(), declared=estate.outputs().lost)

    record(program)
    assert found["declared"] == ["west"]
    assert found["version"] == __version__
    for key in ("users", "operators"):
        assert isinstance(found[key], pulumi.Output), key
        assert asyncio.run(found[key].is_secret())
