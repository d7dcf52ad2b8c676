"""Selects the messages of a backed-up standby copy that queues held at a time.

    ... heartbeat ... watermark ............................ time ... heartbeat ...
        |<------------------------ restored ------------------------>|

The last heartbeat before the time has each queue's acknowledgement watermark. Heartbeats went through the
copy among the messages, so they give both ends by the clock of the copied region, however late a message
crossed.
"""

from __future__ import annotations

import bisect
import itertools
import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from warren.errors import WarrenError
from warren.maintain.backup.copies.records import CopyRecord, read_records
from warren.maintain.backup.copies.routing import Route
from warren.maintain.backup.repository import Repository, Snapshot
from warren.maintain.backup.times import format_time

Part = Mapping[str, Any]
"""A manifest's entry for a copy."""

_STALE = 5000
"""Milliseconds without a heartbeat that are worth telling."""
_SILENT = 60_000
"""Milliseconds without a heartbeat that are a gap: a copy that drops messages drops heartbeats with them."""


@dataclass
class Selection:
    """What to restore from one copy.

    Attributes:
        vhost: the vhost of the copied exchange.
        watermarks: the watermarks of each queue, at the time.
        lengths: unacknowledged messages of each queue then, if its heartbeat tells.
        gaps: why messages may be missing.
    """

    vhost: str
    exchange: str
    watermarks: dict[str, int] = field(default_factory=dict[str, int])
    lengths: dict[str, int | None] = field(default_factory=dict[str, int | None])
    notes: list[str] = field(default_factory=list[str])
    gaps: list[str] = field(default_factory=list[str])
    files: list[tuple[str, Path]] = field(default_factory=list[tuple[str, Path]])
    """Oldest first, each with its series."""
    starts: dict[Route, int] = field(default_factory=dict[Route, int])
    """Number of the first record for each route."""
    end: int | None = None
    """Number of the first record that is too late."""

    def read_records(self) -> Iterator[tuple[int, CopyRecord]]:
        """Yields each record once with its number, although backups that ran at the same time overlap."""
        numbers, last = itertools.count(), dict[str, int]()
        for series, file in self.files:
            for record in read_records(file):
                if record.offset > last.get(series, -1):
                    last[series] = record.offset
                    yield next(numbers), record

    def read_messages(self) -> Iterator[tuple[Route, CopyRecord]]:
        """Yields the messages in their order, once for each route that they take."""
        for number, record in itertools.islice(self.read_records(), self.end):
            if not record.heartbeat:
                for route, start in self.starts.items():
                    if number >= start and route.is_taken_by(record):
                        yield route, record


def download_selection(
    repository: Repository, copy: Part, routes: Sequence[Route], time: int, margin: int
) -> Selection:
    """Downloads and checks what the routes' queues need.

    Args:
        repository: the repository of a region that keeps the copy.
        copy: its vhost, exchange and stream.
        routes: the routes to the queues to restore.
        margin: milliseconds to start before each watermark.

    Raises:
        WarrenError: the backups do not reach back to that time (exit code 2), or can't be read.
    """
    selection = Selection(copy["vhost"], copy["exchange"])
    what = f"exchange {selection.exchange} in vhost {selection.vhost}"
    queues = {queue for route in routes for queue in route.queues}
    heard: Part | None = None
    later: Part | None = None
    earliest, resumed = time, 0
    for snapshot, part in _list_parts_backwards(repository, copy, time):
        if later is not None and not _is_contiguous(later, part):
            resumed = max(resumed, earliest)
        file = repository.download(snapshot, part["file"], part["sha256"], part["bytes"])
        selection.files.insert(0, (part["position"]["series"], file))
        last = _note_watermarks(selection, file, time)
        heard, later, earliest = heard or last, part, part.get("from", earliest)
        if all(selection.watermarks.get(queue, 0) - margin >= earliest for queue in queues):
            break
    else:
        resumed = max(resumed, earliest)
    if heard is None:
        begins = f" They begin at {format_time(earliest + 1000)}." if earliest > time else ""
        raise WarrenError(
            f"The backups have nothing of {what} at {format_time(time)}.{begins}",
            "Choose a later time, or other queues with --queue.",
            2,
        )
    heartbeats, has_holes = _set_bounds_from_heartbeats(selection, routes, time, margin)
    if selection.end is None or time - heard["time"] > _STALE:
        selection.notes.append(
            f"The last known state of {what} is that of {format_time(heard['time'])}."
        )
    if heard.get("holes"):
        selection.gaps.append(f"Messages of {what} were dropped before they were copied.")
    elif has_holes:
        # Only heartbeats that are sent after a drop tell of it, and they don't say which messages it took.
        selection.gaps.append(
            f"Messages of {what} were dropped before they were copied, perhaps some of that time."
        )
    since = min(selection.watermarks.get(queue, 0) for queue in queues)
    selection.gaps += [
        f"The backups have no heartbeat of {what} from {format_time(begin)} to {format_time(end)}: if "
        "its region ran then, messages may be missing."
        for begin, end in _find_silences(heartbeats, since, time)[-1:]
    ]
    selection.gaps += [
        f"Queue {queue} needs messages of {what} from before {format_time(resumed)}, where backups "
        "are missing."
        for queue in sorted(queues)
        if selection.watermarks.get(queue, 0) < resumed
        and (selection.lengths.get(queue) != 0 or heard["time"] < resumed)
    ]
    return selection


