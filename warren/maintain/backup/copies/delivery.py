"""Publishes the messages of a standby copy's backup to a region's queues."""

from __future__ import annotations

import time
from collections import Counter
from collections.abc import Callable
from typing import Any

import pika
from pika.adapters.blocking_connection import BlockingChannel

from warren.clients.stack.region import LiveRegion, api_path
from warren.clients.stack.temporary import delete_afterwards
from warren.maintain.backup.copies.point_in_time import Selection
from warren.maintain.backup.copies.routing import Route
from warren.maintain.backup.definitions import import_objects
from warren.maintain.backup.delivery import make_scratch_name, open_channel
from warren.project.progress import Progress

_PROGRESS_SECONDS = 5

_MESSAGES, _BYTES = 500, 8 * 2**20
"""Of one transaction. Its commit waits until the queues have all of it."""


class _EncodedProperties(pika.BasicProperties):
    """Properties that are sent as they were received, since decoding loses the types of headers."""

    def __init__(self, encoded: bytes) -> None:
        super().__init__()
        self._encoded = encoded

    def encode(self) -> list[bytes]:
        return [self._encoded]


def deliver_selection(
    region: LiveRegion,
    vhost: str,
    selection: Selection,
    into: Callable[[Route], str | None],
    progress: Progress,
) -> Counter[Route]:
    """Publishes the selected messages through temporary exchanges, so that they keep their routing keys and
    reach no other queue. Returns how many RabbitMQ has routed and confirmed.

    Args:
        selection: the selection of one copy.
        into: another queue for a route than its own, or None.
    """
    entries = {route: make_scratch_name("restore") for route in selection.starts}
    objects = [
        (section, item)
        for route, entry in entries.items()
        for section, items in route.build_definitions(entry, vhost, into(route)).items()
        for item in items
    ]
    made = [api_path(section, vhost, item["name"]) for section, item in objects if "name" in item]
    with delete_afterwards(region, made):
        with region.management() as management:
            import_objects(management, objects)
        with open_channel(region, vhost) as channel:
            routed = _publish_in_transactions(channel, selection, entries, progress)
    return Counter({route: routed[entry] for route, entry in entries.items()})


def _publish_in_transactions(
    channel: BlockingChannel, selection: Selection, entries: dict[Route, str], progress: Progress
) -> Counter[str]:
    routed: Counter[str] = Counter()

    def count_return(_channel: object, method: Any, *_: object) -> None:
        routed[method.exchange] -= 1

    def commit() -> None:
        channel.tx_commit()
        channel.connection.process_data_events()

    channel.add_on_return_callback(count_return)
    channel.tx_select()
    size, said = 0, time.monotonic()
    for number, (route, message) in enumerate(selection.read_messages(), 1):
        key: Any = message.key  # need not be text
        channel.basic_publish(
            entries[route],
            key,
            message.body,
            _EncodedProperties(message.properties),
            mandatory=True,
        )
        routed[entries[route]] += 1
        size += len(message.body)
        if number % _MESSAGES == 0 or size > _BYTES:
            commit()
            size = 0
            if time.monotonic() - said > _PROGRESS_SECONDS:
                said = time.monotonic()
                progress(f"{number:,} messages of exchange {selection.exchange} restored")
    commit()
    return routed
