"""Wrong values of single keys: each is told by its key, and with what to write."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

import pytest
import yaml

from tests.support.cloud_regions import region, values
from tests.support.dev_values import collect_errors, dev_with_changes

REFUSED = yaml.safe_load(Path(__file__).with_name("refused.yaml").read_text("utf-8"))


def rows(section: str) -> list[Any]:
    return [
        pytest.param(where, *row, id=f"{where} {str(row[0])[:40]}")
        for where, found in REFUSED[section].items()
        for row in found
    ]


def assert_refusal(lines: list[str], path: str, key: str, words: str) -> None:
    """Asserts that a line has the words, and begins with the path of the key below this path."""
    path = re.sub(r"/(\d+)(?=/|$)", r"[\1]", path).replace("/", ".")
    path = f"warren:{path}{'' if key[:1] in ('', '[') else '.'}{key}"
    start = f"{key if key.startswith('warren:') else path}: "
    assert any(line.startswith(start) and words in line for line in lines), (start, words, lines)


@pytest.mark.parametrize(("path", "value", "key", "words"), rows("stack"))
def test_invalid_stack_value_is_refused_at_its_key(
    path: str, value: Any, key: str, words: str
) -> None:
    assert_refusal(collect_errors(dev_with_changes(path, value)), path, key, words)


@pytest.mark.parametrize(("cloud", "changes", "key", "words"), rows("regions"))
def test_invalid_cloud_region_value_is_refused_at_its_key(
    cloud: str, changes: dict[str, Any], key: str, words: str
) -> None:
    assert_refusal(
        collect_errors(values({"here": region(cloud, **changes)})), "regions/here", key, words
    )
