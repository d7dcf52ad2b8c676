"""Lists the promotions in the regions' journals, and reports one that `up` makes from the stack file."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from typing import Any

from warren.components.outputs import StackOutputs
from warren.errors import WarrenError
from warren.recovery.journal.entry import Entry, insert_ended_entry, merge_journals, step_title
from warren.recovery.journal.journal import Journal, create_entry, format_utc_now
from warren.running.region import (
    POLL_SECONDS,
    LiveRegion,
    ask_regions,
    open_cluster,
    refuse_unknown_regions,
)
from warren.runtime.polling import poll
from warren.runtime.progress import Progress
from warren.runtime.suggestions import suggest_command

JOURNALED_SECONDS = 20.0
"""Time limit for agents to journal a promotion that `up` has declared."""


@dataclass(frozen=True)
class History:
    """The promotions of a stack.

    Attributes:
        entries: The promotions, oldest first.
        silent: Regions that did not answer, with the reasons.
    """

    entries: Sequence[Entry]
    silent: Sequence[str]


def read_history(outputs: StackOutputs[str], without: Sequence[str], directory: Path) -> History:
    """Reads the journals of all regions but those in `without`.

    Raises:
        WarrenError: No region answers, or one of `without` does not exist.
    """
    refuse_unknown_regions(outputs, *without)
    silent: list[str] = []

    def ask_agents(name: str) -> Mapping[str, Any] | None:
        try:
            return LiveRegion(outputs, name, directory).require_agent_state()
        except WarrenError as error:
            silent.append(f"skipped what the agents of {name} have journaled: {error.message}")
            return None

    journals, errors = ask_regions(
        [name for name in outputs.regions if name not in without],
        lambda name: _open_journal(
            outputs, name, directory, partial(ask_agents, name)
        ).read_entries(),
    )
    silent += [f"skipped {name}: {error.message}" for name, error in errors.items()]
    if not journals:
        raise WarrenError("No region answers.", "; ".join(silent))
    return History(merge_journals(list(journals.values())), silent)


def _open_journal(
    outputs: StackOutputs[str],
    name: str,
    directory: Path,
    ask_agents: Callable[[], Mapping[str, Any] | None] = lambda: None,
) -> Journal:
    cluster = open_cluster(outputs, name, directory)
    cluster.check_reachable(attempts=1)
    return Journal(name, cluster, outputs.namespace, ask_agents)


def format_history(entries: Sequence[Entry]) -> str:
    if not entries:
        return "There were no promotions."
    return "\n".join(line for entry in entries for line in _format_entry(entry))


def _format_entry(entry: Entry) -> list[str]:
    running = "running" if entry.agent else "running, or its command was stopped"
    end = f"{entry.outcome} ({entry.ended})" if entry.ended else running
    what = (
        f"automatic failover from {entry.lost} to {entry.to}" if entry.votes else entry.command_line
    )
    return [
        f"{entry.began}  epoch {entry.epoch}  {what}  by {entry.by}",
        *(
            f"    {step.seconds:6.1f} s  {step_title(step.name)}: {step.said}"
            for step in entry.steps
        ),
        f"    {end}",
    ]


def ensure_promotion_journaled(
    old_primary: str,
    outputs: StackOutputs[str],
    directory: Path,
    progress: Progress,
    *,
    fenced: bool,
) -> str:
    """Returns a summary of the primary's change by this `up`; "" if a command had made it before.

    Agents journal it and deliver the messages. Without fencing, or with agents of an earlier release, this
    journals it, and nobody delivers them.
    """
    to = outputs.primary
    outcome = f"{to} replaced {old_primary} as primary, as the stack file declares"
    summary = (
        f"{outcome}. Unacknowledged messages of {old_primary} were not delivered in {to}; to deliver them: "
        f"{suggest_command(f'warren replay --of {old_primary} --region {to}')}"
    )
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
        lambda name: _open_journal(outputs, name, directory).update_entries(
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
    if recorded.kind == "failover":
        return recorded.outcome
    return (
        f"{recorded.outcome} The queues of {recorded.lost} still hold them; before it is primary again: "
        f"{suggest_command(f'warren leftovers --region {recorded.lost} --set-aside')}"
    )
