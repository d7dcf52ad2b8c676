"""`warren init`, then `warren up`: the clusters of a kubeconfig become an estate without any editing."""

from __future__ import annotations

import json
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.lab.conftest import ROOT, warren
from tests.lab.waiting import poll_until
from tests.support.patience import PATIENCE
from tests.support.series import IMAGE
from warren.lab.api import Lab

pytestmark = [pytest.mark.lab, pytest.mark.own_lab]


@pytest.fixture
def clusters(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[None]:
    """Two clusters in the user's kubeconfig. As on kind, nothing in them shows a load balancer."""
    own = Lab(tmp_path / "clusters")
    try:
        own.up(["east", "west"])
        monkeypatch.setenv("KUBECONFIG", str(own.kubeconfig))
        yield
    finally:
        own.down()


def test_init_and_up_deploy_a_working_stack_on_two_clusters(clusters: None, tmp_path: Path) -> None:
    project = tmp_path / "shop"
    project.mkdir()

    def run(*arguments: str) -> str:
        done = warren(*arguments, cwd=project)
        assert done.returncode == 0, done.stdout + done.stderr[-3000:]
        return done.stdout

    run("init", "--stack-file", "--image", IMAGE)
    written = (project / "Pulumi.dev.yaml").read_text("utf-8")
    assert "type: NodePort" in written
    assert "warren:lab" not in written
    status = json.loads(run("up", "--engine", "embedded", "--json"))["status"]
    assert [link["state"] for link in status["links"]] == ["running", "running"]
    # A new standby is ready once its replica is complete.
    poll_until(
        lambda: json.loads(warren("status", "--json", cwd=project).stdout)["verdict"] == "healthy"
    )
    assert "--region east" in warren("client", "--user", "producer", cwd=project).stderr
    for user, what in (("producer", "publish"), ("consumer", "consume")):
        settings = tmp_path / f"{user}.json"
        settings.write_text(
            run("client", "--user", user, "--region", "east", "--json", "--show-secrets"), "utf-8"
        )
        # It ends after ten confirmed or consumed messages.
        command = [sys.executable, "-m", "examples.client", what, "--settings", str(settings)]
        subprocess.run(command, cwd=ROOT, check=True, timeout=PATIENCE)
