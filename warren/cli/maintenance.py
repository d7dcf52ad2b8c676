"""Shared by the maintenance commands: options, the stack, confirmation and output."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from warren.cli.common import print_json, print_progress, print_result
from warren.cli.durations import duration_option
from warren.cli.procedure import Proposal, confirm_and_run
from warren.errors import WarrenError

if TYPE_CHECKING:
    from warren.maintain.stack import MaintainedStack
    from warren.project.procedure import Procedure

Timeout = Annotated[
    int,
    duration_option("Limit of each wait for a broker, queues or a volume.", minimum=1, whole=True),
]
RegionOption = Annotated[str, typer.Option("--region", description="The region.")]
RegionsOption = Annotated[
    list[str] | None,
    typer.Option(
        "--region",
        description="Only this region; can be repeated. By default all that are not lost; the "
        "primary is last.",
    ),
]
DeleteClassic = Annotated[
    bool,
    typer.Option(
        "--delete-classic-queues",
        description="Lose the classic queues of a broker that is removed.",
    ),
]


@dataclass(frozen=True)
class MaintenanceOptions:
    """A command's name, and the options that all have."""

    command: str
    stack: str
    timeout: int
    dry_run: bool
    yes: bool
    as_json: bool
    engine: str
    cwd: Path


def run_maintenance(
    options: MaintenanceOptions,
    plan: Callable[[MaintainedStack], Procedure],
    regions: Sequence[str],
    *,
    deploys: bool = True,
) -> None:
    """Locks regions, shows a procedure, asks for confirmation, and runs it.

    Args:
        options: the command and its options.
        plan: returns the procedure.
        regions: the regions to work on; by default all that are not lost.
        deploys: whether it deploys the stack, which reaches the other regions too.

    Raises:
        WarrenError: it is refused, or a step failed.
    """
    from warren.brokers.brokers import RERUN_REMEDY
    from warren.clients.stack.region import ACCESS_ERRORS, explain_failure
    from warren.project.lock import lock_stack
    from warren.project.stack_file import format_diff
    from warren.project.stopping import interrupt_on_termination

    stack = _open_stack(options, regions)
    before = stack.read_text()
    # Not the engine's lock, which each deployment takes.
    local = lock_stack(stack.directory / ".warren" / stack.name / "maintenance", options.command)
    with interrupt_on_termination(), local, contextlib.ExitStack() as locks:
        try:
            if not options.dry_run:
                locks.enter_context(stack.lock_regions(options.command, regions, deploys=deploys))
            print_progress("checking the brokers")
            procedure = plan(stack)
            _confirm_and_run_procedure(options, stack, procedure)
        except ACCESS_ERRORS as error:
            raise WarrenError(
                f"Cannot access a region: {explain_failure(error)}.", RERUN_REMEDY
            ) from None
    changed = format_diff(stack.file.name, before, stack.read_text())
    if options.as_json:
        print_json(
            {
                "schema": f"warren.{options.command}/1",
                "steps": procedure.descriptions,
                "notes": procedure.notes,
                "stack_file": changed,
                "done": not options.dry_run,
            }
        )
    elif procedure.steps and not options.dry_run:
        print_result(f"\n{changed}\nDone. Commit {stack.file.name}." if changed else "Done.")


def _confirm_and_run_procedure(
    options: MaintenanceOptions, stack: MaintainedStack, procedure: Procedure
) -> None:
    lines = [f"{number}. {text}" for number, text in enumerate(procedure.descriptions, 1)]
    proposal = Proposal(
        "\n".join([*(lines or ["Nothing to do."]), *procedure.notes]),
        options.stack,
        f"'{options.command}' changes running brokers",
        "continue",
        run=lambda: stack.run_procedure(procedure),
    )
    show = None if options.as_json else print_result
    confirm_and_run(proposal, show, dry_run=options.dry_run or not lines, yes=options.yes)


def _open_stack(options: MaintenanceOptions, regions: Sequence[str]) -> MaintainedStack:
    from warren.deploy.deploy import Deployment
    from warren.deploy.outputs import load_outputs
    from warren.maintain.stack import MaintainedStack
    from warren.project.own_program import read_own_project

    directory = options.cwd.resolve()
    deployment = Deployment(
        directory, options.stack, options.engine, print_progress, options.timeout
    )
    has_own_program = read_own_project(directory, options.stack) is not None
    if has_own_program:
        outputs = load_outputs(directory, options.stack, options.engine, regions=regions)
    else:
        outputs = deployment.read_outputs()
    return MaintainedStack(
        directory,
        options.stack,
        outputs,
        deployment,
        print_progress,
        options.timeout,
        has_own_program=has_own_program,
    )
