"""`warren restore`."""

from __future__ import annotations

from pathlib import Path
from typing import Annotated

import typer

from warren.cli.common import (
    Cwd,
    DryRun,
    EngineName,
    Json,
    Margin,
    StackName,
    Yes,
    confirm_by_name,
    exit_with_error,
    print_json,
    print_progress,
    print_result,
)
from warren.cli.recovery import BreakGlass, Contexts, Kubeconfig, Namespace, parse_access
from warren.clients.stack.region import LiveRegion, refuse_unknown_regions
from warren.deploy.outputs import load_outputs
from warren.errors import WarrenError
from warren.project.stopping import INTERRUPTED

SCHEMA = "warren.restore/1"


def restore(
    at: Annotated[
        str,
        typer.Option(
            metavar="TIME",
            description="The time to restore to, such as 2026-12-21T03:00Z; or latest, the last backup.",
        ),
    ],
    queue: Annotated[
        list[str] | None,
        typer.Option(
            description="Only this queue's messages, and no definitions. Can be repeated."
        ),
    ] = None,
    vhost: Annotated[
        str | None, typer.Option(description="Only the messages of this vhost, and no definitions.")
    ] = None,
    into: Annotated[
        str | None,
        typer.Option(metavar="QUEUE", description="Restore beside the original, into this queue."),
    ] = None,
    of: Annotated[
        str | None,
        typer.Option(description="The region that had the messages; the primary by default."),
    ] = None,
    in_: Annotated[
        str | None,
        typer.Option("--region", description="The region to restore in; the same by default."),
    ] = None,
    from_: Annotated[
        str | None,
        typer.Option(
            "--from", description="The standby, or former standby, whose backups are read."
        ),
    ] = None,
    repository: Annotated[
        str | None,
        typer.Option(
            metavar="PROJECT-STACK",
            description="Read the backups of another stack with the same storage, such as "
            "shop-prod. Its links are not restored.",
        ),
    ] = None,
    replace: Annotated[
        bool,
        typer.Option(
            "--replace",
            description="Purge the queues first, and overwrite definitions that have changed.",
        ),
    ] = False,
    partial: Annotated[
        bool,
        typer.Option("--partial", description="Restore although the backups lack some messages."),
    ] = False,
    definitions: Annotated[bool, typer.Option(description="Restore definitions.")] = True,
    messages: Annotated[bool, typer.Option(description="Restore messages.")] = True,
    margin: Margin = 1.5,
    stack: StackName = "dev",
    dry_run: DryRun = False,
    yes: Yes = False,
    as_json: Json = False,
    contexts: Contexts = None,
    namespace: Namespace = None,
    break_glass: BreakGlass = None,
    kubeconfig: Kubeconfig = None,
    engine: EngineName = "auto",
    cwd: Cwd = Path(),
) -> None:
    """Bring definitions and queues back as they were at a point in time.

    It checks and counts all messages before it changes anything. Exit codes: 0 success; 1 refused, failed,
    or messages are missing afterwards; 2 the backups have no such time or queue.

    Example: warren restore --at 2026-12-21T03:00Z --queue orders.work --dry-run
    """
    from warren.maintain.backup import contents, other_stack, reading, storage, text, times
    from warren.maintain.backup.delivery import AGAIN
    from warren.maintain.backup.restore import Restore, RestoreOptions

    time, definitions = times.parse_time(at), definitions and not (queue or vhost or into)
    if not definitions and not messages:
        exit_with_error("These options leave nothing to restore. Remove --no-messages.", 2)
    directory = cwd.resolve()
    access = parse_access(break_glass, kubeconfig, contexts, namespace)
    outputs = load_outputs(directory, stack, engine, access, [in_ or of])
    refuse_unknown_regions(outputs, *filter(None, (of, in_, from_)))
    source = of or outputs.primary
    wanted = contents.RestoreRequest(
        source,
        time,
        queue or (),
        vhost,
        definitions,
        messages,
        from_,
        round(margin * 1000),
        partial,
        repository,
    )
    region = LiveRegion(outputs, in_ or source, directory)
    with storage.open_storage(
        outputs, directory, region.name, print_progress, repository
    ) as stored:
        backed_up = reading.read_contents(stored, wanted)
        if repository is not None:
            other_stack.leave_out_links(backed_up, wanted.queues)
            source = f"{repository}-{source}"
        options = RestoreOptions(into, replace, partial, is_from_other_stack=repository is not None)
        planned = Restore(region, backed_up, options)
        (print_progress if as_json else print_result)(text.describe_restore(source, planned))
        if running := not (dry_run or planned.reasons):
            confirm_by_name(region.name, f"This changes {region.name}", "restore there", yes=yes)
            try:
                planned.run(print_progress)
            except KeyboardInterrupt:
                raise WarrenError("Interrupted.", AGAIN, INTERRUPTED) from None
    if as_json:
        changes = {"restored": planned.changes.restored, "left": planned.changes.left}
        result = {"done": running, "reasons": planned.reasons, "definitions": changes}
        result["missing"] = planned.missing
        print_json({"schema": SCHEMA, **text.contents_to_json(backed_up), **result})
    elif running:
        head = "Not all is restored" if planned.missing else "Restored"
        print_result("\n".join([f"{head} in {region.name}.", *text.format_counts(backed_up)]))
    if planned.missing:
        remedy = (
            "The others have expired or were dropped, unless a consumer came and went. Check the queue's "
            "time to live and limits, or restore with --queue and --into."
        )
        exit_with_error(" ".join([*planned.missing, remedy]), 1)
    if planned.reasons and not dry_run:
        exit_with_error("The restore is refused, for the reasons above. Nothing was changed.", 1)
