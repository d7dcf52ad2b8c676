"""What today's program would do to what a release left."""

from __future__ import annotations

from functools import cache
from pathlib import Path

import yaml

from tests.releases import SUPPORTED
from tests.releases.keeping import KEPT, PLANNED, ROOT, SALT, read_description, reduce_description
from warren.components.settings.models.clouds import registry
from warren.plan.comparison.compare import Comparison, compare_descriptions
from warren.plan.comparison.description import describe_project
from warren.plan.comparison.details import format_short_value
from warren.project.project import Project

STACKS = [(release, stack) for release in SUPPORTED for stack in PLANNED]

IN_PLACE = ("kubernetes:", "random:", "tls:", "pulumi:")
"""Types whose changes are listed only if they are dangerous; of a cloud's, each change is listed."""

_NONE = ["   none"]


@cache
def plan_upgrade(release: str, stack: str) -> Comparison:
    """A release's stack file, planned today, against what the release registered for it."""
    file = KEPT / release / "stacks" / f"Pulumi.{stack}.yaml"
    config = yaml.safe_load(file.read_text("utf-8"))["config"]
    today = describe_project(Project(ROOT, "warren", stack, config), SALT, registry.address_types())
    return compare_descriptions(
        stack, release, read_description(release, stack), reduce_description(today)
    )


def answers() -> dict[Path, str]:
    """The agreed texts, and what should be in them."""
    return {
        KEPT / release / f"{stack}.txt": describe_upgrade(release, stack)
        for release, stack in STACKS
    }


def describe_upgrade(release: str, stack: str) -> str:
    """Lists the upgrade's dangers, and its changes in the clouds.

    A restart of the brokers is not listed: any change of their programs causes one.
    """
    found = plan_upgrade(release, stack)
    dangers = [f"   {text}" for text in found.dangers]
    dangers += [
        f"   {item.kind} {item.type} {item.name}" for item in found.differences if item.dangerous
    ]
    clouds = [
        f"   {item.kind} {item.type} {item.name}: {change.path}: {format_short_value(change.old)} -> "
        f"{format_short_value(change.new)}"
        for item in found.differences
        if item.kind != "added" and not item.type.startswith(IN_PLACE)
        for change in item.changes
    ]
    return "\n".join(["Dangers", *(dangers or _NONE), "Clouds", *(clouds or _NONE), ""])
