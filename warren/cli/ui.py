"""`warren ui`."""

from __future__ import annotations

from contextlib import suppress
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
    print_notice,
    print_progress,
    print_result,
)
from warren.cli.recovery import BreakGlass, Contexts, Kubeconfig, Namespace, parse_access
from warren.deploy.outputs import load_outputs
from warren.project.stopping import interrupt_on_termination
from warren.project.suggestions import suggest_command
lazy from warren.maintain.queues.regions import open_region
lazy from warren.maintain.queues.ui import UiLogin, serve_ui

SCHEMA = "warren.ui/1"


def ui(
    region: Annotated[str | None, typer.Option(description="By default the primary.")] = None,
    port: Annotated[
        int,
        typer.Option(
            ge=0, le=65535, description="The port of 127.0.0.1.", show_default="a free one"
        ),
    ] = 0,
    stack: StackName = "dev",
    as_json: Json = False,
    contexts: Contexts = None,
    namespace: Namespace = None,
    break_glass: BreakGlass = None,
    kubeconfig: Kubeconfig = None,
    engine: EngineName = "auto",
    cwd: Cwd = Path(),
) -> None:
    """Forward RabbitMQ's management UI to this machine, with a login that ends with the command.

    The login may read the messages of applications' queues, and so also purge them. It may not publish,
    declare or delete anything.

    Exit codes: 0 ended by Ctrl-C; 1 the region does not answer; 2 no such region, or the port is taken.

    Example: warren ui --region west --port 15672
    """
    access = parse_access(break_glass, kubeconfig, contexts, namespace)
    outputs = load_outputs(cwd.resolve(), stack, engine, access, [region])
    live = open_region(outputs, region, cwd.resolve())

    def announce(login: UiLogin) -> None:
        if as_json:
            print_json({"schema": SCHEMA, "region": live.name, **asdict(login)})
        else:
            print_result(
                f"The management UI of {live.name}: {login.url}\n"
                f"  user      {login.user}\n  password  {login.password}"
            )
        print_notice(
            "The UI's 'Get messages' can reorder a quorum queue, or drop a message at its delivery limit; "
            f"`{suggest_command('warren queues show QUEUE')}` does not. Ctrl-C ends the login."
        )

    with suppress(KeyboardInterrupt), interrupt_on_termination():
        serve_ui(live, port, announce, print_progress)
