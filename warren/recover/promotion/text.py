"""The output of `warren failover`, `warren switchover` and `warren failback`."""

from __future__ import annotations

from warren.project.procedure import Procedure
from warren.project.suggestions import name_project, suggest_command
from warren.recover.detection.roles import format_roles
from warren.recover.detection.unprotected import PROTECTION_REMEDY
from warren.recover.promotion.failover_steps import FailoverProcedure, FailoverResult
from warren.recover.promotion.switchover_steps import SwitchoverProcedure, SwitchoverResult


def format_failover_plan(procedure: FailoverProcedure) -> str:
    """Describes the present state, which messages are lost or delivered again, and the steps."""
    to, lost, preflight = procedure.to, procedure.source, procedure.preflight
    is_active_active = preflight.taken is not None
    lines = [
        f"{to} takes over the traffic of {lost} at epoch {preflight.epoch}. {lost} is not contacted."
        if is_active_active
        else f"{to} becomes primary at epoch {preflight.epoch} instead of {lost}, which is not contacted.",
        "",
        *format_roles({to: preflight.role}),
        "",
        *_introduce_losses(procedure),
        *(f"  {text}" for text in procedure.list_losses()),
        *procedure.describe_deliveries(),
    ]
    if preflight.heard:
        lines += [
            "",
            f"CAUTION: {to} still receives heartbeats from {lost}, which closes by itself. Messages that its "
            "consumers acknowledge until then are delivered again."
            if is_active_active
            else f"CAUTION: {to} still receives heartbeats from {lost}. A planned switchover loses nothing: "
            f"{suggest_command(f'warren switchover --to {to}')}. After a failover {to} opens only when "
            f"{lost} has "
            "closed.",
        ]
    for text in procedure.list_synchronous_cautions():
        lines += ["", f"CAUTION: {text}"]
    for text in preflight.silent:
        lines.append(f"Does not answer, and is not needed: {text}")
    if procedure.order:
        lines += ["", "With --order nobody can publish until all is restored."]
    return "\n".join([*lines, "", *_list_steps(procedure)])


def _introduce_losses(procedure: FailoverProcedure) -> list[str]:
    synchronous, until = procedure.preflight.synchronous, f"until {procedure.source} is back:"
    if synchronous is None:
        return [f"Lost {until}"]
    if synchronous.proven:
        return ["Lost of synchronous queues: nothing.", f"Lost of other queues {until}"]
    doubt = (
        f"It is not proven that {procedure.to} has all confirmed messages of synchronous queues."
    )
    if not synchronous.trusted:
        doubt += (
            f" That takes a majority of voters, or a {name_project()} with without_standby: refuse."
        )
    return [doubt, f"Lost {until}"]


def _list_steps(procedure: Procedure) -> list[str]:
    """Numbers the steps. The command writes the stack file after them, when the journals are closed."""
    descriptions = [*procedure.descriptions, "write the roles into the stack file"]
    return [f"  {number}. {text}" for number, text in enumerate(descriptions, 1)]


def format_failover_result(result: FailoverResult, to: str, lost: str) -> str:
    """Describes the state afterwards, and what to do when the lost region is back."""
    lines = [*format_roles(result.roles), "", f"open to applications after {result.seconds:.1f} s"]
    lines += [f"not written: {text}" for text in result.journal_errors]
    advice = (
        f"When {lost} is back it stays closed, and {to} restores its last messages by itself. To make {lost} "
        f"primary again: {suggest_command(f'warren failback --to {lost}')}. "
        f"{suggest_command('warren status')} reports when {lost} is back."
    )
    return "\n".join([*lines, "", advice])


def format_switchover_plan(procedure: SwitchoverProcedure) -> str:
    """Describes the present state, which messages are delivered again, and the steps."""
    to, preflight = procedure.to, procedure.preflight
    is_active_active = preflight.taken is not None
    lines = [
        f"{to} gets its own traffic back from {preflight.source} at epoch {preflight.epoch}."
        if is_active_active
        else f"{to} becomes primary at epoch {preflight.epoch} instead of {preflight.source}.",
        "",
        *format_roles(preflight.roles),
        "",
        *(
            [f"Lost: nothing. {preflight.source} stays open."]
            if is_active_active
            else _list_stranded(procedure)
        ),
        f"Delivered again: unreplicated messages that consumers in {to} acknowledged before it closed."
        if is_active_active
        else "Delivered again: messages that consumers hold unacknowledged when the region closes.",
    ]
    if preflight.notes:
        lines += ["", *preflight.notes]
    if preflight.reasons:
        lines += ["", "Blocked by:", *(f"  {text}" for text in preflight.reasons)]
    return "\n".join([*lines, "", *_list_steps(procedure)])


def _list_stranded(procedure: SwitchoverProcedure) -> list[str]:
    preflight = procedure.preflight
    pause = f"Nobody can publish from when {preflight.source} closes until {procedure.to} is open."
    others = [f"  {text}" for text in preflight.client_losses]
    others = ["Not carried over:", *others] if others else []
    if preflight.unprotected is None:
        return [
            f"Not delivered: unknown, since {preflight.source} has not counted. {pause}",
            *others,
        ]
    if not preflight.unprotected:
        scope = " of queues" if others else ""
        return [f"Lost{scope}: nothing. {pause}", *others]
    return [
        f"Not delivered, since unprotected. They stay in {preflight.source} until it is primary again:",
        *(f"  {item.describe()}" for item in preflight.unprotected),
        f"{PROTECTION_REMEDY}.",
        pause,
        *others,
    ]


def format_switchover_result(
    result: SwitchoverResult, source: str, *, is_active_active: bool = False
) -> str:
    """Describes the result of a switchover or a failback. In an active-active stack no region has closed."""
    took = "it was open after" if is_active_active else "nobody could publish for"
    lines = [*format_roles(result.roles), "", f"{took} {result.seconds:.1f} s"]
    lines += [
        f"not delivered, still in {source}: {item.describe()}" for item in result.stranded or ()
    ]
    lines += [f"not written: {text}" for text in result.journal_errors]
    return "\n".join(lines)
