"""`make test` runs all its parts, and ends by saying how each went."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
import time
from pathlib import Path

import pytest

from scripts.stages import Stage, format_minutes, format_summary
from tests.support.patience import PATIENCE

ROOT = Path(__file__).parents[3]
MAKEFILE = """\
good:
	@echo it is good
bad:
	@exit 3
long longer:
	@exec tail -f /dev/null > $@.begun
writer:
	@echo met > pipe
reader:
	@cat pipe
"""


def started(folder: Path, *names: str) -> subprocess.Popen[str]:
    (folder / "Makefile").write_text(MAKEFILE)
    return subprocess.Popen(
        [sys.executable, "-m", "scripts.stages", *names],
        cwd=folder,
        env={**os.environ, "PYTHONPATH": str(ROOT)},
        stdout=subprocess.PIPE,
        stderr=subprocess.DEVNULL,
        text=True,
        start_new_session=True,
    )


@pytest.mark.parametrize("jobs", [1, 2])
def test_all_stages_run_and_one_failure_fails_the_run(tmp_path: Path, jobs: int) -> None:
    process = started(tmp_path, f"--jobs={jobs}", "bad", "good")
    said, _ = process.communicate(timeout=PATIENCE)
    assert process.returncode == 1
    assert "it is good" in said
    last = [line.split(" in ")[0].split() for line in said.splitlines()[-3:]]
    assert last == [["bad", "FAILED"], ["good", "passed"], ["all", "FAILED"]]


def test_jobs_run_at_once_and_name_their_lines(tmp_path: Path) -> None:
    os.mkfifo(tmp_path / "pipe")
    said, _ = started(tmp_path, "--jobs=2", "writer", "reader").communicate(timeout=PATIENCE)
    assert "reader: met" in said.splitlines()


def test_a_target_that_runs_alone_ends_before_the_others_start(tmp_path: Path) -> None:
    process = started(tmp_path, "--jobs=2", "--alone=good", "--alone=long", "bad", "good")
    lines = process.communicate(timeout=PATIENCE)[0].splitlines()
    assert lines[:2] == ["--- make good", "it is good"]
    assert [line.split()[0] for line in lines[-3:]] == ["good", "bad", "all"]


@pytest.mark.parametrize("jobs", [1, 2])
def test_ctrl_c_stops_all_stages(tmp_path: Path, jobs: int) -> None:
    process = started(tmp_path, f"--jobs={jobs}", "long", "longer", "good")
    end = time.monotonic() + PATIENCE
    while len(list(tmp_path.glob("*.begun"))) < jobs and time.monotonic() < end:
        time.sleep(0.01)
    os.killpg(process.pid, signal.SIGINT)
    said, _ = process.communicate(timeout=PATIENCE / 2)
    assert process.returncode == 130
    assert "it is good" not in said


def test_durations_are_formatted_in_minutes_and_seconds() -> None:
    assert (format_minutes(59.4), format_minutes(59.6), format_minutes(125)) == (
        "59 s",
        "1 min 0 s",
        "2 min 5 s",
    )
    assert format_summary(
        [Stage("lint", True, 40, None), Stage("all", True, 70, 105)]
    ).splitlines()[1:] == [
        "lint  passed in 40 s",
        "all   passed in 1 min 10 s (the machine's processors: 1 min 45 s)",
    ]


@pytest.mark.parametrize(("required", "code"), [("pulumi", 0), ("root|pulumi", 1)])
def test_skipped_tests_are_named_last_and_fail_where_required(
    tmp_path, monkeypatch, required, code
):
    monkeypatch.setenv("WARREN_REQUIRE", required)
    monkeypatch.setenv("PYTEST_DISABLE_PLUGIN_AUTOLOAD", "1")
    (tmp_path / "test_a.py").write_text(
        "import pytest\ndef test_a(): pytest.skip('skipped: needs root')"
    )
    (tmp_path / "GNUmakefile").write_text(
        f"a:\n\t@'{sys.executable}' -m pytest -p tests.support.skipped\n"
    )
    process = started(tmp_path, "a")
    assert process.communicate(timeout=PATIENCE)[0].splitlines()[-1] == "1 skipped: needs root"
    assert process.returncode == code
