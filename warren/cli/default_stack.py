"""Chooses the stack of a command without `--stack`."""

from __future__ import annotations

import shlex
from dataclasses import dataclass
from pathlib import Path

from warren.deploy.engines.pulumi.selection import (
    VARIABLE,
    Selection,
    find_selection,
    is_in_backend,
)
from warren.errors import WarrenError
from warren.project.own_program import read_own_project
from warren.project.project import check_stack_name, list_stacks

DEV = "dev"


@dataclass(frozen=True)
class StackChoice:
    """A chosen stack.

    Attributes:
        reason: why it is that one; empty where `dev` is nothing but the default.
    """

    stack: str
    reason: str = ""

    @property
    def line(self) -> str:
        return f"Stack {self.stack}, {self.reason or 'the default'}."


def choose_stack(directory: Path) -> StackChoice:
    """Returns `dev` if the project has it, or else the stack that Pulumi would take, or the only one.

    Raises:
        WarrenError: Pulumi would take a stack of another project or organization, or an invalid name. Or
            the backend does not say whether it has a `dev`.
    """
    stacks, selected = list_stacks(directory), find_selection(directory)
    if DEV in stacks or (len(stacks) != 1 and _has_dev_without_file(directory, selected)):
        if selected is None or (selected.stack == DEV and not selected.is_of_other_project):
            return StackChoice(DEV)
        other = f"{selected.reference} is {_describe_origin(selected)}"
        return StackChoice(DEV, f"the default, though {other}. Choose a stack with --stack")
    if selected is None:
        return (
            StackChoice(stacks[0], "the project's only one")
            if len(stacks) == 1
            else StackChoice(DEV)
        )
    if obstacle := _describe_obstacle(selected):
        raise WarrenError(f"{obstacle[0]}.", obstacle[1], 2)
    check_stack_name(selected.stack)
    full_name = "" if selected.reference == selected.stack else f" as {selected.reference}"
    return StackChoice(selected.stack, _describe_origin(selected) + full_name)


def _describe_obstacle(selected: Selection) -> tuple[str, str] | None:
    """Returns why the selection's plain name may be another stack, and the remedy."""
    start = f"{selected.reference} is {_describe_origin(selected)}"
    if selected.is_of_other_project:
        return f"{start}, and is no stack of {selected.project}", "Choose a stack with --stack."
    if not selected.is_in_default_organization:
        return (
            f"{start}, but warren uses Pulumi's default organization, which is not set to "
            f"{selected.organization}",
            f"Run `pulumi org set-default {shlex.quote(selected.organization)}`, or choose a stack of "
            "the default organization with --stack.",
        )
    return None


def _has_dev_without_file(directory: Path, selected: Selection | None) -> bool:
    """Returns whether the user's own program, whose stacks need no file, has a `dev`."""
    project = read_own_project(directory, DEV)
    if project is None:
        return False
    if (directory / ".warren" / DEV).is_dir():
        return True
    return selected is not None and selected.stack != DEV and is_in_backend(project)


def _describe_origin(selected: Selection) -> str:
    return f"named by {VARIABLE}" if selected.is_from_variable else "selected in Pulumi"
