"""Lists the promotions in the regions' journals, and reports one that `up` makes from the stack file."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any

from warren.clients.stack.region import (
    LiveRegion,
    ask_regions,
    open_cluster,
    refuse_unknown_regions,
)
from warren.components.shared.stack_outputs import StackOutputs
from warren.errors import WarrenError
from warren.recover.journal.entry import Entry, merge_journals, step_title
from warren.recover.journal.journal import Journal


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
        lambda name: open_region_journal(
            outputs, name, directory, partial(ask_agents, name)
        ).read_entries(),
    )
    silent += [f"skipped {name}: {error.message}" for name, error in errors.items()]
    if not journals:
        raise WarrenError("No region answers.", "; ".join(silent))
    return History(merge_journals(list(journals.values())), silent)


def open_region_journal(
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


def _describe_cause(entry: Entry) -> str:
    if entry.votes:
        return f"automatic failover from {entry.lost} to {entry.to}"
    if entry.is_second_hand:
        # Another region sees the new role, and can't tell a command from an `up`.
        return f"promotion of {entry.to} in the place of {entry.lost}"
    return entry.command_line


def _format_entry(entry: Entry) -> list[str]:
    running = "running" if entry.agent else "running, or its command was stopped"
    end = f"{entry.outcome} ({entry.ended})" if entry.ended else running
    by = f"seen by {entry.by}" if entry.is_second_hand else f"by {entry.by}"
    return [
        f"{entry.began}  epoch {entry.epoch}  {_describe_cause(entry)}  {by}",
        *(
            f"    {step.seconds:6.1f} s  {step_title(step.name)}: {step.said}"
            for step in entry.steps
        ),
        f"    {end}",
    ]
