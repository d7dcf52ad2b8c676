"""What the brokers keep for clients, and a promotion would not carry. Pure functions.

That is the place of a stream's readers where the plugin can't keep it.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import cast

from warren.components.shared.json_types import JsonMapping
from warren.project.printable import escape_controls
from warren.recover.detection.agent_reports import States
from warren.recover.detection.unprotected import SHOWN

READERS_PAGE = "docs/replication.md#streams-whose-offsets-differ"


def list_client_losses(
    source: str, target: str, states: States, *, is_active_active: bool = False
) -> list[str]:
    """Returns what clients may lose if `target` takes the traffic of `source`. None of it blocks that."""
    losses: list[str] = []
    reports = {name: _read_replication(states.get(name)) for name in (source, target)}
    streams = max(_read_streams(report).get("count", 0) for report in reports.values())
    if streams and is_active_active:
        losses.append(
            f"the readers' place in {streams} streams, since each region of an active-active stack has its "
            f"own offsets ({READERS_PAGE})"
        )
    else:
        for name, report in reports.items():
            losses += _describe_mismatches(name, _read_streams(report))
    return losses


def _read_replication(state: JsonMapping | None) -> JsonMapping:
    return cast("JsonMapping", (state or {}).get("replication") or {})


def _read_streams(report: JsonMapping) -> JsonMapping:
    return cast("JsonMapping", report.get("streams") or {})


def _describe_mismatches(region: str, streams: JsonMapping) -> Iterator[str]:
    named = cast("Sequence[JsonMapping]", streams.get("mismatches") or ())[:SHOWN]
    if named:
        places = [f"{escape_controls(one['stream'])} up to {one['offset']}" for one in named]
        more = streams["mismatched"] - len(named)
        yield (
            f"the place of readers that are not past these offsets, which may differ in {region}: "
            f"{', '.join(places)}{f', and {more} more streams' if more else ''} ({READERS_PAGE})"
        )
