"""Checks, declares and deletes the queues and exchanges of a quarantine."""

from __future__ import annotations

from collections.abc import Sequence

from warren.clients.rabbitmq import Management
from warren.clients.stack.queues import list_shovels
from warren.clients.stack.region import LiveRegion, api_path, make_silent_error
from warren.components.shared.json_types import JsonMapping
from warren.errors import WarrenError
from warren.legacy.copies.leftovers.queues import (
    LONGEST,
    POLICY,
    POLICY_VALUE,
    QUEUE,
    Leftover,
    expired_queue_name,
    explain_overflow,
    explain_policy_limits,
    list_readers,
    quarantine_queue_name,
    quarantine_route_name,
    restore_route_name,
)
from warren.legacy.copies.leftovers.reading import open_reader, peek_messages
from warren.project.suggestions import suggest_command


def refuse_readers(region: LiveRegion, vhost: str, queue: str) -> None:
    if len(queue.encode()) > LONGEST:
        raise WarrenError(
            f"The name of {vhost}/{queue} is too long for its quarantine queue "
            f"({len(queue.encode())} bytes, at most {LONGEST}).",
            "Select the other queues with --queue, and move the messages of this one with your own "
            "shovel.",
            2,
        )
    who = [
        text
        for name in (quarantine_queue_name(queue), expired_queue_name(queue))
        for text in list_readers(region.declared.document, vhost, name)
    ]
    if who:
        raise WarrenError(
            f"Applications have permissions on {quarantine_queue_name(queue)}: "
            f"{', '.join(dict.fromkeys(who))}.",
            f"Narrow their permissions in the stack file, and run {suggest_command('warren up')}.",
            2,
        )


def refuse_overflow(region: LiveRegion, management: Management, item: Leftover) -> None:
    queue = management.get(api_path("queues", item.vhost, item.queue))
    if queue is None:
        raise WarrenError(
            f"Queue {item.name} no longer exists in {region.name}.",
            f"Declare it and run {suggest_command('warren up')}, or select other queues with --queue.",
        )
    waiting: list[JsonMapping] = [
        management.get(api_path("queues", item.vhost, name)) or {}
        for name in (quarantine_queue_name(item.queue), expired_queue_name(item.queue))
    ]
    bodies = sum(int(one.get("message_bytes") or 0) for one in waiting)
    full = explain_overflow(item.name, queue, item.aside or 0, bodies)
    if full is not None:
        raise WarrenError(full, "Make room in it, or select other queues with --queue.")


def declare_queues(region: LiveRegion, management: Management, vhost: str, queue: str) -> None:
    """Declares the quarantine queues of a queue, with their exchanges and bindings."""
    management.put(api_path("policies", vhost, POLICY), POLICY_VALUE)
    letters = {
        "x-dead-letter-exchange": expired_queue_name(queue),
        "x-dead-letter-strategy": "at-least-once",
    }
    for name, exchange, arguments in (
        (expired_queue_name(queue), expired_queue_name(queue), QUEUE),
        (quarantine_queue_name(queue), quarantine_route_name(queue), {**QUEUE, **letters}),
    ):
        value = {"durable": True, "auto_delete": False, "arguments": arguments}
        management.put(api_path("queues", vhost, name), value)
        bind_exchange(region, management, vhost, exchange, name)
    for name in (quarantine_queue_name(queue), expired_queue_name(queue)):
        eaten = explain_policy_limits(
            region.name, management.get(api_path("queues", vhost, name)) or {}
        )
        if eaten is not None:
            raise WarrenError(eaten, "Narrow the policy's pattern, then run the command again.")


def bind_exchange(
    region: LiveRegion, management: Management, vhost: str, exchange: str, queue: str
) -> None:
    """Declares an exchange for a queue, and verifies the binding: an exchange confirms messages that it
    cannot route, and drops them."""
    value = {"type": "fanout", "durable": True, "auto_delete": False, "arguments": {}}
    management.put(api_path("exchanges", vhost, exchange), value)
    between = api_path("bindings", vhost, "e", exchange, "q", queue)
    if not management.get(between):
        management.post(between, {"routing_key": "", "arguments": {}})
        if not management.get(between):
            why = f"the binding of exchange {exchange} to {queue} is missing after its declaration"
            raise make_silent_error(region.name, why)


def delete_empty_queues(region: LiveRegion, wanted: Sequence[Leftover]) -> None:
    """Deletes empty quarantine queues. Reads from them to be sure, since counts are some seconds old."""
    with open_reader(region, {item.vhost for item in wanted}) as management:
        empty = [
            item
            for item in wanted
            if not peek_messages(management, item.vhost, quarantine_queue_name(item.queue), 1)
            and not peek_messages(management, item.vhost, expired_queue_name(item.queue), 1)
        ]
    with region.management() as management:
        moving = list_shovels(management)
        for item in empty:
            if (item.vhost, quarantine_route_name(item.queue)) not in moving:
                delete_quarantine_queues(management, item)


def delete_quarantine_queues(management: Management, item: Leftover) -> None:
    """Deletes the quarantine queues of a queue, and after the last of a vhost the policy."""
    # The exchanges first: publishing to a missing exchange is an error, to an unbound one a silent loss.
    for kind, name in (
        ("exchanges", quarantine_route_name(item.queue)),
        ("exchanges", restore_route_name(item.queue)),
        ("queues", quarantine_queue_name(item.queue)),
        ("exchanges", expired_queue_name(item.queue)),
        ("queues", expired_queue_name(item.queue)),
    ):
        management.delete(api_path(kind, item.vhost, name))
    rest = management.get(f"{api_path('queues', item.vhost)}?disable_stats=true") or []
    if not any(
        str(one["name"]).startswith((quarantine_queue_name(""), expired_queue_name("")))
        for one in rest
    ):
        management.delete(api_path("policies", item.vhost, POLICY))
