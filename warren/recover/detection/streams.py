"""Which messages of the primary's streams a standby lacks, however long it waits. Pure functions.

A copy is larger than its original, so the same size limit keeps fewer messages in a standby.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import cast

from warren.components.shared.json_types import JsonMapping
from warren.project.listing import join_first
from warren.project.printable import escape_controls
from warren.recover.detection.agent_reports import States
from warren.recover.detection.replicas import read_replica

LIMITS_PAGE = "docs/replication.md#size-limits"


def list_stream_gaps(
    source: str, target: str, states: States, *, is_active_active: bool = False
) -> list[str]:
    """Returns why the streams of `target` lack messages of `source`, as clauses of a summary."""
    names = read_replica(states.get(target), source).errors.get("streams")
    gaps = [f"streams of {source} have entries that can't be replicated ({names})"] if names else []
    return gaps if is_active_active else [*gaps, *describe_trimmed(source, target, states)]


def describe_trimmed(source: str, target: str, states: States) -> list[str]:
    """Returns a clause about the offsets that retention has removed in `target` and not in `source`."""
    return _describe_ranges(target, [text for text, _ in _compare_starts(source, target, states)])


def list_trimming_obstacles(source: str, target: str, states: States) -> list[str]:
    """Returns what of that blocks a planned change.

    A stream that has reached its limit in `source` too is always shorter in `target`. It blocks only while a
    named reader has yet to read the difference. A stream with `max-age` never blocks: a copy's segments end
    sooner, and so expire sooner.
    """
    ranges = [text for text, is_needed in _compare_starts(source, target, states) if is_needed]
    return [f"{text}; see {LIMITS_PAGE}" for text in _describe_ranges(target, ranges)]


def _describe_ranges(target: str, ranges: Sequence[str]) -> list[str]:
    text = f"retention has removed old messages of streams in {target} ({join_first(ranges)})"
    return [text] if ranges else []


def _compare_starts(source: str, target: str, states: States) -> Iterator[tuple[str, bool]]:
    """Yields each stream's missing offsets, and whether a reader can expect them. Not each is a message."""
    originals = _read_trimmed(states.get(source))
    for name, copy in (_read_trimmed(states.get(target)) or {}).items():
        if not copy["limited"]:
            continue
        shown, last = escape_controls(name), copy["first"] - 1
        if originals is None:
            yield f"{shown} up to offset {last}, which {source} may still have", False
            continue
        original = originals.get(name, {"first": 0, "unread": 0})
        if original["first"] <= last:
            is_needed = original["unread"] <= last and not copy.get("aged")
            yield f"{shown} from offset {original['first']} to {last}", is_needed


def _read_trimmed(state: JsonMapping | None) -> Mapping[str, JsonMapping] | None:
    """Returns the streams that no longer start at offset 0; None if the region has not said so."""
    replication = cast("JsonMapping", (state or {}).get("replication") or {})
    trimmed = cast("JsonMapping", replication.get("streams") or {}).get("trimmed")
    return None if trimmed is None else {item["stream"]: item for item in trimmed}
