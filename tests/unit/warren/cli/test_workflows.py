"""`warren workflows` brings the project of an earlier release up to date, and loses nothing of the team's."""

import codecs
import json
import shutil

import pytest
from typer.testing import CliRunner

from tests.releases import BASELINE
from tests.releases.generated_files import format_released_files
from tests.releases.keeping import KEPT
from warren.cli.app import app
from warren.errors import WarrenError
from warren.setup.new_project import workflows
from warren.setup.new_project.files import build_project_files
from warren.setup.new_project.requirements import Origin

TEST, UP = "test_stacks.py", ".github/workflows/up.yaml"
RELEASED = KEPT / BASELINE / "project"
SHIPPED = {
    path: content + b"# new\n" if path in (TEST, UP) else content
    for path, content in build_project_files("existing", Origin(), "").items()
}
"""The files of a later release, in which at least two have changed."""

PIPELINE = {path: content for path, content in SHIPPED.items() if workflows.is_pipeline_file(path)}


@pytest.fixture
def project(tmp_path, monkeypatch):
    """A project as a release generated it."""
    monkeypatch.setattr(workflows, "build_project_files", lambda *_: SHIPPED)
    ignored = shutil.ignore_patterns("__pycache__")
    return shutil.copytree(RELEASED, tmp_path / "project", ignore=ignored)


def run_command(project, *options):
    """Returns the exit code, the standard output, and the error."""
    done = CliRunner().invoke(app, ["workflows", "--cwd", str(project), *options])
    if isinstance(done.exception, WarrenError):
        return done.exception.exit_code, done.stdout, str(done.exception)
    assert isinstance(done.exception, SystemExit | None), done.exception
    return done.exit_code, done.stdout, ""


def read_json(project, *options):
    return json.loads(run_command(project, "--json", *options)[1])


def read_files(project):
    files = (file for file in project.rglob("*") if file.is_file())
    return {file.relative_to(project).as_posix(): file.read_bytes() for file in files}


def select_pipeline(files):
    return {path: content for path, content in files.items() if workflows.is_pipeline_file(path)}


def append_line(file, line="# ours\n"):
    file.write_bytes(file.read_bytes() + line.encode())
    return file.read_bytes()


def ship_without(monkeypatch, path):
    files = {name: content for name, content in SHIPPED.items() if name != path}
    monkeypatch.setattr(workflows, "build_project_files", lambda *_: files)


def test_digests_are_those_of_the_releases_projects():
    written = workflows.RELEASED_FILES.read_text("utf-8")
    assert written == format_released_files(), "python -m tests.releases VERSION"


def test_difference_is_shown_and_nothing_is_written(project):
    before = read_files(project)
    code, text, _ = run_command(project)
    assert code == 0
    assert f"--- a/{TEST}\n+++ b/{TEST}\n" in text
    assert f"\nupdate {TEST}\n" in text
    assert text.endswith(f"warren workflows --write --cwd {project}\n")
    assert run_command(project, "--detailed-exitcode")[0] == 4
    assert read_files(project) == before


def test_project_gets_the_files_of_a_new_one_and_keeps_its_others(project):
    others = {
        path: old
        for path, old in read_files(project).items()
        if not workflows.is_pipeline_file(path)
    }
    assert run_command(project, "--write")[0] == 0
    assert read_files(project) == others | PIPELINE


def test_second_run_has_nothing_to_do(project):
    assert read_json(project, "--write")["written"]
    again = read_json(project, "--write")
    assert not again["written"]
    assert {file["action"] for file in again["files"]} == {"none"}
    assert run_command(project, "--detailed-exitcode")[0] == 0


def test_files_with_crlf_and_bom_give_the_same_result(project):
    def convert_files():
        for path, content in select_pipeline(read_files(project)).items():
            if not content.startswith(codecs.BOM_UTF8):
                (project / path).write_bytes(codecs.BOM_UTF8 + content.replace(b"\n", b"\r\n"))

    plain = read_json(project)
    convert_files()
    assert read_json(project) == plain
    assert run_command(project, "--write")[0] == 0
    convert_files()
    assert run_command(project, "--detailed-exitcode")[0] == 0


