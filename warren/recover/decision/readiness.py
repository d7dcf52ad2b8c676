"""Whether a standby could take over now, and what would be lost or delivered again. Pure functions."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field

from warren.components.shared.stack_outputs import LinkOutputs
from warren.project.printable import escape_controls
from warren.recover.detection import agent_reports, roles
from warren.recover.detection.replicas import Replica, is_replicated, read_replica
from warren.recover.detection.unprotected import (
    LEFT_OUT,
    Inventory,
    UnprotectedQueue,
    find_inventory,
)

UNFENCED = (
    "fencing is inactive: the stack has no standby with a replica, or its agent has just started"
)


@dataclass(frozen=True)
class Readiness:
    """The readiness of a standby for a failover.

    Attributes:
        ready: Whether it could take over now.
        reasons: Why it could not take over.
        lost_seconds: A failover would lose at most the messages that the primary confirmed in so many
            seconds, up to its last heartbeat. None if unknown.
        twice_seconds: It would deliver again at most the messages that were acknowledged in so many seconds.
            None if unknown.
        copied_until: The standby has everything that the primary confirmed until then, in milliseconds since
            1970. None if unknown.
        silent_seconds: The time since the primary's last heartbeat; 0 while they arrive.
        unprotected: The primary's queues that a failover would not carry wholly; None if unknown.
        copies_ready: Whether nothing but such queues is in the way.
        replica: The replica that a failover would restore.
        synchronous: Whether it is proven that synchronous queues would lose nothing; None without them.
    """

    ready: bool
    reasons: Sequence[str] = field(default_factory=list[str])
    lost_seconds: float | None = None
    twice_seconds: float | None = None
    copied_until: int | None = None
    silent_seconds: float = 0.0
    unprotected: Sequence[UnprotectedQueue] | None = None
    copies_ready: bool = False
    replica: Replica = field(default_factory=Replica)
    synchronous: bool | None = None


def assess_readiness(
    region: str, primary: str, links: Sequence[LinkOutputs], states: agent_reports.States
) -> Readiness | None:
    """Assesses whether a standby can replace the primary; None if it keeps no replica of the primary."""
    return (
        assess_replica(region, primary, states) if is_replicated(links, primary, region) else None
    )


def assess_replica(region: str, primary: str, states: agent_reports.States) -> Readiness:
    """Assesses whether a standby can replace the primary by its replica."""
    replica = read_replica(states.get(region), primary)
    inventory = find_inventory(primary, region, states)
    reasons, obstacles = _list_obstacles(replica, primary, inventory)
    if not replica.failure and roles.parse_role(states.get(region)) is None:
        reasons.append(UNFENCED)
    return Readiness(
        ready=not reasons and not obstacles,
        reasons=[*reasons, *obstacles],
        lost_seconds=replica.behind_seconds,
        twice_seconds=replica.repeat_seconds,
        copied_until=replica.complete_until,
        silent_seconds=replica.silent_seconds or 0.0,
        unprotected=None if inventory is None else inventory.queues,
        copies_ready=not reasons,
        replica=replica,
    )


def _list_obstacles(
    replica: Replica, primary: str, inventory: Inventory | None
) -> tuple[list[str], list[str]]:
    """Returns what the agents find wrong with the replica, and the primary's unprotected messages.

    An unfinished handover is left out: it harms no failover, and a switchover has a step that waits for it.
    """
    if replica.obstacles is not None:
        texts = [(item["kind"], escape_controls(item["text"])) for item in replica.obstacles]
        return (
            [text for kind, text in texts if kind not in ("unprotected", "handover")],
            [text for kind, text in texts if kind == "unprotected"],
        )
    # The agents are silent, or of 0.11.0, which reports only facts.
    gaps = list(replica.list_gaps(primary))
    if "definitions" in replica.errors:
        gaps.append(f"a definition does not follow: {replica.errors['definitions']}")
    queues = inventory.nonempty_queues if inventory else []
    unprotected = [f"unprotected: {item.describe()}" for item in queues if item.reason != LEFT_OUT]
    if inventory is None or inventory.is_stale:
        unprotected.append(f"which messages of {primary} are unprotected is unknown")
    return gaps, unprotected
