"""Limits of users and vhosts, so that none of them can exhaust the brokers.

RabbitMQ sets none of these by default ("Per-user Resource Limits", "Virtual Hosts: Limits"). Nor does warren
limit connections or channels by default: to check such a limit a broker asks all others, and waits for one
that is silent (`rabbit_tracking:count_on_all_nodes/4`).
"""

from __future__ import annotations

from typing import Annotated

from pydantic import AfterValidator, Field

from warren.components.settings.validation.model import Model

UNLIMITED = -1
"""RabbitMQ's value for no limit."""


def _refuse_zero(value: int) -> int:
    if value == 0:
        raise ValueError("would refuse all; write 1 or more, or -1 for no limit")
    return value


# RabbitMQ takes any integer, and reads each negative one as -1. With 0 it would refuse links too.
Count = Annotated[int, Field(ge=UNLIMITED), AfterValidator(_refuse_zero)]
"""A limit of a user or vhost; -1 for none."""


class UserLimits(Model):
    """Limits of an application's user, per region."""

    max_connections: Count = Field(
        default=UNLIMITED,
        description="Maximum number of connections of this user; -1 for no limit.",
    )
    max_channels: Count = Field(
        default=UNLIMITED, description="Maximum number of channels of this user; -1 for no limit."
    )


class VhostLimits(Model):
    """Limits of a vhost, per region."""

    max_connections: Count = Field(
        default=UNLIMITED,
        description="Maximum number of connections; -1 for no limit. Links' connections count too, and are "
        "refused at the limit, so leave room for them.",
    )
    max_queues: Count = Field(
        default=1000,
        description="Maximum number of queues, including those that links need; -1 for no limit.",
    )


class LinkLimits(Model):
    """Limits of a link's user in the upstream region. The links from one region to another share a user."""

    # Not RabbitMQ's: factors of which a link needs 2. A hundred times that would limit nothing.
    connections_per_exchange: Annotated[int, Field(ge=2, le=100)] = Field(
        default=4,
        description="Connections per exchange. A link needs one; after a network failure the broker counts "
        "the lost one too until its heartbeat times out.",
    )
    channels_per_connection: Annotated[int, Field(ge=2, le=100)] = Field(
        default=4, description="Channels per connection; a link uses two."
    )


class Limits(Model):
    """Limits of all users and vhosts that have none of their own."""

    users: UserLimits = Field(
        default_factory=UserLimits, description="Limits of each application's user."
    )
    vhosts: VhostLimits = Field(default_factory=VhostLimits, description="Limits of each vhost.")
    links: LinkLimits | None = Field(
        default=None, description="Limits of each link's user; none by default."
    )
