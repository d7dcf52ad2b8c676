"""`warren outputs`."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Annotated

import typer

from warren.cli.common import Cwd, EngineName, Json, StackName, print_json, print_result
from warren.deploy.engines.select import read_stack_outputs
from warren.project.project import read_project
from warren.values import mask_secrets, reveal_secrets

SCHEMA = "warren.outputs/1"
"""Printed with the outputs, none of which is called `schema`."""


def outputs(
    stack: StackName = "dev",
    as_json: Json = False,
    show_secrets: Annotated[
        bool, typer.Option("--show-secrets", description="Show passwords in plain text.")
    ] = False,
    engine: EngineName = "auto",
    cwd: Cwd = Path(),
) -> None:
    """Print the stack's outputs: addresses, the CA, users' passwords (masked without --show-secrets).

    Exit codes: 0 success; 2 invalid settings; 3 the stack is not up. Example: warren outputs --stack dev
    --show-secrets --json
    """
    project = read_project(cwd.resolve(), stack)
    exported = read_stack_outputs(project, engine)
    shown = reveal_secrets(exported) if show_secrets else mask_secrets(exported)
    if as_json:
        print_json({**shown, "schema": SCHEMA})
        return
    for key, value in shown.items():
        text = value if isinstance(value, str) else json.dumps(value, indent=1)
        print_result(f"{key}: {text}")
