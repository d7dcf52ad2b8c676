"""The records in a backup's file of messages. docs/backup.md has their format."""

from __future__ import annotations

import functools
import struct
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any, cast

import pika

from warren.maintain.backup.delivery import decode_properties

_HEAD = struct.Struct(">cQBII")
"""H or M, the offset, and the sizes of routing key, properties and body."""


@dataclass
class CopyRecord:
    """A message of a standby copy.

    Attributes:
        heartbeat: whether it is the agent's, with JSON as its body; otherwise an application's.
        properties: the properties with its headers, as AMQP 0-9-1 encodes them.
    """

    heartbeat: bool
    offset: int
    key: bytes
    properties: bytes
    body: bytes

    @functools.cached_property
    def decoded_properties(self) -> pika.BasicProperties:
        """Its properties, as far as Python has types for them. A restore publishes the encoded ones."""
        return decode_properties(self.properties)

    @property
    def headers(self) -> Mapping[str, Any]:
        return cast("Mapping[str, Any]", self.decoded_properties.headers or {})


def read_records(file: Path) -> Iterator[CopyRecord]:
    """Yields the records of a file whose checksum was verified."""
    with file.open("rb") as content:
        while head := content.read(_HEAD.size):
            kind, offset, *sizes = _HEAD.unpack(head)
            key, properties, body = map(content.read, sizes)
            yield CopyRecord(kind == b"H", offset, key, properties, body)
