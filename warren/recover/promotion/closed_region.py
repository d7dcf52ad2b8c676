"""Counts the messages that stay in a region that has closed."""

from __future__ import annotations

import time

from warren.clients.stack.queues import SETTLED_SECONDS
from warren.clients.stack.region import LiveRegion
from warren.project.polling import poll
from warren.recover.detection.unprotected import Inventory, read_own_inventory
from warren.recover.promotion import actions

COUNT_SECONDS = 60.0
"""Time limit for a closed region's agent to examine its messages."""
INVENTORY_SECONDS = 2.0
"""The time between two counts of an agent (`warren_agent.erl`)."""


def wait_for_inventory(region: LiveRegion, standby: str, closed_at: float) -> Inventory | None:
    """Waits until a closed region has counted the messages that a standby lacks.

    Returns None if there is no count from after `closed_at`, a time of `time.monotonic`. At the time
    limit, messages may still be unexamined.
    """
    latest = None
    for _ in poll(COUNT_SECONDS, every=actions.POLL_SECONDS):
        asked_at, state = time.monotonic(), region.fetch_agent_state()
        inventory = read_own_inventory(state, standby)
        if (
            inventory
            and asked_at - inventory.age_seconds >= closed_at + SETTLED_SECONDS - INVENTORY_SECONDS
        ):
            latest = inventory
            if all(item.unexamined == 0 for item in inventory.queues):
                return inventory
    return latest


def describe_undelivered(inventory: Inventory | None, region: str) -> list[str]:
    """Describes the messages of a new primary that no other region has delivered."""
    return [
        f"Never delivered, and kept for the consumers in {region}: {queue.describe()}"
        for queue in (inventory.nonempty_queues if inventory else ())
        if queue.messages
    ]
