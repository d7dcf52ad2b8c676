"""Journals and summarizes a promotion that `up` has made."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

from warren.clients.stack.region import POLL_SECONDS, ask_regions
from warren.components.shared.stack_outputs import StackOutputs
from warren.errors import WarrenError
from warren.project.polling import poll
from warren.project.progress import Progress
from warren.project.suggestions import suggest_command
from warren.recover.journal.entry import Entry, insert_ended_entry
from warren.recover.journal.history import open_region_journal, read_history
from warren.recover.journal.journal import create_entry, format_utc_now

JOURNALED_SECONDS = 20.0
"""Time limit for agents to journal a promotion that `up` has declared."""


def ensure_promotion_journaled(
    old_primary: str,
    outputs: StackOutputs[str],
    directory: Path,
    progress: Progress,
    *,
    fenced: bool,
) -> str:
    """Returns a summary of the primary's change by this `up`; "" if a command had made it before.

    Agents journal it and deliver the messages. Without fencing this journals it, and nobody delivers them.
    """
    to = outputs.primary
    outcome = f"{to} replaced {old_primary} as primary, as the stack file declares"
    summary = f"{outcome}. Unacknowledged messages of {old_primary} were not delivered in {to}"
    try:
        recorded = _wait_for_entry(outputs, directory, JOURNALED_SECONDS if fenced else 0)
    except WarrenError as error:
        progress(f"NOTE: no journal has the promotion of {to}: {error}")
        return summary
    if recorded is not None:
        return _summarize_entry(recorded) if recorded.agent else ""
    promotion = replace(
        create_entry(to, old_primary, outputs.epoch, "up"), ended=format_utc_now(), outcome=outcome
    )
    _, errors = ask_regions(
        [name for name in outputs.regions if name not in outputs.lost],
        lambda name: open_region_journal(outputs, name, directory).update_entries(
            lambda entries: insert_ended_entry(entries, promotion)
        ),
    )
    for error in errors.values():
        progress(f"NOTE: {error.message} It lacks the promotion of {to}")
    return summary


def _wait_for_entry(outputs: StackOutputs[str], directory: Path, seconds: float) -> Entry | None:
    """Returns the promotion of the declared primary at the declared epoch; None if no journal gets one."""
    for _ in poll(seconds, every=POLL_SECONDS):
        for one in reversed(read_history(outputs, outputs.lost, directory).entries):
            if (one.epoch, one.to) == (outputs.epoch, outputs.primary) and one.kind != "drill":
                return one
    return None


def _summarize_entry(recorded: Entry) -> str:
    if not recorded.ended or recorded.is_second_hand:
        return (
            f"{recorded.to} replaces {recorded.lost}, and delivers its unacknowledged messages. To "
            f"follow it: {suggest_command('warren history')}"
        )
    return recorded.outcome
