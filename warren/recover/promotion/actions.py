"""The steps that failover, switchover and failback share: raise the epoch, and wait until the region is open.

Each can be repeated, and returns at once if an earlier run has done it.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, cast

from warren.clients.stack.region import (
    LiveRegion,
    read_parameter,
    set_parameter,
)
from warren.errors import WarrenError
from warren.project.polling import poll
from warren.project.suggestions import suggest_command
from warren.recover.detection import roles
from warren.recover.detection.roles import Role

ROLE_PARAMETER = "warren_role"
"""The global parameter with a region's role (`warren_agent_broker_store.erl`)."""
PROMOTED_PARAMETER = "warren_promoted"
"""The global parameter by which a failover lets a region open after its brokers restarted (likewise)."""
POLL_SECONDS = 0.25
OPEN_SECONDS = 60.0
"""Time limit for a region to open or to close."""
SERVE_SECONDS = 60.0
"""Time limit for its brokers to confirm a message after that."""


def fetch_roles(regions: Mapping[str, LiveRegion]) -> dict[str, Role | None]:
    """Asks each region's agents for its role; None where they report none."""
    return {name: fetch_role(region) for name, region in regions.items()}


def fetch_role(region: LiveRegion) -> Role | None:
    """Asks a region's agents for its role; None if they report none."""
    return roles.parse_role(region.fetch_agent_state())


def build_role(epoch: int, to: str, taken: Mapping[str, str] | None = None) -> dict[str, Any]:
    """Builds the role that regions store.

    In an active-active stack, `taken` maps each region whose traffic was taken over to the one that
    serves it.
    """
    return {"epoch": epoch, **({"primary": to} if taken is None else {"taken": dict(taken)})}


def raise_epoch(region: LiveRegion, new_role: Mapping[str, Any]) -> str:
    """Stores the new role in a region, whose agents tell the others. Returns the step's output.

    Raises:
        WarrenError: The region has another role at that epoch, or a higher epoch.
    """
    with region.management() as management:
        value = read_parameter(management, ROLE_PARAMETER)
        stored_role = cast("Mapping[str, Any]", value) if isinstance(value, dict) else {}
        if stored_role == new_role:
            return f"{describe_stored_role(new_role)} already"
        if stored_role.get("epoch", 0) >= new_role["epoch"]:
            raise WarrenError(
                f"Somebody else has raised the epoch: {describe_stored_role(stored_role)}.",
                f"Check who did it with {suggest_command('warren history')}, and the present state with "
                f"{suggest_command('warren status')}.",
            )
        set_parameter(management, ROLE_PARAMETER, new_role)
    return describe_stored_role(new_role)


def wait_until_open(region: LiveRegion, epoch: int, *, after_restart: bool = False) -> str:
    """Waits until a region is open at an epoch. Returns the step's output.

    A region whose brokers all restarted since the last heartbeat of the others stays closed until it
    receives heartbeats again. With `after_restart` it opens anyway.

    Raises:
        WarrenError: It stays closed, or somebody else has raised the epoch.
    """
    has_restarted, current = False, None
    for _ in poll(OPEN_SECONDS, every=POLL_SECONDS):
        current = fetch_role(region)
        if current is not None and current.open and current.epoch == epoch:
            note = (
                ", though its brokers restarted since the last heartbeat of the others"
                if has_restarted
                else ""
            )
            return f"{region.name} is open to applications{note}"
        if after_restart:
            has_restarted |= _approve_restart(region, current, epoch)
        if current is not None and current.epoch > epoch:
            raise WarrenError(
                f"Somebody else has raised the epoch to {current.epoch}: {current.why}.",
                f"Check {suggest_command('warren status')}.",
            )
    why = "its agents do not answer" if current is None else current.why
    raise WarrenError(
        f"{region.name} is still closed {OPEN_SECONDS:.0f} s after its epoch was raised: {why}.",
        f"It opens by itself when this is solved. The agent's log: {region.agent_log_command}.",
    )


def _approve_restart(region: LiveRegion, role: Role | None, epoch: int) -> bool:
    """Lets a region open that waits for a majority since its brokers restarted. Returns whether it waited."""
    if role is None or role.settled:
        return False
    approval = {"epoch": epoch, "boot": role.boot}
    with region.management() as management:
        if read_parameter(management, PROMOTED_PARAMETER) != approval:
            set_parameter(management, PROMOTED_PARAMETER, approval)
    return True


def wait_until_serving(region: LiveRegion, *, reopen_at: int | None = None) -> str:
    """Waits until an open region confirms messages. Returns the step's output.

    If its brokers all restart meanwhile, the region opens again at the epoch `reopen_at`, if that is given.

    Raises:
        WarrenError: None of its brokers does.
    """
    for _ in poll(SERVE_SECONDS, every=POLL_SECONDS):
        if region.is_serving():
            break
        if reopen_at is not None:
            _approve_restart(region, fetch_role(region), reopen_at)
    else:
        raise WarrenError(
            f"{region.name} has opened, but none of its brokers confirms messages.",
            f"Check {suggest_command('warren status')}.",
        )
    return f"a broker of {region.name} confirms messages"


def wait_until_closed(region: LiveRegion, epoch: int) -> str:
    """Waits until the old primary is closed at an epoch. Returns the step's output.

    Raises:
        WarrenError: It stays open, or its agents do not answer.
    """
    current = None
    for _ in poll(OPEN_SECONDS, every=POLL_SECONDS):
        current = fetch_role(region)
        if (
            current is not None
            and current.epoch >= epoch
            and not (current.open or current.reachable)
        ):
            return f"{region.name} is closed to applications"
    why = "its agents do not answer" if current is None else current.why
    raise WarrenError(
        f"{region.name} is not closed {OPEN_SECONDS:.0f} s after its epoch was raised: {why}.",
        f"Run the command again to continue. If {region.name} is lost now, run "
        f"{suggest_command(f'warren failover --to REGION --lost {region.name}')}.",
    )


def describe_stored_role(role: Mapping[str, Any]) -> str:
    """Describes a stored role."""
    if "primary" in role:
        return f"{role['primary']} is primary at epoch {role['epoch']}"
    taken = [
        f"{by} has taken over the traffic of {lost}"
        for lost, by in (role.get("taken") or {}).items()
    ]
    description = " and ".join(taken) or "each region serves its own traffic"
    return f"{description} at epoch {role['epoch']}"
