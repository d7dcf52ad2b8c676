"""The output of `warren leftovers`."""

from __future__ import annotations

import json
import time
from collections.abc import Mapping, Sequence
from typing import Any

from warren.legacy.copies.leftovers.queues import Leftover, UndeliveredMessages

_UNKNOWN = "?"


def format_undelivered(region: str, found: UndeliveredMessages) -> str:
    """Returns the messages in the queues and in quarantine."""
    state = {
        None: "without fencing",
        True: "closed to applications",
        False: f"not closed: {found.why}",
    }
    lines = [f"{region}, {state[found.closed]}", ""]
    lines += [f"{'queue':<40}{'type':<12}{'in the queue':>14}{'quarantined':>14}"]
    lines += [_format_row(item) for item in found.queues]
    notes = [
        f"{item.name}: {item.expired} messages expired in quarantine; they are kept, without an expiration"
        for item in found.queues
        if item.expired
    ]
    if any(
        _UNKNOWN in (_format_count(item.messages), _format_count(item.aside))
        for item in found.queues
    ):
        notes.append(f"{_UNKNOWN}: the queue has no leader")
    if found.streams:
        notes.append(f"Streams, which are not touched: {', '.join(found.streams)}")
    if found.others:
        listed = ", ".join(f"{name} ({number})" for name, number in found.others.items())
        notes.append(f"Undeclared queues, which are not touched: {listed}")
    return "\n".join([*lines, *(["", *notes] if notes else [])])


def _format_row(item: Leftover) -> str:
    moving = f"  moving {item.moving}" if item.moving else ""
    return (
        f"{item.name:<40}{item.type or 'gone':<12}{_format_count(item.messages):>14}"
        f"{_format_count(item.aside):>14}{moving}"
    )


def _format_count(value: int | None) -> str:
    return _UNKNOWN if value is None else str(value)


def format_messages(name: str, messages: Sequence[Mapping[str, Any]]) -> str:
    """Returns the first quarantined messages of a queue."""
    lines = [f"{name}:" if messages else f"{name}: no quarantined messages"]
    for item in messages:
        stamp = item["timestamp"]
        when = (
            time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime(stamp)) if stamp else "time unknown"
        )
        lines.append(
            f"  {item['message_id'] or 'no id'}   {item['routing_key']}   {item['bytes']} bytes   {when}"
            + ("   expired" if item["expired"] else "")
        )
        if item["headers"]:
            lines.append(f"      {json.dumps(item['headers'], sort_keys=True)}")
    return "\n".join(lines)


def format_result(item: Mapping[str, Any]) -> str:
    if "discarded" in item:
        return f"{item['name']}: {item['discarded']} deleted"
    if "stopped" in item:
        return f"{item['name']}: move stopped; up to 500 messages may be in both queues"
    if item["arrived"] is None:
        text = (
            f"{item['name']}: {item['left']} moved by this command; {item['there']} are there now"
        )
    else:
        text = f"{item['name']}: {item['left']} moved"
        more = item["arrived"] - item["left"]
        if more > 0:
            text += f"; {more} duplicates, since the shovel was interrupted"
        elif more < 0:
            text += f"; {-more} of them expired before they were moved"
    if item["remaining"]:
        text += f"; {item['remaining']} were not moved: run the command again"
    return text
