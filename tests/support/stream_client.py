"""The stream protocol without timers and threads, so that a test decides what happens when."""

from __future__ import annotations

import gzip
import socket
import struct
import time
from collections.abc import Callable, Iterator, Sequence
from compression import zstd
from dataclasses import dataclass
from typing import Any, Protocol

from tests.support.patience import PATIENCE

_COMMANDS = {
    "DeclarePublisher": 1,
    "Publish": 2,
    "PublishConfirm": 3,
    "QueryPublisherSequence": 5,
    "DeletePublisher": 6,
    "Subscribe": 7,
    "Deliver": 8,
    "Credit": 9,
    "StoreOffset": 10,
    "QueryOffset": 11,
    "Unsubscribe": 12,
    "PeerProperties": 17,
    "SaslHandshake": 18,
    "SaslAuthenticate": 19,
    "Open": 21,
}
_OK, _NO_OFFSET = 1, 19
_DATA_SECTION = b"\x00\x53\x75\xb0"
_FIND_LAST_CHUNK = """
{ok, Queue} = rabbit_amqqueue:lookup(rabbit_misc:r(Vhost, queue, Name)),
Writer = amqqueue:get_pid(Queue),
Options = case Filter of null -> #{}; _ -> #{filter_spec => #{filters => [Filter]}} end,
erpc:call(node(Writer), fun() ->
    {ok, Log} = osiris:init_reader(Writer, From, {{test, self()}, []}, Options),
    Find = fun Next(Before, Last) ->
        case osiris_log:read_header(Before) of
            {ok, #{type := 0, chunk_id := Chunk}, After} -> Next(After, Chunk);
            {ok, _, After} -> Next(After, Last);
            {end_of_stream, After} -> osiris_log:close(After), Last
        end
    end,
    Find(Log, null)
end)
"""

# By the number in a sub-batch's header. No broker unpacks Snappy or LZ4, which Python lacks, so reversed
# bytes stand for them.
_CODECS: dict[str, tuple[Callable[[bytes], bytes], Callable[[bytes], bytes]]] = {
    "uncompressed": (bytes, bytes),
    "gzip": (lambda data: gzip.compress(data, mtime=0), gzip.decompress),
    "snappy": (lambda data: data[::-1], lambda data: data[::-1]),
    "lz4": (lambda data: data[::-1], lambda data: data[::-1]),
    "zstd": (zstd.compress, zstd.decompress),
}
_SUB_BATCH = 10

ENCODINGS = ("amqp", "bytes", *_CODECS)
"""AMQP 1.0 messages, plain bytes, and sub-batches of ten AMQP 1.0 messages in each compression."""


class Region(Protocol):
    """Bare brokers, or a region of the lab. The login is a vhost, a user and its password."""

    @property
    def stream_login(self) -> tuple[str, str, str]: ...
    def connect_to_streams(self) -> socket.socket: ...
    def evaluate(self, expressions: str, **variables: Any) -> Any: ...


def _prefix_size(width: int, data: bytes) -> bytes:
    return len(data).to_bytes(width) + data


def _encode_text(text: str) -> bytes:
    return _prefix_size(2, text.encode())


def encode_body(body: bytes) -> bytes:
    """Returns an AMQP 1.0 message with only a body."""
    return _DATA_SECTION + _prefix_size(4, body)


def _decode_body(message: bytes) -> bytes:
    """Tests' bodies are short texts, in the last section of a message, or all of it."""
    if _DATA_SECTION[:3] not in message:
        return message
    start = message.rindex(_DATA_SECTION[:3]) + 3
    return message[start + (5 if message[start] == _DATA_SECTION[3] else 2) :]


