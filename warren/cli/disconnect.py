"""`warren disconnect`."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import asdict
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from warren.cli.common import (
    Cwd,
    DryRun,
    EngineName,
    Json,
    StackName,
    exit_with_error,
    print_json,
    print_progress,
    print_result,
)
from warren.cli.recovery import BreakGlass, Contexts, Kubeconfig, Namespace, parse_access
from warren.deploy.outputs import load_outputs

if TYPE_CHECKING:
    from warren.observe.status.connections import DisconnectResult

SCHEMA = "warren.disconnect/1"


def disconnect(
    user: Annotated[str, typer.Option("--user", "-u", description="The RabbitMQ user.")],
    regions: Annotated[
        list[str] | None,
        typer.Option(
            "--region", description="Only in this region; can be repeated. Default: all regions."
        ),
    ] = None,
    stack: StackName = "dev",
    dry_run: DryRun = False,
    as_json: Json = False,
    engine: EngineName = "auto",
    contexts: Contexts = None,
    namespace: Namespace = None,
    break_glass: BreakGlass = None,
    kubeconfig: Kubeconfig = None,
    cwd: Cwd = Path(),
) -> None:
    """Close all connections of a user.

    Clients whose credentials are still valid reconnect. Lost regions (dr.lost) are skipped. Exit codes: 0
    success; 1 a region did not answer; 2 no such user or region. Example: warren disconnect --user producer
    """
    from warren.observe.status.connections import disconnect_user as end_all

    directory = cwd.resolve()
    access = parse_access(break_glass, kubeconfig, contexts, namespace)
    outputs = load_outputs(directory, stack, engine, access, regions or ())
    chosen = regions or sorted(outputs.regions.keys() - {*outputs.lost})
    for name in chosen:
        if name not in outputs.regions:
            exit_with_error(
                f"There is no region '{name}'. Regions: {', '.join(outputs.regions)}.", 2
            )
    print_progress(f"listing connections of {user} in {', '.join(chosen)}")
    results = end_all(outputs, user, chosen, directory, dry_run=dry_run)
    unasked = [item for item in results if item.unasked]
    if not unasked and not any(item.known or item.found for item in results):
        exit_with_error(f"There is no user '{user}' in RabbitMQ, and no open connection of it.", 2)
    if as_json:
        print_json({"schema": SCHEMA, "user": user, "regions": [asdict(item) for item in results]})
    else:
        print_result("\n".join(_format_results(results, dry_run=dry_run)))
    if unasked:
        raise typer.Exit(1)


def _format_results(results: Sequence[DisconnectResult], *, dry_run: bool) -> list[str]:
    lines: list[str] = []
    for item in results:
        if item.unasked:
            lines.append(
                f"{item.region}: connections may still be open, since the region did not answer: "
                f"{item.unasked}. Run the command again when it does."
            )
        elif dry_run:
            lines.append(f"{item.region}: {item.found} open")
        else:
            lines.append(f"{item.region}: {item.found - len(item.hanging)} closed")
            lines += [
                f"{item.region}: {name} is disconnected, but RabbitMQ lists it until {node} restarts"
                for name, node in item.hanging.items()
            ]
    return lines
