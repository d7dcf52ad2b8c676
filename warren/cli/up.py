"""`warren up`."""

from __future__ import annotations

import os
import sys
from functools import partial
from pathlib import Path
from typing import Annotated

import typer

from warren.cli.common import (
    Cwd,
    EngineName,
    Json,
    Rebuilt,
    StackName,
    exit_with_error,
    print_json,
    print_progress,
    print_result,
)
from warren.project.own_program import read_own_project
from warren.project.project import Project

TIMEOUT_SECONDS = 1800
"""Seconds of a wait for a volume or a broker, which may take twice its drain timeout to stop."""
SCHEMA = "warren.up/1"


def up(
    stack: StackName = "dev",
    as_json: Json = False,
    engine: EngineName = "auto",
    wait: Annotated[
        bool, typer.Option(description="Wait until all brokers and links are healthy.")
    ] = True,
    rebuilt: Rebuilt = False,
    delete_messages_of: Annotated[
        list[str] | None,
        typer.Option(
            metavar="REGION",
            description="Delete a region or its namespace, or scale its brokers down, even if its "
            "queues lose messages.",
        ),
    ] = None,
    cwd: Cwd = Path(),
) -> None:
    """Create or update the stack: its lab if it has one, its regions and links.

    Repairs drift in the brokers, also for a program of your own, for which it runs `pulumi up --yes` first.
    Waits until the stack is healthy, except for problems that waiting does not solve, such as messages that
    no standby has; these are reported. Exit codes: 0 success; 1 failed, or not healthy in time; 2 invalid
    settings; 130 interrupted: run it again. Example: warren up --stack dev
    """
    from warren.deploy.deploy import Deployment
    from warren.deploy.engines import text
    from warren.observe.status.text import format_status
    from warren.project.timing import Stopwatch

    if own := read_own_project(cwd.resolve(), stack):
        if delete_messages_of or engine == "embedded":
            exit_with_error(
                "--delete-messages-of and the embedded engine need a stack file. A program has accept_loss.",
                2,
            )
        _bring_up_own_program(own, as_json=as_json, wait=wait, rebuilt=rebuilt)
        return
    watch = Stopwatch(os.environ, Path(sys.prefix))
    report = Deployment(cwd.resolve(), stack, engine, print_progress, TIMEOUT_SECONDS).bring_up(
        watch, wait=wait, rebuilt=rebuilt, delete_messages_of=delete_messages_of or ()
    )
    result, status = report.result, report.status
    if as_json:
        more = {
            "schema": SCHEMA,
            "put_right": sorted(report.repairs),
            "notes": report.notes,
            "summary": report.promotion,
            "timing": watch.to_json(),
        }
        print_json(result.to_json() | more | ({"status": status.to_json()} if status else {}))
    else:
        print_result(
            text.format_up_summary(result, lab_changed=report.lab_changed, repaired=report.repairs)
        )
        if status is not None:
            print_result(format_status(status))
            print_result(text.format_next_steps(stack, lab_region=report.region_to_cut))
        if result.manual_instructions:
            print_result("\n".join(["", *result.manual_instructions]))
        if report.promotion:
            print_result(f"\n{report.promotion}")
    healthy = status is None or not status.transient_problems
    if status is not None and healthy:
        for problem in status.problems:
            print_progress(f"not waiting for: {problem}")
    print_progress(
        watch.format_summary()
        if healthy
        else watch.format_summary().replace("ready", "not healthy", 1)
    )
    if not healthy:
        raise typer.Exit(1)


def _bring_up_own_program(project: Project, *, as_json: bool, wait: bool, rebuilt: bool) -> None:
    from warren.cli.status import fetch_deployed_status
    from warren.clients.stack.records import Access
    from warren.deploy.outputs import load_program
    from warren.deploy.own_update import run_pulumi_up
    from warren.deploy.repair import BrokerRepair
    from warren.observe.status.text import format_status
    from warren.observe.status.waiting import wait_until_healthy

    run_pulumi_up(project, refresh=rebuilt)
    program = load_program(project.directory, project.stack, "pulumi", Access())
    repairs = BrokerRepair(project.directory, print_progress).repair_program(program.stacks)
    read_status = partial(
        fetch_deployed_status, program, project.directory, project.stack, Access()
    )
    status = wait_until_healthy(read_status(), read_status, print_progress) if wait else None
    if as_json:
        print_json(
            {"schema": SCHEMA, "put_right": sorted(repairs)}
            | ({"status": status.to_json()} if status else {})
        )
    elif status:
        print_result(format_status(status))
    if status and (
        status.transient_problems or any(one.owned_drift for one in status.regions.values())
    ):
        raise typer.Exit(1)
