"""Projects for the real `pulumi` engine, away from the user's login and from this work tree."""

from __future__ import annotations

import os
import shutil
import sys
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml

from tests.support.dev import config_without_monitoring
from tests.support.series import fit_to_series
from warren.lab.api import Lab
from warren.project.project import Project, read_project

ROOT = Path(__file__).parents[2]
REGIONS = ("east", "west")
"""Of `Pulumi.dev.yaml`."""

needs_pulumi = pytest.mark.skipif(
    shutil.which("pulumi") is None, reason="skipped: no `pulumi` on PATH"
)
needs_root = pytest.mark.skipif(
    os.geteuid() != 0 or sys.platform != "linux", reason="skipped: the lab needs root on Linux"
)

MakeProject = Callable[..., Project]


@pytest.fixture(scope="module")
def clusters(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Path]:
    """The kubeconfig of a lab whose clusters are empty, with a context for each of the regions."""
    lab = Lab(tmp_path_factory.mktemp("clusters"))
    try:
        lab.up(REGIONS)
        yield lab.kubeconfig
    finally:
        lab.down()


@pytest.fixture(autouse=True)
def own_pulumi_home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """A home without a login, with the user's plugins; and no passphrase of somebody else's."""
    theirs = Path(os.environ.get("PULUMI_HOME", Path.home() / ".pulumi"))
    home = tmp_path / "home"
    home.mkdir()
    if (theirs / "plugins").is_dir():
        (home / "plugins").symlink_to(theirs / "plugins")
    for name in ("BACKEND_URL", "ACCESS_TOKEN", "CONFIG_PASSPHRASE", "CONFIG_PASSPHRASE_FILE"):
        monkeypatch.delenv(f"PULUMI_{name}", raising=False)
    monkeypatch.setenv("PULUMI_HOME", str(home))
    return home


@pytest.fixture
def make_project(tmp_path: Path, request: pytest.FixtureRequest) -> MakeProject:
    """Makes (or writes anew) a project with a program's text and the stack's settings."""

    def make(program: str | None = None, stack: str = "dev", **config: Any) -> Project:
        directory = tmp_path / "project"
        directory.mkdir(exist_ok=True)
        if program is None:
            if not (directory / "components").exists():
                for name in ("components", "lab", "policies", "warren"):
                    shutil.copytree(ROOT / name, directory / name, symlinks=True)
            shutil.copy(ROOT / "__main__.py", directory / "__main__.py")
        else:
            (directory / "__main__.py").write_text(program)
        if "clusters" in request.fixturenames and not (directory / ".lab").exists():
            (directory / ".lab").mkdir()
            shutil.copy(request.getfixturevalue("clusters"), directory / ".lab" / "kubeconfig")
        options = {"virtualenv": sys.prefix} if sys.prefix != sys.base_prefix else {}
        runtime = {"name": "python", "options": options}
        (directory / "Pulumi.yaml").write_text(
            yaml.safe_dump({"name": "warren", "runtime": runtime, "main": "."})
        )
        settings = {"config": {f"warren:{key}": value for key, value in config.items()}}
        (directory / f"Pulumi.{stack}.yaml").write_text(yaml.safe_dump(settings))
        return read_project(directory, stack)

    return make


def quiet(_text: str) -> None:
    """Progress of no interest."""


def dev_settings() -> dict[str, Any]:
    """What Pulumi.dev.yaml says but of monitoring, by the names of its settings."""
    return {
        key.partition(":")[2]: value
        for key, value in fit_to_series(config_without_monitoring()).items()
    }
