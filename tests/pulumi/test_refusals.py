"""A refusal reaches the user in a few lines, with the `pulumi` on PATH and the installed SDK."""

import subprocess
import sys

import pytest

from tests.pulumi.conftest import needs_pulumi
from tests.support.patience import PATIENCE

pytestmark = [pytest.mark.engine, needs_pulumi]

PROGRAM = """
import warren.components as mq

mq.Failover(primary="east", standby=["east"])
"""


@pytest.mark.parametrize(
    "command",
    [("pulumi", "preview"), (sys.executable, "-m", "warren", "up")],
    ids=["pulumi", "warren"],
)
def test_refusal_is_not_buried_in_a_traceback(make_project, tmp_path, monkeypatch, command):
    directory = make_project(PROGRAM).directory
    monkeypatch.setenv("PULUMI_BACKEND_URL", f"file://{tmp_path}")
    monkeypatch.setenv("PULUMI_CONFIG_PASSPHRASE", "made up")
    monkeypatch.setenv("PULUMI_SKIP_UPDATE_CHECK", "true")

    def run(*words):
        return subprocess.run(
            [*words, "--stack", "dev"],
            cwd=directory,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=PATIENCE,
            check=False,
        )

    assert run("pulumi", "stack", "init").returncode == 0
    done = run(*command)
    assert done.returncode != 0
    assert "'east' is already primary" in done.stdout
    assert "Traceback" not in done.stdout
