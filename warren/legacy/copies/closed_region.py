"""Waits for a closed region's last messages and watermarks, and quarantines what was delivered."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Sequence
from pathlib import Path

from warren.clients.stack.queues import SETTLED_SECONDS, index_message_counts
from warren.clients.stack.region import LiveRegion, SilentRegionError, list_queues
from warren.components.shared.stack_outputs import LinkOutputs, StackOutputs
from warren.errors import WarrenError
from warren.legacy.copies.leftovers.quarantine import Quarantine
from warren.legacy.copies.replay.request import ReplayQueue
from warren.legacy.copies.replay.target import ReplayTarget
from warren.legacy.copies.reports import list_copies
from warren.project.polling import poll
from warren.project.progress import Progress
from warren.project.suggestions import suggest_command
from warren.recover.detection.unprotected import Inventory
from warren.recover.promotion import actions

DRAIN_SECONDS = 300.0
"""Time limit for the copies to receive all messages of the old primary."""


WATERMARK_SECONDS = 30.0
"""Time limit for new watermarks to arrive once the copies have all messages."""


def wait_until_drained(links: Sequence[LinkOutputs], source: LiveRegion, to: str) -> str:
    """Waits until a closed region's copies in another one are complete. Returns the step's output.

    Raises:
        WarrenError: Messages are left after `DRAIN_SECONDS`.
    """
    outbound_queues = {(copy.vhost, copy.tee) for _, copy in list_copies(links, source.name, to)}
    waiting: int | None = None
    for _ in poll(DRAIN_SECONDS, every=actions.POLL_SECONDS):
        waiting = None
        with contextlib.suppress(SilentRegionError), source.management() as management:
            message_counts = index_message_counts(list_queues(management))
            numbers = [message_counts.get(queue) for queue in outbound_queues]
            waiting = None if None in numbers else sum(number or 0 for number in numbers)
        if waiting == 0:
            return f"{to} has received all messages of {source.name}"
    left = "an unknown number of" if waiting is None else waiting
    raise WarrenError(
        f"{to} has not received {left} messages of {source.name} after {DRAIN_SECONDS:.0f} s.",
        f"Check the links with {suggest_command('warren status')}, then run the command again.",
    )


def wait_for_watermarks(
    links: Sequence[LinkOutputs], copies: ReplayTarget, source: LiveRegion, progress: Progress
) -> Sequence[ReplayQueue]:
    """Waits for the watermarks that follow a closed region's last messages, and returns the queues.

    If none arrive, checks again that the copies are complete, since message counts are some seconds old.
    """
    began = time.monotonic()
    for _ in poll(every=actions.POLL_SECONDS):
        watermarks = copies.region.require_agent_state().get("marks") or []
        waited = time.monotonic() - began
        late = [
            item
            for item in watermarks
            if item.get("source") == source.name and float(item.get("age_seconds") or 0.0) > waited
        ]
        if late and waited > WATERMARK_SECONDS:
            progress(
                f"NOTE: no new watermarks of {len(late)} queues within {WATERMARK_SECONDS:.0f} s; more "
                "of their messages are delivered again"
            )
            wait_until_drained(links, source, copies.name)
            break
        if not late:
            break
    return copies.run_preflight().queues


def quarantine_delivered(
    outputs: StackOutputs[str],
    region: str,
    directory: Path,
    inventory: Inventory | None,
    closed_at: float,
    progress: Progress,
) -> dict[str, int]:
    """Quarantines the queues whose messages were all delivered elsewhere, and returns how many moved.

    It first waits for message counts from after `closed_at`, a time of `time.monotonic`. A queue with one
    message that no copy has stays whole, since duplicates are better than a loss. Without an inventory
    nothing is quarantined.
    """
    time.sleep(max(0.0, closed_at + SETTLED_SECONDS - time.monotonic()))
    quarantine = Quarantine(outputs, region, directory)
    before = quarantine.count_messages()
    quarantined_before = {item.name: item.aside or 0 for item in before.queues}
    carried = () if inventory is None else inventory.carried
    delivered = [item for item in before.queues if item.name in carried]
    quarantine.quarantine_messages(delivered, progress, unfenced=False)
    # Messages that were quarantined earlier do not count.
    moved = {
        item.name: (item.aside or 0) - quarantined_before.get(item.name, 0)
        for item in quarantine.count_messages().queues
    }
    return {queue: number for queue, number in moved.items() if number > 0}
