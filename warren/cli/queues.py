"""`warren queues`."""

from __future__ import annotations

from dataclasses import asdict
from enum import StrEnum
from pathlib import Path
from typing import Annotated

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
from warren.clients.stack.region import LiveRegion
from warren.deploy.outputs import load_outputs
from warren.project.stopping import Stop, stop_on_signals
lazy from warren.maintain.queues.listing import find_vhost, list_queues_and_connections
lazy from warren.maintain.queues.messages import read_first_messages
lazy from warren.maintain.queues.redrive import Redrive, preview_redrive, run_redrive
lazy from warren.maintain.queues.regions import open_region
lazy from warren.maintain.queues.text import format_listing, format_messages, format_redrive

SCHEMA = "warren.queues/1"

_SHOWN, _MOST_SHOWN = 5, 100


class Action(StrEnum):
    """What the command can do."""

    LIST = "list"
    SHOW = "show"
    REDRIVE = "redrive"


def queues(
    action: Annotated[
        Action,
        typer.Argument(
            metavar="[ACTION]",
            description="list: queues and connections. show: a queue's first messages, which stay in it. "
            "redrive: send a queue's dead letters back to the queues in which they died.",
        ),
    ] = Action.LIST,
    queue: Annotated[
        str | None, typer.Argument(metavar="[QUEUE]", description="The queue to show or redrive.")
    ] = None,
    vhost: Annotated[
        str | None, typer.Option(description="By default all, or the one that has the queue.")
    ] = None,
    region: Annotated[str | None, typer.Option(description="By default the primary.")] = None,
    limit: Annotated[
        int | None,
        typer.Option(
            ge=1,
            description=f"The most messages to show ({_SHOWN} by default, at most {_MOST_SHOWN}), or to "
            "send back (by default all that are ready at the start).",
        ),
    ] = None,
    into: Annotated[
        str | None,
        typer.Option(metavar="QUEUE", description="With redrive: send all to this queue."),
    ] = None,
    includes_own: Annotated[
        bool, typer.Option("--all", description="With list: also those of warren and of links.")
    ] = False,
    dry_run: DryRun = False,
    stack: StackName = "dev",
    as_json: Json = False,
    contexts: Contexts = None,
    namespace: Namespace = None,
    break_glass: BreakGlass = None,
    kubeconfig: Kubeconfig = None,
    engine: EngineName = "auto",
    cwd: Cwd = Path(),
) -> None:
    """List queues and connections, show a queue's first messages, or send dead letters back.

    The list's counts are up to ten seconds old. redrive removes a message only when its new queue has
    confirmed it, so Ctrl-C loses none. Its dry run looks at the first 1,000 messages.

    Exit codes: 0 success; 1 no answer, or messages could not be sent back; 2 no such queue, vhost or region;
    130 interrupted.

    Example: warren queues redrive orders.dead --limit 10 --dry-run
    """
    if (queue is None) != (action is Action.LIST):
        exit_with_error("show and redrive need a queue, and list takes none.", 2)
    for option, is_given, actions in (
        ("--limit", limit is not None, (Action.SHOW, Action.REDRIVE)),
        ("--into", into is not None, (Action.REDRIVE,)),
        ("--dry-run", dry_run, (Action.REDRIVE,)),
        ("--all", includes_own, (Action.LIST,)),
    ):
        if is_given and action not in actions:
            exit_with_error(f"{option} is only for {' and '.join(actions)}.", 2)
    if action is Action.SHOW and (limit or 0) > _MOST_SHOWN:
        exit_with_error(f"show takes a --limit of at most {_MOST_SHOWN}.", 2)
    if any("\ud800" <= character <= "\udfff" for character in f"{queue}{vhost}{into}"):
        exit_with_error("The names of queues and vhosts must be UTF-8.", 2)
    access = parse_access(break_glass, kubeconfig, contexts, namespace)
    outputs = load_outputs(cwd.resolve(), stack, engine, access, [region])
    live = open_region(outputs, region, cwd.resolve())
    if queue is None:
        _print_listing(live, vhost, includes_own=includes_own, as_json=as_json)
    elif action is Action.SHOW:
        _print_messages(live, find_vhost(live, queue, vhost), queue, limit, as_json=as_json)
    else:
        redrive = Redrive(find_vhost(live, queue, vhost), queue, into, limit)
        _send_back(live, redrive, dry_run=dry_run, as_json=as_json)


def _print_listing(
    region: LiveRegion, vhost: str | None, *, includes_own: bool, as_json: bool
) -> None:
    found, connections = list_queues_and_connections(
        region, vhost, print_progress, includes_own=includes_own
    )
    if as_json:
        _print_document(
            region, queues=list(map(asdict, found)), connections=list(map(asdict, connections))
        )
    else:
        print_result(format_listing(region.name, found, connections))


def _print_messages(
    region: LiveRegion, vhost: str, queue: str, limit: int | None, *, as_json: bool
) -> None:
    messages = read_first_messages(region, vhost, queue, limit or _SHOWN)
    if as_json:
        _print_document(region, vhost=vhost, queue=queue, messages=list(map(asdict, messages)))
    else:
        print_result(format_messages(_name_queue(region, vhost, queue), messages))


def _send_back(region: LiveRegion, redrive: Redrive, *, dry_run: bool, as_json: bool) -> None:
    if dry_run:
        result = preview_redrive(region, redrive)
    else:
        with stop_on_signals(stop := Stop(), print_progress):
            result = run_redrive(region, redrive, stop, print_progress)
    if as_json:
        _print_document(
            region,
            **asdict(redrive),
            dry_run=dry_run,
            total=result.total,
            sent=result.sent,
            kept=list(map(asdict, result.kept)),
            unseen=result.unseen,
            error=result.error and result.error.message,
        )
    else:
        place = _name_queue(region, redrive.vhost, redrive.queue)
        print_result(format_redrive(place, result, dry_run=dry_run))
    if result.error:
        raise result.error
    if result.kept:
        raise typer.Exit(1)


def _name_queue(region: LiveRegion, vhost: str, queue: str) -> str:
    return f"Queue {queue} of vhost {vhost} in {region.name}"


def _print_document(region: LiveRegion, **fields: object) -> None:
    print_json({"schema": SCHEMA, "region": region.name, **fields})
