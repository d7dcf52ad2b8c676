"""`warren leftovers`."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import asdict, replace
from pathlib import Path
from typing import Annotated, Any, Literal

import typer

from warren.cli.common import (
    Cwd,
    DryRun,
    EngineName,
    Json,
    StackName,
    Yes,
    confirm_by_name,
    exit_with_error,
    print_json,
    print_progress,
    print_result,
)
from warren.cli.recovery import BreakGlass, Contexts, Kubeconfig, Namespace, parse_access
from warren.deploy.outputs import load_outputs
from warren.legacy.copies.leftovers.quarantine import Quarantine
from warren.legacy.copies.leftovers.queues import MOVED, Leftover, UndeliveredMessages
from warren.legacy.copies.leftovers.text import format_messages, format_result, format_undelivered
from warren.legacy.copies.unreplicated import refuse_undelivered
from warren.project.suggestions import suggest_command

SCHEMA = "warren.leftovers/1"

Action = Literal["set-aside", "bring-back", "discard", "show", "stop"]


def leftovers(
    region: Annotated[str, typer.Option("--region", description="The former primary.")],
    stack: StackName = "dev",
    queues: Annotated[
        list[str] | None,
        typer.Option("--queue", description="VHOST/QUEUE; can be repeated. Default: all queues."),
    ] = None,
    set_aside: Annotated[
        bool,
        typer.Option(
            "--set-aside", description="Quarantine the messages, so that no application gets them."
        ),
    ] = False,
    bring_back: Annotated[
        bool,
        typer.Option(
            "--bring-back", description="Move quarantined messages back into their queues."
        ),
    ] = False,
    discard: Annotated[
        bool, typer.Option("--discard", description="Delete quarantined messages for good.")
    ] = False,
    show: Annotated[
        int | None,
        typer.Option(
            "--show",
            metavar="N",
            ge=1,
            le=200,
            description="Show the first N quarantined messages of each queue, without bodies. They stay.",
        ),
    ] = None,
    stop: Annotated[
        bool,
        typer.Option("--stop", description="Stop moves that an earlier command started."),
    ] = False,
    unfenced: Annotated[
        bool,
        typer.Option(
            "--unfenced",
            description="Confirm, for a region without fencing, that no application is connected.",
        ),
    ] = False,
    force: Annotated[
        bool,
        typer.Option(
            "--force",
            description="Quarantine though the region's unreplicated messages were not delivered elsewhere.",
        ),
    ] = False,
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
    """List, quarantine, restore or delete undelivered messages in a former primary.

    The new primary has delivered them by a replay, so quarantine them before the region becomes primary
    again, or consumers get duplicates. Messages keep their properties, headers and routing keys, but not the
    exchange that they were published to. The brokers finish a move when the command is interrupted; that can
    duplicate messages, but never loses any. Streams are not touched. Exit codes: 0 success; 1 failed; 2
    invalid arguments, refused, or not confirmed. Example: warren leftovers --region east --set-aside
    """
    action = _select_action(
        set_aside=set_aside, bring_back=bring_back, discard=discard, show=show, stop=stop
    )
    directory = cwd.resolve()
    access = parse_access(break_glass, kubeconfig, contexts, namespace)
    outputs = load_outputs(directory, stack, engine, access)
    quarantine = Quarantine(outputs, region, directory)
    before = quarantine.count_messages()
    chosen = _select_queues(before, queues)
    if action == "show":
        _print_messages(quarantine, region, chosen, show or 0, as_json=as_json)
        return
    if action == "set-aside":
        quarantine.refuse_open(before, unfenced=unfenced)
        if not force:
            refuse_undelivered(outputs, region, directory, print_progress)
        if not queues:
            chosen = quarantine.select_delivered(before, chosen, print_progress)
    about = replace(before, queues=chosen)
    if action is None or dry_run or not as_json:
        _print_inventory(region, about, action, as_json=as_json and (action is None or dry_run))
    if action is None or dry_run:
        return
    results = _run_action(quarantine, region, action, chosen, unfenced=unfenced, yes=yes)
    if as_json:
        print_json({"schema": SCHEMA, "in": region, "action": action, "results": results})
    else:
        print_result("")
        print_result("\n".join(format_result(item) for item in results) or "Nothing to do.")
    if any(item.get("remaining") for item in results):
        raise typer.Exit(1)


def _select_action(
    *, set_aside: bool, bring_back: bool, discard: bool, show: int | None, stop: bool
) -> Action | None:
    flags: dict[Action, bool] = {
        "set-aside": set_aside,
        "bring-back": bring_back,
        "discard": discard,
        "show": show is not None,
        "stop": stop,
    }
    asked: list[Action] = [name for name, is_said in flags.items() if is_said]
    if len(asked) > 1:
        exit_with_error(f"Use only one of {' and '.join(f'--{name}' for name in asked)}.", 2)
    return asked[0] if asked else None


def _select_queues(inventory: UndeliveredMessages, names: Sequence[str] | None) -> list[Leftover]:
    if not names:
        return list(inventory.queues)
    by_name = {item.name for item in inventory.queues}
    for name in names:
        if name in inventory.streams:
            exit_with_error(f"--queue {name} is a stream. Streams are not moved.", 2)
        if name not in by_name:
            listed = ", ".join(item.name for item in inventory.queues) or "none"
            exit_with_error(f"There is no application queue {name}. Queues: {listed}.", 2)
    return [item for name in dict.fromkeys(names) for item in inventory.queues if item.name == name]


def _print_inventory(
    region: str, inventory: UndeliveredMessages, action: Action | None, *, as_json: bool
) -> None:
    if as_json:
        print_json({"schema": SCHEMA, "in": region, "action": action, **asdict(inventory)})
    else:
        print_result(format_undelivered(region, inventory))


def _print_messages(
    quarantine: Quarantine, region: str, chosen: Sequence[Leftover], count: int, *, as_json: bool
) -> None:
    by_queue = quarantine.peek_messages(chosen, count)
    if as_json:
        print_json({"schema": SCHEMA, "in": region, "action": "show", "messages": by_queue})
    else:
        print_result(
            "\n".join(format_messages(name, messages) for name, messages in by_queue.items())
        )


def _run_action(
    quarantine: Quarantine,
    region: str,
    action: Action,
    chosen: list[Leftover],
    *,
    unfenced: bool,
    yes: bool,
) -> list[dict[str, Any]]:
    if action == "stop":
        return quarantine.stop_moves(chosen)
    if action == "discard":
        quarantined = [item for item in chosen if item.aside]
        number = sum(item.aside or 0 for item in quarantined)
        names = ", ".join(item.name for item in quarantined)
        if quarantined:
            _confirm_action(region, f"delete {number} messages of {names} for good", yes=yes)
        return quarantine.discard_messages(quarantined)
    if action == "bring-back":
        number = sum(item.aside or 0 for item in chosen)
        _confirm_action(region, f"move {number} messages back into their queues", yes=yes)
        return _watch_move(lambda: quarantine.restore_messages(chosen, print_progress), region)
    number = sum(item.messages or 0 for item in chosen if item.type in MOVED)
    _confirm_action(region, f"quarantine {number} messages", yes=yes)
    return _watch_move(
        lambda: quarantine.quarantine_messages(chosen, print_progress, unfenced=unfenced), region
    )


def _watch_move(move: Callable[[], list[dict[str, Any]]], region: str) -> list[dict[str, Any]]:
    try:
        return move()
    except KeyboardInterrupt:
        print_progress(
            "the brokers finish the move; run the command again to watch, or "
            f"`{suggest_command(f'warren leftovers --region {region} --stop')}` to stop it"
        )
        raise


def _confirm_action(region: str, what: str, *, yes: bool) -> None:
    confirm_by_name(region, f"This would {what} in {region}", what, yes=yes)
