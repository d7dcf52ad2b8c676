"""What the probe of a drill recorded, and the measurements from it. All times are of one clock."""

from __future__ import annotations

import itertools
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass, field

BIN_SECONDS = 0.1


@dataclass(frozen=True)
class TimelineStep:
    """A finished step of a switchover, on the time line.

    Attributes:
        at: Seconds since the drill began.
        change: Target region of the switchover.
        said: The step's output.
    """

    at: float
    change: str
    said: str


@dataclass
class ProbeLog:
    """The probe's record, written by its threads.

    Attributes:
        published: Times of all publish attempts.
        confirmed: Time and name of each confirmed message.
        refused: Times of failed attempts and connections.
        consumed: Time and name of each delivery.
        republished: Messages that were published again, since the first attempt was not confirmed.
    """

    published: list[float] = field(default_factory=list[float])
    confirmed: list[tuple[float, str]] = field(default_factory=list[tuple[float, str]])
    refused: list[float] = field(default_factory=list[float])
    consumed: list[tuple[float, str]] = field(default_factory=list[tuple[float, str]])
    republished: set[str] = field(default_factory=set[str])

    def list_unconsumed(self) -> set[str]:
        """Messages that were confirmed, and not consumed yet."""
        return {name for _, name in list(self.confirmed)} - {
            name for _, name in list(self.consumed)
        }


@dataclass(frozen=True)
class MeasuredSwitchover:
    """A switchover, as the probe saw it.

    Attributes:
        to: The new primary.
        began: Seconds since the drill began.
        ended: Seconds since the drill began.
        pause: The longest time without a confirm in it, in seconds: the RTO that an application saw.
    """

    to: str
    began: float
    ended: float
    pause: float


@dataclass(frozen=True)
class DrillFigures:
    """The measurements of a drill.

    Attributes:
        published: Publish attempts.
        consumed: Consumed messages, without duplicates.
        refused: Failed attempts.
        lost: Messages that were confirmed and never consumed: the RPO.
        twice: Messages that were delivered more than once.
        sent_again: The duplicates that the probe itself published more than once.
        order: Messages that arrived after a later one of the same publisher.
        rto: The longest pause of all switchovers, in seconds.
    """

    published: int
    confirmed: int
    consumed: int
    refused: int
    lost: int
    twice: int
    sent_again: int
    order: int
    rto: float
    changes: Sequence[MeasuredSwitchover]

    def list_failures(self, max_pause: float, max_lost: int) -> list[str]:
        """Reasons why the drill failed; empty if it passed."""
        reasons = [
            f"publishing was interrupted for {one.pause:.1f} s by the change to {one.to}; the limit is "
            f"{max_pause:g} s"
            for one in self.changes
            if one.pause > max_pause
        ]
        if self.lost > max_lost:
            reasons.append(f"{self.lost} confirmed messages were lost; the limit is {max_lost}")
        return reasons


def compute_figures(
    ledger: ProbeLog, changes: Sequence[tuple[str, float, float]], end: float
) -> DrillFigures:
    """Computes the measurements from the probe's log.

    `changes` has the target, start and end of each switchover, and `end` is the end of the drill.
    """
    times = sorted(at for at, _ in ledger.confirmed)
    switchovers = [
        MeasuredSwitchover(to, begin, over, longest_pause_seconds(times, begin, over, end))
        for to, begin, over in changes
    ]
    counted = Counter(name for _, name in ledger.consumed)
    duplicates = {name for name, count in counted.items() if count > 1}
    return DrillFigures(
        published=len(ledger.published),
        confirmed=len({name for _, name in ledger.confirmed}),
        consumed=len(counted),
        refused=len(ledger.refused),
        lost=len(ledger.list_unconsumed()),
        twice=len(duplicates),
        sent_again=len(duplicates & ledger.republished),
        order=_count_out_of_order([name for _, name in sorted(ledger.consumed)]),
        rto=max((one.pause for one in switchovers), default=0.0),
        changes=switchovers,
    )


def longest_pause_seconds(times: Sequence[float], begin: float, over: float, end: float) -> float:
    """Returns the longest gap between sorted confirm times that overlaps with a switchover.

    The switchover lasts from `begin` to `over`. A gap that does not close lasts until `end`.
    """
    points = [begin, *times, end] if not times or times[0] > begin else [*times, end]
    return max(
        (
            later - earlier
            for earlier, later in itertools.pairwise(points)
            if later >= begin and earlier <= over
        ),
        default=0.0,
    )


def _count_out_of_order(names: Sequence[str]) -> int:
    """Counts messages that first arrived after a later one of their sender. Names are SENDER-NUMBER."""
    highest: dict[str, int] = {}
    seen: set[str] = set()
    count = 0
    for name in names:
        if name in seen:
            continue
        seen.add(name)
        sender, _, number = name.rpartition("-")
        if int(number) < highest.get(sender, -1):
            count += 1
        highest[sender] = max(highest.get(sender, -1), int(number))
    return count


def count_per_bin(times: Sequence[float], seconds: float) -> list[int]:
    """Counts the events in each tenth of a second of a drill that took `seconds`."""
    counts = [0] * (int(seconds / BIN_SECONDS) + 1)
    for at in times:
        counts[min(max(int(at / BIN_SECONDS), 0), len(counts) - 1)] += 1
    return counts
