"""Takes care of the messages of a region that has closed: their last watermarks, count and quarantine."""

from __future__ import annotations

import time
from collections.abc import Sequence
from pathlib import Path

from warren.components.outputs import LinkOutputs, StackOutputs
from warren.recovery.detection.unprotected import STREAM, Inventory, read_own_inventory
from warren.recovery.promotion import actions
from warren.recovery.replay.request import ReplayQueue
from warren.recovery.replay.target import ReplayTarget
from warren.recovery.undelivered.quarantine import Quarantine
from warren.recovery.undelivered.shovels import SETTLED_SECONDS
from warren.running.region import LiveRegion
from warren.runtime.polling import poll
from warren.runtime.progress import Progress

WATERMARK_SECONDS = 30.0
"""Time limit for new watermarks to arrive once the copies have all messages."""
COUNT_SECONDS = 60.0
"""Time limit for a closed region's agent to examine its messages."""
INVENTORY_SECONDS = 2.0
"""The time between two counts of an agent (`warren_agent.erl`)."""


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
            actions.wait_until_drained(links, source, copies.name)
            break
        if not late:
            break
    return copies.run_preflight().queues


def wait_for_inventory(region: LiveRegion, standby: str, closed_at: float) -> Inventory | None:
    """Waits until a closed region has counted the messages of which a standby has no copy.

    Returns None if there is no count from after `closed_at`, a time of `time.monotonic`. At the time
    limit, messages may still be unexamined.
    """
    latest = None
    for _ in poll(COUNT_SECONDS, every=actions.POLL_SECONDS):
        asked_at, state = time.monotonic(), region.fetch_agent_state()
        if state is not None and "inventory" not in state:  # an agent of an earlier release
            return None
        inventory = read_own_inventory(state, standby)
        if (
            inventory
            and asked_at - inventory.age_seconds >= closed_at + SETTLED_SECONDS - INVENTORY_SECONDS
        ):
            latest = inventory
            if all(item.unexamined == 0 for item in inventory.queues):
                return inventory
    return latest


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


def describe_undelivered(inventory: Inventory | None, region: str) -> list[str]:
    """Describes the messages of a new primary that no other region has delivered."""
    return [
        f"Never delivered, and kept for the consumers in {region}: {queue.describe()}"
        for queue in (inventory.nonempty_queues if inventory else ())
        if queue.messages and queue.reason != STREAM
    ]
