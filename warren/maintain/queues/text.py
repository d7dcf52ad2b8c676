"""Queues, messages and redrives as text. What applications have chosen never begins a line of its own."""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from datetime import UTC, datetime
from typing import Any

from warren.clients.stack.queues import NO_LEADER
from warren.maintain.queues.listing import Connection, Queue
from warren.maintain.queues.messages import Message
from warren.maintain.queues.redrive import RedriveResult
from warren.project.listing import format_table
from warren.project.printable import escape_controls

_BODY_CHARACTERS = 2000
_DEATH_HEADERS = ("x-death", "x-first-death-", "x-last-death-")
_REASONS = {
    "no_origin": "no x-death names a queue; use --into",
    "missing": "queue {queue} does not exist; use --into",
    "reserved": "queue {queue} belongs to warren or to a link; use --into",
    "exclusive": "queue {queue} is exclusive to one connection; use --into",
    "same_queue": "they died in this queue; use --into",
    "died_again": "they were sent back, and died again",
    "full": "queue {queue} has no room for them",
    "too_large": "they exceed the brokers' max_message_size",
    "refused": "queue {queue} refused them",
    "unconfirmed": "queue {queue} did not confirm them",
}


def format_listing(region: str, queues: Sequence[Queue], connections: Sequence[Connection]) -> str:
    queue_rows = [
        (
            *(queue.vhost, queue.name),
            f"{queue.type}, {queue.state}" if queue.state in NO_LEADER else queue.type,
            *map(_format_number, (queue.messages, queue.unacknowledged, queue.consumers)),
            _format_age(queue.oldest_seconds),
        )
        for queue in queues
    ]
    connection_rows = [
        (one.user, one.vhost, one.protocol, one.state, one.peer, one.client) for one in connections
    ]
    queue_heads = ("VHOST", "QUEUE", "TYPE", "MESSAGES", "UNACKED", "CONSUMERS", "OLDEST")
    connection_heads = ("USER", "VHOST", "PROTOCOL", "STATE", "FROM", "CLIENT")
    return _join_lines(
        [
            f"{region}: {_count(len(queues), 'queue')}",
            *_indent_table(queue_heads, queue_rows),
            "",
            f"{region}: {_count(len(connections), 'connection')}",
            *_indent_table(connection_heads, connection_rows),
        ]
    )


def _indent_table(heads: Sequence[str], rows: Sequence[Sequence[str]]) -> list[str]:
    escaped = [[escape_controls(cell) for cell in row] for row in rows]
    return [f"  {line}" for line in format_table([heads, *escaped]) if rows]


def _format_number(number: int | None) -> str:
    return "?" if number is None else f"{number:,}"


def _format_age(seconds: float | None) -> str:
    if seconds is None:
        return "-"
    for unit, length in (("d", 86400), ("h", 3600), ("m", 60)):
        if seconds >= 2 * length:
            return f"{seconds // length:.0f}{unit}"
    return f"{seconds:.0f}s"


def format_messages(place: str, messages: Sequence[Message]) -> str:
    """Returns each message with its deaths, the last one first."""
    if not messages:
        return _join_lines([f"{place} has no ready message."])
    lines = [f"{place}, from its front:"]
    for number, message in enumerate(messages, 1):
        lines += [
            "",
            f"{number}. exchange '{message.exchange}', routing key '{message.routing_key}', "
            f"{_count(message.size, 'byte')}" + ", redelivered" * message.redelivered,
            *(f"   {line}" for line in _describe_message(message)),
        ]
    return _join_lines(lines)


def _describe_message(message: Message) -> Iterator[str]:
    deaths: Any = message.headers.get("x-death")
    hidden: tuple[str, ...] = ()
    # A publisher may have written anything into the header, which is then shown as it is.
    with suppress(TypeError, KeyError, ValueError, OverflowError, OSError):
        yield from [_describe_death(death) for death in deaths]
        hidden = _DEATH_HEADERS
    for name, value in sorted(message.properties.items()):
        yield f"{name}: {value}"
    for name, value in sorted(message.headers.items()):
        if not name.startswith(hidden):
            yield f"header {name}: {json.dumps(value, ensure_ascii=False)}"
    is_cut = message.is_truncated or len(message.body) > _BODY_CHARACTERS
    notes = ["in base64"] * (message.body_encoding == "base64") + ["its beginning"] * is_cut
    yield f"{', '.join(['body', *notes])}:"
    yield from (f"| {line}" for line in message.body[:_BODY_CHARACTERS].split("\n"))


def _describe_death(death: Any) -> str:
    first = datetime.fromtimestamp(death["time"], UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
    keys = ", ".join(f"'{key}'" for key in death["routing-keys"])
    return (
        f"x-death: {death['reason']} in queue {death['queue']}, {_count(death['count'], 'time')} since "
        f"{first}; exchange '{death['exchange']}', routing key {keys}"
    )


def format_redrive(place: str, result: RedriveResult, *, dry_run: bool) -> str:
    sent, stay = ("would be sent", "would stay") if dry_run else ("sent", "kept")
    lines = [f"{place} {'has' if dry_run else 'had'} {_count(result.total, 'ready message')}."]
    lines += [f"  {count:,} {sent} to {queue}" for queue, count in result.sent.items()]
    lines += [
        f"  {kept.messages:,} {stay}: {_REASONS[kept.reason].format(queue=kept.queue)}"
        for kept in result.kept
    ]
    if result.unseen:
        lines.append(f"  {result.unseen:,} not looked at")
    return _join_lines(lines)


def _count(number: int, noun: str) -> str:
    return f"{number:,} {noun}{'s' * (number != 1)}"


def _join_lines(lines: Iterable[str]) -> str:
    return "\n".join(map(escape_controls, lines))
