"""`warren migrate`."""

from __future__ import annotations

from dataclasses import asdict
from enum import StrEnum
from pathlib import Path
from typing import Annotated

import typer

from warren.cli.common import (
    Cwd,
    DryRun,
    EngineName,
    Json,
    StackName,
    Yes,
    print_json,
    print_progress,
    print_result,
)
from warren.cli.durations import duration_option
from warren.cli.procedure import Proposal, confirm_and_run
from warren.deploy.outputs import load_outputs
from warren.project.suggestions import suggest_command

SCHEMA = "warren.migrate/1"


class StepName(StrEnum):
    """What the command can do."""

    STATUS = "status"
    START = "start"
    DRAIN = "drain"
    FINISH = "finish"
    BACK = "back"
    STOP = "stop"


def migrate(
    step: Annotated[
        StepName,
        typer.Argument(
            metavar="[STEP]",
            description="status: what is still in the old cluster, and what to do next. start: let "
            "messages follow their consumers. drain: move the other messages. finish: disconnect "
            "once the old cluster is empty and unused. back: return messages to it. stop: move none "
            "either way.",
        ),
    ] = StepName.STATUS,
    quiet_for: Annotated[
        int,
        duration_option(
            "With finish: how long the old cluster has to stay empty and unused.",
            minimum=15,  # RabbitMQ's figures are up to ten seconds old
            whole=True,
        ),
    ] = 60,
    management: Annotated[
        str | None,
        typer.Option(
            metavar="URL",
            description="The old cluster's management API, if this machine does not reach the declared one.",
        ),
    ] = None,
    stack: StackName = "dev",
    dry_run: DryRun = False,
    yes: Yes = False,
    as_json: Json = False,
    engine: EngineName = "auto",
    cwd: Cwd = Path(),
) -> None:
    """Move applications in from another RabbitMQ without downtime, step by step.

    Each step asks first, and can be run again. Exit codes: 0 success; 1 a cluster does not answer, a link
    does not run, or the old cluster is still in use; 2 no migration is declared, or the step is out of turn.
    stop succeeds without the old cluster.

    Example: warren migrate start
    """
    from warren.setup.migration import steps, text
    from warren.setup.migration.clusters import OldClusterError, connect_clusters
    from warren.setup.migration.state import fetch_migration_state

    directory = cwd.resolve()
    sides = connect_clusters(load_outputs(directory, stack, engine), directory, management)
    planned = {
        StepName.STATUS: lambda: None,
        StepName.START: lambda: steps.plan_start(
            sides, fetch_migration_state(sides), print_progress
        ),
        StepName.DRAIN: lambda: steps.plan_drain(
            sides, fetch_migration_state(sides), print_progress
        ),
        StepName.FINISH: lambda: steps.plan_finish(
            sides, fetch_migration_state(sides), quiet_for, print_progress
        ),
        StepName.BACK: lambda: steps.plan_move_back(
            sides, fetch_migration_state(sides), print_progress
        ),
        StepName.STOP: lambda: steps.plan_stop(sides, print_progress),
    }[step]()
    if planned is not None:
        proposal = Proposal(
            f"This {'would' if dry_run else 'will'} {planned.description}.",
            sides.old.name,
            f"'migrate {step}' changes where messages go",
            "go on",
            run=planned.action,
        )
        confirm_and_run(proposal, print_progress, dry_run=dry_run, yes=yes)
    elif step is not StepName.STATUS:
        print_progress(f"There is nothing to {step}.")
    description = planned and planned.description
    try:
        overview = fetch_migration_state(sides)
    except OldClusterError as error:
        if step is not StepName.STOP:
            raise
        if as_json:
            print_json(
                {
                    "schema": SCHEMA,
                    "old": sides.old.name,
                    "step": description,
                    "unreachable": error.message,
                }
            )
        else:
            print_result(f"What {sides.old.name} still holds is unknown.")
        return
    following = text.advise_next_step(overview, suggest_command("warren migrate"))
    if as_json:
        print_json({"schema": SCHEMA, **asdict(overview), "step": description, "next": following})
    else:
        print_result(f"{text.format_migration(overview)}\nNext: {following}")
    if any(queue.fault for queue in overview.queues):
        raise typer.Exit(1)
