"""Finds the messages that a region's queues held at a time, in the backups of its replica (format 2).

    ... base ......... history ............ time ... first complete round after it
        all messages   + arrived, - removed

Times are those of the replicated region's clock, however late a message crossed.
"""

from __future__ import annotations

import bisect
import json
import math
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import groupby
from pathlib import Path
from typing import Any

from warren.maintain.backup import replica_records
from warren.maintain.backup.replica_records import EVENT, OFFSET, ReplicaRecord
from warren.maintain.backup.repository import Repository, Snapshot
from warren.maintain.backup.times import format_time

Part = Mapping[str, Any]
"""A manifest's entry for a base or a history (`warren_backup_replica.erl`)."""

_Place = tuple[Path, int]
"""A downloaded file, and a record's position in it."""

_STALE = 15_000
"""Milliseconds without a complete round that are worth telling."""
_SILENT = 60_000
"""Milliseconds without a complete round that are a gap."""


@dataclass
class SavedQueue:
    """A queue as it was at a time.

    Attributes:
        arguments: as the management API takes them.
        places: the places of its messages, by their index in its log.
    """

    vhost: str
    name: str
    arguments: Mapping[str, Any]
    places: dict[int, _Place] = field(default_factory=dict[int, _Place])

    def read_messages(self) -> Iterator[ReplicaRecord]:
        """Yields its messages in their order."""
        ordered = (self.places[index] for index in sorted(self.places))
        for file, places in groupby(ordered, key=lambda place: place[0]):
            with file.open("rb") as content:
                for _, position in places:
                    yield replica_records.read_record(content, position)

    def drop_messages(self, ranges: Sequence[Sequence[int]]) -> None:
        """Forgets the messages in ascending ranges of indexes, each with its first and its last one."""
        if sum(last - first + 1 for first, last in ranges) <= len(self.places):
            gone = [index for first, last in ranges for index in range(first, last + 1)]
        else:
            firsts = [first for first, _ in ranges]
            found = ((index, bisect.bisect_right(firsts, index)) for index in self.places)
            gone = [index for index, at in found if at and index <= ranges[at - 1][1]]
        for index in gone:
            self.places.pop(index, None)


@dataclass
class SavedRegion:
    """A region's queues as they were at a time.

    Attributes:
        time: the time of the last complete round that was read, up to the wanted time.
        queues: by their id. A queue that was declared again may have two for a moment.
        gaps: why messages may be missing.
    """

    time: int = 0
    queues: dict[str, SavedQueue] = field(default_factory=dict[str, SavedQueue])
    notes: list[str] = field(default_factory=list[str])
    gaps: list[str] = field(default_factory=list[str])


def download_region(repository: Repository, source: str, time: int | None) -> SavedRegion | None:
    """Downloads and checks what is needed; None if no backup of the replica is as old as that time.

    Args:
        repository: the repository of a region that keeps a replica of `source`.
        source: the region that had the queues.
        time: in milliseconds since 1970; None for the end of the backups.

    Raises:
        WarrenError: the backups can't be read.
    """
    until = math.inf if time is None else time
    base = _find_base(repository, source, until)
    if not base:
        return None
    replay = _HistoryReader(source, until, base[-1][1])
    for snapshot, part in base:
        replay.apply_file(_download(repository, snapshot, part))
    for snapshot in repository.snapshots[repository.snapshots.index(base[0][0]) :]:
        for part in _list_parts(repository, snapshot, source, "history"):
            if part["bytes"] and replay.has_unread_entries(part):
                replay.read_history(part, _download(repository, snapshot, part))
        if replay.next_round is not None:
            break
    return replay.finish()


def _list_parts(repository: Repository, snapshot: Snapshot, source: str, kind: str) -> list[Part]:
    parts: Sequence[Part] = repository.read_manifest(snapshot).get("replicas", ())
    return [part for part in parts if (part["source"], part["kind"]) == (source, kind)]


def _download(repository: Repository, snapshot: Snapshot, part: Part) -> Path:
    return repository.download(snapshot, part["file"], part["sha256"], part["bytes"])


