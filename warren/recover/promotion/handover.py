"""Waits while the regions of a promotion restore messages and hand them over, which they do by themselves."""

from __future__ import annotations

import time
from collections.abc import Hashable, Sequence
from dataclasses import dataclass
from typing import Any, cast

from warren.clients.stack.region import LiveRegion
from warren.components.shared.json_types import JsonMapping
from warren.errors import WarrenError
from warren.project.progress import Progress
from warren.project.suggestions import suggest_command
from warren.recover.detection.replicas import Replica, read_replica, read_unreleased
from warren.recover.promotion.actions import POLL_SECONDS

STALLED_SECONDS = 120.0
"""Time without progress after which a command stops waiting."""
UNCOUNTED_SECONDS = 600.0
"""The same while a closed region has not counted its messages, which takes a pass over all its queues."""
PROGRESS_SECONDS = 2.0


@dataclass(frozen=True)
class Handover:
    """How the wait for a closed region's messages ended.

    Attributes:
        left: Restored messages that are still in the closed region; None if they were not counted.
        stall: What made no progress, and for how long; "" if the handover is complete.
        replica: The serving region's replica of the closed one.
        dropped: Messages of that replica that were dropped since the serving region's promotion.
    """

    left: int | None
    stall: str
    replica: Replica
    dropped: int


class _StallError(Exception):
    pass


class _Stopwatch:
    """Prints a wait's progress, and ends the wait if there is none."""

    def __init__(self, progress: Progress) -> None:
        self._progress, self._printed = progress, ""
        self._seen: set[Hashable] = set()
        self._advanced_at = self._printed_at = time.monotonic()

    def wait_for_next_poll(self, text: str, counts: Hashable, limit: float) -> None:
        """Takes the present state. Only new counts are progress, so a report that comes and goes is none.

        Raises:
            _StallError: There was no progress for `limit` seconds.
        """
        now = time.monotonic()
        if counts not in self._seen:
            self._seen.add(counts)
            self._advanced_at = now
        if now - self._advanced_at > limit:
            raise _StallError(f"No progress for {limit:.0f} s: {text}.")
        if now - self._printed_at >= PROGRESS_SECONDS and text != self._printed:
            self._printed, self._printed_at = text, now
            self._progress(text)
        time.sleep(POLL_SECONDS)


def wait_until_restored(
    region: LiveRegion, source: str, epoch: int, progress: Progress
) -> tuple[int, list[str], bool]:
    """Waits until a promoted region has journaled the end of its restore.

    Returns:
        The number of restored messages, the reasons why some may be missing, and whether the agents have
        proven that none of a synchronous queue is.

    Raises:
        WarrenError: The restore makes no progress, or a later epoch has cancelled it.
    """
    stopwatch = _Stopwatch(progress)
    while True:
        state = region.require_agent_state()
        record = find_promotion(state, source, epoch)
        if record.get("state") == "done":
            return (
                int(record["delivered"]),
                list(record["lacking"]),
                bool(record.get("synchronous")),
            )
        if record.get("state") == "cancelled":
            raise WarrenError(
                f"A later epoch has cancelled the promotion of {region.name}.",
                f"Check who raised it with {suggest_command('warren history')}.",
            )
        replica = read_replica(state, source)
        is_restoring = record.get("state") == "replaying"
        doing = f"{replica.messages} messages of {source} are still to restore"
        if not is_restoring:
            doing = f"{region.name} waits for the last messages of {source}: {_describe_backlog(replica)}"
        # A restore needs no connection to the region that was lost.
        text = _describe_wait(doing, replica, source, needs_connection=not is_restoring)
        counts = (is_restoring, replica.messages, replica.waiting, replica.restored)
        try:
            stopwatch.wait_for_next_poll(text, counts, STALLED_SECONDS)
        except _StallError as stall:
            raise WarrenError(
                str(stall),
                f"{region.name} goes on by itself once that is solved, and keeps the messages until then. "
                f"Check {suggest_command('warren status')}, and run the command again to watch.",
            ) from None


def _describe_wait(
    doing: str, replica: Replica, source: str, *, needs_connection: bool = True
) -> str:
    parts = [] if replica.failure else [doing]
    parts += replica.list_gaps(source)
    kinds = ("restore", "definitions", "retained", *(["receiver"] if needs_connection else []))
    parts += [replica.errors[kind] for kind in kinds if kind in replica.errors]
    return "; ".join(part.removesuffix(".") for part in parts)


def _list_promotions(state: JsonMapping) -> Sequence[JsonMapping]:
    return cast("Sequence[dict[str, Any]]", state.get("promotions") or ())


