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
from warren.cli.recovery import BreakGlass, Kubeconfig
from warren.deploy.outputs import load_outputs
from warren.recover.journal.history import format_history, read_history

SCHEMA = "warren.history/1"


def history(
    stack: StackName = "dev",
    without: Annotated[
        list[str] | None,
        typer.Option("--without", help="A region to skip; can be repeated."),
    ] = None,
    as_json: Json = False,
    engine: EngineName = "auto",
    break_glass: BreakGlass = None,
    kubeconfig: Kubeconfig = None,
    cwd: Cwd = Path(),
) -> None:
    """List all promotions with their steps, from the regions' journals.

    Exit codes: 0 success; 1 no region answers; 2 invalid arguments. Example: warren history --stack prod
    """
    directory = cwd.resolve()
    outputs = load_outputs(directory, stack, engine, break_glass, kubeconfig)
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
