"""What the checks before a promotion have found. The steps and the dry run are built from it."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass
from typing import Any

from warren.clients.stack.region import LiveRegion
from warren.components.shared.stack_outputs import StackOutputs
from warren.recover.detection.replicas import Replica
from warren.recover.detection.roles import Role
from warren.recover.detection.synchronous import SynchronousStandby
from warren.recover.detection.unprotected import UnprotectedQueue
from warren.recover.journal.entry import Entry, PromotionKind
from warren.recover.journal.journal import Journal, open_journals


@dataclass(frozen=True)
class PromotionScope:
    """What a promotion acts on.

    Attributes:
        kind: The command, as journals name it.
        to: The region that is promoted.
        source: The region that it replaces.
        regions: The regions that answer.
        lost: The regions that a failover declares lost.
    """

    kind: PromotionKind
    outputs: StackOutputs[str]
    to: str
    source: str
    regions: Mapping[str, LiveRegion]
    lost: Sequence[str] = ()

    def open_journals(self) -> list[Journal]:
        """Opens the journals of the regions that answer."""
        if self.kind == "failover":
            # The promoted region's agents have observed all promotions, and no other region may delay this.
            return open_journals(self.regions, agents_of=self.to)
        return open_journals(self.regions)

    def has_been_primary(self, entries: Sequence[Entry]) -> bool:
        """Whether the region to promote was primary before, and so may have unreplicated messages."""
        declared = (self.outputs.primary, *self.outputs.lost)
        return self.to in declared or any(one.lost == self.to for one in entries)


@dataclass(frozen=True)
class FailoverPreflight:
    """The state before a failover.

    Attributes:
        role: The present role of the region that is promoted.
        epoch: The new epoch.
        done: Whether the region is primary already.
        heard: Whether it still receives heartbeats from the lost region.
        lacking: Why it may lack more messages.
        silent: Other surviving regions that do not answer, with the reasons.
        taken: In an active-active stack, who serves each closed region's traffic afterwards.
        unprotected: The lost region's queues with unprotected messages; None if unknown.
        counted_at: When it counted them last, in milliseconds since 1970; None if unknown.
        replica: The replica that is restored.
        synchronous: What it means for synchronous queues; None without them.
        client_losses: What the brokers keep for clients, and the promotion does not carry.
    """

    role: Role
    epoch: int
    done: bool
    heard: bool
    silent: Sequence[str]
    lacking: Sequence[str]
    replica: Replica
    taken: Mapping[str, str] | None = None
    unprotected: Sequence[UnprotectedQueue] | None = None
    counted_at: int | None = None
    synchronous: SynchronousStandby | None = None
    client_losses: Sequence[str] = ()

    @property
    def is_outdated(self) -> bool:
        """Whether the region is yet to be promoted, and lacks changes of the stack that the lost one had."""
        return not self.done and self.replica.outdated

    def to_json(self) -> dict[str, Any]:
        left_out = ("role", "done", "taken")
        return {
            **{key: value for key, value in asdict(self).items() if key not in left_out},
            "behind_seconds": self.replica.behind_seconds,
            "copied_until": self.replica.complete_until,
            "silent_seconds": self.replica.silent_seconds or 0.0,
        }


@dataclass(frozen=True)
class SwitchoverPreflight:
    """The state before a switchover or a failback.

    Attributes:
        source: The current primary.
        roles: The roles of the regions that answer.
        epoch: The new epoch.
        done: Whether the region is primary already.
        reasons: What blocks the change, unless it is forced.
        taken: In an active-active stack, who serves each region that stays closed.
        unprotected: The primary's queues with unprotected messages; None if unknown.
        replica: The new primary's replica of the old one; None if a region's traffic is back already.
        client_losses: What the brokers keep for clients, and the promotion does not carry.
    """

    source: str
    roles: Mapping[str, Role | None]
    epoch: int
    done: bool
    reasons: Sequence[str]
    notes: Sequence[str] = ()
    taken: Mapping[str, str] | None = None
    unprotected: Sequence[UnprotectedQueue] | None = None
    replica: Replica | None = None
    client_losses: Sequence[str] = ()

    def to_json(self) -> dict[str, Any]:
        return {
            "from": self.source,
            "epoch": self.epoch,
            "reasons": list(self.reasons),
            "notes": list(self.notes),
            "unprotected": unprotected_to_json(self.unprotected),
            "client_losses": list(self.client_losses),
            "replica": None if self.replica is None else asdict(self.replica),
        }


def unprotected_to_json(queues: Sequence[UnprotectedQueue] | None) -> list[dict[str, Any]] | None:
    """Converts queues with unprotected messages for `--json`; None means that they were not counted."""
    return None if queues is None else [asdict(queue) for queue in queues]
