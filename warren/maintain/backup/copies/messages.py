"""Finds and counts the backed-up messages of standby copies."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from warren.errors import WarrenError
from warren.maintain.backup.contents import BackupContents, QueueCount, RestoreRequest
from warren.maintain.backup.copies.point_in_time import Selection, download_selection
from warren.maintain.backup.copies.routing import Route
from warren.maintain.backup.repository import Repository, Snapshot


def add_copied_messages(
    found: BackupContents, repository: Repository, snapshot: Snapshot, wanted: RestoreRequest
) -> bool:
    """Adds the wanted messages to `found`. Returns whether the snapshot has copies of their region."""
    copies = [
        (copy, [Route(item) for item in copy["routes"]])
        for copy in repository.read_document(snapshot, "copies.json")["copies"]
        if copy["source"] == wanted.source and wanted.vhost in (None, copy["vhost"])
    ]
    if not copies:
        return False
    known = {(copy["vhost"], route.queues) for copy, routes in copies for route in routes}
    for message, remedy in _list_choice_errors(wanted, known):
        raise WarrenError(message, remedy, 2)
    for copy, routes in copies:
        chosen = [item for item in routes if not wanted.queues or item.queues[0] in wanted.queues]
        if chosen:
            _add_selection(
                found, download_selection(repository, copy, chosen, found.time, wanted.margin)
            )
    found.gaps += _describe_shortfalls(list(found.counts.values()))
    return True


def _list_choice_errors(
    wanted: RestoreRequest, available: set[tuple[str, tuple[str, ...]]]
) -> Iterator[tuple[str, str]]:
    """Yields what is wrong with the choice of queues, and the remedy."""
    which = "They have those of quorum queues behind an exchange with a standby copy"
    for name in wanted.queues:
        having = [(vhost, queues) for vhost, queues in available if name in queues]
        if not having:
            some = ", ".join(sorted({queue for _, queues in available for queue in queues})[:10])
            yield f"The backups have no messages of queue '{name}'.", f"{which}, such as: {some}."
        if len({vhost for vhost, _ in having}) > 1:
            yield f"Several vhosts have a queue '{name}'.", "Choose one with --vhost."
        if others := {queue for _, queues in having for queue in queues} - set(wanted.queues):
            yield (
                f"An exchange distributes messages among '{name}' and other queues.",
                f"Add --queue for each: {', '.join(sorted(others))}.",
            )


def _add_selection(found: BackupContents, selection: Selection) -> None:
    for route in selection.starts:
        lengths = [selection.lengths.get(queue) for queue in route.queues]
        held = None if None in lengths else sum(length or 0 for length in lengths)
        key = (selection.vhost, route.queues)
        found.counts.setdefault(key, QueueCount(*key, held))
    for route, message in selection.read_messages():
        count = found.counts[selection.vhost, route.queues]
        count.selected += 1
        count.bytes += len(message.body)
    found.selections.append(selection)
    found.notes += selection.notes
    found.gaps += selection.gaps


def _describe_shortfalls(counts: Sequence[QueueCount]) -> Iterator[str]:
    """Yields the queues that held more than the backups have for them."""
    for count in counts:
        if count.selected < (count.unacknowledged or 0):
            yield (
                f"Queue {', '.join(count.queues)} held {count.unacknowledged:,} messages, and the backups "
                f"have {count.selected:,}: they lack what was replayed, restored, or published past the "
                "backed-up exchanges."
            )
