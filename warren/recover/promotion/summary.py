"""Summarizes a promotion in one sentence."""

from __future__ import annotations

import math
from collections.abc import Sequence

from warren.recover.detection.agent_reports import format_clock_time
from warren.recover.detection.unprotected import UnprotectedQueue, describe_total
from warren.recover.journal.entry import Entry

NONE_LOST = "0 messages lost"


def list_incident_entries(entries: Sequence[Entry], region: str) -> list[Entry]:
    """Returns the promotions since a region was lost and replaced; none if it was primary again since."""
    since_loss: list[Entry] = []
    for entry in entries:
        if entry.kind == "drill":
            continue
        if entry.kind == "failover" and entry.lost == region:
            since_loss = [entry]
        elif since_loss:
            since_loss = [] if entry.to == region and entry.ended else [*since_loss, entry]
    return since_loss


def describe_temporary_loss(
    lost: str, copied_until: int | None, behind_seconds: float | None
) -> str:
    """Describes the messages that are lost until a region is back.

    The standby is complete until `copied_until`, in milliseconds since 1970.
    """
    if copied_until is None:
        return f"lost until {lost} is back: messages that the standby had not received"
    # Heartbeats are sent each second: messages since the last one may have arrived or not.
    late = "" if behind_seconds is None else f", at most its last {math.ceil(behind_seconds + 1)} s"
    return (
        f"lost until {lost} is back: messages that it confirmed after "
        f"{format_clock_time(copied_until)}{late}"
    )


def describe_unprotected(queues: Sequence[UnprotectedQueue] | None) -> str:
    """Returns the clause about unprotected messages in a failover's summary; None means not counted."""
    if queues is None:
        return ", and an unknown number of unprotected messages"
    return f", and {describe_total(queues)}, which are unprotected" if queues else ""


def describe_planned_loss(source: str, stranded: Sequence[UnprotectedQueue] | None) -> str:
    """Describes what a planned change has not delivered.

    Args:
        source: The region that closed.
        stranded: Its queues with unprotected messages; None if they were not counted.
    """
    if stranded is None:
        return f"unprotected messages were not counted, and stay in {source}"
    if stranded:
        return f"not delivered, and still in {source}: {describe_total(stranded)}"
    return NONE_LOST


def summarize_restore(lost: str, restored: int, lacking: Sequence[str], since: str) -> str:
    """Summarizes a promotion; `lacking` says why messages may be missing."""
    if lacking:
        lost = f"messages may be missing, since {' and '.join(lacking)}" + (
            "" if lost == NONE_LOST else f"; {lost}"
        )
    return f"{lost[0].upper()}{lost[1:]}; {restored} unacknowledged messages restored; {since}."
