"""Sends dead letters back (`warren_queues_redrive.erl`)."""

from __future__ import annotations

import time
from collections.abc import Mapping
from dataclasses import dataclass, replace

from warren.clients.stack.region import LiveRegion, SilentRegionError
from warren.components.shared.json_types import JsonMapping
from warren.errors import WarrenError
from warren.maintain.queues.calls import call_in_broker, explain_refusal
from warren.project.progress import Progress
from warren.project.stopping import Stop
from warren.recover.promotion.actions import fetch_role

_PROGRESS_SECONDS = 2


@dataclass(frozen=True)
class Redrive:
    """What to send back.

    Attributes:
        queue: has the dead letters.
        into: the queue that gets them all; None for those in which they died last.
        limit: the most messages to send; None for all that are ready at the start.
    """

    vhost: str
    queue: str
    into: str | None = None
    limit: int | None = None


@dataclass(frozen=True)
class Kept:
    """Messages that were looked at, and stay.

    Attributes:
        reason: no_origin, missing, reserved, exclusive, same_queue, died_again, full, too_large, refused or
            unconfirmed.
        queue: the one for which they were meant; "" if there is none.
    """

    reason: str
    queue: str
    messages: int


@dataclass(frozen=True)
class RedriveResult:
    """What a run has done, or a dry run would do.

    Attributes:
        total: messages that were ready at the start.
        sent: confirmed messages, by their new queue.
        unseen: of the total, those that were not looked at.
        error: why it ended early.
    """

    total: int
    sent: Mapping[str, int]
    kept: list[Kept]
    unseen: int
    error: WarrenError | None = None


def preview_redrive(region: LiveRegion, redrive: Redrive) -> RedriveResult:
    """Returns what would become of the first 1,000 messages.

    Raises:
        WarrenError: the run would be refused.
    """
    _refuse_closed_region(region)
    arguments = (redrive.vhost, redrive.queue, redrive.into, redrive.limit)
    return _parse_result(call_in_broker(region, "redrive", "preview", *arguments))


def run_redrive(
    region: LiveRegion, redrive: Redrive, stop: Stop, progress: Progress
) -> RedriveResult:
    """Moves the messages, until all are looked at, a queue is full, or `stop` is set.

    Raises:
        WarrenError: it was refused or stopped before it began.
    """
    _refuse_closed_region(region)
    last: RedriveResult | None = None
    interruption: WarrenError | None = None
    next_progress = 0.0

    def note_report(report: JsonMapping) -> bool:
        nonlocal last, interruption, next_progress
        last = _parse_result(report)
        if last.sent and time.monotonic() >= next_progress:
            next_progress = time.monotonic() + _PROGRESS_SECONDS
            progress(f"{sum(last.sent.values()):,} of {last.total:,} messages sent back")
        try:
            stop.raise_if_stopped()
        except WarrenError as error:
            remedy = "No message is lost. Run the command again to send the rest."
            interruption = WarrenError(error.message, remedy, error.exit_code)
        return interruption is None

    arguments = (redrive.vhost, redrive.queue, redrive.into, redrive.limit)
    try:
        answer = call_in_broker(region, "redrive", "run", *arguments, on_report=note_report)
    except SilentRegionError as error:
        if last is None:
            raise
        message = f"{error.message} Up to 100 more messages may have been sent; none is lost."
        return replace(last, error=WarrenError(message, error.remedy))
    ending = answer["ending"] and explain_refusal(region.name, *answer["ending"])
    return replace(_parse_result(answer), error=interruption or ending)


def _refuse_closed_region(region: LiveRegion) -> None:
    role = fetch_role(region)
    if role is not None and not role.open:
        raise explain_refusal(region.name, "closed", "")


def _parse_result(summary: JsonMapping) -> RedriveResult:
    fates = sorted(summary["fates"])
    return RedriveResult(
        summary["total"],
        {queue: count for reason, queue, count in fates if reason == "sent"},
        [Kept(*fate) for fate in fates if fate[0] != "sent"],
        summary["unseen"],
    )
