"""The records in the backup of a replica, as `warren_replication_records.erl` writes them."""

from __future__ import annotations

import struct
from collections.abc import Iterator
from dataclasses import astuple, dataclass
from pathlib import Path
from typing import BinaryIO

EVENT, OFFSET, AMQP_091, AMQP_10 = b"E", b"O", b"M", b"A"

_HEAD = struct.Struct(">cQqIIII")
"""Kind, index, time, and the sizes of exchange, routing key, properties and body."""


@dataclass(frozen=True)
class ReplicaRecord:
    """A message, or what happened between messages.

    Attributes:
        kind: `EVENT` has JSON as its body, and `OFFSET` the history's offset as its index.
        index: the index of a message in its queue's log.
        time: when it entered its queue, in milliseconds since 1970.
        properties: as AMQP 0-9-1 encodes them.
        body: the payload; with `AMQP_10`, all sections of the message.
    """

    kind: bytes
    index: int = 0
    time: int = 0
    exchange: bytes = b""
    key: bytes = b""
    properties: bytes = b""
    body: bytes = b""

    def encode(self) -> bytes:
        """Encodes the record as it is stored in a file."""
        parts: tuple[bytes, ...] = astuple(self)[3:]
        return _HEAD.pack(self.kind, self.index, self.time, *map(len, parts)) + b"".join(parts)


def read_record(content: BinaryIO, position: int) -> ReplicaRecord:
    """Returns the record at a position of a file whose checksum is right."""
    content.seek(position)
    kind, index, time, *sizes = _HEAD.unpack(content.read(_HEAD.size))
    return ReplicaRecord(kind, index, time, *map(content.read, sizes))


def scan_records(file: Path) -> Iterator[tuple[int, ReplicaRecord]]:
    """Yields each record with its position."""
    size = file.stat().st_size
    with file.open("rb") as content:
        while (position := content.tell()) < size:
            yield position, read_record(content, position)
