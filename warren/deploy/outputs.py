"""Finds the outputs of a deployed stack, in its state or in its regions."""

from __future__ import annotations

from collections.abc import Collection
from contextlib import suppress
from dataclasses import replace
from pathlib import Path

from warren.clients.stack.outputs import apply_declared_roles, parse_outputs
from warren.clients.stack.records import Access, assign_contexts
from warren.components.shared.stack_outputs import StackOutputs
from warren.deploy.discovery import WITHOUT_STATE, Program, discover_program, select_stack
from warren.deploy.engines.select import read_stack_outputs, select_engine
from warren.deploy.missing_state import advise_break_glass, explain_missing_state
from warren.deploy.state_records import list_generated_passwords
from warren.deploy.users import add_user, has_user
from warren.errors import WarrenError
from warren.project.declared_roles import DeclaredRoles, read_declared_roles, read_lost_regions
from warren.project.own_program import read_own_project
from warren.project.project import Project, identify_stack_file, locate_stack_file, read_project
from warren.project.suggestions import mark_own_program
from warren.recover.break_glass import read_outputs_from_region


def load_outputs(
    directory: Path,
    stack: str,
    engine: str,
    access: Access = Access(),  # noqa: B008
    regions: Collection[str | None] = (),
    skipped: Collection[str] = (),
) -> StackOutputs[str]:
    """Returns the outputs of the one stack that a command acts on. Arguments as for `load_program`.

    The regions choose among a program's stacks.
    """
    program = load_program(
        directory, stack, engine, access, skipped, regions=regions, is_whole=False
    )
    return select_stack(program, [name for name in regions if name])


def load_program(
    directory: Path,
    stack: str,
    engine: str,
    access: Access,
    skipped: Collection[str] = (),
    *,
    regions: Collection[str | None] = (),
    is_whole: bool = True,
) -> Program:
    """Returns what is deployed. A stack file's outputs have the current roles from that file.

    Args:
        stack: its name; ignored with `--break-glass`.
        engine: the `--engine` option.
        skipped: regions that must not be contacted.
        regions: those that the command names.
        is_whole: also return the program's stacks that no `--context` names.

    Raises:
        WarrenError: the stack is not up or of another version, or no region answers.
    """
    own = None if access.break_glass else read_own_project(directory, stack)
    if access.break_glass is not None:
        stored = read_outputs_from_region(
            access.break_glass, access.kubeconfig, directory, access.namespace
        )
        program = Program([assign_contexts(stored, access)])
    elif own or access.contexts:
        project = own or _read_project_or_none(directory, stack)
        program = discover_program(directory, project, engine, access, skipped, is_whole=is_whole)
    else:
        program = _load_stack_file_program(directory, stack, engine, access, regions, skipped)
    # The record of an Estate in another language does not say who declares it.
    stacks = [
        replace(one, declared_by=one.declared_by or "Estate") if own else one
        for one in program.stacks
    ]
    stacks = [
        apply_declared_roles(
            one, load_declared_roles(find_stack_file(directory, stack, access, one))
        )
        for one in stacks
    ]
    if own and any(find_stack_file(directory, stack, access, outputs) for outputs in stacks):
        stacks = [_mark_lost_cluster(outputs, read_lost_regions(own)) for outputs in stacks]
    if classes := {one.declared_by for one in stacks if one.declared_by}:
        mark_own_program("Estate" if "Estate" in classes else min(classes))
    return replace(program, stacks=stacks)


def _mark_lost_cluster(outputs: StackOutputs[str], lost: Collection[str]) -> StackOutputs[str]:
    """Applies a `Failover`'s `lost` to a cluster that is no member, whose own record can't be updated."""
    if outputs.declared_by == "RabbitMQCluster" and outputs.primary in lost:
        return replace(outputs, lost=[outputs.primary])
    return outputs


def _load_stack_file_program(
    directory: Path,
    stack: str,
    engine: str,
    access: Access,
    regions: Collection[str | None],
    skipped: Collection[str],
) -> Program:
    project = None
    try:
        project = read_project(directory, stack)
        exported = read_stack_outputs(project, engine)
    except WarrenError as error:
        advice = advise_break_glass(project, access.kubeconfig, regions, skipped)
        raise explain_missing_state(error, stack, advice) from None
    outputs = parse_outputs(stack, exported)
    if access.namespace not in (None, outputs.namespace):
        raise WarrenError(
            f"Stack '{stack}' is in namespace '{outputs.namespace}', not '{access.namespace}'.",
            f"Correct --stack or --namespace. For the clusters of another stack, {WITHOUT_STATE}.",
            2,
        )
    return Program([assign_contexts(outputs, access)])


def advise_without_state(
    directory: Path,
    stack: str,
    access: Access,
    regions: Collection[str | None] = (),
    skipped: Collection[str] = (),
) -> str:
    """Returns how to run this command without the state. Arguments as for `load_program`."""
    if read_own_project(directory, stack):
        return f"If the clusters are running, {WITHOUT_STATE}."
    project = _read_project_or_none(directory, stack)
    return advise_break_glass(project, access.kubeconfig, regions, skipped)


def _read_project_or_none(directory: Path, stack: str) -> Project | None:
    with suppress(WarrenError):
        return read_project(directory, stack)
    return None


def load_user(
    outputs: StackOutputs[str], user: str, directory: Path, stack: str, engine: str
) -> StackOutputs[str]:
    """Returns the outputs with a user that only the regions know; unchanged if they have the user.

    Raises:
        WarrenError: no region answers.
    """

    def list_passwords() -> list[str]:
        with suppress(WarrenError):
            project = read_own_project(directory, stack) or read_project(directory, stack)
            return list_generated_passwords(select_engine(project, engine).read_resources())
        return []

    if has_user(outputs, user) and outputs.users:
        return outputs
    return add_user(outputs, user, directory, list_passwords)


def find_stack_file(
    directory: Path, stack: str, access: Access, outputs: StackOutputs[str]
) -> Path | None:
    """Returns the file that declares a stack's roles; None if a program does, or the file is not here."""
    if access.break_glass is not None or (outputs.declared_by and not outputs.roles_key):
        return None
    if access.contexts:
        # The contexts may lead to production, while --stack has its default.
        project = _read_project_or_none(directory, stack)
        if project is None or all(
            region.cluster_name != f"{project.name}-{stack}-{name}"
            for name, region in outputs.regions.items()
        ):
            return None
    return locate_stack_file(directory, stack)


def load_declared_roles(file: Path | None) -> DeclaredRoles | None:
    """Returns the roles in a stack file; None without one, or if it cannot be read."""
    if file is None:
        return None
    project = _read_project_or_none(*identify_stack_file(file))
    return None if project is None else read_declared_roles(project)
