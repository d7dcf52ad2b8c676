"""`warren client`."""

from __future__ import annotations

import json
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
from warren.deploy.engines.select import read_stack_outputs
from warren.observe.status.client import client_document, warn_of_missing_zone
from warren.project.project import read_project


def client(
    user: Annotated[str, typer.Option("--user", "-u", help="The application's RabbitMQ user.")],
    region: Annotated[
        str | None,
        typer.Option(help="Always connect to this region; by default to the primary."),
    ] = None,
    vhost: Annotated[
        str | None, typer.Option(help="Virtual host; by default the user's first.")
    ] = None,
    stack: StackName = "dev",
    as_json: Json = False,
    show_secrets: Annotated[
        bool, typer.Option("--show-secrets", help="Show the password in plain text.")
    ] = False,
    engine: EngineName = "auto",
    cwd: Cwd = Path(),
) -> None:
    """Print an application's connection settings: URI, CA, timeouts, retries, publisher confirms.

    The user's Secret in each region's cluster has them too, as `client.json`. Exit codes: 0 success; 2 no
    such user, region or vhost; 3 the stack is not up. Example: warren client --user producer --json
    --show-secrets > producer.json
    """
    project = read_project(cwd.resolve(), stack)
    outputs = read_stack_outputs(project, engine)
    document = client_document(outputs, user, region, vhost, secrets=show_secrets)
    if region is None and (hint := warn_of_missing_zone(outputs)):
        print_progress(hint)
    if as_json:
        print_json(document)
        return
    for key, value in document.items():
        print_result(f"{key}: {value if isinstance(value, str) else json.dumps(value)}")
