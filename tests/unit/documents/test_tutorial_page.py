"""The tutorial has the README's program, and its output can be recorded."""

from __future__ import annotations

import re

from tests.support.pages import read_blocks
from tests.support.tutorial import MAX_LINES, PAGE, TAIL_LINES, insert_outputs, read_scripts
from warren import testing


def read_program() -> str:
    (program,) = re.findall(r"<<'END'\n(.*?)END\n", PAGE.read_text("utf-8"), re.S)
    return program


def test_the_program_is_the_readmes_but_for_the_labs_lines() -> None:
    (readme,) = read_blocks("README.md", "python")
    replaced = ("context=name", "coredns.Dns(")
    assert [line for line in read_program().splitlines() if not line.endswith("# lab")] == [
        line for line in readme.splitlines() if not any(text in line for text in replaced)
    ]


def test_the_program_runs() -> None:
    config = {"warren:dr": {"primary": "east", "standby": ["west"]}}
    stack = testing.run_program(lambda: exec(read_program(), {}), config=config)  # noqa: S102
    assert stack.find_one("StatefulSet", "west").inputs["spec"]["replicas"] == 1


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
