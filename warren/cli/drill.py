"""`warren drill`."""

from __future__ import annotations

from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Annotated, Any

import typer

from warren.cli.common import (
    Cwd,
    DryRun,
    EngineName,
    Json,
    KeepFile,
    StackName,
    Yes,
    print_json,
    print_progress,
    print_result,
)
from warren.cli.durations import duration_option
from warren.cli.procedure import Proposal, confirm_and_run
from warren.cli.promotion import Force, refuse_blocked
from warren.cli.recovery import BreakGlass, Contexts, Kubeconfig, Namespace, parse_access
from warren.cli.roles_file import NO_CHANGE, locate_roles, write_roles
from warren.components.shared.stack_outputs import StackOutputs
from warren.deploy.outputs import load_outputs, load_user
from warren.errors import WarrenError
from warren.project.labs import cut_off_region, refuse_regions_outside_lab
from warren.project.suggestions import suggest_command
from warren.recover.drill.drill import Drill, DrillOptions, DrillOutcome
from warren.recover.drill.loss import (
    PAUSE_BEYOND_LEASE_SECONDS,
    LossDrill,
    find_standby,
    require_armed_voter,
)
from warren.recover.drill.probe import ProbeRoute
from warren.recover.promotion.text import format_switchover_plan

SCHEMA = "warren.drill/1"
MAX_PAUSE_SECONDS = 3.0
FAILED = 4
"""The exit code of a drill that ran and failed."""


