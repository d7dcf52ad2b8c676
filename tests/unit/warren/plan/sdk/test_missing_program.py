"""A project without its program, or with one that can't be read, is told as such."""

from __future__ import annotations

from pathlib import Path

import pytest

from warren.errors import WarrenError
from warren.plan.offline import PlanHandler
from warren.plan.sdk.program import run_program
from warren.project.project import Project


def test_a_missing_program_is_a_wrong_setting(tmp_path: Path) -> None:
    with pytest.raises(WarrenError, match=r"__main__\.py does not exist") as caught:
        run_program(Project(tmp_path, "warren", "dev", {}), PlanHandler({}), dry_run=True)
    assert caught.value.exit_code == 2


@pytest.mark.parametrize(
    ("text", "said"),
    [
        (
            "import json\nimport no_such_module\n",
            r"__main__\.py, line 2: the module 'no_such_module' is",
        ),
        ("import own\n", r"own\.py, line 1: the module 'nowhere' is not installed here"),
        ("from json import lots\n", r"__main__\.py, line 1: the module 'json' has not what"),
        ("x = 1\nif x\n", r"__main__\.py has a syntax error in line 2: expected ':'"),
    ],
)
def test_missing_import_is_reported_with_file_and_line(
    tmp_path: Path, text: str, said: str
) -> None:
    (tmp_path / "__main__.py").write_text(text)
    (tmp_path / "own.py").write_text("import nowhere\n")
    with pytest.raises(WarrenError, match=said) as caught:
        run_program(Project(tmp_path, "warren", "dev", {}), PlanHandler({}), dry_run=True)
    assert caught.value.exit_code == 2
