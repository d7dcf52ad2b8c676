"""Suggested commands have the options of the run, and a path where the environment is not active."""

from __future__ import annotations

import os
import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from warren.clients.kubeconfig import locate_file
from warren.components.settings import SettingsError
from warren.components.settings.load import parse
from warren.project.suggestions import (
    CARRIED,
    CommandRun,
    record_run,
    suggest_command,
    suggest_kubectl,
)


@pytest.fixture
def environment(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Path]:
    """A virtual environment's programs in the current directory, and others on PATH."""
    own, others = tmp_path / ".venv" / "bin", tmp_path / "others"
    others.mkdir()
    for file in (own / "warren", others / "python"):
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text("#!/bin/sh\n")
        file.chmod(0o755)
    (own / "python").symlink_to(others / "python")
    monkeypatch.setattr(sys, "executable", str(own / "python"))
    monkeypatch.setenv("PATH", str(others))
    monkeypatch.chdir(tmp_path)
    with record_run(CommandRun({}, {})):
        yield own


def test_inactive_venv_is_named_in_the_suggestion(environment: Path) -> None:
    assert suggest_command("warren status --stack dev") == ".venv/bin/warren status --stack dev"
    assert suggest_command("python -m lab up") == ".venv/bin/python -m lab up", (
        "the other one has no lab"
    )


def test_active_venv_is_omitted_from_the_suggestion(
    environment: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("PATH", f"{environment}:{os.environ['PATH']}")
    for command in ("warren status", "python -m lab up"):
        assert suggest_command(command) == command


def test_a_link_to_the_script_is_the_script(environment: Path, tmp_path: Path) -> None:
    (tmp_path / "others" / "warren").symlink_to(environment / "warren")
    assert suggest_command("warren status") == "warren status"


def test_suggestion_uses_an_absolute_path_from_elsewhere(
    environment: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path / "others")
    assert suggest_command("warren status") == f"{environment}/warren status"
    monkeypatch.chdir(environment)
    assert suggest_command("warren status") == "./warren status"


def test_suggestion_uses_python_m_without_a_console_script(environment: Path) -> None:
    (environment / "warren").unlink()
    assert suggest_command("warren status") == ".venv/bin/python -m warren status"


def suggest_in(options: dict[str, str], command: str) -> str:
    """The suggestion of a run with these options, without the program's path."""
    with record_run(
        CommandRun(options, {"status": CARRIED, "up": ("--stack", "--cwd", "--engine")})
    ):
        return suggest_command(command).removeprefix(".venv/bin/")


@pytest.mark.usefixtures("environment")
@pytest.mark.parametrize("own", ["--stack other", "--stack=other", "-s other"])
def test_an_option_that_the_command_has_is_not_repeated(own: str) -> None:
    assert suggest_in({"--stack": "prod"}, f"warren up {own}") == f"warren up {own}"


@pytest.mark.usefixtures("environment")
def test_option_inside_a_quoted_value_is_ignored() -> None:
    command = "warren status --queue 'a --stack b'"
    assert suggest_in({"--stack": "prod"}, command) == f"{command} --stack prod"


@pytest.mark.usefixtures("environment")
def test_pulumi_and_the_lab_get_the_project_in_their_own_options() -> None:
    options = {"--stack": "prod", "--cwd": "my project", "--engine": "pulumi"}
    assert suggest_in(options, "pulumi refresh") == "pulumi refresh --stack prod --cwd 'my project'"
    assert suggest_in(options, "pulumi install") == "pulumi install --cwd 'my project'"
    assert (
        suggest_in(options, "python -m lab up") == "python -m lab up --state-dir 'my project/.lab'"
    )


def test_a_worker_thread_gets_the_options_and_a_later_caller_does_not() -> None:
    with record_run(CommandRun({"--stack": "prod"}, {"up": CARRIED})), ThreadPoolExecutor() as pool:
        assert pool.submit(suggest_command, "warren up").result().endswith("warren up --stack prod")
    assert suggest_command("warren up") == "warren up"


@pytest.mark.parametrize(
    ("file", "namespace", "options"),
    [
        (None, "", "--context 'a b'"),
        (
            Path("/my files/config"),
            "mq",
            "--kubeconfig '/my files/config' --context 'a b' --namespace mq",
        ),
    ],
)
def test_kubectl_suggestion_has_context_and_namespace(
    file: Path | None, namespace: str, options: str
) -> None:
    cluster: Any = SimpleNamespace(context="a b", kubeconfig_file=file)
    assert suggest_kubectl(cluster, namespace, "get pods") == f"kubectl {options} get pods"


def test_kubectl_gets_the_file_that_the_region_names_and_never_its_content() -> None:
    assert locate_file(".lab/kubeconfig", Path("/project")) == Path("/project/.lab/kubeconfig")
    assert locate_file("~/config", Path("/project")) == Path.home() / "config"
    assert locate_file("users:\n- token: secret\n", Path("/project")) is None
    assert locate_file(None, Path("/project")) is None


def test_plaintext_secret_error_names_the_stack() -> None:
    with pytest.raises(SettingsError, match="--secret warren:backup-password --stack prod"):
        parse({"backup": {"password": "in plain text"}}, "prod")
