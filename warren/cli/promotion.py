"""The options, confirmation and output that `failover`, `switchover` and `failback` share."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Annotated, Any

import typer

from warren.cli.common import print_json, print_progress, print_result
from warren.cli.procedure import Proposal, confirm_and_run
from warren.cli.roles_file import RolesPlace, StackFileChange, write_roles
from warren.clients.stack.region import retry_while_silent
from warren.errors import WarrenError
from warren.recover.promotion.procedure import Promotion, PromotionResult
from warren.recover.promotion.switchover import Switchover
from warren.recover.promotion.text import format_switchover_plan, format_switchover_result

Without = Annotated[
    list[str] | None,
    typer.Option(
        "--without",
        description="A lost region, not to be contacted; can be repeated. Those in dr.lost never are.",
    ),
]
Force = Annotated[
    bool,
    typer.Option(
        "--force",
        description="Continue although something blocks it, or consumers would get messages again.",
    ),
]


@dataclass(frozen=True)
class PromotionOptions:
    """The options of a promotion.

    Attributes:
        to: the new primary.
        file: where the roles are declared.
        force: ignore what blocks the change.
        keep_file: do not write the stack file.
        dry_run: only show what would be done.
        yes: do not ask for confirmation.
    """

    to: str
    file: RolesPlace
    force: bool
    keep_file: bool
    dry_run: bool
    yes: bool
    as_json: bool


def run_planned_promotion(switchover: Switchover, options: PromotionOptions) -> None:
    """Shows the planned change, asks for confirmation, runs it, and writes the roles into the stack file.

    Raises:
        WarrenError: something blocks the change, or a step failed.
    """
    to, preflight = options.to, retry_while_silent(switchover.run_preflight, print_progress)
    procedure = switchover.plan(preflight, force=options.force)
    document = {"schema": f"warren.{procedure.scope.kind}/1", "to": to, **preflight.to_json()}
    write_file = partial(write_roles, options.file, to, "", preflight.epoch)
    is_active_active = preflight.taken is not None
    if preflight.done and not switchover.has_unfinished_run(preflight):
        role = "serves its own traffic" if is_active_active else "is primary"
        text = f"{to} {role} at epoch {preflight.epoch} already: nothing to do."
        report_done_and_write_roles(options, text, document, write_file)
        return
    effect, aim = f"makes {to} primary instead of {preflight.source}", "make it primary"
    if is_active_active:
        effect, aim = f"returns the traffic of {to} from {preflight.source}", "open it"
    proposal = Proposal(
        format_switchover_plan(procedure),
        to,
        f"'{procedure.scope.kind}' {effect}",
        aim,
        run=lambda: procedure.run(print_progress),
        guard=lambda: refuse_blocked(preflight.reasons, force=options.force),
    )
    run_promotion(
        options,
        procedure,
        proposal,
        document,
        partial(write_file, there=preflight.source),
        lambda result: format_switchover_result(
            result, preflight.source, is_active_active=is_active_active
        ),
    )


def report_done_and_write_roles(
    options: PromotionOptions,
    text: str,
    document: Mapping[str, Any],
    write_file: Callable[..., StackFileChange],
) -> None:
    """Reports a promotion that is done already, and writes the stack file, which that run may not have."""
    changed = write_file(keep=options.keep_file or options.dry_run)
    if options.as_json:
        print_json({**document, **changed.to_json(), "done": True})
    else:
        print_result(text)
        print_result(changed.text)


def run_promotion[Result: PromotionResult](
    options: PromotionOptions,
    procedure: Promotion[Result],
    proposal: Proposal[Result],
    document: Mapping[str, Any],
    write_file: Callable[..., StackFileChange],
    describe_result: Callable[[Result], str],
) -> None:
    """Confirms and runs a promotion, writes the stack file, and prints the result."""
    show = None if options.as_json else print_result
    result = confirm_and_run(proposal, show, dry_run=options.dry_run, yes=options.yes)
    if result is None:
        if options.as_json:
            print_json({**document, "done": False})
        return
    changed = write_file(keep=options.keep_file)
    place = "program" if procedure.scope.outputs.declared_by else "stack file"
    print_progress(f"{len(procedure.steps) + 1}. {place}: {changed.step}")
    if options.as_json:
        print_json({**document, **result.to_json(), **changed.to_json(), "done": True})
    else:
        for part in ("", describe_result(result), "", changed.text, "", result.summary):
            print_result(part)


def refuse_blocked(reasons: Sequence[str], *, force: bool) -> None:
    """Refuses a change that is blocked, unless it is forced.

    Raises:
        WarrenError: with the reasons.
    """
    if reasons and not force:
        raise WarrenError(
            f"Blocked: {'; '.join(reasons)}.",
            "Fix this, or add --force. Nothing was changed.",
        )
