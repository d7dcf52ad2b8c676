"""Tells a program of the user's own from the one that reads a stack file."""

from __future__ import annotations

import re
from contextlib import suppress
from pathlib import Path

from warren.errors import WarrenError
from warren.project import yaml_file
from warren.project.project import (
    OWN,
    Project,
    check_stack_name,
    list_stacks,
    locate_program,
    read_project,
)
from warren.values import value_at

_OUR_PROGRAM = re.compile(r"\bcomponents(\.| import .*\b)program\b")


def read_own_project(directory: Path, stack: str) -> Project | None:
    """Returns the project if its program is the user's own; None for any other directory.

    Such a stack needs no file, since it may have no config.
    """
    with suppress(WarrenError, OSError, ValueError):
        check_stack_name(stack)
        if not (directory / "Pulumi.yaml").is_file():
            return None
        main = yaml_file.read_mapping(directory / "Pulumi.yaml")
        runtime = value_at(main, "runtime", "name") or main.get("runtime")
        if runtime == "python" and _OUR_PROGRAM.search(
            locate_program(directory).read_text("utf-8")
        ):
            return None
        projects = {name: read_project(directory, name) for name in _select_files(directory, stack)}
        if runtime and not any(_has_settings(project) for project in projects.values()):
            return projects.get(stack) or Project(directory, str(main.get("name")), stack, {})
    return None


def _select_files(directory: Path, stack: str) -> list[str]:
    """Returns the stacks whose files tell what the program reads."""
    stacks = list_stacks(directory)
    return [stack] if stack in stacks else stacks


def _has_settings(project: Project) -> bool:
    return f"{OWN}:regions" in [*project.config, *project.encrypted]
