"""`warren failover`."""

from __future__ import annotations

import re
import sys
from collections.abc import Mapping, Sequence
from functools import partial
from pathlib import Path
from typing import Annotated, Any

import typer

from warren.cli.common import (
    Cwd,
    DryRun,
    EngineName,
    Json,
    KeepFile,
    StackName,
    Yes,
    print_json,
    print_progress,
    print_result,
)
from warren.cli.procedure import Proposal, confirm_and_run
from warren.cli.promotion import PromotionOptions, report_done_and_write_roles, run_promotion
from warren.cli.recovery import (
    BreakGlass,
    Contexts,
    Kubeconfig,
    Namespace,
    announce_slow_state,
    parse_access,
)
from warren.cli.roles_file import declare_roles, locate_roles, write_roles
from warren.clients.stack.region import retry_while_silent
from warren.components.shared.stack_outputs import StackOutputs
from warren.deploy.outputs import load_declared_roles, load_outputs
from warren.errors import WarrenError
from warren.project.suggestions import suggest_command
from warren.recover.promotion.failover import Failover
from warren.recover.promotion.reopening import Reopening
from warren.recover.promotion.text import format_failover_plan, format_failover_result

SCHEMA = "warren.failover/1"


def failover(
    to: Annotated[str, typer.Option("--to", description="The region that becomes primary.")],
    lost: Annotated[
        str,
        typer.Option("--lost", description="The lost primary. The command does not contact it."),
    ],
    stack: StackName = "dev",
    without: Annotated[
        list[str] | None,
        typer.Option(
            "--without",
            description="Another lost region, such as a witness or a linked cluster; can be "
            "repeated. It is not contacted, and is added to dr.lost.",
        ),
    ] = None,
    order: Annotated[
        bool,
        typer.Option(
            "--order",
            description="Keep the whole region closed until the old messages are in their queues, "
            "so that they come before new ones. Queues in dr.ordered keep their order without it.",
        ),
    ] = False,
    force: Annotated[
        bool,
        typer.Option(
            "--force",
            description="Fail over though the primary still sends heartbeats, or the standby lacks "
            "changes of the stack.",
        ),
    ] = False,
    keep_file: KeepFile = False,
    file_only: Annotated[
        bool,
        typer.Option(
            "--file-only",
            description="Only write the new roles into the stack file, with an epoch above the "
            "surviving regions'. The next `pulumi up` fails over. For a program of your own, print them.",
        ),
    ] = False,
    dry_run: DryRun = False,
    yes: Yes = False,
    as_json: Json = False,
    engine: EngineName = "auto",
    contexts: Contexts = None,
    namespace: Namespace = None,
    break_glass: BreakGlass = None,
    kubeconfig: Kubeconfig = None,
    cwd: Cwd = Path(),
) -> None:
    """Promote a standby when the primary is lost.

    Contacts only the surviving regions, and with --break-glass needs no state. It raises the epoch, opens
    the standby to applications, delivers the primary's unacknowledged messages, and writes the new roles into
    the stack file. Run it again if it stops: it continues where it was. If --to is primary already, and is
    closed because too few regions answer, the command opens it. Exit codes: 0 success; 1 failed; 2 invalid
    arguments, not confirmed, or the region is not lost. Example: warren failover --to west --lost east
    """
    if file_only and (break_glass or keep_file or order or as_json):
        raise WarrenError(
            "--file-only does not go with --break-glass, --keep-file, --order or --json.",
            "Leave out one of them.",
            2,
        )
    directory = cwd.resolve()
    access = parse_access(break_glass, kubeconfig, contexts, namespace)
    without = without or []
    skipped = [lost, *without]
    with announce_slow_state(directory, stack, access, [to], skipped):
        outputs = load_outputs(directory, stack, engine, access, [to], skipped)
    print_progress(f"checking {to}; {lost} is not contacted")
    members = _drop_linked_clusters(outputs, without)
    promotion = retry_while_silent(
        lambda: Failover(outputs, to, lost, directory, members), print_progress
    )
    file = locate_roles(directory, stack, access, outputs)
    declared = load_declared_roles(file if isinstance(file, Path) else None)
    choice = declared.without_standby if declared else None
    preflight = retry_while_silent(partial(promotion.run_preflight, choice), print_progress)
    if file_only:
        print_result(
            declare_roles(file, to, lost, preflight.epoch, dry_run=dry_run, without=without)
        )
        return
    procedure = promotion.plan(preflight, order=order)
    document = {"schema": SCHEMA, "to": to, "lost": lost, **preflight.to_json()}
    options = PromotionOptions(to, file, force, keep_file, dry_run, yes, as_json)
    unfinished = promotion.has_unfinished_run() or promotion.is_switchover_waiting(preflight)
    # Where each region serves traffic of its own, this is how one is taken out of service too.
    alive = preflight.heard and preflight.taken is None and promotion.wait_for_source_heartbeats()
    gone = "" if alive else lost
    write_file = partial(write_roles, file, to, gone, preflight.epoch, without=without)
    if preflight.done and not unfinished:
        if reopening := retry_while_silent(
            partial(promotion.plan_reopening, preflight), print_progress
        ):
            if preflight.replica.outdated and not (force or dry_run):
                raise _build_outdated_error(to, lost)
            _reopen(reopening, options, document, gone, without)
        else:
            report_done_and_write_roles(options, procedure.describe_done(), document, write_file)
        return

    def refuse_unsafe_failover() -> None:
        if preflight.is_outdated and not force:
            raise _build_outdated_error(to, lost)
        if alive and not (preflight.done or unfinished or force):
            planned = suggest_command(f"warren switchover --to {to}")
            _refuse_live_primary(to, lost, planned, ask=not yes and sys.stdin.isatty())

    effect, aim = f"makes {to} primary instead of {lost}", "make it primary"
    if preflight.taken is not None:
        effect, aim = f"has {to} take over the traffic of {lost}", "have it take over"
    proposal = Proposal(
        format_failover_plan(procedure),
        to,
        f"'failover' {effect}",
        aim,
        run=lambda: procedure.run(print_progress),
        guard=refuse_unsafe_failover,
    )
    run_promotion(
        options,
        procedure,
        proposal,
        document,
        write_file,
        partial(format_failover_result, to=to, lost=lost),
    )


