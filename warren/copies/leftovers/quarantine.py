"""Quarantines undelivered messages of a closed region, restores, shows or deletes them.

RabbitMQ's shovels move the messages inside the region; this creates and watches them. So a move finishes when
the command is stopped, and a command that is run again finds it.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

from warren.clients.rabbitmq import Management
from warren.components.outputs import StackOutputs
from warren.copies.leftovers.queues import (
    LONGEST,
    MOVED,
    NO_AGENT,
    POLICY,
    POLICY_VALUE,
    QUEUE,
    Leftover,
    UndeliveredMessages,
    check_closed,
    expired_queue_name,
    expired_restore_route_name,
    explain_overflow,
    explain_policy_limits,
    find_undelivered,
    list_readers,
    quarantine_queue_name,
    quarantine_route_name,
    restore_route_name,
    select_undelivered,
)
from warren.copies.leftovers.reading import message_to_json, open_reader, peek_messages
from warren.copies.leftovers.shovels import Move, run_moves
from warren.errors import WarrenError
from warren.running.queues import delete_shovel, list_shovels
from warren.running.region import Item, LiveRegion, api_path, list_queues, make_silent_error
from warren.runtime.suggestions import suggest_command

GUARD_SECONDS = 5.0
"""Between two checks that the region is still closed."""


class Quarantine:
    """The undelivered messages of one region.

    Args:
        directory: the project's directory, against which relative kubeconfigs are resolved.

    Raises:
        WarrenError: there is no such region, or it does not answer.
    """

    def __init__(self, outputs: StackOutputs[str], region: str, directory: Path) -> None:
        self.name = region
        self._region = LiveRegion(outputs, region, directory)
        self._document = self._region.declared.document
        self._looked = 0.0

    def count_messages(self) -> UndeliveredMessages:
        """Returns the messages in queues and in quarantine. Counts are some seconds old."""
        state = self._check_closed()
        with self._region.management() as management:
            return find_undelivered(
                self._document, list_queues(management), list_shovels(management), state
            )

    def select_delivered(
        self,
        found: UndeliveredMessages,
        chosen: Sequence[Leftover],
        report_progress: Callable[[str], None],
    ) -> list[Leftover]:
        """Leaves out the queues with messages that no other region has, and says so.

        Args:
            found: the result of `count_messages`.
            chosen: queues.
            report_progress: prints the notes.
        """
        # Brokers of a region without fencing may be too old to examine any message.
        undelivered = select_undelivered(
            self._region.fetch_agent_state(), unexamined=found.closed is True
        )
        if undelivered is None:
            report_progress(
                f"NOTE: {self.name} has not counted which of its messages another region has"
            )
            return list(chosen)
        for item in chosen:
            if item.name in undelivered:
                report_progress(
                    f"NOTE: not quarantined, since no other region has delivered them: "
                    f"{undelivered[item.name].describe()}. To quarantine it anyway, name it with --queue"
                )
        return [item for item in chosen if item.name not in undelivered]

    def _check_closed(self) -> tuple[bool | None, str]:
        return check_closed(self.name, self._document, self._region.fetch_agent_state())

    def refuse_open(self, found: UndeliveredMessages, *, unfenced: bool) -> None:
        """Refuses a region where applications may use the queues.

        Args:
            found: the result of `count_messages`.
            unfenced: the user confirmed that none is connected to a region without fencing.

        Raises:
            WarrenError: applications may be connected.
        """
        if found.closed or (found.closed is None and unfenced):
            return
        if found.closed is None:
            raise WarrenError(
                f"{found.why}, and messages would be taken from connected applications.",
                f"Make sure that no application is connected to {self.name}, then add --unfenced. Or turn on "
                f"dr.fence, and run {suggest_command('warren up')}.",
                2,
            )
        raise WarrenError(
            f"{found.why}.",
            f"Messages can only be quarantined in a closed region. Check {suggest_command('warren status')}.",
        )

    def quarantine_messages(
        self, chosen: Sequence[Leftover], report_progress: Callable[[str], None], *, unfenced: bool
    ) -> list[dict[str, Any]]:
        """Quarantines the messages of queues.

        Args:
            chosen: queues; empty ones are skipped.
            unfenced: as for `refuse_open`.

        Raises:
            WarrenError: it is refused, or stopped; messages that were moved stay quarantined.
        """
        moves = [
            Move(
                item.vhost,
                item.queue,
                item.queue,
                quarantine_route_name(item.queue),
                quarantine_route_name(item.queue),
            )
            for item in chosen
            if item.type in MOVED and (item.messages != 0 or item.moving == "aside")
        ]
        with self._region.management() as management:
            for move in moves:
                self._refuse_readers(move.vhost, move.queue)
                self._declare_queues(management, move.vhost, move.queue)

        def guard() -> None:
            if time.monotonic() - self._looked >= GUARD_SECONDS:
                self._stop_if_open(moves, unfenced=unfenced)
                self._looked = time.monotonic()

        run_moves(self._region, moves, report_progress, guard)
        with self._region.management() as management:
            for move in moves:
                # Not the binding: an exchange confirms messages that it cannot route, and drops them.
                management.delete(
                    api_path("exchanges", move.vhost, quarantine_route_name(move.queue))
                )
        return self._summarize_moves(chosen, moves, back=False)

    def restore_messages(
        self, chosen: Sequence[Leftover], report_progress: Callable[[str], None]
    ) -> list[dict[str, Any]]:
        """Moves quarantined messages back into their queues.

        Args:
            chosen: queues; those without quarantined messages are skipped.

        Raises:
            WarrenError: a queue is gone or would drop messages, or the move stopped.
        """
        wanted = [item for item in chosen if item.aside != 0 or item.moving == "back"]
        moves = [
            Move(item.vhost, item.queue, source, name, restore_route_name(item.queue))
            for item in wanted
            for source, name in (
                (quarantine_queue_name(item.queue), restore_route_name(item.queue)),
                (expired_queue_name(item.queue), expired_restore_route_name(item.queue)),
            )
        ]
        with self._region.management() as management:
            for item in wanted:
                self._refuse_overflow(management, item)
            for item in wanted:
                # Shovels fail if a source queue does not exist.
                self._declare_queues(management, item.vhost, item.queue)
                self._bind_exchange(
                    management, item.vhost, restore_route_name(item.queue), item.queue
                )
        run_moves(self._region, moves, report_progress, lambda: None)
        done = self._summarize_moves(chosen, moves, back=True)
        self._delete_empty_queues(wanted)
        return done

    def discard_messages(self, chosen: Sequence[Leftover]) -> list[dict[str, Any]]:
        """Deletes quarantined messages.

        Args:
            chosen: queues, with the counts that the user confirmed.

        Raises:
            WarrenError: the counts have changed, or messages are being moved.
        """
        now = {(item.vhost, item.queue): item for item in self.count_messages().queues}
        for item in chosen:
            found = now.get((item.vhost, item.queue), item)
            if found.moving:
                raise WarrenError(
                    f"Messages of {item.name} are being moved.",
                    "Wait for the end, then run the command again. Nothing was deleted.",
                )
            if found.aside != item.aside:
                raise WarrenError(
                    f"{item.name} now has {found.aside} quarantined messages, not {item.aside}.",
                    "Run the command again. Nothing was deleted.",
                )
        with self._region.management() as management:
            for item in chosen:
                _delete_quarantine_queues(management, item)
        return [{"name": item.name, "discarded": item.aside} for item in chosen]

    def peek_messages(
        self, chosen: Sequence[Leftover], count: int
    ) -> dict[str, list[dict[str, Any]]]:
        """Returns the first quarantined messages of each queue. They stay, and are marked as redelivered.

        Args:
            chosen: queues.
            count: messages of each at most.
        """
        wanted = [item for item in chosen if item.aside != 0]
        found: dict[str, list[dict[str, Any]]] = {item.name: [] for item in chosen}
        with open_reader(self._region, {item.vhost for item in wanted}) as management:
            for item in wanted:
                for queue, over in (
                    (quarantine_queue_name(item.queue), False),
                    (expired_queue_name(item.queue), True),
                ):
                    left = count - len(found[item.name])
                    if left:
                        messages = peek_messages(management, item.vhost, queue, left)
                        found[item.name] += [message_to_json(one, over) for one in messages]
        return found

    def stop_moves(self, chosen: Sequence[Leftover]) -> list[dict[str, Any]]:
        """Stops moves. Up to 500 messages in flight of each are then in both queues."""
        moving = [item for item in chosen if item.moving]
        with self._region.management() as management:
            for item in moving:
                for name in (quarantine_route_name, restore_route_name, expired_restore_route_name):
                    delete_shovel(management, item.vhost, name(item.queue))
        return [{"name": item.name, "stopped": item.moving} for item in moving]

    def _stop_if_open(self, moves: Sequence[Move], *, unfenced: bool) -> None:
        fenced, why = self._check_closed()
        # An agent that does not answer for a moment does not mean that the region has opened.
        if fenced or (fenced is None and unfenced) or why.startswith(NO_AGENT):
            return
        with self._region.management() as management:
            for move in moves:
                delete_shovel(management, move.vhost, move.shovel)
        raise WarrenError(
            f"{why}, so the move was stopped.",
            "Up to 500 messages of each queue may now be both in the queue and in quarantine. Check "
            f"{suggest_command(f'warren leftovers --region {self.name}')}.",
        )

    def _refuse_readers(self, vhost: str, queue: str) -> None:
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
            for text in list_readers(self._document, vhost, name)
        ]
        if who:
            raise WarrenError(
                f"Applications have permissions on {quarantine_queue_name(queue)}: "
                f"{', '.join(dict.fromkeys(who))}.",
                f"Narrow their permissions in the stack file, and run {suggest_command('warren up')}.",
                2,
            )

    def _refuse_overflow(self, management: Management, item: Leftover) -> None:
        queue = management.get(api_path("queues", item.vhost, item.queue))
        if queue is None:
            raise WarrenError(
                f"Queue {item.name} no longer exists in {self.name}.",
                f"Declare it and run {suggest_command('warren up')}, or select other queues with --queue.",
            )
        waiting: list[Item] = [
            management.get(api_path("queues", item.vhost, name)) or {}
            for name in (quarantine_queue_name(item.queue), expired_queue_name(item.queue))
        ]
        bodies = sum(int(one.get("message_bytes") or 0) for one in waiting)
        full = explain_overflow(item.name, queue, item.aside or 0, bodies)
        if full is not None:
            raise WarrenError(full, "Make room in it, or select other queues with --queue.")

    def _declare_queues(self, management: Management, vhost: str, queue: str) -> None:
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
            self._bind_exchange(management, vhost, exchange, name)
        for name in (quarantine_queue_name(queue), expired_queue_name(queue)):
            eaten = explain_policy_limits(
                self.name, management.get(api_path("queues", vhost, name)) or {}
            )
            if eaten is not None:
                raise WarrenError(eaten, "Narrow the policy's pattern, then run the command again.")

    def _bind_exchange(self, management: Management, vhost: str, exchange: str, queue: str) -> None:
        """Declares an exchange for a queue, and verifies the binding: an exchange confirms messages that it
        cannot route, and drops them."""
        value = {"type": "fanout", "durable": True, "auto_delete": False, "arguments": {}}
        management.put(api_path("exchanges", vhost, exchange), value)
        between = api_path("bindings", vhost, "e", exchange, "q", queue)
        if not management.get(between):
            management.post(between, {"routing_key": "", "arguments": {}})
            if not management.get(between):
                why = f"the binding of exchange {exchange} to {queue} is missing after its declaration"
                raise make_silent_error(self.name, why)

    def _summarize_moves(
        self, chosen: Sequence[Leftover], moves: Sequence[Move], *, back: bool
    ) -> list[dict[str, Any]]:
        moved = {(move.vhost, move.queue) for move in moves}
        held_now = self.count_messages()
        now = {item.name: item for item in held_now.queues}
        found: list[dict[str, Any]] = []
        for before in chosen:
            if (before.vhost, before.queue) not in moved:
                continue
            after = now.get(before.name, before)
            queue = (before.messages or 0, after.messages or 0)
            kept = (before.aside or 0, after.aside or 0)
            source, target = (kept, queue) if back else (queue, kept)
            # Counts cannot be compared while messages are moved or consumed.
            compared = not before.moving and not (back and held_now.closed is not True)
            found.append(
                {
                    "name": before.name,
                    "left": source[0] - source[1],
                    "arrived": target[1] - target[0] if compared else None,
                    "remaining": source[1],
                    "there": target[1],
                }
            )
        return found

    def _delete_empty_queues(self, wanted: Sequence[Leftover]) -> None:
        """Deletes empty quarantine queues. Reads from them to be sure, since counts are some seconds old."""
        with open_reader(self._region, {item.vhost for item in wanted}) as management:
            empty = [
                item
                for item in wanted
                if not peek_messages(management, item.vhost, quarantine_queue_name(item.queue), 1)
                and not peek_messages(management, item.vhost, expired_queue_name(item.queue), 1)
            ]
        with self._region.management() as management:
            moving = list_shovels(management)
            for item in empty:
                if (item.vhost, quarantine_route_name(item.queue)) not in moving:
                    _delete_quarantine_queues(management, item)


def _delete_quarantine_queues(management: Management, item: Leftover) -> None:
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
