"""Backups and restores as text and as JSON."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import asdict
from typing import Any

from warren.maintain.backup.contents import BackupContents, QueueCount
from warren.maintain.backup.repository import Snapshot
from warren.maintain.backup.restore import Restore
from warren.maintain.backup.times import format_time

_LISTED = 20
"""Lines of a list in text; `--json` has all."""


def snapshots_to_json(snapshots: Sequence[Snapshot]) -> list[dict[str, Any]]:
    return [{**asdict(item), "time": format_time(item.time)} for item in snapshots]


def format_snapshots(region: str, snapshots: Sequence[Snapshot]) -> str:
    """Formats a region's backups, newest first."""
    lines = [
        f"{format_time(item.time)}  {item.id[:8]}  definitions, {item.messages:,} messages of other regions"
        + ("; GAP: messages before these are missing" if item.gap else "")
        for item in reversed(snapshots)
    ]
    gaps = [format_time(item.time) for item in snapshots if item.gap]
    with_gaps = f" ({len(gaps):,} with a gap, the last at {gaps[-1]})" if gaps else ""
    head = f"Backups of {region}, since {format_time(snapshots[0].time)}{with_gaps}:"
    return "\n".join([head, *_limit_lines(lines)])


def contents_to_json(contents: BackupContents) -> dict[str, Any]:
    return {
        "time": format_time(contents.time),
        "queues": [{**asdict(item), "besides": item.besides} for item in contents.counts.values()],
        "notes": contents.notes,
        "gaps": contents.gaps,
    }


def format_counts(contents: BackupContents) -> list[str]:
    """Returns a line for each queue, the fullest first."""
    counts = sorted(contents.counts.values(), key=lambda count: -count.selected)
    return list(_limit_lines([_format_count(count) for count in counts]))


def _format_count(count: QueueCount) -> str:
    number = count.selected if count.restored is None else count.restored
    line = f"queue {', '.join(count.queues)} in vhost {count.vhost}: {number:,} messages"
    if count.held is not None:
        line += f" (it holds {count.held:,} now)"
    if count.unacknowledged is None:
        return f"{line}; how many were unacknowledged is not known"
    if not count.besides and number == count.unacknowledged:
        return line
    return f"{line}; {count.unacknowledged:,} were unacknowledged, {count.besides:,} come besides"


def describe_restore(source: str, restore: Restore) -> str:
    contents, options = restore.contents, restore.options
    into = f", into queue {options.into}" if options.into else ""
    lines = [
        f"{source} as it was at {format_time(contents.time)}, to restore in {restore.region.name}{into}:",
        *format_counts(contents),
        *_limit_lines([f"+ {name}" for name in restore.changes.restored]),
        *_limit_lines([f"not restored: {name}" for name in restore.changes.left]),
        *contents.notes,
        *(f"!! {gap}" for gap in contents.gaps if options.partial),
        *(
            f"!! The {held:,} messages in queue {name} in vhost {vhost} are deleted first."
            for (vhost, name), held in restore.held.items()
            if held and options.replace
        ),
        *(f"!! {reason}" for reason in restore.reasons),
    ]
    return "\n".join(lines)


def _limit_lines(lines: Sequence[str]) -> Iterator[str]:
    yield from (f"  {line}" for line in lines[:_LISTED])
    if len(lines) > _LISTED:
        yield f"  and {len(lines) - _LISTED:,} more; --json has all"