def _drop_linked_clusters(outputs: StackOutputs[str], names: Sequence[str]) -> list[str]:
    """Leaves out the names of a program's other clusters, of which a `Failover`'s records know nothing."""
    if outputs.declared_by != "Failover":
        return list(names)
    linked = [
        name
        for name in names
        if name not in outputs.regions and re.fullmatch(r"[a-z][-a-z0-9]*", name)
    ]
    for name in linked:
        print_progress(
            f"NOTE: {name} is no member of the Failover, so it is taken for a linked cluster"
        )
    return [name for name in names if name not in linked]


def _reopen(
    reopening: Reopening,
    options: PromotionOptions,
    document: Mapping[str, Any],
    lost: str,
    without: Sequence[str],
) -> None:
    """Confirms and opens a closed primary, and writes the stack file."""
    to, document = options.to, {**document, "epoch": reopening.epoch, "reopens": True}
    proposal = Proposal(
        reopening.format_plan(),
        to,
        f"'failover' opens {to} without a majority of the regions",
        "open it",
        run=lambda: reopening.run(print_progress),
    )
    show = None if options.as_json else print_result
    summary = confirm_and_run(proposal, show, dry_run=options.dry_run, yes=options.yes)
    if summary is not None:
        write_file = partial(write_roles, options.file, to, lost, reopening.epoch, without=without)
        report_done_and_write_roles(options, summary, document, write_file)
    elif options.as_json:
        print_json({**document, "done": False})


def _build_outdated_error(to: str, lost: str) -> WarrenError:
    by_file = suggest_command(f"warren failover --to {to} --lost {lost} --file-only")
    return WarrenError(
        f"{to} lacks changes of the stack that {lost} had, so it might not route what the applications "
        "publish.",
        f"Fail over by an update, which applies the changes before {to} opens: {by_file}, then "
        f"{suggest_command('warren up')}. To open {to} without them, add --force. Nothing was changed.",
    )


def _refuse_live_primary(to: str, lost: str, switchover_command: str, *, ask: bool) -> None:
    """Refuses a failover from a healthy region: it loses messages that a switchover would keep.

    Raises:
        WarrenError: the user did not confirm it.
    """
    problem = f"{lost} is not lost: {to} receives heartbeats from it."
    if ask:
        print_result(f"\n{problem} A planned switchover loses nothing: {switchover_command}")
        if typer.prompt("Type 'force' to fail over anyway") == "force":
            return
    raise WarrenError(
        problem,
        f"Use a planned switchover, which loses nothing: {switchover_command}. To fail over anyway, "
        f"for example because applications cannot reach {lost}, add --force. Nothing was changed.",
        2,
    )
