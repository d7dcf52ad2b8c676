"""Reads the clouds' regions of any project: in its stack file, or by running its program offline."""

from __future__ import annotations

import json
import sys
from pathlib import Path

from warren.components.settings.declarations import Declarations
from warren.components.shared.pending import Pending
from warren.errors import WarrenError
from warren.plan.offline import PlanHandler
from warren.plan.sdk.program import run_program
from warren.project.own_program import read_own_project
from warren.project.project import Project, read_project
from warren.project.settings import validate_settings

_PLACE = (
    "account",
    "region",
    "subscription",
    "tenant",
    "location",
    "project",
    "permissions_boundary",
)


def read_declarations(project: Project) -> Declarations:
    return run_program(project, PlanHandler({}), dry_run=True).declarations or Declarations()


def read_clouds(directory: Path, stack: str, cloud: str) -> tuple[Project, Declarations]:
    """Returns a project and what it declares.

    Raises:
        WarrenError: an account or a location on this cloud is not known without asking it; exit code 2.
    """
    project = read_own_project(directory, stack)
    if project is None:
        project = read_project(directory, stack)
        if (settings := validate_settings(project)) is None:
            text = f"{project.unreadable_keys[0]} is encrypted, so the settings can't be read."
            raise WarrenError(text, "Decrypt it.", 2)
        return project, Declarations().add_settings(settings)
    declared = read_declarations(project)
    for name, part in (*declared.regions.items(), *(("the Dns", zone) for zone in declared.zones)):
        for key in _PLACE if part.cloud == cloud else ():
            if isinstance(getattr(part, key, None), Pending):
                raise WarrenError(
                    f"The {key} of {name} comes from a provider or an Output, which only pulumi can ask.",
                    f"Write {key}= with a plain value.",
                    2,
                )
    return project, declared


def print_regions(stack: str, cloud: str) -> None:
    """Prints the regions as a stack file has them, for a project's bootstrap."""
    try:
        regions = read_clouds(Path.cwd(), stack, cloud)[1].regions
    except WarrenError as error:
        sys.exit(str(error))
    keys = {"cloud", "admins", "admin_groups", "readers", "previewers", *_PLACE}
    print(json.dumps({name: region.model_dump(include=keys) for name, region in regions.items()}))


if __name__ == "__main__":
    print_regions(*sys.argv[1:])