def _encode_entries(messages: Sequence[bytes], compression: str | None) -> list[tuple[int, bytes]]:
    """Returns each entry with the position of its last message."""
    entries = [_prefix_size(4, message) for message in messages]
    if compression is None:
        return list(enumerate(entries))
    batches: list[tuple[int, bytes]] = []
    for start in range(0, len(entries), _SUB_BATCH):
        plain = b"".join(part := entries[start : start + _SUB_BATCH])
        kind = 0x80 | list(_CODECS).index(compression) << 4
        header = struct.pack(">BHI", kind, len(part), len(plain))
        packed = _prefix_size(4, _CODECS[compression][0](plain))
        batches.append((start + len(part) - 1, header + packed))
    return batches


class StreamClient:
    """One connection, for use in `with`."""

    def __init__(self, region: Region, login: tuple[str, str, str] | None = None) -> None:
        self._region, self._socket = region, region.connect_to_streams()
        self._vhost, user, password = login or region.stream_login
        self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self._frames = self._socket.makefile("rb")
        self._request("PeerProperties", bytes(4))
        self._request("SaslHandshake")
        secret = f"\0{user}\0{password}".encode()
        self._request("SaslAuthenticate", _encode_text("PLAIN") + _prefix_size(4, secret))
        # The broker's proposal, without heartbeats.
        self._socket.sendall(_prefix_size(4, self._read_frame()[:-4] + bytes(4)))
        self._request("Open", _encode_text(self._vhost))

    def __enter__(self) -> StreamClient:
        return self

    def __exit__(self, *_) -> None:
        self._frames.close()
        self._socket.close()

    def publish(
        self,
        stream: str,
        messages: Sequence[bytes],
        *,
        producer="",
        first_id=1,
        value=None,
        compression=None,
    ) -> None:
        """Returns when all are confirmed. `value` is their filter value, which no sub-batch can have."""
        self._request("DeclarePublisher", b"\0" + _encode_text(producer) + _encode_text(stream))
        marked = b"" if value is None else _encode_text(value)
        encoded = _encode_entries(messages, compression)
        for start in range(0, len(encoded), 100):
            part = encoded[start : start + 100]
            entries = [(first_id + at).to_bytes(8) + marked + entry for at, entry in part]
            content = struct.pack(">BI", 0, len(part)) + b"".join(entries)
            self._send("Publish", content, version=2 if marked else 1)
            waiting = len(part)
            while waiting:
                answer = self._read_frame()
                assert int.from_bytes(answer[:2]) == _COMMANDS["PublishConfirm"], answer
                waiting -= int.from_bytes(answer[5:9])
        self._request("DeletePublisher", b"\0")

    def query_sequence(self, stream: str, producer: str) -> int:
        names = _encode_text(producer) + _encode_text(stream)
        return int.from_bytes(self._request("QueryPublisherSequence", names)[10:])

    def store_offset(self, stream: str, reader: str, offset: int) -> None:
        self._send("StoreOffset", _encode_text(reader) + _encode_text(stream) + offset.to_bytes(8))
        end = time.monotonic() + PATIENCE
        while (stored := self.query_offset(stream, reader)) != offset:
            assert time.monotonic() < end, f"{reader} has the offset {stored}, and not {offset}"

    def query_offset(self, stream: str, reader: str) -> int | None:
        names = _encode_text(reader) + _encode_text(stream)
        answer = self._request("QueryOffset", names, accepted=(_OK, _NO_OFFSET))
        return int.from_bytes(answer[10:]) if int.from_bytes(answer[8:10]) == _OK else None

    def read(self, stream: str, after: int | None = None, value=None) -> list[tuple[int, bytes]]:
        """Returns the offsets and bodies that a reader gets now, which drops what is not after its offset."""
        start = 0 if after is None else after + 1
        return [
            (offset, _decode_body(message))
            for first, entry in self.read_entries(stream, start, value)
            for offset, message in enumerate(_unpack_entry(entry), first)
            if offset >= start
        ]

    def read_entries(self, stream: str, start=0, value=None) -> list[tuple[int, bytes]]:
        """Returns the entries of the chunks from an offset on as they come, each with its first offset.

        The protocol does not say when all has come, so the broker is asked for the last chunk.
        """
        last = self._region.evaluate(
            _FIND_LAST_CHUNK, Vhost=self._vhost, Name=stream, From=start, Filter=value
        )
        if last is None:
            return []
        options = [] if value is None else [_encode_text("filter.0") + _encode_text(value)]
        position = struct.pack(">HQHI", 4, start, 1, len(options))
        self._request("Subscribe", b"\0" + _encode_text(stream) + position + b"".join(options))
        found: list[tuple[int, bytes]] = []
        while True:
            frame = self._read_frame()
            assert int.from_bytes(frame[:2]) == _COMMANDS["Deliver"], frame
            chunk = list(_split_chunk(frame[5:]))
            found += chunk
            if chunk[0][0] >= last:
                self._request("Unsubscribe", b"\0")
                return found
            self._send("Credit", struct.pack(">BH", 0, 1))

    def _read_frame(self) -> bytes:
        return self._frames.read(int.from_bytes(self._frames.read(4)))

    def _send(self, name: str, content: bytes, version=1) -> None:
        self._socket.sendall(
            _prefix_size(4, struct.pack(">HH", _COMMANDS[name], version) + content)
        )

    def _request(self, name: str, content=b"", accepted=(_OK,)) -> bytes:
        self._send(name, bytes(4) + content)
        answer = self._read_frame()
        assert int.from_bytes(answer[8:10]) in accepted, (name, answer)
        return answer