def find_promotion(state: JsonMapping, source: str, epoch: int) -> JsonMapping:
    """Returns what the agents have journaled of a promotion; empty if nothing."""
    records = _list_promotions(state)
    return next((one for one in records if (one["epoch"], one["from"]) == (epoch, source)), {})


def count_late_drops(state: JsonMapping, source: str) -> int:
    """Returns how many messages of `source` a region has dropped since its last promotion ended.

    A returned region's handover begins by itself, so most of them are dropped before any command runs.
    """
    counts = [one.get("dropped", {}) for one in _list_promotions(state) if one["state"] == "done"]
    before = counts[-1].get(source, 0) if counts else 0
    return max(0, read_replica(state, source).dropped - before)


def wait_until_handed_over(closed: LiveRegion, serving: LiveRegion, progress: Progress) -> Handover:
    """Waits until the serving region has restored all messages of a closed one, and that has deleted them.

    It waits as long as there is progress. Each stage counts only what was measured after the stage before it.
    """
    left, stall = None, ""
    try:
        state = _wait_until_taken(serving, closed.name, progress)
        _wait_until_caught_up(closed, serving.name, progress)
        since, stopwatch = int(closed.require_agent_state()["now"]), _Stopwatch(progress)
        while (left := read_unreleased(report := closed.require_agent_state(), since)) != 0:
            # A count that began earlier proves nothing, but it shows progress.
            latest = read_unreleased(report)
            count = f"{latest} messages left" if latest else "counting them"
            stopwatch.wait_for_next_poll(
                f"{closed.name} removes its duplicates of what {serving.name} has restored: {count}",
                (left, latest),
                UNCOUNTED_SECONDS if left is None else STALLED_SECONDS,
            )
    except _StallError as error:
        stall, state = str(error), serving.require_agent_state()
    return Handover(
        left, stall, read_replica(state, closed.name), count_late_drops(state, closed.name)
    )


def _wait_until_taken(serving: LiveRegion, source: str, progress: Progress) -> JsonMapping:
    """Returns the first report in which only blocked messages of a closed region are left to restore."""
    since, stopwatch = int(serving.require_agent_state()["now"]), _Stopwatch(progress)
    while True:
        state = serving.require_agent_state()
        replica = read_replica(state, source)
        if _is_current(replica, since) and replica.messages <= replica.blocked:
            return state
        doing = (
            f"{serving.name} takes the messages of {source}: {replica.messages} in its replica, "
            f"{_describe_backlog(replica)}"
        )
        counts = (replica.messages, replica.waiting, replica.restored)
        stopwatch.wait_for_next_poll(
            _describe_wait(doing, replica, source), counts, STALLED_SECONDS
        )


def _wait_until_caught_up(closed: LiveRegion, source: str, progress: Progress) -> None:
    since, stopwatch = int(closed.require_agent_state()["now"]), _Stopwatch(progress)
    while not _is_current(replica := read_replica(closed.require_agent_state(), source), since):
        doing = f"{closed.name} catches up with {source}: {_describe_backlog(replica)}"
        # The traffic of other queues is no progress for one that can't be read.
        counts = len(replica.unreadable) or (replica.waiting, replica.complete_until)
        stopwatch.wait_for_next_poll(
            _describe_wait(doing, replica, source), counts, STALLED_SECONDS
        )


def _is_current(replica: Replica, since: int) -> bool:
    return (replica.complete_until or 0) >= since and not replica.unreadable


def _describe_backlog(replica: Replica) -> str:
    return f"{'an unknown number' if replica.waiting is None else replica.waiting} to come"


def describe_handover(closed: str, result: Handover) -> str:
    """Returns the output of the step that waits for `wait_until_handed_over`."""
    parts: list[str] = []
    if result.left != 0:
        count = "messages may be" if result.left is None else f"{result.left} restored messages are"
        parts.append(
            f"{count} still in {closed}; consumers get them again if it opens before they are deleted"
        )
    if blocked := result.replica.blocked:
        why = result.replica.errors.get("restore", "").removesuffix(".")
        parts.append(
            f"{blocked} messages can't be restored for now, and stay in {closed}{why and f': {why}'}"
        )
    return "; ".join(parts) or f"the replicated queues of {closed} are empty"


def describe_drops(source: str, count: int) -> list[str]:
    """Returns a summary's clause about dropped messages, if there are any, as the agents word it."""
    text = f"{count} old messages of {source} were dropped or dead-lettered at their queues' length limits"
    return [text] if count else []
