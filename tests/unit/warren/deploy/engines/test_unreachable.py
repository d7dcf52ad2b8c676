"""An unreachable cluster: only `down` advises the option that deletes the surviving regions."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from pulumi.automation import CommandResult
from pulumi.automation.errors import create_command_error

from tests.support.api_server import ApiServer
from tests.support.projects import ignore_progress, run_embedded_up
from warren.deploy.engines.embedded.engine import EmbeddedEngine
from warren.deploy.engines.pulumi import engine
from warren.errors import WarrenError
from warren.project.project import Project

Make = Callable[..., Project]


@pytest.mark.parametrize("operation", ["preview", "up", "outputs", "down"])
def test_with_pulumi_only_down_advises_to_delete_the_stack(
    make_project: Make, monkeypatch: pytest.MonkeyPatch, tmp_path: Path, operation: str
) -> None:
    def fail(*_: Any, **__: Any) -> None:
        said = "error: configured Kubernetes cluster is unreachable: dial tcp"
        raise create_command_error(CommandResult("", said, 1))

    monkeypatch.setenv("PULUMI_BACKEND_URL", f"file://{tmp_path}")
    for first_step in ("_open_workspace", "_select_stack", "_create_stack"):
        monkeypatch.setattr(engine.PulumiEngine, first_step, fail)
    run = getattr(engine.PulumiEngine(make_project()), operation)
    with pytest.raises(WarrenError, match=r"add it to dr\.lost") as told:
        run() if operation == "outputs" else run(ignore_progress)
    assert ("warren down" in str(told.value)) is (operation == "down")


def test_an_up_that_removes_an_unreachable_cluster_does_not_advise_to_delete_the_stack(
    make_project: Make, server: ApiServer
) -> None:
    run_embedded_up(make_project(maps=1))
    server.close()
    with pytest.raises(WarrenError, match=r"Nothing was deleted.*add it to dr\.lost") as told:
        EmbeddedEngine(make_project("import pulumi")).up(ignore_progress)
    assert "warren down" not in str(told.value)
