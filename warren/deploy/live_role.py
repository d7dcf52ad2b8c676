"""Asks a running stack for its primary, which the program's guards can't do."""

from __future__ import annotations

from pathlib import Path

from warren.clients.stack.region import ACCESS_ERRORS, LiveRegion
from warren.components.settings import Settings
from warren.components.shared.stack_outputs import StackOutputs
from warren.errors import WarrenError
from warren.recover.promotion.actions import fetch_role


def fetch_live_role(
    outputs: StackOutputs[str] | None, declared: Settings | None, directory: Path
) -> tuple[int, str] | None:
    """Returns the present epoch and its primary, if an election or a command may have changed them since
    the last deployment; None otherwise, or if they are not known.

    It asks only the declared primary, so that a promotion waits for no other region.
    """
    if outputs is None or declared is None or declared.dr.primary not in outputs.regions:
        return None
    dr = declared.dr
    if not dr.replicates_queues or (dr.automatic is None and dr.epoch == outputs.epoch):
        return None
    try:
        role = fetch_role(LiveRegion(outputs, dr.primary, directory))
    except (WarrenError, *ACCESS_ERRORS):
        return None  # this deployment may be the repair
    # A primary that is closed may have been replaced without knowing it.
    if role is None or not role.primary or (role.primary == dr.primary and not role.open):
        return None
    return role.epoch, role.primary
