"""`warren up`."""

from __future__ import annotations

import atexit
import gc
import os
import sys
from collections.abc import Collection
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from warren.cli.common import Cwd, EngineName, Json, Rebuilt, StackName, print_json, say, tell
from warren.engines.base import Engine, Options, Result
from warren.errors import WarrenError
from warren.runtime.project import Project, read

if TYPE_CHECKING:
    from components.outputs import EstateOutputs
    from components.settings import Settings
    from warren.values import Properties

TIMEOUT = 1800
"""Seconds of a wait for a volume or a broker, which may take twice its drain timeout to stop."""
SCHEMA = "warren.up/1"
GARBAGE = (50_000, 20, 20)
"""Of `gc.set_threshold`: objects, and rounds of each generation."""


def up(
    stack: StackName = "dev",
    as_json: Json = False,
    engine: EngineName = "auto",
    wait: Annotated[
        bool, typer.Option(help="Wait until all brokers and links are healthy.")
    ] = True,
    rebuilt: Rebuilt = False,
    delete_messages_of: Annotated[
        list[str] | None,
        typer.Option(
            metavar="REGION",
            help="Delete a region or its namespace, or scale its brokers down, even if its queues lose "
            "messages.",
        ),
    ] = None,
    cwd: Cwd = Path(),
) -> None:
    """Create or update the stack: its lab if it has one, its regions and links.

    Waits until the estate is healthy, except for problems that waiting does not solve, such as an incomplete
    standby copy; these are reported. Exit codes: 0 success; 1 failed, or not healthy in time; 2 invalid
    settings; 130 interrupted: run it again. Example: warren up --stack dev
    """
    from warren.engines import text
    from warren.engines.select import engine_for
    from warren.estate import waiting
    from warren.estate.job_notes import job_notes
    from warren.runtime import labs, settings
    from warren.runtime.timing import Stopwatch

    _collect_rarely()
    watch = Stopwatch(os.environ, Path(sys.prefix))
    project = read(cwd.resolve(), stack)
    declared = settings.check(project)
    runner = engine_for(project, engine)
    say(f"stack {stack}, engine {runner.name}")
    known = deployed(runner.outputs())
    checked = check_losses(known, project, declared, delete_messages_of or ())
    with watch.part("lab"):
        lab_changed = labs.ensure(project, say)
    # A lab that was just started may be a new one under the old name, and is ours to fill.
    options = Options(rebuilt=rebuilt or lab_changed)
    runner = engine_for(project.accept_losses(checked), engine, options)
    with watch.part("resources"):
        result = _apply(runner, project, known, declared, TIMEOUT)
    notes = job_notes(result.changed, result.outputs, project.directory)
    for note in notes:
        say(note)
    with watch.part("health"):
        put_right, status = waiting.settled(project, result.outputs, say, wait=wait)
    promoted = _report_promotion(result, project, declared)
    if as_json:
        more = {
            "schema": SCHEMA,
            "put_right": sorted(put_right),
            "notes": notes,
            "summary": promoted,
            "timing": watch.to_json(),
        }
        print_json(result.to_json() | more | ({"status": status.to_json()} if status else {}))
    else:
        tell(text.summary(result, lab_changed=lab_changed, put_right=put_right))
        if status is not None:
            from warren.estate.text import status_table

            tell(status_table(status))
            there = [name for name, region in status.regions.items() if region.nodes_ready]
            whole = len(status.regions) == len(there) > 1
            cut = there[0] if whole and labs.settings_of(project) is not None else ""
            tell(text.next_steps(stack, cut=cut))
        if result.by_hand:
            tell("\n".join(["", *result.by_hand]))
        if promoted:
            tell(f"\n{promoted}")
    healthy = status is None or not status.awaited
    if status is not None and healthy:
        for problem in status.problems:
            say(f"not waiting for: {problem}")
    say(watch.text() if healthy else watch.text().replace("ready", "not healthy", 1))
    if not healthy:
        raise typer.Exit(1)


def _collect_rarely() -> None:
    # Most of what the SDKs make lives to the end: looking for garbage among it every 700 objects takes a
    # tenth of a run that changes nothing, and once more at the end of the process.
    gc.set_threshold(*GARBAGE)
    atexit.register(gc.freeze)


