"""`warren upgrade`."""

from __future__ import annotations

from pathlib import Path
from typing import Annotated

import typer

from warren.cli.common import Cwd, DryRun, EngineName, Json, StackName, Yes
from warren.cli.maintenance import MaintenanceOptions, RegionsOption, Timeout, run_maintenance
from warren.cli.up import TIMEOUT_SECONDS


def upgrade(
    image: Annotated[str, typer.Option(description="The new RabbitMQ image.")],
    regions: RegionsOption = None,
    series: Annotated[
        str | None, typer.Option(description="Its release series, if the tag does not say it.")
    ] = None,
    feature_flags: Annotated[
        bool, typer.Option(description="Enable all stable feature flags at the end.")
    ] = True,
    force: Annotated[
        bool,
        typer.Option(
            "--force",
            description="Allow the primary before a standby, or an earlier patch release.",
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
    """Upgrade RabbitMQ broker by broker, standbys first.

    Checks versions, alarms, quorum and the image before a broker restarts. Stops at the first
    trouble, and says how to go back. Edits and deploys the stack.
    Exit codes: 0 success; 1 refused or failed; 2 invalid arguments; 3 not up; 130 interrupted: run it again.
    Example: warren upgrade --image rabbitmq:4.4.2-management
    """
    from warren.maintain.upgrade import UpgradeTarget, plan_upgrade

    target = UpgradeTarget.from_image(image, series)
    options = MaintenanceOptions("upgrade", stack, timeout, dry_run, yes, as_json, engine, cwd)
    run_maintenance(
        options,
        lambda found: plan_upgrade(
            found, regions or (), target, force=force, enable_flags=feature_flags
        ),
        regions or (),
    )
