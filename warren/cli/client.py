"""`warren client`."""

from __future__ import annotations

import json
from collections.abc import Callable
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
from warren.components.shared.stack_outputs import StackOutputs
from warren.deploy.discovery import Program, select_stack
from warren.deploy.outputs import load_program, load_user
from warren.deploy.users import has_user
from warren.errors import WarrenError
from warren.observe.status.client import client_document, warn_of_missing_zone


def client(
    user: Annotated[
        str, typer.Option("--user", "-u", description="The application's RabbitMQ user.")
    ],
    region: Annotated[
        str | None,
        typer.Option(description="Always connect to this region; by default to the primary."),
    ] = None,
    vhost: Annotated[
        str | None, typer.Option(description="Virtual host; by default the user's first.")
    ] = None,
    stack: StackName = "dev",
    as_json: Json = False,
    show_secrets: Annotated[
        bool, typer.Option("--show-secrets", description="Show the password in plain text.")
    ] = False,
    engine: EngineName = "auto",
    contexts: Contexts = None,
    namespace: Namespace = None,
    break_glass: BreakGlass = None,
    kubeconfig: Kubeconfig = None,
    cwd: Cwd = Path(),
) -> None:
    """Print an application's connection settings: URI, CA, timeouts, retries, publisher confirms.

    The user's Secret in each region's cluster has them too, as `client.json`. Exit codes: 0 success; 2 no
    such user, region or vhost; 3 the stack is not up. Example: warren client --user producer --json
    --show-secrets > producer.json
    """
    directory, access = cwd.resolve(), parse_access(break_glass, kubeconfig, contexts, namespace)
    program = load_program(directory, stack, engine, access, is_whole=False)
    outputs = _select_stack_of_user(
        program, user, region, lambda one: load_user(one, user, directory, stack, engine)
    )
    document = client_document(outputs, user, region, vhost, secrets=show_secrets)
    if region is None and (hint := warn_of_missing_zone(outputs)):
        print_progress(hint)
    if as_json:
        print_json(document)
        return
    for key, value in document.items():
        print_result(f"{key}: {value if isinstance(value, str) else json.dumps(value)}")


def _select_stack_of_user(
    program: Program,
    user: str,
    region: str | None,
    add_user: Callable[[StackOutputs[str]], StackOutputs[str]],
) -> StackOutputs[str]:
    """Returns the stack in which a user connects, with that user; or without, if no stack has the user."""
    stacks = [one for one in program.stacks if region in one.regions] or program.stacks
    found: list[StackOutputs[str]] = []
    for one in sorted(stacks, key=lambda one: len(one.regions) == 1):
        if len(one.regions) == 1 and any(len(other.regions) > 1 for other in found):
            break  # the user follows a primary
        try:
            one = add_user(one)  # noqa: PLW2901
        except WarrenError:
            if not one.users:  # or else the outputs list the users, and need no region
                raise
        if has_user(one, user) or len(stacks) == 1:
            found.append(one)
    if len(found) > 1 and region is None and all(len(one.regions) == 1 for one in found):
        names = ", ".join(sorted(one.primary for one in found))
        raise WarrenError(
            f"User '{user}' is in several clusters: {names}.", "Choose one with --region.", 2
        )
    return select_stack(Program(found)) if found else add_user(stacks[0])
