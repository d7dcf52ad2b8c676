"""Programs, projects and workflows that were written against a release's components go on working."""

from __future__ import annotations

import importlib.util
import re
import runpy
import shlex
from pathlib import Path

import pytest
from typer.main import get_command

from tests.releases.keeping import KEPT
from tests.support.example_programs import list_examples, run_example
from warren.cli.app import app

PROGRAMS = [file for folder in sorted(KEPT.glob("*/components")) for file in list_examples(folder)]
PROJECTS = sorted(KEPT.glob("*/project"))


def name_release(path: Path) -> str:
    return path.relative_to(KEPT).as_posix()


@pytest.mark.parametrize("file", PROGRAMS, ids=name_release)
def test_a_program_of_a_releases_guide_runs(file: Path) -> None:
    assert [item for item in run_example(file).resources if item.type.startswith("warren:")]


@pytest.mark.parametrize("project", PROJECTS, ids=name_release)
def test_a_project_that_a_release_generated_passes_its_own_test(project: Path) -> None:
    own_test = runpy.run_path(str(project / "test_stacks.py"))
    for stack in ("dev", "prod"):
        own_test["test_every_region_gets_the_declared_queues"](project / f"Pulumi.{stack}.yaml")


@pytest.mark.parametrize("project", PROJECTS, ids=name_release)
def test_what_a_releases_workflows_call_still_exists(project: Path) -> None:
    text = "".join(file.read_text("utf-8") for file in project.glob(".github/workflows/*.yaml"))
    calls = re.findall(r"python -m (warren\S*) ([^>|\n]*)", text.replace("\\\n", ""))
    assert {module for module, _ in calls} > {"warren"}
    for module, arguments in calls:
        assert importlib.util.find_spec(module)
        if module == "warren":
            name, *words = shlex.split(arguments)
            options = get_command(app).commands[name].params
            known = {spelling for option in options for spelling in option.opts}
            assert {word.partition("=")[0] for word in words if word.startswith("--")} <= known
