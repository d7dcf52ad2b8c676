"""Messages that a lost primary had received by earlier failovers, and that the next one has to deliver.

The copies of the lost primary do not have them. They are in the copies of the regions where they were
published, after the watermarks of that time.
"""

from __future__ import annotations

import calendar
import time
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from warren.clients.stack.region import list_queues
from warren.errors import WarrenError
from warren.legacy.copies.leftovers.queues import find_undelivered
from warren.legacy.copies.replay.request import ReplayQueue
from warren.legacy.copies.replay.target import ReplayTarget
from warren.recover.journal.entry import TIME_FORMAT, UNRESUMABLE_KINDS, Entry


@dataclass(frozen=True)
class HeldMessages:
    """Messages that the promoted region has already. Consumers get those in its queue when it opens.

    Attributes:
        aside: Quarantined messages that the lost region may not have acknowledged: no other region has them.
    """

    name: str
    messages: int
    aside: int


@dataclass(frozen=True)
class EarlierSource:
    """Messages of one region that the lost one had received by an earlier failover.

    Attributes:
        source: The region where they were published.
        queues: The queues in which the lost region may not have acknowledged all of them.
    """

    source: str
    queues: Sequence[ReplayQueue]


def find_earlier_sources(
    target: ReplayTarget, entries: Sequence[Entry], queues: Sequence[ReplayQueue]
) -> tuple[list[EarlierSource], list[str]]:
    """Returns the regions whose copies must be replayed again, oldest first, and why others cannot be.

    `target` is the promoted region with its copies of the lost one, and `queues` are filled from these.
    """
    given = list(list_received_replays(entries, target.source))
    watermarks = {item.name: item.mark for item in queues}
    sources: list[EarlierSource] = []
    lacking: list[str] = []
    # Messages that were published in the target itself are in its queues, or quarantined there.
    for source in dict.fromkeys(one.source for one in given if one.source != target.name):
        try:
            copies = target.with_source(source)
        except WarrenError:
            lacking.append(
                f"unacknowledged messages of {source} that {target.source} received by an earlier failover: "
                f"{target.name} has no copies of {source}"
            )
            continue
        before = copies.run_preflight()
        from_source = [one for one in given if one.source == source]
        if left := list_queues_to_replay_again(from_source, before.queues, watermarks):
            sources.append(EarlierSource(source, left))
            lacking += before.lacking
    return sources, lacking


def list_held_messages(
    target: ReplayTarget, entries: Sequence[Entry], queues: Sequence[ReplayQueue]
) -> Iterator[HeldMessages]:
    """Yields the messages that the promoted region has already, by queue."""
    region = target.region
    with region.management() as management:
        live_queues = find_undelivered(region.declared.document, list_queues(management)).queues
    own = [
        one for one in list_received_replays(entries, target.source) if one.source == target.name
    ]
    watermarks = {item.name: item.mark for item in queues}
    unacknowledged = {item.name for item in list_queues_to_replay_again(own, queues, watermarks)}
    for item in live_queues:
        quarantined = (item.aside or 0) if item.name in unacknowledged else 0
        if item.messages or quarantined:
            yield HeldMessages(item.name, item.messages or 0, quarantined)


@dataclass(frozen=True)
class ReceivedReplay:
    """Messages of one region that another one received by a replay.

    Attributes:
        source: The region where they were published.
        until: The end of the replay, in milliseconds since 1970 by the clock of the region that received
            them; None if unknown, because the command was stopped.
        watermarks: Watermarks from which they were replayed, by "vhost/queue".
    """

    source: str
    until: int | None
    watermarks: Mapping[str, int]


def list_received_replays(entries: Sequence[Entry], region: str) -> Iterator[ReceivedReplay]:
    """Yields the replays by which a former primary received messages, oldest first."""
    for entry in entries:
        if entry.kind in UNRESUMABLE_KINDS and not (entry.agent and entry.given):
            continue
        until = replay_end_ms(entry)
        if entry.to == region:
            # The old primary's even if the replay had not started yet: no other region has delivered them.
            sources = {entry.lost: {}, **entry.given}
            for source, watermarks in sources.items():
                if source != region:
                    yield ReceivedReplay(source, until, watermarks)
        elif entry.lost == region and entry.to in entry.given:
            yield ReceivedReplay(entry.to, until, entry.given[entry.to])


def replay_end_ms(entry: Entry) -> int | None:
    """Returns when a replay ended, by the region's clock, or else by the end of the command's entry."""
    if entry.clock:
        return entry.clock
    if entry.agent or not entry.ended:
        return None
    return (calendar.timegm(time.strptime(entry.ended, TIME_FORMAT)) + 1) * 1000


def list_queues_to_replay_again(
    given: Sequence[ReceivedReplay],
    queues: Sequence[ReplayQueue],
    watermarks: Mapping[str, int | None],
) -> list[ReplayQueue]:
    """Returns the queues whose copies must be replayed again, each from its earliest watermark.

    Args:
        given: The replays by which the region that is now lost had received another one's messages.
        queues: The queues that are filled from that other region's copies. Their watermarks may be later: a
            region that is back may have quarantined its messages.
        watermarks: Watermarks of the region that is now lost.
    """
    to_replay: list[ReplayQueue] = []
    for item in queues:
        settled = watermarks.get(item.name)
        left = [one for one in given if settled is None or one.until is None or settled < one.until]
        if left:
            earlier_watermarks = [
                earlier for one in left if (earlier := one.watermarks.get(item.name)) is not None
            ]
            to_replay.append(_rewind_to_watermark(item, min(earlier_watermarks, default=None)))
    return to_replay


def _rewind_to_watermark(item: ReplayQueue, watermark: int | None) -> ReplayQueue:
    if watermark is None or item.mark is None or item.since is None or watermark >= item.mark:
        return item
    return replace(item, mark=watermark, since=item.since + (item.mark - watermark) / 1000)
