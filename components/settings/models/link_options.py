"""The keys that a federation or a shovel has whatever its ends: regions, vhosts, or a broker outside.

`components/link_definitions/parameters.py` renders them into RabbitMQ's parameters.
"""

from __future__ import annotations

from typing import Annotated, Literal

from pydantic import AfterValidator, Field

from warren.components.settings.rabbitmq.arguments import MAX_TTL_MS
from warren.components.settings.validation.model import Model
from warren.components.settings.values import Bytes, Duration, Seconds, duration_ms


def validate_ttl(value: str) -> str:
    """Refuses a TTL that RabbitMQ would, and 0, with which a link loses each message that has to wait."""
    if not 0 < duration_ms(value) <= MAX_TTL_MS:
        raise ValueError(
            f"'{value}' is not a valid TTL; write a duration of up to 3650d, or null for none"
        )
    return value


def _validate_reconnect_delay(value: str) -> str:
    if duration_ms(value) == 0:
        raise ValueError(
            f"with '{value}' a shovel would never reconnect, and a federation would reconnect without a "
            "delay; write for example 5s"
        )
    return value


Ttl = Annotated[Duration, AfterValidator(validate_ttl)]
"""How long a link's queue or its messages stay."""

ReconnectDelay = Annotated[Seconds, AfterValidator(_validate_reconnect_delay)]
"""A delay between two attempts to connect."""

OnRestart = Literal["repeat", "skip"]
"""What the user accepts of a shovel that can't go on where it has stopped."""


class LinkOptions(Model):
    """Keys of every federation and shovel."""

    # AMQP has 16 bits for it. RabbitMQ also takes 0, with which a link could fill its broker's memory.
    prefetch: Annotated[int, Field(ge=1, le=65535)] = Field(
        default=1000,
        description="Unacknowledged messages in transit, which other consumers can't get meanwhile. It "
        "limits the rate to prefetch / round trip time.",
    )
    reconnect_delay: ReconnectDelay = Field(
        default="5s", description="Delay before a failed link reconnects."
    )


class BacklogOptions(LinkOptions):
    """Keys of a link that may copy an exchange, and then has a queue of its own at the source."""

    message_ttl: Ttl | None = Field(
        default=None,
        description="For an exchange as the source: age at which messages that wait for the link are "
        "dropped; never by default.",
    )
    max_backlog: Bytes | None = Field(
        default=None,
        description="For each exchange of your own clusters as the source: maximum size of the messages that "
        "wait for the link. By default an eighth of the disk space of the source's brokers, less with more "
        "than four such queues.",
    )
    overflow: Literal["reject-publish", "drop-head"] = Field(
        default="reject-publish",
        description="What happens at max_backlog. reject-publish refuses the exchange's publishers until the "
        "link catches up; drop-head drops the oldest waiting messages.",
    )


class FederationOptions(BacklogOptions):
    """Keys of every federation of exchanges."""

    # RabbitMQ sends the count as a signed number of 16 bits (`rabbit_federation_exchange_link.erl`).
    max_hops: Annotated[int, Field(ge=1, le=32767)] = Field(
        default=1,
        description="Maximum number of federation links that a message of an exchange may cross. 1 prevents "
        "loops of links in both directions.",
    )


class ShovelOptions(BacklogOptions):
    """Keys of every shovel."""

    on_restart: OnRestart | None = Field(
        default=None,
        description="Required for a stream, or an exchange of a broker outside, as the source. Accepts what "
        "each restart of the shovel does: repeat all messages since first or a numeric offset; or skip some "
        "with last, next, an age, or such an exchange.",
    )
    shared: bool = Field(
        default=False,
        description="Accepts that applications may also consume the queue that the shovel moves. Each "
        "message then goes to either an application or the shovel, at random. Without it, such a shovel is "
        "refused between regions, and gets a warning if it goes to a broker outside.",
    )
