"""The workflow's steps around an update, with the real Pulumi, a state in files, and no cluster."""

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
from contextlib import suppress
from pathlib import Path

import pytest

from tests.lab.waiting import poll_until
from tests.pulumi.conftest import ROOT, MakeProject, needs_pulumi
from tests.support.patience import PATIENCE
from warren.deploy.pipeline import update
from warren.deploy.pipeline.state import read_deployed_commit, read_locks

pytestmark = [pytest.mark.engine, needs_pulumi]

UP = ("pulumi", "up", "--stack", "dev", "--yes", "--skip-preview", "--non-interactive")
# A module of its own: dill can't serialize a class of `__main__.py` with Python 3.15.
SLOW_PROVIDER = """
import os
import time

from pulumi import dynamic


class Slow(dynamic.ResourceProvider):
    def create(self, props):
        open(props["directory"] + "/begun", "w").close()
        while not os.path.exists(props["directory"] + "/done"):
            time.sleep(0.1)
        return dynamic.CreateResult("made", props)
"""
SLOW_CREATION = """
import os

from pulumi import dynamic
from slow import Slow


class Thing(dynamic.Resource):
    pass


Thing(Slow(), "slow", {"directory": os.getcwd()})
"""


@pytest.fixture
def job(make_project: MakeProject, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The job's temporary directory. The working directory is a repository with an empty stack."""
    monkeypatch.chdir(make_project(SLOW_CREATION).directory)
    Path("slow.py").write_text(SLOW_PROVIDER)
    monkeypatch.setenv("PULUMI_BACKEND_URL", f"file://{tmp_path}")
    monkeypatch.setenv("PULUMI_CONFIG_PASSPHRASE", "of the test")
    monkeypatch.setenv("PULUMI_SKIP_UPDATE_CHECK", "true")
    monkeypatch.delenv("PULUMI_SKIP_CHECKPOINTS", raising=False)
    script = (
        "pulumi stack init dev && git init --quiet && git add --all && "
        "git -c user.name=team -c user.email=team@example.com commit --quiet --message Change"
    )
    subprocess.run(["sh", "-c", script], check=True)
    return tmp_path


def cancel_during_creation(job: Path) -> None:
    """Starts the update's step, and sends it GitHub's first signal."""
    variables = {**os.environ, "STACK": "dev", "RUNNER_TEMP": str(job), "PYTHONPATH": str(ROOT)}
    command = [sys.executable, "-m", "warren.deploy.pipeline", "run", *UP]
    with subprocess.Popen(command, env=variables) as step:
        poll_until(lambda: Path("begun").exists() or step.poll() is not None)
        step.send_signal(signal.SIGINT)
        assert step.wait(PATIENCE) == 130
    poll_until(lambda: "cancelling" in (job / "update.log").read_text())


def export_state() -> dict:
    exported = subprocess.check_output(["pulumi", "stack", "export", "--stack", "dev"])
    return json.loads(exported)["deployment"]


def test_a_cancelled_update_records_the_operation_that_had_begun(job: Path) -> None:
    cancel_during_creation(job)
    assert len(read_locks("dev")) == 1
    Path("done").touch()
    update.finish_update("dev", job)
    state = export_state()
    assert "made" in [resource.get("id") for resource in state["resources"]]
    assert not state.get("pending_operations")
    assert (read_locks("dev"), read_deployed_commit("dev")) == ([], None)
    assert export_state() == state, "reading the locks has changed the state"
    subprocess.run(UP, check=True)
    head = subprocess.check_output(["git", "rev-parse", "HEAD"], text=True).strip()
    assert read_deployed_commit("dev") == head


def test_an_operation_that_takes_too_long_leaves_no_lock(
    job: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(update, "FINISH_SECONDS", 0)
    cancel_during_creation(job)
    update.finish_update("dev", job)
    Path("done").touch()
    assert read_locks("dev") == []


def test_the_job_removes_the_lock_of_its_own_killed_update(job: Path) -> None:
    cancel_during_creation(job)
    (lock,) = read_locks("dev")
    assert lock.pid == json.loads((job / "update.json").read_text())["pid"]
    # Pulumi first, and then its plugins, which would outlive it.
    os.kill(lock.pid, signal.SIGKILL)
    for process in Path("/proc").glob("[0-9]*"):
        with suppress(ProcessLookupError):
            if os.getsid(int(process.name)) == lock.pid:
                os.kill(int(process.name), signal.SIGKILL)
    update.finish_update("dev", job)
    assert read_locks("dev") == []
