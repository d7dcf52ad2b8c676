"""`warren switchover`."""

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
from warren.recover.promotion.switchover import Switchover


def switchover(
    to: Annotated[str, typer.Option("--to", description="The region that becomes primary.")],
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
    """Planned switchover: make another region primary, without losing messages.

    The old primary closes to applications and the new one opens. When everything is replicated, the new
    primary delivers the unacknowledged messages, and they are taken out of the old primary's queues. Run
    it again if it stops: it continues where it was. Exit codes: 0 success; 1 failed or blocked; 2 invalid
    arguments, or not confirmed. Example: warren switchover --to west
    """
    directory = cwd.resolve()
    access = parse_access(break_glass, kubeconfig, contexts, namespace)
    outputs = load_outputs(directory, stack, engine, access, [to], without or ())
    file = locate_roles(directory, stack, access, outputs)
    run_planned_promotion(
        Switchover(outputs, to, directory, without or ()),
        PromotionOptions(to, file, force, keep_file, dry_run, yes, as_json),
    )