def deploy(project: Project, engine: str, timeout: float, *, any_series: bool = False) -> None:
    """Applies a running stack's file with the checks of `up`.

    Args:
        project: with the stack file.
        engine: the `--engine` option.
        timeout: seconds for each volume.
        any_series: accept a lower series of RabbitMQ, by which an upgrade goes back.
    """
    from warren.engines.select import engine_for
    from warren.runtime import settings

    _collect_rarely()
    declared = settings.check(project)
    known = deployed(engine_for(project, engine).outputs())
    checked = check_losses(known, project, declared, ())
    if any_series and known is not None:
        checked += [f"series/{region}" for region in known.regions]
    runner = engine_for(project.accept_losses(checked), engine)
    result = _apply(runner, project, known, declared, timeout)
    if promoted := _report_promotion(result, project, declared):
        say(promoted)


def deployed(outputs: Properties | None) -> EstateOutputs[str] | None:
    """The estate of the last `up`; None without one, or with outputs of another program or version."""
    from components.outputs import OutputsError
    from components.outputs import read as read_outputs
    from warren.values import reveal

    try:
        return read_outputs(reveal(outputs)) if outputs else None
    except OutputsError:
        return None


def _apply(
    engine: Engine,
    project: Project,
    known: EstateOutputs[str] | None,
    declared: Settings | None,
    timeout: float,
) -> Result:
    """Grows volumes, then runs the engine: new brokers and a higher disk_free_limit need the new size."""
    from warren.maintenance import volumes

    grown = volumes.reconcile(project, known, declared, say, timeout) if known and declared else []
    result = _run(engine, project)
    if not grown:
        return result
    counts = result.counts | {"update": result.counts.get("update", 0) + len(grown)}
    return replace(result, counts=counts, changed=[*grown, *result.changed])


def check_losses(
    known: EstateOutputs[str] | None,
    project: Project,
    declared: Settings | None,
    allowed: Collection[str],
) -> list[str]:
    """Refuses to delete regions and brokers whose queues still hold messages.

    Returns:
        The losses that the program's guards may accept then: they can't ask the brokers.
    """
    if known is None:
        return []
    from warren.recovery.undelivered.removal import leaving, refuse_fewer, refuse_loss, removed

    meant = [f"{kind}/{region}" for region in allowed for kind in ("region", "brokers")]
    accepted = {*meant, *(declared.accept_loss if declared else ())}
    gone = [region for region in removed(known, project) if f"region/{region}" not in accepted]
    refuse_loss(known, gone, project.stack, project.directory)
    checked = [*meant, *(f"region/{name}" for name in gone)]
    if declared is None:
        return checked
    brokers = {
        name: region.broker.most_replicas
        for name, region in declared.regions.items()
        if f"brokers/{name}" not in accepted and name not in declared.dr.lost
    }
    fewer = leaving(known, brokers, project.directory)
    refuse_fewer(known, fewer, project.stack, project.directory)
    return [*checked, *(f"brokers/{name}" for name in brokers)]


def _report_promotion(result: Result, project: Project, declared: Settings | None) -> str:
    """Returns the summary of a promotion by the stack file; "" if the primary is the same."""
    known = deployed(result.outputs) if result.was_primary else None
    if known is None or result.was_primary == known.primary:
        return ""
    from warren.recovery.journal.history import report_promotion

    fenced = declared is None or (bool(declared.dr.fence) and declared.dr.shape != "active-active")
    return report_promotion(result.was_primary, known, project.directory, say, fenced=fenced)


def _run(engine: Engine, project: Project) -> Result:
    """Runs the engine. If a topology job may have failed to log in, restores its user and tries again."""
    try:
        return engine.up(say)
    except WarrenError:
        from warren.estate import reconcile
        from warren.runtime.declared_roles import lost_regions

        outputs, lost = engine.outputs(), lost_regions(project)
        if not outputs or not reconcile.let_administrators_in(
            outputs, project.directory, say, lost
        ):
            raise
    return engine.up(say)
