"""`warren scale`."""

from __future__ import annotations

from pathlib import Path
from typing import Annotated

import typer

from warren.cli.common import Cwd, DryRun, EngineName, Json, StackName, Yes, exit_with_error
from warren.cli.maintenance import (
    DeleteClassic,
    MaintenanceOptions,
    RegionOption,
    Timeout,
    run_maintenance,
)
from warren.cli.up import TIMEOUT_SECONDS


def scale(
    region: RegionOption,
    count: Annotated[
        int | None, typer.Argument(metavar="[N]", description="Brokers: 3, 5, 7 or 9.")
    ] = None,
    storage: Annotated[
        str | None, typer.Option(metavar="SIZE", description="Grow each volume, as to 100Gi.")
    ] = None,
    delete_volumes: Annotated[
        bool, typer.Option("--delete-volumes", description="Delete the volumes of removed brokers.")
    ] = False,
    delete_classic: DeleteClassic = False,
    stack: StackName = "dev",
    timeout: Timeout = TIMEOUT_SECONDS,
    dry_run: DryRun = False,
    yes: Yes = False,
    as_json: Json = False,
    engine: EngineName = "auto",
    cwd: Cwd = Path(),
) -> None:
    """Add or remove brokers of a region, or grow their volumes.

    Quorum queues and streams grow onto new brokers, and leave old ones first. Edits and deploys the stack.
    Exit codes: 0 success; 1 refused or failed; 2 invalid arguments; 3 not up; 130 interrupted: run it again.
    Example: warren scale --region east 5
    """
    from warren.maintain.scale import plan_scaling

    if count is None and storage is None:
        exit_with_error("Give a number of brokers, --storage, or both.", 2)
    options = MaintenanceOptions("scale", stack, timeout, dry_run, yes, as_json, engine, cwd)
    run_maintenance(
        options,
        lambda found: plan_scaling(
            found,
            region,
            count,
            storage,
            delete_volumes=delete_volumes,
            delete_classic=delete_classic,
        ),
        [region],
    )
