"""`warren failback`."""

from __future__ import annotations

from pathlib import Path
from typing import Annotated

import typer

from warren.cli.common import Cwd, DryRun, EngineName, Json, KeepFile, StackName, Yes
from warren.cli.promotion import (
    Force,
    PromotionOptions,
    Without,
    run_planned_promotion,
)
from warren.cli.recovery import BreakGlass, Contexts, Kubeconfig, Namespace, parse_access
from warren.cli.roles_file import locate_roles
from warren.deploy.outputs import load_outputs
from warren.recover.promotion.failback import Failback


def failback(
    to: Annotated[
        str, typer.Option("--to", description="The region that is back, and becomes primary again.")
    ],
    stack: StackName = "dev",
    without: Without = None,
    force: Force = False,
    keep_file: KeepFile = False,
    dry_run: DryRun = False,
    yes: Yes = False,
    as_json: Json = False,
    engine: EngineName = "auto",
    contexts: Contexts = None,
    namespace: Namespace = None,
    break_glass: BreakGlass = None,
    kubeconfig: Kubeconfig = None,
    cwd: Cwd = Path(),
) -> None:
    """Make a former primary that is back the primary again.

    First, the current primary delivers the region's unreplicated messages, each once, and they are taken out
    of the region's queues. Then follows a switchover, and the region is
    removed from dr.lost. You can run the command again at any time. Exit codes: 0 success; 1 failed or
    blocked; 2 invalid arguments, or not confirmed. Example: warren failback --to east
    """
    directory = cwd.resolve()
    access = parse_access(break_glass, kubeconfig, contexts, namespace)
    outputs = load_outputs(directory, stack, engine, access, [to], without or ())
    file = locate_roles(directory, stack, access, outputs)
    run_planned_promotion(
        Failback(outputs, to, directory, without or ()),
        PromotionOptions(to, file, force, keep_file, dry_run, yes, as_json),
    )