def _list_parts_backwards(
    repository: Repository, copy: Part, time: int
) -> Iterator[tuple[Snapshot, Part]]:
    """Returns the copy's parts, from the first with a heartbeat after the time to the oldest."""

    def parts(snapshot: Snapshot) -> list[Part]:
        return [
            part
            for part in repository.read_manifest(snapshot)["copies"]
            if (part["vhost"], part["stream"]) == (copy["vhost"], copy["stream"]) and part["bytes"]
        ]

    wanted: list[Snapshot] = []
    for snapshot in repository.snapshots:
        wanted.append(snapshot)
        if snapshot.time >= time and any(part.get("until", 0) > time for part in parts(snapshot)):
            break
    return ((snapshot, part) for snapshot in reversed(wanted) for part in parts(snapshot))


def _is_contiguous(later: Part, part: Part) -> bool:
    """Returns whether nothing lies between two parts. A new series that begins earlier has some messages
    again."""
    if later["position"]["series"] != part["position"]["series"]:
        return "from" in later and later["from"] <= part.get("until", 0)
    return later.get("after", 0) <= part["position"]["offset"]


def _note_watermarks(selection: Selection, file: Path, time: int) -> Part | None:
    """Adds the watermarks that no later file had. Returns the file's last heartbeat before the time."""
    later, last = set(selection.watermarks), None
    for record in read_records(file):
        if record.heartbeat and (heartbeat := json.loads(record.body))["time"] <= time:
            last = heartbeat
            for queue in heartbeat["marks"].keys() - later:
                selection.watermarks[queue] = heartbeat["marks"][queue]
                selection.lengths[queue] = heartbeat.get("lengths", {}).get(queue)
    return last


def _find_silences(heartbeats: Sequence[int], since: int, time: int) -> list[tuple[int, int]]:
    """Returns the long periods without a heartbeat of which more than a second lies between two times."""
    return [
        (begin, end)
        for begin, end in itertools.pairwise([*heartbeats, max(time, heartbeats[-1])])
        if end - begin > _SILENT and min(end, time) - max(begin, since) > 1000
    ]


def _set_bounds_from_heartbeats(
    selection: Selection, routes: Sequence[Route], time: int, margin: int
) -> tuple[list[int], bool]:
    """Sets where routes start, and where all end. Where a clock went back, it takes more.

    Returns:
        The times of all heartbeats, and whether one after the time tells of dropped messages.
    """
    numbers, times, has_holes = [0], [0], False
    for number, record in selection.read_records():
        if record.heartbeat:
            heartbeat = json.loads(record.body)
            sent = heartbeat["time"]
            has_holes |= sent > time and bool(heartbeat.get("holes"))
            numbers.append(number)
            times.append(max(sent, times[-1]))
            selection.end = None if sent <= time else selection.end or number
    for route in routes:
        since = min(selection.watermarks.get(queue, 0) for queue in route.queues) - margin
        selection.starts[route] = numbers[bisect.bisect_right(times, max(since, 0)) - 1]
    return times[1:], has_holes
