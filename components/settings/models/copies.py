"""The fields of `dr.copies`, which are deprecated.

They stand here because `Dr` names their type. What they mean is in `components/legacy/copies/`.
"""

from __future__ import annotations

from typing import Annotated

from pydantic import AfterValidator, Field

from warren.components.settings.models.link_options import ReconnectDelay, Ttl, validate_ttl
from warren.components.settings.models.topology.users import VhostName
from warren.components.settings.validation.model import Model
from warren.components.settings.values import (
    Bytes,
    Regex,
    Seconds,
    duration_ms,
    parse_quantity,
)

MIN_STREAM_BYTES = 10_000_000
"""Minimum size of a stream, so that its segment files are not too small."""


def _validate_max_age(value: str) -> str:
    if duration_ms(value) < 60_000:
        raise ValueError(f"'{value}' is too short to be useful after a failover; write 1m or more")
    return value


def _validate_stream_size(value: str) -> str:
    if parse_quantity(value) < MIN_STREAM_BYTES:
        raise ValueError(f"'{value}' is too small for a stream; write 10M or more")
    return value


class CopyTerms(Model):
    """Settings of a standby copy, declared by a link or by `dr.copies`."""

    max_age: Annotated[Seconds, AfterValidator(validate_ttl), AfterValidator(_validate_max_age)] = (
        Field(
            default="24h",
            description="Minimum time that the stream keeps messages (`max-age`). Write more than "
            "any message waits in a queue, or a failover can't recover it.",
        )
    )
    max_bytes: Annotated[Bytes, AfterValidator(_validate_stream_size)] | None = Field(
        default=None,
        description="Maximum size of each exchange's stream on each broker of the standby. Beyond it the "
        "oldest messages are deleted. By default an eighth of the free disk space, less with "
        "more than two streams.",
    )
    # AMQP has 16 bits for it. RabbitMQ also takes 0, with which a link could fill its broker's memory.
    prefetch: Annotated[int, Field(ge=1, le=65535)] = Field(
        default=1000,
        description="Unacknowledged messages in transit. It limits the rate to prefetch / round trip time.",
    )
    reconnect_delay: ReconnectDelay = Field(
        default="5s", description="Delay before a failed copy reconnects."
    )
    message_ttl: Ttl | None = Field(
        default="24h",
        description="Age at which messages expire in the upstream region while the standby is unreachable. "
        "The copy then has a gap, which `warren status` reports. null keeps them up to "
        "max_backlog.",
    )
    max_backlog: Bytes | None = Field(
        default=None,
        description="Maximum size of the messages that wait for an unreachable standby, for each exchange. "
        "Beyond it the oldest are dropped, and the copy has a gap. By default an eighth of the "
        "free disk space of the upstream region's brokers, less with more than four such "
        "queues.",
    )
    # RabbitMQ takes up to 65535. Below 5 a slow network ends links; above 600 a lost one goes unnoticed for
    # over 20 minutes.
    heartbeat: Annotated[int, Field(ge=5, le=600)] = Field(
        default=10,
        description="AMQP heartbeat timeout in seconds. A broken connection is detected after up to twice "
        "this time.",
    )


class DrCopies(CopyTerms):
    """Standby copies of one vhost."""

    vhost: VhostName = Field(default="/", description="The vhost.")
    exchanges: Regex | None = Field(
        default=None,
        description="Regular expression on exchange names. By default all exchanges that applications "
        "publish to: not internal, not only for dead letters, and routed to a queue. It covers an "
        "exchange of RabbitMQ's own only if it has the full name, such as ^amq[.]topic$.",
    )
