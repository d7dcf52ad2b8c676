"""Whoever runs an earlier release goes on with today's: nothing is refused, and what holds messages stays."""

from __future__ import annotations

import json
import shutil
import sys
from functools import cache
from pathlib import Path
from typing import Any

import pytest
import yaml

from tests.golden.documents import REWRITE
from tests.releases import COMMITS, SUPPORTED
from tests.releases.keeping import KEPT, OUTPUTS_OF, ROOT
from tests.releases.upgrades import IN_PLACE, STACKS, describe_upgrade, plan_upgrade
from tests.support.paths import PROJECT
from warren.components.settings.models.clouds import registry
from warren.components.shared import stack_outputs as outputs
from warren.errors import WarrenError
from warren.plan import offline
from warren.plan.comparison.description import DummyHandler
from warren.plan.sdk.program import run_program
from warren.plan.state import StackState
from warren.project import settings
from warren.project.project import Project, read_project
from warren.values import UNKNOWN_TEXT, mask_secrets, reveal_secrets

HOLDS = (
    "kubernetes:apps/v1:StatefulSet",
    "kubernetes:core/v1:Namespace",
    "kubernetes:core/v1:PersistentVolumeClaim",
    "kubernetes:storage.k8s.io/v1:StorageClass",
    "tls:index/selfSignedCert:SelfSignedCert",
)
"""What holds messages, or what all clients trust, on every cloud."""

FILES = sorted(KEPT.glob("*/stacks/*.yaml"))
PROGRAMS = sorted(file.parent for file in KEPT.glob("*/own-program/Pulumi.yaml"))


@pytest.mark.parametrize("file", FILES, ids=lambda file: f"{file.parts[-3]}-{file.stem}")
def test_stack_files_of_kept_releases_are_accepted(file: Path) -> None:
    config = yaml.safe_load(file.read_text("utf-8"))["config"]
    project = Project(file.parent, "warren", "kept", config)
    if config.get("warren:links") and config["warren:dr"].keys() == {"primary", "standby"}:
        # Links into a standby without a shape need the changelog's step.
        with pytest.raises(WarrenError, match=r"write dr\.shape: none"):
            settings.validate_settings(project)
        config["warren:dr"]["shape"] = "none"
    settings.validate_settings(project)


@pytest.mark.parametrize("program", PROGRAMS, ids=lambda program: program.parent.name)
def test_a_program_for_a_releases_components_runs(program: Path, monkeypatch) -> None:
    # Its own module, which other tests may have imported from another release's program.
    monkeypatch.delitem(sys.modules, "worker", raising=False)
    made = run_program(read_project(program, "dev"), DummyHandler({}), dry_run=True).registrations
    sys.modules.pop("worker")
    workloads = {"kubernetes:apps/v1:StatefulSet", "kubernetes:apps/v1:Deployment"}
    assert workloads <= {item.type for item in made}


@pytest.mark.parametrize(("release", "stack"), STACKS)
def test_upgrade_plan_matches_the_golden_file(release: str, stack: str) -> None:
    assert describe_upgrade(release, stack) == (KEPT / release / f"{stack}.txt").read_text(
        "utf-8"
    ), REWRITE


@pytest.mark.parametrize(("release", "stack"), STACKS)
def test_upgrade_replaces_or_deletes_no_stateful_resource(release: str, stack: str) -> None:
    found = plan_upgrade(release, stack).differences
    gone = [item for item in found if item.kind in ("removed", "replaced")]
    holds = {*HOLDS, *registry.data_holding_types()}
    assert not [item.urn for item in gone if item.type in holds or item.name.endswith("-cookie")]


@pytest.mark.parametrize(("release", "stack"), STACKS)
def test_upgrade_changes_no_default_of_a_cloud_resource(release: str, stack: str) -> None:
    """As far as it is known without asking a cloud."""
    changed = [
        f"{item.name}: {change.path}"
        for item in plan_upgrade(release, stack).differences
        if item.kind != "added" and not item.type.startswith(IN_PLACE)
        for change in item.changes
        if change.new != UNKNOWN_TEXT
        # An option of the engine, which asks nothing of the cloud.
        and (change.path, change.new) != ("kept when it is deleted", True)
    ]
    assert not changed


def keys(value: Any, path: str = "") -> set[str]:
    """Paths of all keys; of links' watches, which say themselves what they are, none."""
    if isinstance(value, list):
        return {key for item in value for key in keys(item, f"{path}[]")}
    if not isinstance(value, dict) or path.endswith("].watch"):
        return {path}
    return {key for name, item in value.items() for key in keys(item, f"{path}.{name}")}


@cache
def exported_today() -> dict[str, Any]:
    file = PROJECT / f"Pulumi.{OUTPUTS_OF}.yaml"
    config = yaml.safe_load(file.read_text("utf-8"))["config"]
    project = Project(ROOT, "warren", OUTPUTS_OF, config)
    return mask_secrets(
        reveal_secrets(run_program(project, DummyHandler({}), dry_run=True).outputs)
    )


@pytest.mark.parametrize("release", ["0.10.0", *SUPPORTED])
def test_old_outputs_are_readable_and_no_key_is_dropped(release: str) -> None:
    """Commands ask an estate that was not brought up anew, and people's programs ask for the old keys."""
    before = json.loads((KEPT / release / "outputs.json").read_text("utf-8"))
    known = outputs.parse_stack_outputs(before)
    for region in known.regions:
        assert known.password(region, "monitoring")
    for link in known.links:
        assert link.kind == "replication" or [item.queue for item in link.watch.backlog]
        assert {item.region for item in link.watch.states} <= set(known.regions)
    assert keys(before) <= keys(exported_today())


@pytest.mark.parametrize("release", COMMITS)
def test_old_state_loads_and_plans_no_change(release: str, tmp_path: Path) -> None:
    """Passwords among it: a new one would lock applications out."""
    project = tmp_path / "small"
    shutil.copytree(KEPT / release / "small", project)
    state = project / ".warren" / "test" / "state.json"
    state.parent.mkdir(parents=True)
    (project / "state.json").rename(state)
    state.chmod(0o600)
    found = offline.make_plan(read_project(project, "test"), StackState(state.parent))
    assert found.counts["same"] == 5
    assert not found.changes
    assert found.outputs == StackState(state.parent).outputs
