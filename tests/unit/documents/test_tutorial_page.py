"""The stack files of the tutorial and the README are valid, and the tutorial's output can be recorded."""

from __future__ import annotations

import re
from pathlib import Path

import jsonschema
import pytest
import yaml

from scripts import schema
from tests.support.tutorial import MAX_LINES, TAIL_LINES, insert_outputs, read_scripts
from warren.components.settings import parse

ROOT = Path(__file__).parents[3]


@pytest.mark.parametrize(
    ("page", "pattern"),
    [("README.md", r"```yaml\n(.*?)```"), ("docs/tutorial.md", r"<<'END'\n(.*?)END\n")],
)
def test_stack_file_is_valid_and_replicates_to_a_fenced_standby(page: str, pattern: str) -> None:
    match = re.search(pattern, (ROOT / page).read_text("utf-8"), re.S)
    assert match
    stack_file = yaml.safe_load(match[1])
    jsonschema.Draft202012Validator(schema.build_schema()).validate(stack_file)
    config = {key.removeprefix("warren:"): value for key, value in stack_file["config"].items()}
    config.pop("lab", None)
    dr = parse(config).dr
    assert (dr.primary, list(dr.standby), dr.replicates_queues) == ("east", ["west"], True)


def test_recording_replaces_only_the_output_blocks() -> None:
    page = "a\n\n```sh\none\n```\n\nb\n\n```sh\ntwo\n```\n\n```text\n{}```\n\nc\n"
    assert read_scripts(page.format("")) == ["one\n", "two\n"]
    recorded = insert_outputs(page.format(""), ["not shown\n", "old\n"])
    assert recorded == page.format("old\n")
    assert insert_outputs(recorded, ["", "new \\1  \n"]) == page.format("new \\1\n")


def test_recording_keeps_the_end_of_long_output() -> None:
    page = "```sh\nup\n```\n\n```text\n{}```\n"
    recorded = insert_outputs(page.format(""), ["step\n" * MAX_LINES + "done\n"])
    assert recorded == page.format("...\n" + "step\n" * (TAIL_LINES - 1) + "done\n")