def drill(
    to: Annotated[
        str | None, typer.Option("--to", description="The standby that becomes primary.")
    ] = None,
    lose: Annotated[
        bool,
        typer.Option(
            "--lose",
            description="Instead of --to, on the lab: cut the primary off, for dr.automatic.",
        ),
    ] = False,
    stack: StackName = "dev",
    stay: Annotated[bool, typer.Option("--stay", description="Do not switch back.")] = False,
    rate: Annotated[
        float,
        typer.Option(description="Messages that the probe publishes each second.", ge=1, le=1000),
    ] = 100,
    duration: Annotated[
        float, duration_option("How long the probe runs before and after each switchover.")
    ] = 10,
    max_pause: Annotated[
        float | None,
        duration_option(
            "Fail if publishing is interrupted for longer: by default 3s, or with --lose the lease and 10s."
        ),
    ] = None,
    max_lost: Annotated[int, typer.Option(description="Fail if more messages are lost.", ge=0)] = 0,
    report: Annotated[
        Path | None,
        typer.Option(metavar="FILE", description="The HTML report; drill.html by default."),
    ] = None,
    vhost: Annotated[
        str | None,
        typer.Option(description="The probe's virtual host; by default its user's first."),
    ] = None,
    exchange: Annotated[
        str, typer.Option(description="The exchange that the probe publishes to.")
    ] = "drill",
    queue: Annotated[
        str,
        typer.Option(description="The queue that the probe consumes. No application may use it."),
    ] = "drill",
    routing_key: Annotated[
        str, typer.Option(description="The routing key of the probe's messages.")
    ] = "drill",
    user: Annotated[str, typer.Option(description="The RabbitMQ user of the probe.")] = "drill",
    force: Force = False,
    keep_file: KeepFile = False,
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
    """Switch over to a standby and back, and measure the interruption and lost messages.

    All applications are affected by both switchovers. A probe publishes and consumes through its own
    exchange and queue. The report (HTML or JSON) has the lost and duplicate messages, and how long publishing
    was interrupted. Exit codes: 0 passed; 1 did not start, or stopped early; 2 invalid arguments, or not
    confirmed; 4 failed. Example: warren drill --to west --report drill.html
    """
    directory = cwd.resolve()
    access = parse_access(break_glass, kubeconfig, contexts, namespace)
    outputs = load_outputs(directory, stack, engine, access, [to])
    outputs = load_user(outputs, user, directory, stack, engine)
    vhosts = outputs.client.vhosts.get(user, ()) if outputs.client else ()
    place = ProbeRoute(vhost or next(iter(vhosts), ""), exchange, queue, routing_key, user)
    if lose == (to is not None):
        raise WarrenError(
            "A drill either switches over to a standby, or loses the primary.",
            "Give one of --to REGION and --lose.",
            2,
        )
    options = DrillOptions(
        to or "",
        place,
        rate,
        duration,
        stay,
        MAX_PAUSE_SECONDS if max_pause is None else max_pause,
        max_lost,
        lose,
    )
    if lose:
        exercise = _prepare_loss(outputs, options, directory, keeps_max_pause=max_pause is not None)
    else:
        exercise = Drill(outputs, options, directory)
    preflight = exercise.run_preflight()
    for text in exercise.list_cautions():
        print_progress(f"CAUTION: {text}")
    proposal = Proposal(
        *(
            _describe_loss(preflight.source, stay=stay)
            if to is None
            else _describe_switchovers(
                format_switchover_plan(exercise.plan(preflight)), preflight.source, to, stay=stay
            )
        ),
        run=lambda: exercise.run(preflight, print_progress),
        guard=lambda: refuse_blocked(preflight.reasons, force=force),
    )
    outcome = confirm_and_run(proposal, None if as_json else print_result, dry_run=dry_run, yes=yes)
    if outcome is None:
        if as_json:
            print_json(
                {"schema": SCHEMA, "to": to, "reasons": list(preflight.reasons), "done": False}
            )
        return
    changed = NO_CHANGE
    if outcome.epoch:
        changed = write_roles(
            locate_roles(directory, stack, access, outputs),
            outcome.primary,
            "",
            outcome.epoch,
            keep=keep_file,
            there=preflight.source,
        )
    # Not at the top: every command loads this module, and only a drill has a report.
    from warren.recover.drill import report as drill_report

    file = _write_report(drill_report.render_drill_page(outcome), directory, report)
    if as_json:
        shown: dict[str, Any] = {
            "schema": SCHEMA,
            **drill_report.drill_to_json(outcome),
            "done": True,
        }
        print_json({**shown, "report": file, **changed.to_json()})
    else:
        for part in ("", drill_report.format_drill_report(outcome), "", changed.text, file):
            print_result(part)
    _exit_if_failed(outcome)


def _prepare_loss(
    outputs: StackOutputs[str], options: DrillOptions, directory: Path, *, keeps_max_pause: bool
) -> LossDrill:
    refuse_regions_outside_lab(outputs, directory)
    standby = find_standby(outputs, directory)
    voter = require_armed_voter(outputs, standby, directory)
    limit = (
        options.max_pause if keeps_max_pause else voter.lease_seconds + PAUSE_BEYOND_LEASE_SECONDS
    )
    return LossDrill(
        outputs,
        replace(options, to=standby, max_pause=limit),
        directory,
        voter,
        partial(cut_off_region, directory),
    )


def _describe_switchovers(
    plan: str, source: str, to: str, *, stay: bool
) -> tuple[str, str, str, str]:
    """Returns the texts of the `Proposal`."""
    back = "" if stay else ", and back"
    afterwards = f"{to} stays primary." if stay else f"Then the same steps back to {source}."
    return (
        f"{plan}\n{afterwards}",
        to,
        f"'drill' makes {to} primary instead of {source}{back}, for all applications",
        f"make it primary{back}",
    )


def _describe_loss(source: str, *, stay: bool) -> tuple[str, str, str, str]:
    """Returns the texts of the `Proposal`."""
    afterwards = "That one stays primary." if stay else f"Then a switchover back to {source}."
    return (
        f"{source} is cut off in the lab until the voters have elected a standby. {afterwards}",
        source,
        f"'drill' cuts {source} off, for all applications",
        "cut it off",
    )


def _exit_if_failed(outcome: DrillOutcome) -> None:
    if outcome.stopped:
        unfinished = (
            f"Finish the switchover: {suggest_command(f'warren switchover --to {outcome.unfinished_target}')}"
            if outcome.unfinished_target
            else f"To switch back: {suggest_command(f'warren switchover --to {outcome.source}')}"
            if outcome.primary != outcome.source
            else f"Check the stack: {suggest_command('warren status')}"
        )
        raise WarrenError(
            f"The drill stopped early: {outcome.stopped.rstrip('.')}. {outcome.primary} is primary.",
            f"{unfinished}.",
        )
    if outcome.failures:
        raise typer.Exit(FAILED)


def _write_report(text: str, directory: Path, report: Path | None) -> str:
    file = report or directory / "drill.html"
    try:
        file.write_text(text, "utf-8")
    except OSError as error:
        print_progress(f"cannot write {file}: {error.strerror}")
        return ""
    return str(file)
