"""A git reference is a name of a version, whatever is written in it: never an option of git's."""

import os
import subprocess

import pytest

from warren.errors import WarrenError
from warren.plan.comparison.versions import checkout
from warren.project.project import read_project


@pytest.fixture
def repository(tmp_path):
    """A repository with one commit, and a file that holds something."""
    inside = tmp_path / "repository"
    inside.mkdir()
    (inside / "file").write_text("committed")
    git = ["git", "-c", "user.name=t", "-c", "user.email=t@t"]
    for command in (["init", "-q", "-b", "main"], ["add", "-A"], ["commit", "-qm", "base"]):
        subprocess.run([*git, *command], cwd=inside, check=True)
    (tmp_path / "precious").write_text("precious")
    return inside


def test_option_as_a_git_reference_writes_no_file(repository):
    precious = repository.parent / "precious"
    with (
        pytest.raises(WarrenError, match="git has no commit '--output="),
        checkout(repository, f"--output={precious}"),
    ):
        pass
    assert precious.read_text() == "precious"


@pytest.mark.parametrize(
    "reference",
    ["nowhere", "--remote=.", "--exec=touch x", "-o", "--", "--all", "-h", "", " ", "main:file"],
)
def test_unknown_git_reference_is_refused(repository, reference):
    told = r"git has no commit .*Choose a branch, tag or commit; .*fetch it first"
    with pytest.raises(WarrenError, match=told) as refused, checkout(repository, reference):
        pass
    assert refused.value.exit_code == 2
    assert not str(refused.value).count("\n")
    assert not (repository / "x").exists()


def test_remote_option_as_a_git_reference_runs_nothing(repository):
    marker = repository.parent / "reached"
    script = repository.parent / "remote"
    script.write_text(f"#!/bin/sh\ntouch {marker}\n")
    script.chmod(0o755)
    with pytest.raises(WarrenError), checkout(repository, f"--remote=ext::{script}"):
        pass
    assert not marker.exists()


def test_branches_tags_and_revisions_are_checked_out(repository):
    subprocess.run(["git", "tag", "v1"], cwd=repository, check=True)
    for reference in ("main", "v1", "HEAD", "HEAD^{commit}", "@"):
        with checkout(repository, reference) as files:
            assert (files / "file").read_text() == "committed"


def test_directory_outside_a_repository_is_refused(tmp_path):
    with pytest.raises(WarrenError, match="not a git repository"), checkout(tmp_path, "main"):
        pass


def test_missing_git_is_reported(repository, monkeypatch):
    monkeypatch.setitem(os.environ, "PATH", str(repository))
    with pytest.raises(WarrenError, match="git is not on PATH"), checkout(repository, "main"):
        pass


def test_stack_name_starting_with_a_dash_is_refused(tmp_path):
    (tmp_path / "Pulumi.yaml").write_text("name: warren\nruntime: python\n")
    (tmp_path / "Pulumi.--cwd=x.yaml").write_text("config: {}\n")
    with pytest.raises(WarrenError, match="start with a letter"):
        read_project(tmp_path, "--cwd=x")
