"""`warren pause` and `warren resume`."""

from __future__ import annotations

from dataclasses import asdict
from pathlib import Path

from warren.cli.common import (
    Cwd,
    EngineName,
    Json,
    StackName,
    print_json,
    print_progress,
    print_result,
)
from warren.cli.recovery import BreakGlass, Contexts, Kubeconfig, Namespace, parse_access
from warren.deploy.outputs import load_outputs
from warren.recover.pause import PauseResult, set_pause

SCHEMA = "warren.pause/1"


def pause(
    stack: StackName = "dev",
    as_json: Json = False,
    engine: EngineName = "auto",
    contexts: Contexts = None,
    namespace: Namespace = None,
    break_glass: BreakGlass = None,
    kubeconfig: Kubeconfig = None,
    cwd: Cwd = Path(),
) -> None:
    """Pause the automatic failover: no standby is elected until `warren resume`.

    The primary still closes without a majority's lease, and the commands still promote. Exit codes: 0
    paused; 1 no majority of the voters reports it; 2 the stack has no dr.automatic. Example: warren pause
    --stack prod
    """
    access = parse_access(break_glass, kubeconfig, contexts, namespace)
    outputs = load_outputs(cwd.resolve(), stack, engine, access)
    _print_pause(set_pause(outputs, cwd.resolve(), print_progress, paused=True), as_json=as_json)


def resume(
    stack: StackName = "dev",
    as_json: Json = False,
    engine: EngineName = "auto",
    contexts: Contexts = None,
    namespace: Namespace = None,
    break_glass: BreakGlass = None,
    kubeconfig: Kubeconfig = None,
    cwd: Cwd = Path(),
) -> None:
    """Resume the automatic failover. A primary that is lost now is replaced at once.

    Exit codes: 0 resumed; 1 no majority of the voters reports it; 2 the stack has no dr.automatic. Example:
    warren resume --stack prod
    """
    access = parse_access(break_glass, kubeconfig, contexts, namespace)
    outputs = load_outputs(cwd.resolve(), stack, engine, access)
    _print_pause(set_pause(outputs, cwd.resolve(), print_progress, paused=False), as_json=as_json)


def _print_pause(result: PauseResult, *, as_json: bool) -> None:
    if as_json:
        print_json({"schema": SCHEMA, **asdict(result)})
        return
    state = "paused" if result.paused else "resumed" if result.changed else "not paused"
    text = f"The automatic failover is {state} in {', '.join(result.confirmed)}."
    if result.unconfirmed:
        text += f" {', '.join(result.unconfirmed)} will learn of it from them."
    print_result(text)
