"""What a stack registers is small, and a change of it is short to read."""

from __future__ import annotations

import difflib
import functools
import json
from collections import Counter
from typing import Any

import pytest
import yaml

from tests.support.changes import copy_with_value
from tests.support.pages import read_blocks
from tests.support.recorder import Recording, record
from warren.components.program import build
from warren.components.settings import parse
from warren.components.shared.erlang_archive import ARCHIVE_SUFFIX
from warren.components.topology.declared import render_declared

QUEUE = {"type": "quorum", "max_length": 5000}


def read_readme_values() -> dict[str, Any]:
    [block] = [text for text in read_blocks("README.md", "yaml") if "# Pulumi.shop.yaml" in text]
    return {key.partition(":")[2]: value for key, value in yaml.safe_load(block)["config"].items()}


def record_stack(values: dict[str, Any]) -> Recording:
    return record(lambda: build(parse(values, "shop")))


@functools.cache
def record_readme_stack() -> Recording:
    return record_stack(read_readme_values())


def test_inputs_of_the_readmes_stack_stay_under_825_kb() -> None:
    assert sum(len(json.dumps(item.inputs)) for item in record_readme_stack().resources) < 825_000


def test_each_program_is_stored_once_in_a_region() -> None:
    stored = Counter(
        (item.provider, key.partition("-")[0])
        for item in record_readme_stack().find("ConfigMap")
        for key in item.inputs["data"]
        if key.endswith(ARCHIVE_SUFFIX)
    )
    programs = [f"warren_{name}" for name in ("agent", "dns", "replication", "rollout", "topology")]
    assert stored == {(region, name): 1 for region in ("east", "west") for name in programs}


def test_one_more_queue_is_one_visible_line_with_its_name_and_arguments() -> None:
    path = "topology.vhosts.shop.queues.invoices"
    after = record_stack(copy_with_value(read_readme_values(), path, QUEUE))
    showing = [
        item
        for item in after.resources
        if "invoices" in json.dumps(item.seen) and item.hidden != ('data["orders.json"]',)
    ]
    assert [item.type for item in showing] == ["warren:topology:Declared"]
    texts = (
        stack.find_one("Declared").seen["declared"] for stack in (record_readme_stack(), after)
    )
    changed = [line for line in difflib.ndiff(*map(str.splitlines, texts)) if line[0] != " "]
    assert changed == [f'+ {path} {{"max_length": 5000, "type": "quorum"}}']


@pytest.mark.parametrize("name", ["invoices", "a: b", "- a", "#", "{"])
def test_declared_text_is_no_map_or_list_in_yaml(name: str) -> None:
    """Pulumi prints all entries of those."""
    values = read_readme_values()
    values["topology"]["vhosts"]["shop"]["queues"][name] = QUEUE
    text = render_declared({"topology": parse(values, "shop").topology})
    with pytest.raises(yaml.YAMLError):
        yaml.safe_load(text)
