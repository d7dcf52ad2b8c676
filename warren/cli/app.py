"""The application with all commands, and the exit codes of errors."""

from __future__ import annotations

import os
import sys
import threading
import traceback
from collections.abc import Callable
from pathlib import Path
from typing import Annotated

import typer

from warren.cli.aws_policy import aws_policy
from warren.cli.backup import backup
from warren.cli.client import client
from warren.cli.common import print_error
from warren.cli.dashboard import dashboard
from warren.cli.disconnect import disconnect
from warren.cli.docs import docs
from warren.cli.down import down
from warren.cli.drill import drill
from warren.cli.failback import failback
from warren.cli.failover import failover
from warren.cli.forget import forget
from warren.cli.health import health
from warren.cli.history import history
from warren.cli.import_ import import_
from warren.cli.init import init
from warren.cli.load import load
from warren.cli.migrate import migrate
from warren.cli.outputs import outputs
from warren.cli.pause import pause, resume
from warren.cli.plan import plan, preview
from warren.cli.queues import queues
from warren.cli.recording import RecordingCommand
from warren.cli.renew import renew
from warren.cli.restart import restart
from warren.cli.restore import restore
from warren.cli.rotate import rotate
from warren.cli.scale import scale
from warren.cli.status import status
from warren.cli.switchover import switchover
from warren.cli.template import template
from warren.cli.ui import ui
from warren.cli.up import up
from warren.cli.upgrade import upgrade
from warren.cli.workflows import workflows
from warren.components import __version__
from warren.errors import WarrenError, read_program_fault
from warren.project.stopping import INTERRUPTED

app = typer.Typer(
    no_args_is_help=True,
    add_completion=True,
    context_settings={"help_option_names": ["-h", "--help"]},
    pretty_exceptions_enable=False,
    description="RabbitMQ across clouds and regions.",
    epilog="Exit codes: 0 success or healthy; 1 failed or degraded; 2 invalid settings or arguments; "
    "3 the stack is down; 4 there are changes (with --detailed-exitcode), or a drill failed; "
    "130 interrupted. NO_COLOR=1 disables colours. WARREN_TRACEBACK=1 shows tracebacks.",
)


def _print_version(is_requested: bool) -> None:
    if is_requested:
        typer.echo(f"warren {__version__}")
        raise typer.Exit


@app.callback()
def _options(
    version: Annotated[  # pyright: ignore[reportUnusedParameter]
        bool,
        typer.Option(
            "--version",
            callback=_print_version,
            is_eager=True,
            description="Show the version and exit.",
        ),
    ] = False,
) -> None:
    """RabbitMQ across clouds and regions."""


GROUPS = {
    "Set up": (init, template, workflows, import_, migrate, aws_policy, docs),
    "Deploy": (plan, preview, up, outputs, client, down),
    "Observe": (status, health, queues, ui, dashboard, history, load),
    "Maintain": (scale, upgrade, restart, renew, rotate, forget, disconnect, backup),
    "Recover": (failover, switchover, failback, pause, resume, drill, restore),
}
"""The commands under the headings of `--help`."""


def _add_command(command: Callable[..., None], heading: str) -> None:
    name = command.__name__.strip("_").replace("_", "-")
    app.command(
        name,
        cls=RecordingCommand,
        rich_help_panel=heading,
    )(command)


for _heading, _commands in GROUPS.items():
    for _command in _commands:
        _add_command(_command, _heading)


def _settings_error_text(error: Exception) -> str | None:
    from warren.components.settings import SettingsError

    return str(error) if isinstance(error, SettingsError) else None


def _unanswered_error_text(error: Exception) -> str | None:
    from warren.clients.reasons import UnansweredError

    return str(error) if isinstance(error, UnansweredError) else None


def run(interrupted: threading.Event | None = None) -> None:
    """Runs the command. An error is printed as one paragraph, and sets the exit code.

    Args:
        interrupted: is set where somebody pressed Ctrl-C.
    """
    try:
        app()
    except SystemExit as end:
        # typer ends an interrupted command with this code, and without a word.
        if end.code == INTERRUPTED:
            raise KeyboardInterrupt from None
        raise
    except WarrenError as error:
        print_error(str(error))
        sys.exit(error.exit_code)
    except Exception as error:
        if interrupted is not None and interrupted.is_set():
            raise KeyboardInterrupt from None
        # Only here, since most commands end without having checked any settings.
        if (settings_error := _settings_error_text(error)) is not None:
            print_error(settings_error)
            sys.exit(2)
        if os.environ.get("WARREN_TRACEBACK"):
            raise
        if (unanswered := _unanswered_error_text(error)) is not None:
            print_error(unanswered)
            sys.exit(1)
        if (fault := read_program_fault(error)) is not None:
            typer.echo(
                f"warren: {fault.rstrip('.')}. Run again with WARREN_TRACEBACK=1 to see the traceback.",
                err=True,
            )
            sys.exit(1)
        last = traceback.extract_tb(error.__traceback__)[-1]
        typer.echo(
            f"warren: internal error in {Path(last.filename).name}, line {last.lineno}. Run again with "
            "WARREN_TRACEBACK=1, and report the traceback.",
            err=True,
        )
        sys.exit(1)
