"""Finds unfinished promotions in the regions' journals. Pure functions."""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from dataclasses import asdict, dataclass
from datetime import datetime
from typing import Any

from warren.project.suggestions import suggest_command
from warren.recover.journal.entry import UNRESUMABLE_KINDS, Entry, merge_journals


@dataclass(frozen=True)
class UnfinishedPromotion:
    """An unfinished promotion.

    Attributes:
        command: The command that was run, and that finishes it, without the options that select the stack.
        by: Who started it: user@host.
        began: The time of the start in UTC.
        steps: Names of the finished steps.
        lost: The region that it replaces.
    """

    command: str
    by: str
    began: str
    steps: tuple[str, ...]
    lost: str

    def to_json(self) -> dict[str, Any]:
        """Gives its fields, with a command that can be pasted."""
        return {**asdict(self), "command": suggest_command(self.command)}

    @property
    def has_undelivered_messages(self) -> bool:
        """Whether messages may not be delivered yet."""
        return not {"replayed", "restored"} & set(self.steps)


def find_unfinished_promotion(journals: Sequence[Sequence[Entry]]) -> UnfinishedPromotion | None:
    """Returns the newest promotion, if a command began it and no journal has its end."""
    entries = [
        entry
        for entry in merge_journals(journals)
        if entry.agent or entry.kind not in UNRESUMABLE_KINDS
    ]
    last = max(entries, key=lambda entry: (entry.began, entry.epoch), default=None)
    if last is None or last.ended or last.agent:
        return None
    steps = tuple(step.name for step in last.steps)
    return UnfinishedPromotion(f"warren {last.command_line}", last.by, last.began, steps, last.lost)


def describe_running(entries: Sequence[Entry]) -> list[str]:
    """Describes the promotions that agents are carrying out without a command."""
    return [
        f"{entry.to} has not delivered all unacknowledged messages of {entry.lost} yet: "
        + (
            "its agents are delivering them"
            if any(step.name in ("restore started", "replay ordered") for step in entry.steps)
            else f"its agents wait for {entry.lost} to close, and for its last messages"
        )
        for entry in entries
        if entry.agent and not entry.ended
    ]


def describe_gaps(entries: Sequence[Entry], epoch: int) -> list[str]:
    """Describes what the agents' promotion to an epoch may have left undelivered."""
    return [
        f"the promotion of {entry.to} may have missed messages: {reason}"
        for entry in entries
        if entry.epoch == epoch
        for reason in entry.lacking
    ]


def find_demotion_times(journals: Sequence[Sequence[Entry]]) -> dict[str, float]:
    """Returns when each former primary was last replaced, in milliseconds since 1970."""
    times: dict[str, float] = {}
    for entry in merge_journals(journals):
        with suppress(ValueError):
            times[entry.lost] = datetime.fromisoformat(entry.began).timestamp() * 1000
    return times


def find_command_of_epoch(journals: Sequence[Sequence[Entry]], epoch: int) -> str | None:
    """Returns the command that raised an epoch; None if no command did."""
    by_commands = (
        entry
        for entry in merge_journals(journals)
        if entry.kind not in UNRESUMABLE_KINDS and not entry.votes and not entry.is_second_hand
    )
    return next(
        (
            suggest_command(f"warren {entry.command_line}")
            for entry in by_commands
            if entry.epoch == epoch
        ),
        None,
    )
