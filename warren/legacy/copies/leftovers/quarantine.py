"""Quarantines undelivered messages of a closed region, restores, shows or deletes them.

RabbitMQ's shovels move the messages inside the region; this creates and watches them. So a move finishes when
the command is stopped, and a command that is run again finds it.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any

from warren.clients.stack.queues import delete_shovel, list_shovels
from warren.clients.stack.region import LiveRegion, api_path, list_queues
from warren.components.shared.stack_outputs import StackOutputs
from warren.errors import WarrenError
from warren.legacy.copies.leftovers.declarations import (
    bind_exchange,
    declare_queues,
    delete_empty_queues,
    delete_quarantine_queues,
    refuse_overflow,
    refuse_readers,
)
from warren.legacy.copies.leftovers.queues import (
    MOVED,
    NO_AGENT,
    Leftover,
    UndeliveredMessages,
    check_closed,
    expired_queue_name,
    expired_restore_route_name,
    find_undelivered,
    quarantine_queue_name,
    quarantine_route_name,
    restore_route_name,
    select_undelivered,
)
from warren.legacy.copies.leftovers.reading import message_to_json, open_reader, peek_messages
from warren.legacy.copies.leftovers.shovels import Move, run_moves
from warren.project.suggestions import suggest_command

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
                refuse_readers(self._region, move.vhost, move.queue)
                declare_queues(self._region, management, move.vhost, move.queue)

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
                refuse_overflow(self._region, management, item)
            for item in wanted:
                # Shovels fail if a source queue does not exist.
                declare_queues(self._region, management, item.vhost, item.queue)
                bind_exchange(
                    self._region, management, item.vhost, restore_route_name(item.queue), item.queue
                )
        run_moves(self._region, moves, report_progress, lambda: None)
        done = self._summarize_moves(chosen, moves, back=True)
        delete_empty_queues(self._region, wanted)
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
                delete_quarantine_queues(management, item)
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
