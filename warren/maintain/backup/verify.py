"""Tries a restore in scratch vhosts, and compares the result with the backup."""

from __future__ import annotations

import hashlib
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from typing import cast

import pika
from pika.adapters.blocking_connection import BlockingChannel

from warren.clients.stack.region import LiveRegion, api_path
from warren.clients.stack.temporary import delete_afterwards
from warren.components.shared.json_types import JsonMapping
from warren.errors import WarrenError
from warren.maintain.backup import definitions
from warren.maintain.backup.contents import BackupContents
from warren.maintain.backup.copies.delivery import deliver_selection
from warren.maintain.backup.copies.point_in_time import Selection
from warren.maintain.backup.delivery import decode_properties, make_scratch_name, open_channel
from warren.maintain.backup.history import SavedQueue
from warren.maintain.backup.replica_delivery import deliver_queue
from warren.maintain.backup.replica_records import AMQP_091
from warren.maintain.backup.restore import list_brokers_without_room
from warren.observe.status.drift import compare_object, index_objects
from warren.project.progress import Progress

_OF_A_VHOST = ("policies", "exchanges", "queues", "bindings")
"""Not parameters: links in a scratch vhost would take real messages."""

_SILENT_SECONDS = 30


def verify_backup(region: LiveRegion, contents: BackupContents, progress: Progress) -> list[str]:
    """Restores into scratch vhosts, records that in the counts, and returns the differences from the backup.

    Raises:
        WarrenError: a repository is damaged, or the region has no room.
    """
    for repository in contents.repositories:
        repository.check_integrity()
    with region.management() as management:
        for reason in list_brokers_without_room(management, contents):
            raise WarrenError(reason, "")
        if contents.definitions is not None:
            definitions.refuse_newer_series(contents.definitions, management.get("/api/overview"))
    objects: dict[str, list[tuple[str, JsonMapping]]] = {vhost: [] for vhost, _ in contents.counts}
    for (section, *_), item in definitions.index_restorable_objects(
        contents.definitions or {}
    ).items():
        if section in _OF_A_VHOST:
            objects.setdefault(item["vhost"], []).append((section, item))
    found = list(contents.gaps)
    for vhost, saved in objects.items():
        scratch = make_scratch_name("verify")
        progress(f"restoring vhost {vhost} as {scratch} in {region.name}")
        with delete_afterwards(region, [api_path("vhosts", scratch)]):
            found += _restore_and_compare_definitions(region, scratch, saved)
            for selection in contents.selections:
                if selection.vhost == vhost:
                    found += _restore_and_compare_copy(
                        region, scratch, selection, contents, progress
                    )
            for queue in contents.queues:
                if queue.vhost == vhost:
                    found += _restore_and_compare_queue(region, scratch, queue, contents, progress)
    return found


def _restore_and_compare_definitions(
    region: LiveRegion, scratch: str, saved: Sequence[tuple[str, JsonMapping]]
) -> Iterator[str]:
    moved = [(section, {**item, "vhost": scratch}) for section, item in saved]
    with region.management() as management:
        management.put(api_path("vhosts", scratch), {"default_queue_type": "classic"})
        definitions.import_objects(management, moved)
        live = index_objects(definitions.export_definitions(management))
        # They would expire or drop the messages that are compared next.
        for section, item in moved:
            if section == "policies":
                management.delete(api_path(section, scratch, item["name"]))
    for (section, item), (_, there) in zip(saved, moved, strict=True):
        (key,) = index_objects({section: [there]})
        if (drift := compare_object(section, item, live.get(key))) is not None:
            yield f"After a restore, {drift}."


def _restore_and_compare_queue(
    region: LiveRegion,
    scratch: str,
    queue: SavedQueue,
    contents: BackupContents,
    progress: Progress,
) -> Iterator[str]:
    """Only counts messages of AMQP 1.0 and MQTT, since the client gets them converted."""
    name = make_scratch_name("verify")
    with region.management() as management:
        management.put(api_path("queues", scratch, name), {"durable": True})
    confirmed = deliver_queue(region, queue, (scratch, name), progress)
    contents.record_queue(queue, confirmed)
    saved, others = Counter[bytes](), 0
    for message in queue.read_messages():
        if message.kind != AMQP_091:
            others += 1
            continue
        properties = decode_properties(message.properties)
        if properties.expiration is None:
            saved[_digest_message(message.key, properties, message.body)] += 1
    with open_channel(region, scratch) as channel:
        channel.basic_qos(prefetch_count=200)
        consumed = Counter(_consume_digests(channel, name, confirmed))
    if missing := (saved - consumed).total() + max(0, others - (consumed - saved).total()):
        yield f"After a restore, {missing:,} messages of queue {queue.name} are missing or differ."


def _restore_and_compare_copy(
    region: LiveRegion,
    scratch: str,
    selection: Selection,
    contents: BackupContents,
    progress: Progress,
) -> Iterator[str]:
    queues = {route: make_scratch_name("verify") for route in selection.starts}
    with region.management() as management:
        for name in queues.values():
            management.put(api_path("queues", scratch, name), {"durable": True})
    routed = deliver_selection(region, scratch, selection, queues.get, progress)
    contents.record_routes(selection.vhost, routed)
    saved = {route: Counter[bytes]() for route in queues}
    for route, message in selection.read_messages():
        # One with a time to live may be gone before it is read.
        if message.decoded_properties.expiration is None:
            saved[route][
                _digest_message(message.key, message.decoded_properties, message.body)
            ] += 1
    with open_channel(region, scratch) as channel:
        channel.basic_qos(prefetch_count=200)
        for route, name in queues.items():
            if missing := saved[route] - Counter(_consume_digests(channel, name, routed[route])):
                yield (
                    f"After a restore, {missing.total():,} messages of queue {', '.join(route.queues)} "
                    "are missing or differ."
                )


def _consume_digests(channel: BlockingChannel, queue: str, count: int) -> Iterable[bytes]:
    """Consumes up to `count` messages, and yields the digest of each."""
    deliveries = channel.consume(queue, inactivity_timeout=_SILENT_SECONDS)
    for _, (method, properties, body) in zip(range(count), deliveries, strict=False):
        if method is None or properties is None or body is None:
            break
        # pika's types allow None for the fields of a frame that has not been decoded yet.
        channel.basic_ack(cast("int", method.delivery_tag))
        yield _digest_message(cast("str | bytes", method.routing_key), properties, body)
    channel.cancel()


def _digest_message(key: str | bytes, properties: pika.BasicProperties, body: bytes) -> bytes:
    """Ignores the order of headers, which RabbitMQ may sort."""
    fields = {**vars(properties), "headers": sorted(map(repr, (properties.headers or {}).items()))}
    encoded = key.encode() if isinstance(key, str) else key
    return hashlib.sha256(repr((encoded, fields)).encode() + body).digest()
