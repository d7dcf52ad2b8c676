"""Puts the messages of a replica's backup into a queue, by the plugin in the region's brokers."""

from __future__ import annotations

import time
from collections.abc import Iterable, Iterator

from warren.clients.rabbitmq import ManagementError
from warren.clients.stack.region import LiveRegion, api_path
from warren.errors import WarrenError
from warren.maintain.backup.delivery import AGAIN
from warren.maintain.backup.history import SavedQueue
from warren.maintain.backup.replica_records import ReplicaRecord
from warren.project.progress import Progress
from warren.project.suggestions import suggest_command

_MESSAGES, _BYTES = 1000, 2 * 2**20
"""Of one request, which ends when the queue has confirmed all of it."""
_PROGRESS_SECONDS = 5


def deliver_queue(
    region: LiveRegion, saved: SavedQueue, target: tuple[str, str], progress: Progress
) -> int:
    """Restores messages with their exchange and routing key. Returns how many the queue has confirmed.

    Args:
        saved: has the messages.
        target: vhost and name of the queue that gets them.

    Raises:
        WarrenError: the region does not answer, or the queue refuses messages.
    """
    confirmed, said = 0, time.monotonic()
    with region.management() as management:
        for step in _split_steps(saved.read_messages()):
            try:
                answer = management.post(api_path("warren", "restored", *target), b"".join(step))
            except ManagementError as error:
                raise WarrenError(
                    f"Queue {target[1]} in {region.name} did not confirm messages: {error}.",
                    f"Check `{suggest_command('warren health')}`. {AGAIN}",
                ) from None
            confirmed += answer["confirmed"]
            if answer["confirmed"] < len(step):
                raise WarrenError(
                    f"Queue {target[1]} in {region.name} refused messages, after {confirmed:,}.",
                    f"If it is full, raise its limit or restore with --into. {AGAIN}",
                )
            if time.monotonic() - said > _PROGRESS_SECONDS:
                said = time.monotonic()
                progress(f"{confirmed:,} messages of queue {saved.name} restored")
    return confirmed


def _split_steps(messages: Iterable[ReplicaRecord]) -> Iterator[list[bytes]]:
    step: list[bytes] = []
    size = 0
    for message in messages:
        step.append(message.encode())
        size += len(step[-1])
        if len(step) == _MESSAGES or size > _BYTES:
            yield step
            step, size = [], 0
    if step:
        yield step
