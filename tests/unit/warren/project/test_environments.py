"""A stack file that imports from Pulumi ESC, whose values warren's commands can't see."""

import pytest

from tests.support.projects import make_project, server
from warren.errors import WarrenError
from warren.plan.offline import make_plan
from warren.plan.state import StackState
from warren.project.project import read_project
from warren.project.settings import validate_settings

__all__ = ["make_project", "server"]


def import_environment(project):
    (project.directory / "Pulumi.test.yaml").write_text(
        "environment: [messaging/prod]\nconfig: {}\n"
    )
    return read_project(project.directory, "test")


def test_a_plan_does_not_ignore_an_environment_in_silence(make_project, tmp_path) -> None:
    lines: list[str] = []
    project = make_project("")
    make_plan(project, StackState(tmp_path / "state"), lines.append)
    assert lines == []
    make_plan(import_environment(project), StackState(tmp_path / "state"), lines.append)
    (line,) = lines
    assert line.startswith("warning: Pulumi.test.yaml: environment: only pulumi opens Pulumi ESC")


def test_a_missing_setting_points_to_the_environment(make_project) -> None:
    with pytest.raises(WarrenError, match=r"(?s)domain.*Pulumi ESC"):
        validate_settings(import_environment(make_project("")))
