"""`warren status`."""

from __future__ import annotations

import sys
import threading
import time
from collections.abc import Callable
from pathlib import Path
from typing import Annotated

import typer

from warren.cli.common import (
    Cwd,
    EngineName,
    Json,
    StackName,
    exit_with_error,
    print_json,
    print_progress,
    print_result,
)
from warren.cli.durations import duration_option
from warren.cli.recovery import (
    BreakGlass,
    Contexts,
    Kubeconfig,
    Namespace,
    announce_slow_state,
    parse_access,
)
from warren.cli.terminal import format_for_stream
from warren.clients.stack.outputs import apply_declared_roles
from warren.clients.stack.records import Access
from warren.deploy.discovery import Program
from warren.deploy.outputs import find_stack_file, load_declared_roles, load_program
from warren.observe.status.program import fetch_program_status
from warren.observe.status.status import fetch_status
from warren.observe.status.status_model import StackStatus
from warren.observe.status.text import format_status

PATIENCE_SECONDS = 2.0
"""Time without output after which the command says what it is waiting for."""

CURSOR_HOME, ERASE_BELOW = "\x1b[H", "\x1b[J"
"""Move the cursor to the upper left corner; erase everything below it (ECMA-48, CUP and ED)."""
ERASE_LINE = "\x1b[K"
"""Erase the rest of the line (ECMA-48, EL)."""

WAITING = "waiting for all regions to answer, for up to 15 s"


def status(
    stack: StackName = "dev",
    as_json: Json = False,
    watching: Annotated[
        bool,
        typer.Option(
            "--watch",
            description="Refresh until Ctrl-C. On a pipe, print the status when it changes.",
        ),
    ] = False,
    every: Annotated[
        float, duration_option("With --watch: the time between refreshes.", minimum=0.5)
    ] = 2.0,
    wait: Annotated[
        bool,
        typer.Option(
            "--wait",
            description="After a deployment: wait up to three minutes for brokers and links. Exit "
            "with 0 if only problems are left that waiting does not solve, such as a lost region.",
        ),
    ] = False,
    engine: EngineName = "auto",
    contexts: Contexts = None,
    namespace: Namespace = None,
    break_glass: BreakGlass = None,
    kubeconfig: Kubeconfig = None,
    cwd: Cwd = Path(),
) -> None:
    """Show the health of the stack: regions, roles, links, and whether a standby can take over.

    Exit codes: 0 healthy; 1 degraded; 2 invalid settings, or unknown for lack of access; 3 down, or not up;
    130 --watch was stopped by Ctrl-C. Example: warren status --stack prod --json
    """
    if watching and as_json:
        exit_with_error("--watch does not work with --json. Remove one of them.", 2)
    if watching and wait:
        exit_with_error("--watch does not work with --wait. Remove one of them.", 2)
    directory = cwd.resolve()
    access = parse_access(break_glass, kubeconfig, contexts, namespace)
    with announce_slow_state(directory, stack, access):
        program = load_program(directory, stack, engine, access)

    def read_status() -> StackStatus:
        return fetch_deployed_status(program, directory, stack, access)

    if watching:
        watch_text(
            lambda: format_for_stream(format_status(read_status())),
            lambda text: typer.echo(text, nl=False),
            every,
            terminal=sys.stdout.isatty(),
        )
    patient = threading.Timer(PATIENCE_SECONDS, print_progress, [WAITING])
    patient.daemon = True
    patient.start()
    try:
        result = read_status()
    finally:
        patient.cancel()
    if wait:
        from warren.observe.status.waiting import wait_until_healthy

        result = wait_until_healthy(result, read_status, print_progress)
    if as_json:
        print_json(result.to_json())
    else:
        print_result(format_status(result))
    degraded = 0 if wait and not result.transient_problems else 1
    raise typer.Exit({"healthy": 0, "degraded": degraded, "unknown": 2, "down": 3}[result.verdict])


def fetch_deployed_status(
    program: Program, directory: Path, stack: str, access: Access
) -> StackStatus:
    """Returns the status of all that was found."""
    outputs = program.stacks[0]
    file = find_stack_file(directory, stack, access, outputs)
    name = "" if file is None and (access.break_glass or access.contexts) else stack
    if len(program.stacks) > 1 or program.unread:
        return fetch_program_status(name, program.stacks, program.unread, directory)
    # Each time: a command may write the stack file while somebody watches.
    declared = load_declared_roles(file)
    return fetch_status(name, apply_declared_roles(outputs, declared), directory, declared)


def watch_text(
    read_text: Callable[[], str],
    show: Callable[[str], None],
    every: float,
    *,
    terminal: bool,
    wait: Callable[[float], None] = time.sleep,
) -> None:
    """Prints the text that `read_text` returns at an interval, until Ctrl-C (`KeyboardInterrupt`).

    Args:
        every: seconds from one call to the next; a call that takes longer is followed at once.
        terminal: overwrite the old text; otherwise a text is only written if it has changed.
    """
    last, first = "", True
    while True:
        begun = time.monotonic()
        text = read_text()
        if terminal:
            # Overwrites the old text: clearing the screen would flicker.
            body = "".join(f"{line}{ERASE_LINE}\n" for line in text.splitlines())
            show(f"{CURSOR_HOME + ERASE_BELOW if first else CURSOR_HOME}{body}{ERASE_BELOW}")
        elif text != last:
            show(f"{text}\n" if first else f"\n{text}\n")
        last, first = text, False
        wait(max(0.0, every - (time.monotonic() - begun)))