def _find_base(repository: Repository, source: str, until: float) -> list[tuple[Snapshot, Part]]:
    """Returns the parts of the last whole base before a time, in order."""
    times = [snapshot.time for snapshot in repository.snapshots]
    found: list[tuple[Snapshot, Part]] = []
    for snapshot in reversed(repository.snapshots[: bisect.bisect_left(times, until) + 1]):
        if "replicas" not in repository.read_manifest(snapshot) and snapshot.time < until:
            break
        for part in _list_parts(repository, snapshot, source, "base"):
            following = found and (found[0][1]["began"], found[0][1]["number"] - 1)
            if following == (part["began"], part["number"]):
                found.insert(0, (snapshot, part))
            elif "time" in part and part["time"] <= until:
                found = [(snapshot, part)]
            if found and found[0][1]["number"] == 1:
                return found
    return []


class _HistoryReader:
    """Applies a base, and then its history, as the replica's store did.

    Attributes:
        next_round: the time of the first complete round after the wanted time, once it is read.
    """

    def __init__(self, source: str, until: float, base: Part) -> None:
        self._source, self._until, self._region = source, until, SavedRegion(base["time"])
        self._series: str = base["series"]
        self._offset: int = base["offset"]
        self._base_time: int = base["time"]
        self._is_skipping = self._has_gap = self._is_base_confirmed = False
        self._unreadable: Sequence[str] = ()
        self.next_round: int | None = None

    def has_unread_entries(self, part: Part) -> bool:
        """Returns whether a part of the history has entries that were not read yet."""
        return part["series"] != self._series or part["next"] > self._offset

    def read_history(self, part: Part, file: Path) -> None:
        """Applies the entries that are new."""
        if part["series"] != self._series:
            self._series, self._offset, self._has_gap = part["series"], 0, True
        self.apply_file(file)

    def apply_file(self, file: Path) -> None:
        """Applies a file's records, until the state at the wanted time is known."""
        queue = SavedQueue("", "", {})
        for position, record in replica_records.scan_records(file):
            if record.kind == OFFSET:
                self._is_skipping = record.index < self._offset
                self._has_gap |= record.index > self._offset
                self._offset = max(self._offset, record.index + 1)
            elif self._is_skipping:
                continue
            elif record.kind != EVENT:
                if record.time <= self._until:
                    queue.places[record.index] = (file, position)
            elif "queue" in (event := json.loads(record.body)):
                new = SavedQueue(event["vhost"], event["name"], event["arguments"] or {})
                queue = self._region.queues.setdefault(event["queue"], new)
            else:
                self._apply_event(event)
                if self.next_round is not None:
                    return

    def _apply_event(self, event: Mapping[str, Any]) -> None:
        queues = self._region.queues
        self._has_gap |= "gap" in event
        if "stored" in event:
            for identity, queue in queues.items():
                queue.drop_messages([(event["stored"].get(identity, 0) + 1, 2**64)])
        if "round" not in event:
            return
        self._is_base_confirmed |= event["round"] >= self._base_time
        if event["round"] > self._until:
            self.next_round = event["round"] if event["complete"] else None
            return
        for identity, ranges in event["removed"].items():
            if identity in queues:
                queues[identity].drop_messages([(0, 2**64)] if ranges is None else ranges)
        if event["complete"]:
            self._region.time = max(self._region.time, event["round"])
            self._unreadable = event["unreadable"]

    def finish(self) -> SavedRegion:
        """Returns the queues that held messages, and what may be missing."""
        region, source = self._region, self._source
        region.queues = {key: queue for key, queue in region.queues.items() if queue.places}
        silence = 0 if math.isinf(self._until) else (self.next_round or self._until) - region.time
        # The replica changed while its base was read, and only the history has those changes.
        if self._has_gap or not self._is_base_confirmed:
            region.gaps.append(
                f"The backups lack a part of what happened in {source} since the backup before that time."
            )
        if silence > _SILENT:
            region.gaps.append(
                f"The replica of {source} was not up to date after {format_time(region.time)}: if "
                "that region ran then, messages may be missing."
            )
        elif silence > _STALE:
            region.notes.append(
                f"The last known state of {source} is that of {format_time(region.time)}."
            )
        region.gaps += [
            f"Queue {name} had no leader then, so its last messages may be missing."
            for name in self._unreadable
        ]
        return region
