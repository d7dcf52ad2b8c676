"""Creates shovels and watches them until they have finished.

Message counts are some seconds old (a quorum queue's leader reports every five), so that a count is only
trusted when it has been the same for longer than that.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass

from warren.clients.stack.queues import (
    SETTLED_SECONDS,
    Shovels,
    create_shovel,
    delete_shovel,
    index_message_counts,
    list_shovels,
)
from warren.clients.stack.region import (
    LiveRegion,
    SilentRegionError,
    list_queues,
    refuse_long_silence,
)
from warren.components.shared.json_types import JsonMapping
from warren.errors import WarrenError
from warren.legacy.copies.leftovers.queues import build_shovel
from warren.project.polling import poll, skip_repeats

POLL_SECONDS = 0.5
STALLED_SECONDS = 60.0
AT_ONCE = 20
"""Shovels that run at a time; each has two connections."""
ROUNDS = 5
"""How often a shovel is created again if it finished before its queue was empty."""


@dataclass(frozen=True)
class Move:
    """The work of one shovel.

    Attributes:
        queue: the application's queue.
        source: queue from which messages are moved.
        exchange: the exchange to which the shovel publishes.
    """

    vhost: str
    queue: str
    source: str
    shovel: str
    exchange: str


@dataclass
class _MoveState:
    move: Move
    rounds: int = 0
    seen: tuple[bool, int | None] | None = None
    since: float = 0.0
    done: bool = False
    began: bool = False
    idle_seconds: float = 0.0
    """How long `seen` had been the same when it was last read, so that all decisions on one reading agree."""


def run_moves(
    region: LiveRegion,
    moves: Sequence[Move],
    report_progress: Callable[[str], None],
    guard: Callable[[], None],
) -> None:
    """Creates the shovels, some at a time, and waits until all have finished.

    Args:
        moves: the moves whose exchanges are bound already.
        report_progress: prints the progress when it changes.
        guard: called regularly; raises to stop the move.

    Raises:
        WarrenError: the region does not answer, or a shovel makes no progress. The shovels stay.
    """
    courses = [_MoveState(move) for move in moves]
    silent, report = time.monotonic(), skip_repeats(report_progress)
    for _ in poll(every=POLL_SECONDS):
        if all(course.done for course in courses):
            return
        guard()
        try:
            with region.management() as management:
                there = index_message_counts(list_queues(management))
                made = list_shovels(management)
                silent = time.monotonic()
                running = sum(_is_running(course, made) for course in courses)
                for course in courses:
                    _record_count(course, there.get((course.move.vhost, course.move.source)), made)
                    if _is_shovel_needed(course) and running < AT_ONCE:
                        running += 1
                        move = course.move
                        value = {"value": build_shovel(move.vhost, move.source, move.exchange)}
                        create_shovel(management, move.vhost, move.shovel, value)
                        course.began, course.seen, course.rounds = True, None, course.rounds + 1
                    elif _is_waiting_for_expired(course):
                        delete_shovel(management, course.move.vhost, course.move.shovel)
        except SilentRegionError as error:
            remedy = "The brokers continue without this command. Run it again to watch."
            refuse_long_silence(error, silent, remedy)
        else:
            if all(course.seen for course in courses):
                report(_format_progress(courses))
            _refuse_stalled(region, courses)


def _is_running(course: _MoveState, shovels: Shovels) -> bool:
    return (course.move.vhost, course.move.shovel) in shovels


def _record_count(course: _MoveState, messages: int | None, shovels: Shovels) -> None:
    runs, now = _is_running(course, shovels), time.monotonic()
    if (runs, messages) != course.seen:
        course.seen, course.since = (runs, messages), now
    course.idle_seconds = now - course.since
    course.began = course.began or runs
    if (
        course.began
        and not runs
        and course.idle_seconds >= SETTLED_SECONDS
        and messages is not None
    ):
        course.done = messages == 0 or course.rounds >= ROUNDS


def _is_shovel_needed(course: _MoveState) -> bool:
    """Returns whether a shovel has to be created: at first, and if it finished before its queue was empty."""
    if course.done or course.seen is None or course.seen[0]:
        return False
    return not course.began or bool(course.seen[1] and course.idle_seconds >= SETTLED_SECONDS)


def _is_waiting_for_expired(course: _MoveState) -> bool:
    """Returns whether a shovel is waiting because a message expired that it had counted. It would take a
    new message when the region opens."""
    return course.seen == (True, 0) and course.idle_seconds >= SETTLED_SECONDS


def _is_stalled(course: _MoveState) -> bool:
    """Returns whether a move stands still, other than while it waits for its turn."""
    if course.done or course.seen is None or _is_shovel_needed(course):
        return False
    return course.idle_seconds >= STALLED_SECONDS


def _format_progress(courses: Sequence[_MoveState]) -> str:
    left = sum(course.seen[1] or 0 for course in courses if course.seen)
    done = sum(course.done for course in courses)
    return f"{left} messages left, {done} of {len(courses)} moves finished"


def _refuse_stalled(region: LiveRegion, courses: Sequence[_MoveState]) -> None:
    stuck = [course for course in courses if _is_stalled(course)]
    if not stuck:
        return
    with region.management() as management:
        found: Sequence[JsonMapping] = management.get("/api/shovels") or []
    states = {(item.get("vhost"), item.get("name")): item.get("state") for item in found}
    told = "; ".join(
        f"{course.move.vhost}/{course.move.source}: "
        f"{'?' if course.seen is None or course.seen[1] is None else course.seen[1]} messages left, "
        f"the shovel is {states.get((course.move.vhost, course.move.shovel), 'missing')}"
        for course in stuck
    )
    raise WarrenError(
        f"No message was moved for {STALLED_SECONDS:.0f} s ({told}).",
        "Check for a queue that is full or has no leader, a broker with an alarm, and messages that a link "
        "has not acknowledged. The shovels continue by themselves: run the command again to watch, or with "
        "--stop to stop them.",
    )
