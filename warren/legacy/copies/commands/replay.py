"""`warren replay`."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import asdict
from pathlib import Path
from typing import Annotated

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
from warren.cli.durations import duration_option
from warren.cli.recovery import BreakGlass, Contexts, Kubeconfig, Namespace, parse_access
from warren.deploy.outputs import load_outputs
from warren.errors import WarrenError
from warren.legacy.copies.replay.request import ReplayQueue
from warren.legacy.copies.replay.target import ReplayPreflight, ReplayTarget
from warren.legacy.copies.replay.text import (
    ReplayProgressPrinter,
    format_replay_plan,
    format_replay_result,
)
from warren.project.suggestions import suggest_command
from warren.recover.decision.readiness import MARGIN_SECONDS

SCHEMA = "warren.replay/1"


def replay(
    source: Annotated[
        str,
        typer.Option(
            "--of", description="The region whose messages are replayed. It is not contacted."
        ),
    ],
    target: Annotated[
        str,
        typer.Option(
            "--region", description="The region with the copies, where the messages are delivered."
        ),
    ],
    stack: StackName = "dev",
    queues: Annotated[
        list[str] | None,
        typer.Option("--queue", description="VHOST/QUEUE; can be repeated. Default: all queues."),
    ] = None,
    margin: Annotated[
        float,
        duration_option(
            "Start the replay this long before each queue's acknowledgement watermark. The longer, the more "
            "duplicates.",
        ),
    ] = MARGIN_SECONDS,
    again: Annotated[
        bool, typer.Option("--again", description="Also deliver what an earlier replay delivered.")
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
    """Deliver unacknowledged messages of a lost region from the standby copies.

    Each queue gets the messages after its acknowledgement watermark. Run it again to watch a replay that is
    running; it does not deliver messages a second time. It does not redirect applications. Exit codes: 0
    success; 1 failed; 2 invalid arguments, or not confirmed. Example: warren replay --of east --region west
    """
    directory = cwd.resolve()
    access = parse_access(break_glass, kubeconfig, contexts, namespace)
    outputs = load_outputs(directory, stack, engine, access)
    destination = ReplayTarget(outputs, source, target, directory)
    before = destination.run_preflight()
    chosen = _select_queues(before.queues, queues)
    milliseconds = round(margin * 1000)
    if dry_run or not as_json:
        _print_preview(before, chosen, source, target, milliseconds, as_json=as_json)
    if dry_run:
        return
    identity = before.under_way
    if identity:
        print_progress(f"replay {identity} is already running; watching it")
    else:
        _confirm_replay(source, target, yes=yes)
        identity = destination.request_replay(chosen, milliseconds, again=again)
        print_progress(f"replay {identity} requested; it goes on in {target} if this command stops")
    result = destination.wait_for_replay(
        identity,
        ReplayProgressPrinter(target, destination.region.agent_log_command, print_progress),
    )
    if not result.jobs:
        raise WarrenError(
            f"The agents of {target} have no route into any of these queues: their configuration is "
            "outdated.",
            f"Run {suggest_command('warren up')}.",
        )
    if before.back and not before.under_way and len(chosen) == len(before.queues):
        destination.record_unreplicated_delivered()
    if as_json:
        print_json({"schema": SCHEMA, "delivered": result.delivered, **asdict(result)})
    else:
        print_result("")
        print_result(format_replay_result(result))


def _select_queues(
    available: Sequence[ReplayQueue], names: Sequence[str] | None
) -> list[ReplayQueue]:
    if not names:
        return list(available)
    by_name = {item.name for item in available}
    for name in names:
        if name not in by_name:
            listed = ", ".join(item.name for item in available) or "none"
            exit_with_error(f"There is no copy for queue {name}. Queues with copies: {listed}.", 2)
    return [item for name in dict.fromkeys(names) for item in available if item.name == name]


def _print_preview(
    before: ReplayPreflight,
    chosen: list[ReplayQueue],
    source: str,
    target: str,
    margin_ms: int,
    *,
    as_json: bool,
) -> None:
    if as_json:
        print_json(
            {
                "schema": SCHEMA,
                "of": source,
                "in": target,
                "margin_ms": margin_ms,
                "queues": [asdict(item) for item in chosen],
                "lacking": list(before.lacking),
                "under_way": before.under_way,
            }
        )
    else:
        print_result(format_replay_plan(source, target, chosen, margin_ms, before.lacking))


def _confirm_replay(source: str, target: str, *, yes: bool) -> None:
    confirm_by_name(
        target, f"'replay' delivers messages of {source} in {target}", "deliver them there", yes=yes
    )
