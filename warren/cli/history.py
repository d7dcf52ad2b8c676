"""`warren history`."""

from __future__ import annotations

from dataclasses import asdict
from pathlib import Path
from typing import Annotated

import typer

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
from warren.deploy.discovery import select_stack
from warren.deploy.outputs import load_program
from warren.recover.journal.history import format_history, read_history

SCHEMA = "warren.history/1"


def history(
    stack: StackName = "dev",
    without: Annotated[
        list[str] | None,
        typer.Option("--without", description="A region to skip; can be repeated."),
    ] = None,
    as_json: Json = False,
    engine: EngineName = "auto",
    contexts: Contexts = None,
    namespace: Namespace = None,
    break_glass: BreakGlass = None,
    kubeconfig: Kubeconfig = None,
    cwd: Cwd = Path(),
) -> None:
    """List all promotions with their steps, from the regions' journals.

    Exit codes: 0 success; 1 no region answers; 2 invalid arguments. Example: warren history --stack prod
    """
    directory = cwd.resolve()
    access = parse_access(break_glass, kubeconfig, contexts, namespace)
    program = load_program(directory, stack, engine, access, without or (), is_whole=False)
    # A cluster without a standby has no promotions, so any one of them answers for all.
    has_standby = any(len(one.regions) > 1 for one in program.stacks)
    outputs = select_stack(program) if has_standby else program.stacks[0]
    journals = read_history(outputs, without or [], directory)
    for text in journals.silent:
        print_progress(text)
    if as_json:
        print_json(
            {
                "schema": SCHEMA,
                "promotions": [asdict(entry) for entry in journals.entries],
                "silent": list(journals.silent),
            }
        )
    else:
        print_result(format_history(journals.entries))
