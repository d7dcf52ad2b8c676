"""The path of the removal's chart is part of the state, so it may not depend on the machine."""

import shutil
import subprocess

import pulumi
import pytest

from warren.components.topology import chart_path

CHART = chart_path._CHART


@pytest.fixture
def project(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(pulumi, "get_root_directory", lambda: str(tmp_path))
    monkeypatch.setattr(chart_path, "is_run_by_pulumi", lambda: True)
    return tmp_path


def install(monkeypatch, folder):
    monkeypatch.setattr(chart_path, "_CHART", shutil.copytree(CHART, folder / "removal_chart"))
    return chart_path._CHART


def test_another_python_gives_the_same_path_with_its_own_chart(project, monkeypatch):
    install(monkeypatch, project / ".venv/lib/python3.11/site-packages")
    first = chart_path.locate_chart()
    newer = install(monkeypatch, project / "venv/lib/python3.13/site-packages")
    (newer / "templates/job.yaml").write_text("of another release")
    assert chart_path.locate_chart() == first
    assert (project / first / "Chart.yaml").read_text() == (CHART / "Chart.yaml").read_text()
    assert (project / first / "templates/job.yaml").read_text() == "of another release"


def test_copy_leaves_the_users_repository_clean(project):
    subprocess.run(["git", "init", "--quiet"], check=True)
    assert (project / chart_path.locate_chart()).is_relative_to(project)
    assert subprocess.check_output(["git", "status", "--porcelain"]) == b""


def test_project_that_takes_no_copy_gets_the_installed_chart(project):
    (project / ".warren").write_text("no folder")
    assert chart_path.locate_chart() == str(CHART)
