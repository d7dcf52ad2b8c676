"""Downloads, checks and counts what a restore needs, before anything changes."""

from __future__ import annotations

from warren.errors import WarrenError
from warren.maintain.backup.contents import BackupContents, QueueCount, RestoreRequest
from warren.maintain.backup.copies.messages import add_copied_messages
from warren.maintain.backup.history import SavedRegion, download_region
from warren.maintain.backup.repository import Repository
from warren.maintain.backup.storage import BackupStorage
from warren.maintain.backup.times import format_time
from warren.project.suggestions import suggest_command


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
            remedy = "That needs a standby. For a former standby's backups, add --from REGION."
            raise WarrenError(none, remedy, 2)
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
    if add_copied_messages(found, repository, snapshot, wanted):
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
