"""Settings of a vhost's own shovels and federation upstreams: within a cluster, or with an external one.

Those between the stack's regions are links (`components/settings/models/links`).
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Annotated, Literal, Self

from pydantic import AfterValidator, Field, PrivateAttr

from warren.components.settings.models.link_options import FederationOptions, ShovelOptions
from warren.components.settings.rabbitmq.arguments import MAX_TTL_MS
from warren.components.settings.validation.model import Finding, Model
from warren.components.settings.values import (
    Duration,
    Label,
    ObjectName,
    RoutingKey,
    Scalar,
    duration_ms,
)
from warren.components.shared.context import shorten_name
from warren.components.shared.names.external import LINK_PREFIX

UPSTREAM_KEY = "federation-upstream"
"""The key of a policy that names an upstream, and the component of an upstream's parameter."""

UPSTREAM_PATTERN_KEY = "federation-upstream-pattern"
"""The key of a policy that names upstreams by a regular expression."""

AMQP_1_0_SECTIONS = ("properties", "application_properties", "message_annotations")
"""Keys of a shovel that set a section of AMQP 1.0 messages."""

# Those that RabbitMQ can set from a text (`amqp10_msg:set_properties`). Any other crashes the shovel.
_AMQP_1_0_PROPERTIES = (
    "message_id", "user_id", "to", "subject", "reply_to", "correlation_id",
    "content_type", "content_encoding", "group_id", "reply_to_group_id",
)  # fmt: skip


def _validate_message_ttl(value: str) -> str:
    if duration_ms(value) > MAX_TTL_MS:
        raise ValueError(f"'{value}' is longer than RabbitMQ allows; write 3650d or less")
    return value


class ShovelEnd(Model):
    """The source or destination of a vhost's shovel: a queue, an exchange, or an address of AMQP 1.0."""

    external: Label | None = Field(
        default=None, description="A cluster of `warren:external`; the region's own by default."
    )
    vhost: ObjectName | None = Field(
        default=None, description="Vhost in that cluster; the name of the shovel's own by default."
    )
    queue: ObjectName | None = Field(default=None, description="A queue that exists there.")
    exchange: ObjectName | None = Field(
        default=None,
        description="An exchange that exists there. As a source in an external cluster, it keeps no messages "
        "while the shovel is down.",
    )
    routing_key: RoutingKey | None = Field(
        default=None,
        description="With an exchange. Source: the binding key; by default `#`, and the keys of its "
        "bindings for a direct exchange of the stack. Destination: the routing key, that of each "
        "message by default.",
    )
    address: ObjectName | None = Field(
        default=None,
        description="With `external`, instead of queue and exchange: an address there, by AMQP 1.0. `vhost` "
        "then has no default.",
    )

    def find_errors(self) -> Iterator[Finding]:
        if self.address is not None:
            if self.external is None:
                yield (
                    "address",
                    "only for an external cluster; write external, or queue or exchange",
                )
            elif self.queue is not None or self.exchange is not None:
                yield "address", "takes the place of queue and exchange; remove it or them"
        if self.queue is not None and self.exchange is not None:
            yield (), "has both queue and exchange; remove one of them"
        if self.routing_key is not None and self.exchange is None:
            yield "routing_key", "has no effect without exchange; remove it"


class _Follower(Model):
    """A shovel or upstream, which may follow the primary."""

    _follows_primary: bool = PrivateAttr(default=False)

    @property
    def follows_primary(self) -> bool:
        """Whether the regions that can become primary run it only while they are open."""
        return self._follows_primary

    def follow_primary(self, regions: list[str] | None) -> Self:
        """Returns a copy that follows the primary, and is in these regions; in all with None."""
        made = self.model_copy(update={"regions": regions})
        made._follows_primary = True
        return made


