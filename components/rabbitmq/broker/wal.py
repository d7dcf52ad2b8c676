"""The size of the write-ahead log (WAL) of quorum queues, which a broker reads into memory when it starts.

Up to RabbitMQ 4.2 `raft.wal_max_size_bytes` sets it. 4.3 accepts that key and ignores it: it reads
`quorum_queue.wal_max_size_bytes` instead. Khepri's WAL has 64 MB in all series (`rabbit_ra_systems.erl`).
"""

from __future__ import annotations

from warren.components.settings.models.broker.broker import DEFAULT_WAL_BYTES, Broker
from warren.components.settings.models.broker.resources import memory_for_rabbitmq

_RAFT_KEY = "raft.wal_max_size_bytes"
_QUORUM_KEY = "quorum_queue.wal_max_size_bytes"

_MIB = 2**20
_MIN_WAL_BYTES = 16 * _MIB
_RESERVED_BYTES = 256 * _MIB
"""Bytes for an idle broker, Khepri's WAL, and the chunks of 32 MiB in which Ra reads a WAL."""
_WALS_IN_MEMORY = 3
"""One WAL is being written, one flushed to segments, and one is overhead (RabbitMQ, "Quorum Queues")."""


def _compute_wal_size(broker: Broker) -> int | None:
    """Returns the bytes that fit below the memory watermark; None if RabbitMQ's default does."""
    memory = memory_for_rabbitmq(broker.resources.memory)
    room = int(memory * broker.configuration.vm_memory_high_watermark) - _RESERVED_BYTES
    size = max(room // _WALS_IN_MEMORY // _MIB * _MIB, _MIN_WAL_BYTES)
    return size if size < DEFAULT_WAL_BYTES else None


def wal_conf_keys(broker: Broker) -> dict[str, str]:
    """Returns the keys for rabbitmq.conf; none if the stack sets the size itself."""
    size = _compute_wal_size(broker)
    if size is None or {_RAFT_KEY, _QUORUM_KEY} & broker.configuration.additional.keys():
        return {}
    return {_RAFT_KEY: str(size)}


def wal_erl_arguments(broker: Broker) -> list[str]:
    """Returns the arguments of `erl` that give 4.3 and later the size of `raft.wal_max_size_bytes`.

    The new key is not written to rabbitmq.conf: during an upgrade, brokers of 4.2 have the same file, and
    would not start again with a key that they don't know.
    """
    additional = broker.configuration.additional
    size = str(additional.get(_RAFT_KEY, _compute_wal_size(broker) or ""))
    if _QUORUM_KEY in additional or not size.isdecimal():
        return []
    return ["-rabbit", "quorum_wal_max_size_bytes", size]
