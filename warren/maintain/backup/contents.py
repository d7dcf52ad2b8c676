"""What the backups have of a region at a time, and how many of those messages are restored."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from warren.maintain.backup.copies.point_in_time import Selection
from warren.maintain.backup.copies.routing import Route
from warren.maintain.backup.history import SavedQueue
from warren.maintain.backup.repository import Repository
from warren.observe.status.drift import Document


@dataclass(frozen=True)
class RestoreRequest:
    """The source, the time and the queues of a restore.

    Attributes:
        source: the region that had it.
        time: the time to restore to; None for that of the latest backup.
        queues: only these; all if empty.
        vhost: only the queues of this one.
        keeper: the region whose backups have the messages; by default the first one that has them.
        margin: milliseconds to start before each watermark.
        partial: go on without snapshots that are damaged.
        other_stack: PROJECT-STACK of the stack that has taken the backups, if it is another.
    """

    source: str
    time: int | None = None
    queues: Sequence[str] = ()
    vhost: str | None = None
    definitions: bool = True
    messages: bool = True
    keeper: str | None = None
    margin: int = 1500
    partial: bool = False
    other_stack: str | None = None


@dataclass
class QueueCount:
    """The messages for a queue, or for all behind an exchange that distributes them.

    Attributes:
        unacknowledged: the messages in the queues at the time; None if that is not known.
        selected: the messages in the backup from the oldest unacknowledged one to the time.
        bytes: the total size of the selected messages' bodies.
        restored: the messages that RabbitMQ has confirmed; None before a restore.
        held: the messages in the queues after a restore; None if they were not counted.
    """

    vhost: str
    queues: tuple[str, ...]
    unacknowledged: int | None
    selected: int = 0
    bytes: int = 0
    restored: int | None = None
    held: int | None = None

    @property
    def besides(self) -> int | None:
        """Messages that come back although they were acknowledged."""
        coming = self.selected if self.restored is None else self.restored
        return None if self.unacknowledged is None else max(0, coming - self.unacknowledged)


@dataclass
class BackupContents:
    """What the backups have of a region at a point in time.

    Attributes:
        definitions: the region's, if they are wanted.
        declared: what its stack declared then.
        selections: the messages that were backed up from standby copies.
        queues: those from a replica.
        counts: by vhost and queues.
        gaps: why messages may be missing.
    """

    time: int = 0
    definitions: Document | None = None
    declared: Document = field(default_factory=dict[str, object])
    selections: list[Selection] = field(default_factory=list[Selection])
    queues: list[SavedQueue] = field(default_factory=list[SavedQueue])
    counts: dict[tuple[str, tuple[str, ...]], QueueCount] = field(default_factory=dict)
    notes: list[str] = field(default_factory=list[str])
    gaps: list[str] = field(default_factory=list[str])
    repositories: list[Repository] = field(default_factory=list[Repository])

    def record_queue(self, queue: SavedQueue, confirmed: int) -> None:
        """Adds the messages that were restored from a replica's queue to the counts."""
        count = self.counts[queue.vhost, (queue.name,)]
        count.restored = (count.restored or 0) + confirmed

    def record_routes(self, vhost: str, confirmed: Mapping[Route, int]) -> None:
        """Adds the messages that were restored from a standby copy to the counts."""
        for route, number in confirmed.items():
            count = self.counts[vhost, route.queues]
            count.restored = (count.restored or 0) + number