def _split_chunk(chunk: bytes) -> Iterator[tuple[int, bytes]]:
    entries, offset = struct.unpack(">2xH20xQ", chunk[:32])
    at = 48
    for _ in range(entries):
        count, header = (int.from_bytes(chunk[at + 1 : at + 3]), 11) if chunk[at] & 0x80 else (1, 4)
        end = at + header + int.from_bytes(chunk[at + header - 4 : at + header])
        yield offset, chunk[at:end]
        offset, at = offset + count, end


def _unpack_entry(entry: bytes) -> Iterator[bytes]:
    if entry[0] & 0x80:
        entry = list(_CODECS.values())[entry[0] >> 4 & 7][1](entry[11:])
    while entry:
        end = 4 + int.from_bytes(entry[:4])
        yield entry[4:end]
        entry = entry[end:]


@dataclass(frozen=True)
class Stream:
    """Uses a stream in any region, by a connection for each call."""

    name: str

    def publish(self, region: Region, bodies: Sequence[bytes], encoding="amqp", **options) -> None:
        messages = bodies if encoding == "bytes" else list(map(encode_body, bodies))
        compression = encoding if encoding in _CODECS else None
        with StreamClient(region) as client:
            client.publish(self.name, messages, compression=compression, **options)

    def read_entries(self, region: Region) -> list[tuple[int, bytes]]:
        with StreamClient(region) as client:
            return client.read_entries(self.name)

    def read(self, region: Region, after: int | None = None, value=None):
        with StreamClient(region) as client:
            return client.read(self.name, after, value)

    def read_bodies(self, region: Region, after: int | None = None, value=None) -> list[bytes]:
        return [body for _, body in self.read(region, after, value)]

    def store_after(self, region: Region, body: bytes, reader="billing") -> None:
        [offset] = [offset for offset, found in self.read(region) if found == body]
        with StreamClient(region) as client:
            client.store_offset(self.name, reader, offset)

    def resume(self, region: Region, reader="billing") -> list[bytes]:
        """Returns what a named reader gets; without a stored offset nothing, as by clients' default."""
        with StreamClient(region) as client:
            stored = client.query_offset(self.name, reader)
        return [] if stored is None else self.read_bodies(region, stored)

    def query_sequence(self, region: Region, producer: str) -> int:
        with StreamClient(region) as client:
            return client.query_sequence(self.name, producer)
