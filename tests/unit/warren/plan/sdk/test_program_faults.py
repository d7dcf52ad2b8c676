"""A fault in somebody's own program is told by its file and line; one of warren's own is not laid to them."""

from __future__ import annotations

import sys
from pathlib import Path

import pytest

from warren.cli import app as commands
from warren.plan.offline import PlanHandler
from warren.plan.sdk.program import run_program
from warren.project.project import Project

BROKEN = """
def divided(by):
    return 1 / by
"""


def _said(
    directory: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> str:
    project = Project(directory, "orders", "dev", {})
    monkeypatch.setattr(
        commands, "app", lambda: run_program(project, PlanHandler({}), dry_run=True)
    )
    with pytest.raises(SystemExit) as ended:
        commands.run()
    assert ended.value.code == 1
    return capsys.readouterr().err


@pytest.mark.parametrize(
    ("program", "said"),
    [
        ("x = 1\nprint({}['region'])\n", "__main__.py, line 2: KeyError: 'region'"),
        ("import worker\n\nworker.divided(0)\n", "worker.py, line 3: ZeroDivisionError: division"),
        # What is wrong lies deeper, and is the program's all the same.
        (
            "import pulumi\npulumi.Config('orders').require('image')\n",
            "__main__.py, line 2: ConfigMissingError: Missing required configuration variable "
            "'orders:image'",
        ),
    ],
)
def test_program_error_names_its_file_and_line(
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
    program: str,
    said: str,
) -> None:
    (tmp_path / "__main__.py").write_text(program)
    (tmp_path / "worker.py").write_text(BROKEN)
    found = _said(tmp_path, monkeypatch, capsys)
    assert f"warren: {tmp_path}/{said}" in found
    assert "WARREN_TRACEBACK=1 to see the traceback" in found
    assert "report the" not in found


def test_error_inside_an_apply_hides_its_secret_text(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    program = "import pulumi\npulumi.Output.secret('hidden').apply(lambda text:\n    int(text))\n"
    (tmp_path / "__main__.py").write_text(program)
    found = _said(tmp_path, monkeypatch, capsys)
    assert f"warren: {tmp_path}/__main__.py, line 3: ValueError" in found
    assert "hidden" not in found


@pytest.mark.parametrize("folder", ["components", "warren"])
def test_error_in_warrens_code_is_reported_as_internal(
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
    folder: str,
) -> None:
    """As in a checkout."""
    (tmp_path / folder).mkdir()
    (tmp_path / folder / "broken.py").write_text(BROKEN)
    program = f"import runpy\nrunpy.run_path('{folder}/broken.py')['divided'](0)\n"
    (tmp_path / "__main__.py").write_text(program)
    found = _said(tmp_path, monkeypatch, capsys)
    assert "internal error in broken.py, line 3" in found


@pytest.fixture(autouse=True)
def forget_other_programs_worker(monkeypatch):
    monkeypatch.delitem(sys.modules, "worker", raising=False)
