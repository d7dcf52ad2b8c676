"""Computes from the settings how long clients need to reach a new primary."""

from __future__ import annotations

import math
from dataclasses import dataclass
from typing import Literal

from warren.components.settings.models.stack import Settings
from warren.components.settings.values import duration_ms

ELECTION_SECONDS = 2
"""Time from the end of a lease until the elected standby is open, as `make bench-automatic` measures it."""


@dataclass(frozen=True)
class ClientFailover:
    """The time until a new connection can reach a new primary, if each check comes at its worst moment.

    Attributes:
        since: the start of the times, which is the primary's loss only with `dr.automatic`.
        host_list_seconds: the time for a client that tries every region; None without fencing, since a
            standby would accept it.
        global_name_seconds: the time for a client of the global name; None if that does not follow the role.
        ttl_seconds: the TTL of the global name; None if the stack has no zone.
        heartbeat_seconds: the longest heartbeat timeout that the brokers offer to clients.
    """

    since: Literal["loss", "promotion"]
    host_list_seconds: int | None
    global_name_seconds: int | None
    ttl_seconds: int | None
    heartbeat_seconds: int


def compute_client_failover(settings: Settings) -> ClientFailover | None:
    """Returns the times of a stack's clients; None if it has no standby."""
    dr, naming = settings.dr, settings.naming
    if not dr.standby:
        return None
    opens = 0
    if dr.automatic is not None:
        opens = math.ceil(duration_ms(dr.automatic.lease) / 1000) + ELECTION_SECONDS
    by_name = None
    if dr.replicates_queues and naming is not None and not naming.is_moved_by_updates():
        # The old primary fails its checks while its lease runs out.
        moves = max(naming.compute_seconds_to_fail(), opens + naming.compute_seconds_to_pass())
        by_name = moves + naming.ttl
    return ClientFailover(
        since="promotion" if dr.automatic is None else "loss",
        host_list_seconds=opens if dr.replicates_queues else None,
        global_name_seconds=by_name,
        ttl_seconds=None if naming is None else naming.ttl,
        heartbeat_seconds=max(
            settings.regions[name].broker.configuration.heartbeat for name in dr.candidates
        ),
    )
