"""What blocks a switchover or a failback: messages that would be delivered twice, or nowhere."""

from __future__ import annotations

import time
from collections.abc import Iterable, Sequence
from pathlib import Path

from warren.components.shared.stack_outputs import StackOutputs
from warren.legacy.copies.leftovers.quarantine import Quarantine
from warren.legacy.copies.leftovers.queues import MOVED, Leftover
from warren.legacy.copies.received import replay_end_ms
from warren.legacy.copies.replay.request import ReplayQueue
from warren.legacy.copies.replay.target import ReplayTarget
from warren.project.suggestions import suggest_command
from warren.recover.journal.entry import TIME_FORMAT, Entry


def list_nonempty_queues(
    outputs: StackOutputs[str], region: str, directory: Path
) -> list[Leftover]:
    queues = Quarantine(outputs, region, directory).count_messages().queues
    return [item for item in queues if item.type in MOVED and item.messages]


def describe_stale_queues(queues: Sequence[Leftover], to: str, *, was_primary: bool) -> list[str]:
    """Describes the messages in the new primary's queues, most of which were delivered elsewhere.

    If the queues are empty, the region has no unacknowledged and unreplicated messages either.
    """
    remedy = (
        f"quarantine them with {suggest_command(f'warren leftovers --region {to} --set-aside')}"
    )
    if was_primary:
        remedy = (
            f"it was primary before, so use {suggest_command(f'warren failback --to {to}')}, which delivers "
            "its unreplicated messages and quarantines the rest"
        )
    return [
        f"{item.name} of {to} already has {item.messages} messages, which consumers would get as "
        f"duplicates: {remedy}"
        for item in queues
    ]


def describe_unacknowledged_replays(copies: ReplayTarget, entries: Iterable[Entry]) -> list[str]:
    """Describes replayed messages that the old primary has not acknowledged: its copies do not have them."""
    primary = copies.source
    ends = [
        replay_end_ms(entry) or 0
        for entry in entries
        if (entry.to == primary and entry.ended and entry.steps)
        # Messages that a failback recovered before the epoch was raised.
        or (entry.lost == primary and entry.clock)
    ]
    if not ends:
        return []
    until = time.strftime(TIME_FORMAT, time.gmtime(max(ends) / 1000))
    return [
        f"{item.name} of {primary} may have unacknowledged messages that were replayed into it until "
        f"{until}. No copy has them, so they would not be delivered: wait until its consumers have "
        "acknowledged them"
        for item in list_unacknowledged_queues(copies, max(ends))
    ]


def list_unacknowledged_queues(copies: ReplayTarget, until_ms: int) -> list[ReplayQueue]:
    """Returns the old primary's queues whose watermark is before a time, in milliseconds since 1970."""
    queues = copies.run_preflight().queues
    return [item for item in queues if item.mark is not None and item.mark < until_ms]
