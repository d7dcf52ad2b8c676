"""Runs the Pulumi program in this process, on a monitor of ours instead of the Pulumi engine's."""

from __future__ import annotations

import asyncio
import concurrent.futures
import contextvars
import os
import runpy
import sys
import traceback
import warnings
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pulumi.runtime

from warren.errors import WarrenError, blame_program
from warren.plan.sdk import direct
from warren.plan.sdk.monitor import Handler, Monitor, Registration
from warren.project import passwords
from warren.project.project import Project, locate_program
from warren.values import Properties

WORKERS = 64
"""Registrations under way at once; most of them wait for pods."""


@dataclass(frozen=True)
class ProgramRun:
    """What a program registered, its stack's outputs, and the warnings that it logged."""

    registrations: Sequence[Registration]
    outputs: Properties
    warnings: Sequence[str] = ()
    declarations: Any = None


def run_program(project: Project, handler: Handler, *, dry_run: bool) -> ProgramRun:
    """Runs the project's program in its own folder, as Pulumi does.

    Args:
        handler: answers the registrations.
        dry_run: whether outputs may be unknown.

    Raises:
        WarrenError: of the handler, or there is no program, or it can't be read.
        Exception: whatever the program raised, as it raised it; with a note of the line, where that is not
            in warren's own part of it.
    """
    project.refuse_encrypted()
    program = locate_program(project.directory)
    if not program.is_file():
        raise WarrenError(
            f"{program} does not exist.", "Give --cwd the directory with the program.", exit_code=2
        )
    monitor = Monitor(handler, project.name, project.stack)
    monitor.is_preview = dry_run
    # A context of its own: the SDK keeps its settings in context variables.
    try:
        contextvars.copy_context().run(_run_in_event_loop, project, monitor, dry_run)
    except Exception as error:
        cause = _root_cause(monitor, error)
        if cause is not None and cause is not error:
            raise cause from None
        if isinstance(error, SyntaxError | ImportError):
            raise _explain_load_error(error, program) from error
        if (fault := _locate_user_fault(error, program.parent)) is not None:
            blame_program(error, fault)
        raise
    # By plain names, since the components may be those of another commit.
    declarations = vars(monitor).get("_warren", {}).get("declarations")
    return ProgramRun(
        list(monitor.registrations.values()), monitor.outputs, monitor.warnings, declarations
    )


def _explain_load_error(error: SyntaxError | ImportError, program: Path) -> WarrenError:
    """Builds the error for a program that has a syntax error or a failing import."""
    if isinstance(error, SyntaxError):
        file = program.parent / (error.filename or program.name)
        return WarrenError(
            f"{file} has a syntax error in line {error.lineno}: {error.msg}.",
            "Fix it and run again.",
            2,
        )
    frames = [
        item
        for item in traceback.extract_tb(error.__traceback__)
        if "importlib" not in item.filename
    ]
    place = f"{program.parent / frames[-1].filename}, line {frames[-1].lineno}"
    if isinstance(error, ModuleNotFoundError):
        return WarrenError(
            f"{place}: the module '{error.name}' is not installed here.",
            "Name what has it in requirements.txt and install that into the virtual environment, or mend the "
            "name.",
            2,
        )
    return WarrenError(
        f"{place}: the module '{error.name}' has not what is imported from it.",
        "Install another version of it, or mend the name.",
        2,
    )


def _locate_user_fault(error: Exception, directory: Path) -> str | None:
    """Returns the line of the user's program that raised an error, with its text. Returns None if warren's
    own code raised it, which in a checkout is in the same directory.
    """
    frames = traceback.extract_tb(error.__traceback__)
    for frame in reversed(frames):
        # The program's own file is run by its bare name.
        file = directory / frame.filename
        if frame.filename.startswith("<") or not file.is_relative_to(directory):
            continue
        parts = file.relative_to(directory).parts
        if parts[0] in ("components", "warren"):
            return None
        if "site-packages" not in parts:
            # What a function is given of an output may be secret, and stand in the text.
            secret = any(
                Path(item.filename).parts[-2:] == ("pulumi", "output.py") for item in frames
            )
            text = "" if secret else str(error)
            said = f"{type(error).__name__}{': ' if text else ''}{text}"
            return f"{file}, line {frame.lineno}: {said}"
    return None


def _root_cause(monitor: Monitor, error: Exception) -> BaseException | None:
    """Returns the first failure that the monitor saw; the SDK raises any one of several."""
    if monitor.failure is not None:
        return monitor.failure
    # By way of the SDK, a refusal is an error of another class with the same text.
    return next((item for item in monitor.refusals if str(item) in str(error)), None)


def _run_in_event_loop(project: Project, monitor: Monitor, dry_run: bool) -> None:
    callers = _current_event_loop()
    loop = asyncio.new_event_loop()
    workers = concurrent.futures.ThreadPoolExecutor(WORKERS, thread_name_prefix="resource")
    loop.set_default_executor(workers)
    asyncio.set_event_loop(loop)
    # After a failure, everything that waited for the failed resource fails too: one error is enough.
    loop.set_exception_handler(lambda _loop, _context: None)
    before, path = Path.cwd(), list(sys.path)
    program = locate_program(project.directory).absolute()
    os.chdir(program.parent)
    sys.path.insert(0, str(program.parent))
    try:
        direct.connect_monitor(monitor, project, dry_run=dry_run)
        secrets = passwords.read_secrets(project, os.environ, needed=not dry_run)
        if dry_run:
            secrets = {**passwords.list_own_dummies(project), **secrets}
        pulumi.runtime.set_all_config({**project.runtime_config(), **secrets}, list(secrets))
        loop.run_until_complete(
            pulumi.runtime.run_in_stack(
                lambda: _discard(runpy.run_path(program.name, run_name="__main__"))
            )
        )
    finally:
        # What has begun is finished and recorded, also when something else failed.
        workers.shutdown(wait=True)
        for task in asyncio.all_tasks(loop):
            task.cancel()
        loop.run_until_complete(asyncio.sleep(0))
        loop.close()
        asyncio.set_event_loop(callers)
        os.chdir(before)
        sys.path[:] = path


def _current_event_loop() -> asyncio.AbstractEventLoop | None:
    """Returns the thread's event loop, so that it can be restored for later users of the SDK."""
    try:
        with warnings.catch_warnings():
            # Some Pythons make one here and say that later ones will not.
            warnings.simplefilter("ignore", DeprecationWarning)
            return asyncio.get_event_loop()
    except RuntimeError:
        return None


def _discard(_value: object) -> None:
    return