def test_edited_workflow_stops_all_writing(project):
    append_line(project / UP)
    before = read_files(project)
    code, text, error = run_command(project, "--write")
    assert code == 1
    assert "\n-# ours\n" in text
    assert UP in error
    assert "--write --force" in error
    assert not read_json(project, "--write")["written"]
    assert read_files(project) == before


def test_force_keeps_each_edited_version_in_a_copy(project):
    versions = []
    for line in ("# first\n", "# second\n"):
        shutil.copy(RELEASED / UP, project / UP)
        versions.append(append_line(project / UP, line))
        assert run_command(project, "--write", "--force")[0] == 0
    copies = dict(zip([f"{UP}.orig", f"{UP}.orig2"], versions, strict=True))
    assert select_pipeline(read_files(project)) == PIPELINE | copies


def test_teams_file_with_the_name_of_a_new_workflow_counts_as_edited(project, monkeypatch):
    path = ".github/workflows/later.yaml"
    monkeypatch.setattr(workflows, "build_project_files", lambda *_: SHIPPED | {path: b"new\n"})
    (project / path).write_bytes("ours".encode("utf-16"))
    code, _, error = run_command(project, "--write")
    assert (code, path in error) == (1, True)


@pytest.mark.parametrize("is_removed", [False, True], ids=["edited", "removed"])
def test_teams_own_test_stays_even_with_force(project, is_removed):
    (project / TEST).unlink() if is_removed else append_line(project / TEST)
    before = read_files(project).get(TEST)
    code, text, _ = run_command(project, "--write", "--force")
    assert (code, read_files(project).get(TEST)) == (0, before)
    assert f"\nkeep   {TEST} (" in text
    assert run_command(project, "--detailed-exitcode")[0] == 0


def test_workflow_that_warren_no_longer_ships_is_deleted(project, monkeypatch):
    ship_without(monkeypatch, UP)
    assert f"\ndelete {UP}\n" in run_command(project, "--write")[1]
    assert not (project / UP).exists()
    assert UP not in run_command(project)[1]


def test_edited_workflow_that_warren_no_longer_ships_needs_force(project, monkeypatch):
    ship_without(monkeypatch, UP)
    ours = append_line(project / UP)
    assert run_command(project, "--write")[0] == 1
    assert run_command(project, "--write", "--force")[0] == 0
    files = read_files(project)
    assert (files.get(UP), files[f"{UP}.orig"]) == (None, ours)


def test_teams_workflow_stays_and_is_named_if_it_calls_a_changed_one(project):
    own = {
        ".github/workflows/staging.yml": f"jobs: {{up: {{uses: ./{UP}}}}}\n".encode(),
        ".github/workflows/lint.yaml": b"jobs: {}\n",
    }
    for path, content in own.items():
        (project / path).write_bytes(content)
    assert read_json(project, "--write")["own_callers"] == {".github/workflows/staging.yml": [UP]}
    assert select_pipeline(read_files(project)) == PIPELINE | own


def test_variables_that_only_the_new_workflows_read_are_named(project, monkeypatch):
    files = {UP: b"a: ${{ vars.RUNNER }} ${{ vars.LATER }} ${{ secrets.KEY }}\n"}
    monkeypatch.setattr(workflows, "build_project_files", lambda *_: files)
    assert "Only the new workflows read secrets.KEY, vars.LATER." in run_command(project)[1]


def test_wrong_directory_arguments_and_files_exit_with_2(project):
    assert run_command(project / "policies", "--write")[0] == 2
    assert run_command(project, "--force")[0] == 2
    (project / UP).unlink()
    (project / UP).mkdir()
    code, _, error = run_command(project, "--write")
    assert (code, error.startswith(f"Cannot read {project / UP}")) == (2, True)
