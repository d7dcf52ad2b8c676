"""`warren up` runs plain `pulumi up` for a program of the user's own, and then judges the brokers."""

import json
from types import SimpleNamespace

import pytest
from typer.testing import CliRunner

from tests.unit.warren.cli.fake_engine import estate
from warren.cli.app import app


@pytest.fixture
def run_up(tmp_path, monkeypatch):
    """Returns a function that runs the command. `code` is that of `pulumi`, or None if it is missing."""
    (tmp_path / "Pulumi.yaml").write_text("name: shop\nruntime: python\n")
    (tmp_path / "__main__.py").write_text("import warren.components\n")
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setenv("PULUMI_BACKEND_URL", tmp_path.as_uri())
    monkeypatch.setattr("warren.deploy.outputs.load_program", lambda *_: SimpleNamespace(stacks=[]))

    def run(*flags, code=0, status=None):
        if code is not None:
            (tmp_path / "pulumi").write_text(f'#!/bin/sh\necho "$@" > called\nexit {code}\n')
            (tmp_path / "pulumi").chmod(0o755)
        monkeypatch.setattr(
            "warren.cli.status.fetch_deployed_status", lambda *_: status or estate()
        )
        return CliRunner().invoke(app, ["up", "--cwd", str(tmp_path), *flags])

    return run


def test_a_rebuilt_stack_is_refreshed_and_its_status_is_reported(run_up, tmp_path):
    done = run_up("--rebuilt", "--json")
    assert (tmp_path / "called").read_text() == "up --yes --stack dev --refresh\n"
    assert (done.exit_code, json.loads(done.stdout)["status"]["verdict"]) == (0, "healthy")


def test_without_waiting_nothing_is_said_of_health(run_up):
    done = run_up("--no-wait")
    assert (done.exit_code, done.stdout) == (0, "")


def test_drift_that_is_left_fails_the_command(run_up):
    status = estate()
    assert run_up(status=status).exit_code == 0
    status.regions["east"].owned_drift["shop"] = "a binding is missing"
    assert run_up(status=status).exit_code == 1


@pytest.mark.parametrize(
    ("code", "exit_code", "text"), [(255, 1, "has failed"), (None, 2, "not on PATH")]
)
def test_an_update_that_was_not_made_is_an_error(run_up, code, exit_code, text):
    error = run_up(code=code).exception
    assert error.exit_code == exit_code
    assert text in str(error)


def test_a_stack_files_flag_is_refused_before_the_update(run_up, tmp_path):
    done = run_up("--delete-messages-of", "east")
    assert (done.exit_code, (tmp_path / "called").exists()) == (2, False)
    assert "accept_loss" in done.stderr
