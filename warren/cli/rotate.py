"""`warren rotate`."""

from __future__ import annotations

from enum import StrEnum
from pathlib import Path
from typing import Annotated

import typer

from warren.cli.common import Cwd, DryRun, EngineName, Json, StackName, Yes, exit_with_error
from warren.cli.maintenance import MaintenanceOptions, RegionsOption, Timeout, run_maintenance
from warren.cli.up import TIMEOUT_SECONDS


class Secret(StrEnum):
    PASSWORDS = "passwords"
    COOKIE = "cookie"
    CERTIFICATES = "certificates"


def rotate(
    what: Annotated[Secret, typer.Argument(description="What to replace.")],
    regions: RegionsOption = None,
    user: Annotated[
        list[str] | None,
        typer.Option(
            description="Whose password; can be repeated. By default all generated ones but admin's."
        ),
    ] = None,
    stack: StackName = "dev",
    timeout: Timeout = TIMEOUT_SECONDS,
    dry_run: DryRun = False,
    yes: Yes = False,
    as_json: Json = False,
    engine: EngineName = "auto",
    cwd: Cwd = Path(),
) -> None:
    """Replace passwords, the Erlang cookie or certificates.

    Brokers keep running, except for the password of admin. Edits and deploys the stack.
    Exit codes: 0 success; 1 refused or failed; 2 invalid arguments; 3 not up; 130 interrupted: run it again.
    Example: warren rotate passwords --user producer
    """
    from warren.maintain.rotate import (
        plan_certificate_rotation,
        plan_cookie_rotation,
        plan_password_rotation,
    )

    if what is Secret.PASSWORDS and regions:
        exit_with_error("Passwords change in all regions: name no region, and users by --user.", 2)
    if what is not Secret.PASSWORDS and user:
        exit_with_error("--user is only for passwords.", 2)
    plan = {
        Secret.PASSWORDS: plan_password_rotation,
        Secret.COOKIE: plan_cookie_rotation,
        Secret.CERTIFICATES: plan_certificate_rotation,
    }[what]
    options = MaintenanceOptions("rotate", stack, timeout, dry_run, yes, as_json, engine, cwd)
    run_maintenance(options, lambda found: plan(found, user or regions or ()), regions or ())
