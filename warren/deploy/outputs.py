"""Finds the outputs of a deployed stack, in its state or in one of its regions."""

from __future__ import annotations

import shlex
import sys
from collections.abc import Sequence
from pathlib import Path

from warren.clients.stack.outputs import apply_declared_roles, parse_outputs
from warren.components.shared.stack_outputs import StackOutputs
from warren.deploy.engines.select import NOT_UP, read_stack_outputs
from warren.errors import WarrenError
from warren.project.declared_roles import DeclaredRoles, read_declared_roles
from warren.project.project import Project, read_project
from warren.project.suggestions import suggest_command
from warren.recover.break_glass import read_outputs_from_region
from warren.values import mapping_at, value_at


def load_outputs(
    directory: Path,
    stack: str,
    engine: str,
    break_glass: str | None = None,
    kubeconfig: str | None = None,
    user: str | None = None,
) -> StackOutputs[str]:
    """Returns the stack's outputs, with the current roles from its file; with `break_glass`, those that a
    region stores.

    Args:
        stack: its name; ignored with `break_glass`.
        engine: the `--engine` option.
        break_glass: Kubernetes context of a region, to be read instead of the stack's state.
        kubeconfig: the kubeconfig with that context.
        user: with `break_glass`: an application's user whose password is needed.

    Raises:
        WarrenError: the stack is not up or of another version, or the region does not answer.
    """
    if break_glass is not None:
        return read_outputs_from_region(break_glass, kubeconfig, directory, user)
    contexts: list[str] = []
    try:
        project = read_project(directory, stack)
        contexts = _list_contexts(project)
        exported = read_stack_outputs(project, engine)
    except WarrenError as error:
        raise _suggest_break_glass(error, stack, contexts) from None
    return apply_declared_roles(parse_outputs(stack, exported), read_declared_roles(project))


def load_declared_roles(
    directory: Path, stack: str, break_glass: str | None
) -> DeclaredRoles | None:
    """Returns the roles in the stack file; None without one, or if it cannot be read."""
    if break_glass is not None:
        return None
    try:
        return read_declared_roles(read_project(directory, stack))
    except WarrenError:
        return None


def _list_contexts(project: Project) -> list[str]:
    """Returns the regions' Kubernetes contexts in the stack file."""
    return [
        f"{name}: {context}"
        for name, region in mapping_at(project.section("regions")).items()
        if (context := value_at(region, "context"))
    ]


def _suggest_break_glass(error: WarrenError, stack: str, contexts: Sequence[str]) -> WarrenError:
    """Points to --break-glass: `up` without the state would create a running stack a second time."""
    again = suggest_command(shlex.join(["warren", *sys.argv[1:]]))
    which = f" ({'; '.join(contexts)})" if contexts else ""
    glass = (
        "If the stack is running and only its state is missing here, read it from a region that answers: "
        f"{again} --break-glass CONTEXT, with the region's Kubernetes context{which}."
    )
    if error.exit_code != NOT_UP:
        return WarrenError(error.message, f"{error.remedy} {glass}", error.exit_code)
    return WarrenError(
        f"This machine has no state for stack '{stack}'.",
        f"{glass} Only if it was never deployed: {suggest_command('warren up')}",
        NOT_UP,
    )
