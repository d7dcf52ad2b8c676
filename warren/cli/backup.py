"""`warren backup`."""

from __future__ import annotations

from enum import StrEnum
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
from warren.cli.recovery import BreakGlass, Contexts, Kubeconfig, Namespace, parse_access
from warren.clients.stack.region import LiveRegion, open_cluster, refuse_unknown_regions
from warren.components.shared.stack_outputs import StackOutputs
from warren.deploy.outputs import load_outputs

SCHEMA = "warren.backup/1"


class Action(StrEnum):
    """What the command can do."""

    CREATE = "create"
    LIST = "list"
    VERIFY = "verify"


def backup(
    action: Annotated[
        Action,
        typer.Argument(
            metavar="[ACTION]",
            description="create: take a backup now. list: show the backups. verify: check all stored data, "
            "restore into scratch vhosts, and compare.",
        ),
    ] = Action.CREATE,
    region: Annotated[
        str | None,
        typer.Option(description="By default all that are not lost; with verify, the primary."),
    ] = None,
    at: Annotated[
        str | None,
        typer.Option(
            metavar="TIME", description="With verify: the time to restore to; the latest backup."
        ),
    ] = None,
    scratch_region: Annotated[
        str | None,
        typer.Option(description="With verify: the region for the scratch vhosts; a standby."),
    ] = None,
    stack: StackName = "dev",
    as_json: Json = False,
    contexts: Contexts = None,
    namespace: Namespace = None,
    break_glass: BreakGlass = None,
    kubeconfig: Kubeconfig = None,
    engine: EngineName = "auto",
    cwd: Cwd = Path(),
) -> None:
    """Back up definitions and messages, list the backups, or prove that they can be restored.

    Exit codes: 0 success; 1 a backup failed, is damaged or incomplete; 2 no backups are declared.

    Example: warren backup verify
    """
    if action is not Action.VERIFY and (at or scratch_region):
        exit_with_error("--at and --scratch-region belong to `warren backup verify`.", 2)
    directory = cwd.resolve()
    access = parse_access(break_glass, kubeconfig, contexts, namespace)
    outputs = load_outputs(directory, stack, engine, access, [region])
    refuse_unknown_regions(outputs, *filter(None, (region, scratch_region)))
    available = [name for name in outputs.regions if name not in outputs.lost]
    if action is Action.VERIFY:
        place = scratch_region or min(available, key=lambda name: name == outputs.primary)
        _verify_backup(outputs, directory, (region or outputs.primary, place), at, as_json=as_json)
    elif action is Action.LIST:
        _print_backups(outputs, directory, [region] if region else available, as_json=as_json)
    else:
        _create_backups(outputs, directory, [region] if region else available, as_json=as_json)


def _create_backups(
    outputs: StackOutputs[str], directory: Path, regions: list[str], *, as_json: bool
) -> None:
    from warren.errors import WarrenError
    from warren.maintain.backup.jobs import BackupJobs

    logs: dict[str, list[str]] = {}
    errors: dict[str, WarrenError] = {}
    for name in regions:
        try:
            cluster = open_cluster(outputs, name, directory)
            logs[name] = BackupJobs(name, cluster, outputs.namespace, print_progress).back_up()
        except WarrenError as error:
            errors[name] = error
    failed = {name: str(error) for name, error in errors.items()}
    if as_json:
        print_json({"schema": SCHEMA, "logs": logs, "failed": failed})
    elif logs:
        print_result(f"Backed up: {', '.join(logs)}.")
    if errors:
        exit_with_error(
            "\n".join(failed.values()), min(error.exit_code for error in errors.values())
        )


def _print_backups(
    outputs: StackOutputs[str], directory: Path, regions: list[str], *, as_json: bool
) -> None:
    from warren.maintain.backup import storage, text

    near = outputs.primary if regions[0] in outputs.lost else regions[0]
    with storage.open_storage(outputs, directory, near, print_progress) as stored:
        snapshots = {name: stored.open_repository(name).snapshots for name in regions}
    if as_json:
        listed = {name: text.snapshots_to_json(items) for name, items in snapshots.items()}
        print_json({"schema": SCHEMA, "backups": listed})
    else:
        print_result(
            "\n".join(text.format_snapshots(name, items) for name, items in snapshots.items())
        )


def _verify_backup(
    outputs: StackOutputs[str],
    directory: Path,
    regions: tuple[str, str],
    at: str | None,
    *,
    as_json: bool,
) -> None:
    from warren.maintain.backup import contents, reading, storage, text, times
    from warren.maintain.backup.verify import verify_backup

    source, place = regions
    wanted = contents.RestoreRequest(source, times.parse_time(at or times.LATEST))
    region = LiveRegion(outputs, place, directory)
    with storage.open_storage(outputs, directory, place, print_progress) as stored:
        restored = reading.read_contents(stored, wanted)
        differences = verify_backup(region, restored, print_progress)
    if as_json:
        print_json(
            {"schema": SCHEMA, **text.contents_to_json(restored), "differences": differences}
        )
    else:
        verdict = "differs from its backup" if differences else "was restored and equals its backup"
        head = f"{source} as it was at {times.format_time(restored.time)} {verdict}."
        marked = [f"!! {item}" for item in differences]
        print_result("\n".join([head, *text.format_counts(restored), *restored.notes, *marked]))
    if differences:
        raise typer.Exit(1)