class VhostShovel(ShovelOptions, _Follower):
    """A shovel within a region's cluster, or from or to a cluster outside the stack."""

    source: ShovelEnd = Field(description="What it consumes.")
    destination: ShovelEnd = Field(
        description="Where it publishes. Without queue and exchange: to the exchange that each message was "
        "published to."
    )
    consumer_arguments: dict[str, Scalar] = Field(
        default_factory=dict, description="Arguments of its consumer, such as x-priority."
    )
    publish_properties: dict[str, Scalar] = Field(
        default_factory=dict, description="Properties to overwrite, such as delivery_mode."
    )
    properties: dict[str, str] = Field(
        default_factory=dict,
        description="With a destination `address`: AMQP 1.0 properties to overwrite, such as subject. "
        "RabbitMQ 4.2 and later ignore them.",
    )
    application_properties: dict[str, str] = Field(
        default_factory=dict,
        description="With a destination `address`: application properties to add. RabbitMQ 4.2 and later "
        "ignore them.",
    )
    message_annotations: dict[str, str] = Field(
        default_factory=dict,
        description="With a destination `address`: message annotations to add. RabbitMQ 4.2 and later "
        "ignore them.",
    )
    forward_headers: bool = Field(default=False, description="Adds the header x-shovelled.")
    timestamp_header: bool = Field(
        default=False, description="Adds the header x-shovelled-timestamp."
    )
    regions: list[Label] | None = Field(
        default=None,
        description="Regions that run it; `[primary]` follows a failover. By default the primary if its "
        "source is external, otherwise all.",
    )

    _keeps_temporary_queue: bool = PrivateAttr(default=False)

    def find_errors(self) -> Iterator[Finding]:
        if (
            self.source.queue is None
            and self.source.exchange is None
            and self.source.address is None
        ):
            yield "source", "has neither queue nor exchange; write one of them"
        target = self.destination
        if self.source.address and not (target.queue or target.exchange or target.address):
            yield "destination", "messages of AMQP 1.0 name no exchange; write queue or exchange"
        if target.address and self.publish_properties:
            yield "publish_properties", "RabbitMQ does not set them by AMQP 1.0; remove them"
        for key in AMQP_1_0_SECTIONS:
            if getattr(self, key) and not target.address:
                yield key, "only for a destination with address; write publish_properties"
        for key in ("message_ttl", "max_backlog", "overflow"):
            if key in self.model_fields_set and getattr(self, key) and not self.has_outbound_queue:
                yield (
                    key,
                    "has no effect unless an exchange of the stack is copied; remove it",
                )
        for name in self.properties:
            if name not in _AMQP_1_0_PROPERTIES:
                yield (
                    ("properties", name),
                    f"RabbitMQ can't set it; write one of {', '.join(_AMQP_1_0_PROPERTIES)}",
                )

    @property
    def has_external_source(self) -> bool:
        """Whether it takes messages from a cluster outside the stack."""
        return self.source.external is not None

    @property
    def is_outside_link(self) -> bool:
        """Whether one end is in the stack, and the other outside."""
        return self.has_external_source != (self.destination.external is not None)

    @property
    def far_end(self) -> ShovelEnd:
        return self.source if self.has_external_source else self.destination

    @property
    def has_outbound_queue(self) -> bool:
        """Whether a queue keeps the copied messages while the shovel is down."""
        is_copy = self.source.exchange is not None and not self.has_external_source
        return is_copy and not self._keeps_temporary_queue

    def name_outbound_queue(self, vhost: str, name: str) -> str | None:
        """Returns that queue, in the form of `ShovelLink.outbound_queue`, which the topology Job knows.

        Args:
            vhost: the shovel's own.
            name: the shovel's.
        """
        if not self.has_outbound_queue:
            return None
        # A queue's name has up to 255 bytes, and a character up to four. A dot ends the target.
        short = shorten_name(name.removeprefix(LINK_PREFIX), 40)
        target = f"vhost_{shorten_name(vhost.replace('%', '%25').replace('.', '%2E'), 16)}"
        if self.destination.external is not None:
            target = f"external-{self.destination.external}"
        return f"warren.tee.{target}.shovel:{short}"

    def keep_temporary_queue(self) -> Self:
        """Returns a copy without an outbound queue, and so without a backlog that follows the primary."""
        made = self.model_copy()
        made._keeps_temporary_queue = True
        made._follows_primary = self._follows_primary and self.regions is not None
        return made


class VhostUpstream(FederationOptions, _Follower):
    """A federation upstream. Policies name it by `federation-upstream` or `federation-upstream-pattern`."""

    external: Label | None = Field(
        default=None, description="A cluster of `warren:external`; the region's own by default."
    )
    vhost: ObjectName | None = Field(
        default=None,
        description="Vhost in that cluster; the name of the upstream's own by default.",
    )
    exchange: ObjectName | None = Field(
        default=None, description="Exchange there; the name of the federated one by default."
    )
    queue: ObjectName | None = Field(
        default=None, description="Queue there; the name of the federated one by default."
    )
    expires: Duration | None = Field(
        default=None,
        description="Time without a connection after which that cluster deletes the queue that it keeps for "
        "a federated exchange; never by default.",
    )
    # Here it is an argument of the queue, which a deployed upstream can't change, so 0 is valid too.
    message_ttl: Annotated[Duration, AfterValidator(_validate_message_ttl)] | None = Field(
        default=None,
        description="Age at which messages expire in the queue that the other cluster keeps for a federated "
        "exchange; never by default. A deployed external upstream keeps this key and `expires` as they are.",
    )
    queue_type: Literal["classic", "quorum"] | None = Field(
        default=None,
        description="Type of the queue that the other cluster keeps for a federated exchange. By default "
        "quorum. A deployed upstream keeps its type.",
    )
    trust_user_id: bool = Field(default=False, description="Keeps the user-id of messages.")
    regions: list[Label] | None = Field(
        default=None,
        description="Regions that have it; `[primary]` follows a failover. By default the primary if it is "
        "external, otherwise all.",
    )

    @property
    def has_external_source(self) -> bool:
        """Whether it takes messages from a cluster outside the stack."""
        return self.external is not None

    @property
    def is_outside_link(self) -> bool:
        return self.has_external_source

    def find_errors(self) -> Iterator[Finding]:
        for key in ("max_backlog", "overflow"):
            if key in self.model_fields_set and self.has_external_source:
                yield key, "only a policy in the external cluster can set it; remove it"

    def with_link_defaults(self) -> Self:
        """Returns it with the queue type of a federation between regions, unless it has another."""
        is_given = "queue_type" in self.model_fields_set
        return self if is_given else self.model_copy(update={"queue_type": "quorum"})
