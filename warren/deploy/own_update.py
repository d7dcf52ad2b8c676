"""Updates the stack of a program of the user's own."""

from __future__ import annotations

import os
import subprocess

from warren.deploy.engines import select
from warren.deploy.engines.pulumi.state import select_backend
from warren.errors import WarrenError
from warren.project.project import Project
from warren.project.suggestions import suggest_command

_STDERR = 2


def run_pulumi_up(project: Project, *, refresh: bool) -> None:
    """Runs plain `pulumi up`, with its output as progress.

    Raises:
        WarrenError: it has failed, or there is no such command.
    """
    if not select.is_pulumi_on_path():
        raise WarrenError(
            "This project has a program of its own, and the pulumi CLI is not on PATH.",
            "Install it.",
            2,
        )
    command = [
        "pulumi",
        "up",
        "--yes",
        "--stack",
        project.stack,
        *(["--refresh"] if refresh else []),
    ]
    environment = {**os.environ, **select_backend(project).env}
    with subprocess.Popen(
        command, cwd=project.directory, env=environment, stdout=_STDERR
    ) as update:
        try:
            code = update.wait()
        except KeyboardInterrupt:
            update.wait()  # it has the terminal's signal too, and finishes what it has begun
            raise
    if code:
        raise WarrenError(
            f"`{suggest_command('pulumi up')}` has failed.",
            "Mend what it says above, and run this command again.",
        )
