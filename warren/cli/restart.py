"""`warren restart`."""

from __future__ import annotations

import shlex
from pathlib import Path
from typing import Annotated

import typer

from warren.cli.common import Cwd, DryRun, EngineName, Json, StackName, Yes, exit_with_error
from warren.cli.maintenance import MaintenanceOptions, RegionsOption, Timeout, run_maintenance
from warren.cli.up import TIMEOUT_SECONDS
from warren.project.suggestions import suggest_command


def restart(
    regions: RegionsOption = None,
    broker: Annotated[
        str | None, typer.Option(description="Only this one, such as rabbitmq-1.")
    ] = None,
    force: Annotated[
        bool,
        typer.Option(
            "--force", description="Ignore alarms and other brokers; queues may lose their quorum."
        ),
    ] = False,
    stack: StackName = "dev",
    timeout: Timeout = TIMEOUT_SECONDS,
    dry_run: DryRun = False,
    yes: Yes = False,
    as_json: Json = False,
    engine: EngineName = "auto",
    cwd: Cwd = Path(),
) -> None:
    """Drain and restart brokers one by one.

    Each restarts only while all others are in sync.
    Exit codes: 0 success; 1 refused or failed; 2 invalid arguments; 3 not up; 130 interrupted: run it again.
    Example: warren restart --region east
    """
    from warren.maintain.restart import plan_restart

    if broker is not None and len(regions or ()) != 1:
        example = suggest_command(f"warren restart --region REGION --broker {shlex.quote(broker)}")
        exit_with_error(f"--broker needs one region: {example}.", 2)
    options = MaintenanceOptions("restart", stack, timeout, dry_run, yes, as_json, engine, cwd)
    run_maintenance(
        options,
        lambda found: plan_restart(found, regions or (), broker, force=force),
        regions or (),
        deploys=False,
    )
