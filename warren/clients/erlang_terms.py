"""Reads the management API's answers in Erlang's term format, as the values that their JSON would have.

Clients may choose names that are not UTF-8, and one such name makes RabbitMQ fail to write a whole list as
JSON. The format is in the ERTS User's Guide, "External Term Format".
"""

from __future__ import annotations

import io
import re
import struct
from typing import Any, Self

MEDIA_TYPE = "application/bert"

_VERSION = 131
_FLOAT = 70
_BYTE = 97
_INTEGER = 98
_TUPLE = 104
_EMPTY_LIST = 106
_BYTE_LIST = 107
_LIST = 108
_BINARY = 109
_BIG_INTEGER = 110
_MAP = 116
_ATOM_SIZE_BYTES = {118: 2, 119: 1}
_CONSTANTS = {"true": True, "false": False, "null": None, "": None}


class InvalidText(str):
    r"""Bytes that are not UTF-8, written as the agents write them: `caf\xE9`."""

    __slots__ = ("raw",)
    raw: bytes

    @classmethod
    def escape(cls, raw: bytes) -> Self:
        decoded = raw.decode(errors="surrogateescape")
        text = cls(re.sub("[\udc80-\udcff]", lambda byte: f"\\x{ord(byte[0]) & 0xFF:02X}", decoded))
        text.raw = raw
        return text


def decode_terms(body: bytes) -> Any:
    """Returns the value of an answer.

    Raises:
        ValueError: the answer has another format, or a kind of term that JSON lacks.
    """
    reader = _Reader(body)
    if reader.read_number(1) != _VERSION:
        raise ValueError("not in Erlang's term format")
    return reader.read_term()


class _Reader:
    def __init__(self, body: bytes) -> None:
        self._stream = io.BytesIO(body)

    def read_bytes(self, size: int) -> bytes:
        content = self._stream.read(size)
        if len(content) < size:
            raise ValueError("the term is cut off")
        return content

    def read_number(self, size: int) -> int:
        return int.from_bytes(self.read_bytes(size))

    def read_term(self) -> Any:
        tag = self.read_number(1)
        if tag == _MAP:
            return {self.read_term(): self.read_term() for _ in range(self.read_number(4))}
        if tag == _TUPLE:
            return tuple(self.read_term() for _ in range(self.read_number(1)))
        if tag == _LIST:
            return self._read_list()
        if tag == _EMPTY_LIST:
            return []
        if tag == _BYTE_LIST:
            return list(self.read_bytes(self.read_number(2)))
        return self._read_scalar(tag)

    def _read_list(self) -> Any:
        """Reads a list of pairs as an object, in which the first of two equal keys counts."""
        *items, _tail = (self.read_term() for _ in range(self.read_number(4) + 1))
        is_object = all(isinstance(item, tuple) for item in items)
        return dict(reversed(items)) if is_object else items

    def _read_scalar(self, tag: int) -> Any:
        if tag == _BINARY:
            return _decode_text(self.read_bytes(self.read_number(4)))
        if tag in _ATOM_SIZE_BYTES:
            name = self.read_bytes(self.read_number(_ATOM_SIZE_BYTES[tag])).decode()
            return _CONSTANTS.get(name, name)
        if tag == _BYTE:
            return self.read_number(1)
        if tag == _INTEGER:
            return int.from_bytes(self.read_bytes(4), signed=True)
        if tag == _BIG_INTEGER:
            size = self.read_number(1)
            sign = -1 if self.read_number(1) else 1
            return sign * int.from_bytes(self.read_bytes(size), "little")
        if tag == _FLOAT:
            return struct.unpack(">d", self.read_bytes(8))[0]
        raise ValueError(f"a term has the unknown tag {tag}")


def _decode_text(raw: bytes) -> str:
    try:
        return raw.decode()
    except UnicodeDecodeError:
        return InvalidText.escape(raw)
