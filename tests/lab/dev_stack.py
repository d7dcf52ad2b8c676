"""The stack that most tests on real brokers share: what it says, and the same with another config."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import yaml

from tests.lab.conftest import ROOT, shared_project_directory, unfence_consumers, warren

EMBEDDED = ("--engine", "embedded")


def read_status() -> tuple[int, dict[str, Any]]:
    done = warren("status", "--json", *EMBEDDED)
    return done.returncode, json.loads(done.stdout)


def write_changed_project(tmp_path: Path, change: Any) -> Path:
    """The same stack, state and lab included, with another config."""
    for name in ("components", "lab", "warren", "__main__.py", "Pulumi.yaml", ".warren", ".lab"):
        (tmp_path / name).symlink_to(ROOT / name)
    content = yaml.safe_load((shared_project_directory() / "Pulumi.dev.yaml").read_text())
    change(content["config"])
    unfence_consumers(content["config"])
    del content["config"]["warren:lab"]
    (tmp_path / "Pulumi.dev.yaml").write_text(yaml.safe_dump(content))
    return tmp_path


def find_federation_link(status: dict[str, Any]) -> dict[str, Any]:
    """Returns the stack's one link of federation, from what `status` says."""
    (link,) = (link for link in status["links"] if link["kind"] == "federation")
    return link
