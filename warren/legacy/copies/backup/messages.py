"""Finds, restores and verifies the backed-up messages of standby copies."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence

from warren.clients.stack.region import LiveRegion, api_path
from warren.errors import WarrenError
from warren.legacy.copies.backup.delivery import deliver_selection
from warren.legacy.copies.backup.point_in_time import Selection, download_selection
from warren.legacy.copies.backup.routing import Route
from warren.maintain.backup.contents import BackupContents, QueueCount, RestoreRequest
from warren.maintain.backup.delivery import make_scratch_name, open_channel
from warren.maintain.backup.repository import Repository, Snapshot
from warren.maintain.backup.verify import consume_digests, digest_message
from warren.project.progress import Progress


class SavedCopy:
    """The selected messages of one copy (`warren.maintain.backup.contents.SavedMessages`)."""

    def __init__(self, selection: Selection, contents: BackupContents) -> None:
        self.selection, self.vhost, self._counts = selection, selection.vhost, contents.counts

    def list_redirect_obstacles(self) -> Iterator[str]:
        if any(route.ends_at_alternate for route in self.selection.starts):
            yield "An alternate exchange distributes these messages. Restore them without --into."

    def restore(self, region: LiveRegion, into: str | None, progress: Progress) -> None:
        progress(f"restoring messages of exchange {self.selection.exchange} in vhost {self.vhost}")
        self._record_restored(
            deliver_selection(region, self.vhost, self.selection, lambda _: into, progress)
        )

    def verify(self, region: LiveRegion, scratch: str, progress: Progress) -> Iterator[str]:
        selection = self.selection
        queues = {route: make_scratch_name("verify") for route in selection.starts}
        with region.management() as management:
            for name in queues.values():
                management.put(api_path("queues", scratch, name), {"durable": True})
        routed = deliver_selection(region, scratch, selection, queues.get, progress)
        self._record_restored(routed)
        saved = {route: Counter[bytes]() for route in queues}
        for route, message in selection.read_messages():
            # One with a time to live may be gone before it is read.
            if message.decoded_properties.expiration is None:
                saved[route][
                    digest_message(message.key, message.decoded_properties, message.body)
                ] += 1
        with open_channel(region, scratch) as channel:
            channel.basic_qos(prefetch_count=200)
            for route, name in queues.items():
                if missing := saved[route] - Counter(consume_digests(channel, name, routed[route])):
                    yield (
                        f"After a restore, {missing.total():,} messages of queue {', '.join(route.queues)} "
                        "are missing or differ."
                    )

    def _record_restored(self, routed: Mapping[Route, int]) -> None:
        for route, number in routed.items():
            count = self._counts[self.vhost, route.queues]
            count.restored = (count.restored or 0) + number


def add_saved_messages(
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
    found.selections.append(SavedCopy(selection, found))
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
