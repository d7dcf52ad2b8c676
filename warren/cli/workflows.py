"""`warren workflows`."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Annotated

import typer

from warren.cli.common import Cwd, DetailedExitCode, Json, print_json
from warren.components import __version__
from warren.errors import WarrenError
from warren.project.suggestions import suggest_command

if TYPE_CHECKING:
    from warren.setup.new_project.workflows import FileChange

SCHEMA = "warren.workflows/1"


def workflows(
    write: Annotated[bool, typer.Option("--write", description="Write the changes.")] = False,
    force: Annotated[
        bool,
        typer.Option(
            "--force",
            description="With --write: also replace workflows that you have edited. Each stays as NAME.orig.",
        ),
    ] = False,
    as_json: Json = False,
    detailed_exitcode: DetailedExitCode = False,
    cwd: Cwd = Path(),
) -> None:
    """Show how the project's GitHub workflows differ from this release's, and write the new ones.

    It also updates test_stacks.py unless you have edited it, and deletes workflows that warren no longer
    has. Your own workflows stay. Exit codes: 0 success; 1 failed, or a workflow is edited; 2 invalid
    arguments; 4 there are changes (with --detailed-exitcode).

    Example: warren workflows --write
    """
    from warren.setup.new_project import workflows as pipeline

    if force and not write:
        raise WarrenError("--force has no effect without --write.", "Add --write.", 2)
    directory = cwd.resolve()
    changes = pipeline.compare_pipeline(directory)
    settings = pipeline.list_new_settings(changes)
    callers = pipeline.find_own_callers(directory, changes)
    edited = [change.path for change in changes if change.discards_edits]
    is_pending = any(change.is_pending for change in changes)
    is_written = write and is_pending and (force or not edited)
    copies = pipeline.write_pipeline(directory, changes) if is_written else {}
    if as_json:
        files = [
            {
                "path": change.path,
                "action": change.action,
                "edited": change.is_edited,
                "diff": change.format_diff(),
                "copy": copies.get(change.path),
            }
            for change in changes
        ]
        notes = {"new_settings": settings, "own_callers": callers}
        print_json({"schema": SCHEMA, "written": is_written, "files": files, **notes})
    else:
        # Unwrapped, so that the diffs stay diffs.
        typer.echo("".join(change.format_diff() for change in changes), nl=False)
        lines = [_describe_change(change, copies) for change in changes if change.action != "none"]
        lines += _list_notes(settings, callers, is_pending=is_pending)
        if is_written:
            lines.append("Written. Review the files, and commit them together.")
        elif is_pending and not write:
            command = suggest_command("warren workflows --write") + (" --force" if edited else "")
            lines.append(f"Nothing was changed. To write the files: {command}")
        typer.echo("\n".join(lines))
    if write and edited and not force:
        raise WarrenError(
            f"No release of warren wrote this content of {', '.join(edited)}. Nothing was changed, since "
            "the workflows call each other.",
            f"Run {suggest_command('warren workflows --write --force')}, which keeps your version as "
            "NAME.orig, and then repeat your edits.",
        )
    if detailed_exitcode and is_pending:
        raise typer.Exit(4)


def _describe_change(change: FileChange, copies: Mapping[str, str]) -> str:
    if change.path in copies:
        remark = f" (your version is now {copies[change.path]})"
    elif change.is_edited:
        remark = " (edited)"
    else:
        remark = " (removed from the project)" if change.action == "keep" else ""
    return f"{change.action:6} {change.path}{remark}"


def _list_notes(
    settings: Sequence[str], callers: Mapping[str, Sequence[str]], *, is_pending: bool
) -> list[str]:
    if not is_pending:
        return [f"The workflows are those of release {__version__}."]
    notes = [
        f"Your {path} calls {', '.join(called)}: check that call."
        for path, called in callers.items()
    ]
    if settings:
        notes.append(f"Only the new workflows read {', '.join(settings)}.")
    return [
        *notes,
        f"The new workflows need release {__version__} in requirements.txt, and the settings in GitHub that "
        f"{suggest_command('warren docs pipeline')} lists.",
    ]
