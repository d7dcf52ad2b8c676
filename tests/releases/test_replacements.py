"""An upgrade replaces and deletes nothing but Jobs and the ConfigMaps that hold Erlang programs."""

from __future__ import annotations

import re
import shutil
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import pytest

from tests.releases import COMMITS
from tests.releases.keeping import KEPT, PLANNED, ROOT, SALT, reduce_description
from tests.releases.upgrades import STACKS, plan_upgrade
from warren.components.settings.models.clouds import registry
from warren.errors import WarrenError
from warren.plan.comparison.compare import Comparison, compare_descriptions
from warren.plan.comparison.versions import checkout, describe_in_subprocess

DISPOSABLE = (
    r"\w+ Job .*|\w+ ConfigMap .*-(warden|plugin(-source)?|reconcile|image-check|follower|rollout)"
)

PROGRAMS = sorted(file.parts[-3] for file in KEPT.glob("*/own-program/Pulumi.yaml"))
EXAMPLES = [
    (file.parts[-3], stack)
    for file in sorted(KEPT.glob("*/stacks/Pulumi.*.yaml"))
    if (stack := file.stem.removeprefix("Pulumi.")) not in PLANNED
]


def list_destroyed(upgrade: Comparison) -> list[str]:
    """Returns what an upgrade replaces or deletes, and must not."""
    steps = (
        f"{item.kind} {item.type.rpartition(':')[2]} {item.name}"
        for item in upgrade.differences
        if item.kind in ("removed", "replaced")
    )
    return [step for step in steps if not re.fullmatch(DISPOSABLE, step)]


def compare_with_release(release: str, stack: str, files: list[Path], today: Path) -> Comparison:
    """Plans a project with the components of a release, and with today's in the empty folder `today`."""

    def describe(directory: Path) -> Mapping[str, Any]:
        for file in files:
            shutil.copy(file, directory)
        described = describe_in_subprocess(
            directory, stack, release, SALT, registry.address_types()
        )
        return reduce_description(described)

    for name in ("__main__.py", "Pulumi.yaml"):
        shutil.copy(ROOT / name, today)
    (today / "components").symlink_to(ROOT / "components")
    with checkout(ROOT, COMMITS[release]) as earlier:
        return compare_descriptions(stack, release, describe(earlier), describe(today))


@pytest.mark.parametrize(("release", "stack"), STACKS)
def test_upgrade_of_a_stack_destroys_only_jobs_and_programs(release: str, stack: str) -> None:
    assert list_destroyed(plan_upgrade(release, stack)) == []


@pytest.mark.parametrize("release", PROGRAMS)
def test_upgrade_of_an_own_program_destroys_only_jobs_and_programs(
    release: str, tmp_path: Path
) -> None:
    files = list((KEPT / release / "own-program").glob("*.*"))
    assert list_destroyed(compare_with_release(release, "dev", files, tmp_path)) == []


@pytest.mark.soak
@pytest.mark.parametrize(("release", "stack"), EXAMPLES)
def test_upgrade_of_an_example_destroys_only_jobs_and_programs(
    release: str, stack: str, tmp_path: Path
) -> None:
    files = [KEPT / release / "stacks" / f"Pulumi.{stack}.yaml"]
    assert list_destroyed(compare_with_release(release, stack, files, tmp_path)) == []


def test_a_comparison_with_a_commit_before_the_baseline_says_that_it_is_too_old() -> None:
    with (
        checkout(ROOT, COMMITS["0.10.0"]) as earlier,
        pytest.raises(WarrenError, match=r"v10 has a warren before 0\.11\.0.*14edfc7e"),
    ):
        describe_in_subprocess(earlier, "dev", "v10", SALT, registry.address_types())


def test_todays_policies_judge_the_components_of_the_last_release() -> None:
    release = list(COMMITS)[-1]
    with checkout(ROOT, COMMITS[release]) as earlier:
        described = describe_in_subprocess(
            earlier, "dev", release, SALT, registry.address_types(), check_policies=True
        )
    assert described["violations"] is not None
