"""What the backups have of a region at a time: downloaded, checked and counted, before anything changes."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from typing import Protocol

from warren.clients.stack.region import LiveRegion
from warren.components.shared.standby_copies import COPIES_COMMANDS, import_copies_hooks
from warren.errors import WarrenError
from warren.maintain.backup.history import SavedQueue, SavedRegion, download_region
from warren.maintain.backup.repository import Repository
from warren.maintain.backup.storage import BackupStorage
from warren.maintain.backup.times import format_time
from warren.observe.status.drift import Document
from warren.project.progress import Progress
from warren.project.suggestions import suggest_command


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


class SavedMessages(Protocol):
    """Messages of a vhost that were backed up from standby copies."""

    vhost: str

    def list_redirect_obstacles(self) -> Iterator[str]:
        """Yields why they can't be restored with `--into`."""
        ...

    def restore(self, region: LiveRegion, into: str | None, progress: Progress) -> None:
        """Restores them, and adds them to the counts."""
        ...

    def verify(self, region: LiveRegion, scratch: str, progress: Progress) -> Iterator[str]:
        """Restores them in a scratch vhost, and yields the differences from the backup."""
        ...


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
    selections: list[SavedMessages] = field(default_factory=list[SavedMessages])
    queues: list[SavedQueue] = field(default_factory=list[SavedQueue])
    counts: dict[tuple[str, tuple[str, ...]], QueueCount] = field(default_factory=dict)
    notes: list[str] = field(default_factory=list[str])
    gaps: list[str] = field(default_factory=list[str])
    repositories: list[Repository] = field(default_factory=list[Repository])

    def record_queue(self, queue: SavedQueue, confirmed: int) -> None:
        """Adds the messages that were restored from a replica's queue to the counts."""
        count = self.counts[queue.vhost, (queue.name,)]
        count.restored = (count.restored or 0) + confirmed


def read_contents(storage: BackupStorage, wanted: RestoreRequest) -> BackupContents:
    """Reads the backups.

    Raises:
        WarrenError: they do not have what is wanted (exit code 2), or can't be read.
    """
    found = BackupContents()
    keepers = storage.list_backup_regions(wanted.source)

    def repository(region: str) -> Repository:
        found.repositories.append(opened := storage.open_repository(region))
        if not wanted.partial:
            opened.refuse_damaged()
        return opened

    if wanted.definitions:
        _add_saved_definitions(found, repository(wanted.source), wanted.time)
    if wanted.messages and (wanted.keeper or keepers):
        _add_saved_messages(found, repository(wanted.keeper or keepers[0]), wanted)
    elif wanted.messages:
        none = f"No region backs up messages of {wanted.source}."
        if not wanted.definitions:
            raise WarrenError(none, "That needs a second region: docs/backup.md.", 2)
        found.notes.append(none)
    return found


def _add_saved_definitions(found: BackupContents, repository: Repository, time: int | None) -> None:
    """Reads the definitions of the last backup before the time, since a later one may lack what was lost."""
    earlier = [item for item in repository.snapshots if time is None or item.time <= time + 999]
    snapshot = earlier[-1] if earlier else repository.snapshots[0]
    found.time = snapshot.time
    found.definitions = repository.read_document(snapshot, "definitions.json")
    found.declared = repository.read_document(snapshot, "declared.json")
    found.notes.append(f"Definitions are those of {format_time(snapshot.time)}.")


def _add_saved_messages(
    found: BackupContents, repository: Repository, wanted: RestoreRequest
) -> None:
    latest = repository.snapshots[-1].time
    found.time = time = latest if wanted.time is None else wanted.time
    if time > latest:
        command = f"`{suggest_command(f'warren backup --region {repository.region}')}`"
        if wanted.other_stack is not None:
            command = f"a backup in {wanted.other_stack}"
        raise WarrenError(
            f"The last backup with messages of {wanted.source} is of {format_time(latest)}, before "
            "that time.",
            f"{repository.region} has later ones: run {command} first.",
            2,
        )
    if (saved := download_region(repository, wanted.source, wanted.time)) is not None:
        _choose_queues(found, saved, wanted)
        return
    snapshot = next(item for item in repository.snapshots if item.time >= time)
    copies = import_copies_hooks(COPIES_COMMANDS, "backup.messages")
    if copies.add_saved_messages(found, repository, snapshot, wanted):
        return
    if repository.read_manifest(snapshot).get("replicas"):
        raise WarrenError(
            f"No backup with the queues of {wanted.source} had ended by {format_time(time)}.",
            f"Choose a later time: `{suggest_command('warren backup list')}`. A backup has them only "
            "while their replica is up to date.",
            2,
        )
    if wanted.queues or not wanted.definitions:
        raise WarrenError(
            "The backups have no messages of such queues.",
            "docs/backup.md says which queues they have.",
            2,
        )


def _choose_queues(found: BackupContents, saved: SavedRegion, wanted: RestoreRequest) -> None:
    queues = [queue for queue in saved.queues.values() if wanted.vhost in (None, queue.vhost)]
    found.time = saved.time if wanted.time is None else wanted.time
    for name in wanted.queues:
        vhosts = {queue.vhost for queue in queues if queue.name == name}
        if not vhosts:
            some = ", ".join(sorted({queue.name for queue in queues})[:10]) or "none"
            raise WarrenError(
                f"The backups have no messages of queue '{name}' at {format_time(found.time)}.",
                f"It was empty then, or is not backed up. Queues with messages: {some}.",
                2,
            )
        if len(vhosts) > 1:
            raise WarrenError(
                f"Several vhosts have a queue '{name}'.", "Choose one with --vhost.", 2
            )
    found.queues = [queue for queue in queues if not wanted.queues or queue.name in wanted.queues]
    for queue in found.queues:
        key = (queue.vhost, (queue.name,))
        count = found.counts.setdefault(key, QueueCount(*key, 0))
        count.unacknowledged = count.selected = count.selected + len(queue.places)
        count.bytes += sum(len(message.body) for message in queue.read_messages())
    if not found.queues:
        found.notes.append("No queue that is backed up held messages then.")
    found.notes += saved.notes
    found.gaps += saved.gaps
