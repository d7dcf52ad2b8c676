"""Finds stacks by their clusters' records: in the contexts that were named, and in a program's state."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from pathlib import Path

from warren.clients.kubeconfig import MissingContextError
from warren.clients.kubernetes import Cluster
from warren.clients.stack.records import (
    Access,
    Record,
    assign_contexts,
    group_records,
    has_context,
    merge_records,
    read_records,
)
from warren.clients.stack.region import ask_regions
from warren.components.shared.stack_outputs import OUTPUTS_SECRET, StackOutputs
from warren.deploy.engines.select import NOT_UP, select_engine
from warren.deploy.state_records import list_state_records, locate_in_current_context
from warren.errors import WarrenError
from warren.project.project import Project
from warren.project.suggestions import suggest_command

WITHOUT_STATE = "add --context REGION=CONTEXT for each region, with its Kubernetes context"


@dataclass(frozen=True)
class Program:
    """What a program has deployed.

    Attributes:
        stacks: each estate, each `Failover` with its members, and each other cluster.
        unread: the regions of `--context` that are in none of them, and why they could not be read.
    """

    stacks: Sequence[StackOutputs[str]]
    unread: Mapping[str, WarrenError] = field(default_factory=dict[str, WarrenError])


def discover_program(
    directory: Path,
    project: Project | None,
    engine: str,
    access: Access,
    skipped: Collection[str] = (),
    *,
    is_whole: bool,
) -> Program:
    """Returns the stacks of the named contexts and of the project's state.

    Args:
        project: None without one.
        skipped: regions that must not be contacted.
        is_whole: also return the program's stacks that no `--context` names.

    Raises:
        WarrenError: none was found.
    """
    found, errors = ask_regions(
        [name for name in access.contexts if name not in skipped],
        lambda name: _read_region(name, access, directory),
    )
    live, stored, failures = list(found.values()), list[Record](), list(errors.values())
    # A failover must not wait for Pulumi's backend, which may be down too.
    if project is not None and (is_whole or not _is_complete(live, access, skipped)):
        try:
            stored = _select_related(_read_state(project, engine, access), live)
        except WarrenError as error:
            failures.append(error)
    stored = [
        record
        if record.region in (*skipped, *access.contexts, *record.outputs.lost)
        else locate_in_current_context(record, access.kubeconfig, directory)
        for record in stored
    ]
    groups = group_records([*live, *stored])
    if not groups:
        raise next(iter(failures), None) or WarrenError(
            "--context names no region that may be contacted.", f"To go on, {WITHOUT_STATE}.", 2
        )
    named = [group for group in groups if any(record in live for record in group)]
    stacks = [
        # Two estates may both have a region of the name that --context has for one of them.
        assign_contexts(
            merge_records(group),
            access if group in named else _drop_contexts(access, found),
        )
        for group in (groups if is_whole else named or groups)
    ]
    known = {name for stack in stacks for name in stack.regions}
    return Program(stacks, {name: error for name, error in errors.items() if name not in known})


def _drop_contexts(access: Access, regions: Collection[str]) -> Access:
    contexts = {name: one for name, one in access.contexts.items() if name not in regions}
    return replace(access, contexts=contexts)


def _read_region(name: str, access: Access, directory: Path) -> Record:
    context = access.contexts[name]
    try:
        cluster = Cluster(access.kubeconfig, context, directory)
    except MissingContextError as error:
        raise WarrenError(
            error.message, f"Correct --context {name}={context}, or the kubeconfig.", 2
        ) from None
    records = read_records(cluster, access.namespace)
    own = [record for record in records if record.region == name]
    if len(own) == 1:
        return own[0].locate(context, access.kubeconfig)
    places = ", ".join(f"{one.region} in namespace {one.outputs.namespace}" for one in records)
    if own:
        raise WarrenError(
            f"Context '{context}' has several regions '{name}': {places}.",
            "Choose one with --namespace.",
            2,
        )
    raise WarrenError(
        f"Context '{context}' has no Secret {OUTPUTS_SECRET} of a region '{name}' (it has: "
        f"{places or 'none'}).",
        "Correct --context or --namespace.",
        2,
    )


def _is_complete(records: Sequence[Record], access: Access, skipped: Collection[str]) -> bool:
    """Returns whether the records and the options tell how to reach each region that is needed."""
    return bool(records) and all(
        has_context(region) or name in (*access.contexts, *skipped)
        for record in records
        for name, region in record.outputs.regions.items()
    )


def _select_related(stored: list[Record], live: Sequence[Record]) -> list[Record]:
    """Returns no records of a state if the contexts lead to another stack, such as production."""
    names = {name for record in live for name in record.cluster_names}
    return stored if not live or any(record.cluster_names & names for record in stored) else []


def _read_state(project: Project, engine: str, access: Access) -> list[Record]:
    remedy = f"If the clusters are running, {WITHOUT_STATE}."
    try:
        entries = select_engine(project, engine).read_resources()
    except WarrenError as error:
        raise WarrenError(error.message, f"{error.remedy} {remedy}", error.exit_code) from None
    if not entries:
        raise WarrenError(
            f"This machine has no state for stack '{project.stack}'.",
            f"Check --stack, and that pulumi is on PATH and logged in. {remedy}",
            NOT_UP,
        )
    records = list_state_records(entries)
    if not records:
        raise WarrenError(
            f"The state of stack '{project.stack}' has no cluster with a Secret {OUTPUTS_SECRET}.",
            f"Run `{suggest_command('pulumi up')}` to its end. If the clusters are of another stack, "
            f"{WITHOUT_STATE}.",
            2,
        )
    chosen = [one for one in records if access.namespace in (None, one.outputs.namespace)]
    if not chosen:
        namespaces = ", ".join(sorted({record.outputs.namespace for record in records}))
        raise WarrenError(
            f"Stack '{project.stack}' has no cluster in namespace '{access.namespace}'.",
            f"Namespaces: {namespaces}.",
            2,
        )
    return chosen


def select_stack(program: Program, regions: Collection[str] = ()) -> StackOutputs[str]:
    """Returns the one stack that a command means: that of its regions, or else the one with several.

    Raises:
        WarrenError: there is no such region, or there are several such stacks.
    """
    for name in regions:
        if name in program.unread:
            raise program.unread[name]
    stacks = [stack for stack in program.stacks if any(name in stack.regions for name in regions)]
    if regions and not stacks:
        names = sorted({name for stack in program.stacks for name in stack.regions})
        raise WarrenError(
            f"There is no region '{next(iter(regions))}'.", f"Regions: {', '.join(names)}.", 2
        )
    stacks = stacks or list(program.stacks)
    stacks = [stack for stack in stacks if len(stack.regions) > 1] or stacks
    if len(stacks) > 1:
        choices = "; ".join(
            f"{', '.join(region.cluster_name for region in stack.regions.values())} in namespace "
            f"{stack.namespace}"
            for stack in stacks
        )
        raise WarrenError(
            f"The command is for one cluster or estate, and there are several: {choices}.",
            "Name a region that only one has, or choose one with --namespace or --context REGION=CONTEXT.",
            2,
        )
    return stacks[0]
