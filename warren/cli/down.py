"""`warren down`."""

from __future__ import annotations

import sys
from collections.abc import Iterable
from pathlib import Path
from typing import Annotated

import typer

from warren.cli.common import (
    Cwd,
    EngineName,
    Json,
    Rebuilt,
    StackName,
    Yes,
    exit_with_error,
    print_json,
    print_progress,
    print_result,
)
from warren.deploy.engines.base import Engine, EngineOptions
from warren.project.project import Project, read_project

SCHEMA = "warren.down/1"


def down(
    stack: StackName = "dev",
    as_json: Json = False,
    engine: EngineName = "auto",
    yes: Yes = False,
    lab: Annotated[bool, typer.Option("--lab", description="Also delete the stack's lab.")] = False,
    skip_unreachable: Annotated[
        bool,
        typer.Option(
            "--skip-unreachable",
            description="Remove resources of clusters that do not answer from the state, without "
            "deleting them.",
        ),
    ] = False,
    rebuilt: Rebuilt = False,
    cwd: Cwd = Path(),
) -> None:
    """Delete all resources of the stack, with the messages in its queues.

    Exit codes: 0 deleted; 1 refused or failed; 2 invalid settings, or not confirmed. Example: warren down
    --stack dev --lab --yes
    """
    from warren.deploy.engines.embedded.clear_state import clear_stack_state
    from warren.deploy.engines.select import select_engine
    from warren.project import labs

    project = read_project(cwd.resolve(), stack)
    if not yes:
        if not sys.stdin.isatty():
            exit_with_error(f"'down' deletes all resources of '{stack}'. Add --yes to confirm.", 2)
        for line in _messages(select_engine(project, engine), project):
            print_result(line)
        typed = typer.prompt(f"This deletes all resources and messages of '{stack}'. Type its name")
        if typed != stack:
            exit_with_error("The name does not match. Nothing was changed.", 2)
    options = EngineOptions(rebuilt=rebuilt, skip_unreachable=skip_unreachable)
    runner = select_engine(project, engine, options)
    if lab and labs.read_lab_settings(project) is not None and runner.name == "embedded":
        # The clusters are deleted with the lab: no need to delete their resources first.
        result = clear_stack_state(project)
    else:
        result = runner.down(print_progress)
    ended = lab and labs.delete_lab(project, print_progress)
    if as_json:
        document = {"counts": result.counts, "lost": dict(result.lost), "lab_ended": ended}
        print_json({"schema": SCHEMA, **document})
    else:
        print_result(f"{result.counts.get('delete', 0)} resources of '{stack}' deleted.")
        for region, count in result.lost.items():
            print_result(
                f"{region} is lost (dr.lost): its {count} resources stay in the state and were not deleted. "
                "When it is back, remove it from dr.lost and run the command again. If it is gone for good, "
                "add --skip-unreachable."
            )
        if ended:
            print_result("The lab is deleted.")
        else:
            _print_remaining_volumes(project)


def _print_remaining_volumes(project: Project) -> None:
    from warren.values import mapping_at, value_at

    regions = mapping_at(project.section("regions"))
    if given := [
        x for x in regions if value_at(regions, x, "existing_namespace") in (True, "true")
    ]:
        print_result(
            f"The existing namespace stays in {', '.join(given)}, and so do the volumes with their messages. "
            "To delete those, see docs/clusters.md#an-existing-namespace."
        )


def _messages(engine: Engine, project: Project) -> Iterable[str]:
    """Messages that would be deleted with the queues."""
    from warren.clients.stack.outputs import parse_outputs_or_none
    from warren.deploy.removal import describe_held_messages

    outputs = parse_outputs_or_none(engine.outputs())
    return describe_held_messages(outputs, project.directory) if outputs else ()
