"""`warren forget`."""

from __future__ import annotations

from pathlib import Path
from typing import Annotated

import typer

from warren.cli.common import Cwd, DryRun, EngineName, Json, StackName, Yes
from warren.cli.maintenance import (
    DeleteClassic,
    MaintenanceOptions,
    RegionOption,
    Timeout,
    run_maintenance,
)
from warren.cli.up import TIMEOUT_SECONDS


def forget(
    region: RegionOption,
    broker: Annotated[
        str, typer.Argument(metavar="BROKER", description="Its pod, such as rabbitmq-2.")
    ],
    delete_classic: DeleteClassic = False,
    stack: StackName = "dev",
    timeout: Timeout = TIMEOUT_SECONDS,
    dry_run: DryRun = False,
    yes: Yes = False,
    as_json: Json = False,
    engine: EngineName = "auto",
    cwd: Cwd = Path(),
) -> None:
    """Replace a broker whose data is lost or damaged by an empty one.

    Removes it from the cluster and deletes its volume. The new one gets its queues from the other brokers.
    Exit codes: 0 success; 1 refused or failed; 2 invalid arguments; 3 not up; 130 interrupted: run it again.
    Example: warren forget --region east rabbitmq-2
    """
    from warren.maintain.forget import plan_forget

    options = MaintenanceOptions("forget", stack, timeout, dry_run, yes, as_json, engine, cwd)
    run_maintenance(
        options,
        lambda found: plan_forget(found, region, broker, delete_classic=delete_classic),
        [region],
        deploys=False,
    )
