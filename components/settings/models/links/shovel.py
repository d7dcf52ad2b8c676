"""Settings of shovels."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Annotated, Literal

from pydantic import Field

from warren.components.settings.models.link_options import ShovelOptions
from warren.components.settings.models.links.base import PRIMARY, LinkRoute, find_consumer_hazard
from warren.components.settings.models.links.declared import DeclaredLink
from warren.components.settings.models.topology.exchanges import (
    DISTRIBUTING_EXCHANGE_TYPES,
    find_exchange,
)
from warren.components.settings.models.topology.routing import bindings_from
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.settings.validation.model import Finding, Model
from warren.components.settings.validation.suggestions import describe_undeclared
from warren.components.settings.values import Label, ObjectName, RoutingKey, StringFormat

Age = Annotated[
    str,
    StringFormat(r"^[1-9][0-9]*[YMDhms]$", "an age such as '90s', '5m', '2h' or '1D'", 12),
]
"""RabbitMQ's format (`rabbit_stream_queue`, parse_offset_arg): Y, M, D, h, m, s."""


class ShovelSource(Model):
    """Source of a shovel in `from`: a queue, a stream, or an exchange (with mode: copy)."""

    queue: ObjectName | None = Field(default=None, description="A declared queue or stream.")
    exchange: ObjectName | None = Field(
        default=None,
        description="A declared exchange, or one of RabbitMQ's own such as amq.topic. warren binds an "
        "outbound queue to it, which the shovel consumes.",
    )
    offset: Literal["first", "last", "next"] | Annotated[int, Field(ge=0)] | Age | None = Field(
        default=None,
        description="Where to start in a stream: first, last (its last chunk), next (new messages), an "
        "offset, or an age such as '2h'. A shovel that restarts begins there again: see on_restart.",
    )

    def find_errors(self) -> Iterator[Finding]:
        if (self.queue is None) == (self.exchange is None):
            yield (), "write exactly one of queue and exchange"


class ShovelDestination(Model):
    """Destination of a shovel in `to`."""

    queue: ObjectName | None = Field(
        default=None, description="A declared queue. Messages lose their routing key."
    )
    exchange: ObjectName | None = Field(
        default=None, description="A declared exchange, or one of RabbitMQ's own."
    )
    routing_key: RoutingKey | None = Field(
        default=None, description="Routing key; that of each message by default."
    )

    def find_errors(self) -> Iterator[Finding]:
        if (self.queue is None) == (self.exchange is None):
            yield (), "write exactly one of queue and exchange"
        elif self.queue is not None and self.routing_key is not None:
            yield "routing_key", "not valid with queue; remove it, or write exchange"


class ShovelLink(ShovelOptions, DeclaredLink):
    """Shovel: consumes messages from one source in `from` and publishes them to one destination in `to`.

    `to` runs the shovel, and connects to `from` over AMQPS with a client certificate.
    """

    kind: Literal["shovel"] = "shovel"  # pyright: ignore[reportIncompatibleVariableOverride]
    name_: Label = Field(
        alias="name", description="Name of the shovel, unique between the two regions in the vhost."
    )
    mode: Literal["move", "copy"] = Field(
        description="move: removes delivered messages from the queue in `from`. copy: keeps them; the "
        "source has to be an exchange or a stream."
    )
    source: ShovelSource = Field(description="Source in `from`.")
    destination: ShovelDestination = Field(description="Destination in `to`.")
    delete_after: Literal["never", "queue-length"] | Annotated[int, Field(ge=1)] = Field(
        default="never",
        description="When the shovel deletes itself: never; after a number of messages, counted from its "
        "last start; or queue-length: after as many as were in the queue when it started, "
        "perhaps a few less with a prefetch over 1. `up` does not start it again; to run it "
        "again, change its name.",
    )

    @property
    def name(self) -> str:
        """Pair, vhost, kind, and its own name."""
        return f"{self.pair}:{self._escaped_vhost}:{self.kind}:{self.name_}"

    @property
    def duplicate_hint(self) -> str:
        return f"rename one of the two shovels '{self.name_}'"

    @property
    def needs_exclusive_source(self) -> bool:
        return not self.shared

    @property
    def deletes_itself(self) -> bool:
        return self.delete_after != "never"

    @property
    def outbound_queue(self) -> str:
        """The queue that is bound to a copied exchange. All regions that can become primary share one."""
        return f"warren.tee.{PRIMARY if self.primary_end == 'to' else self.to}.shovel:{self.name_}"

    def find_obstacles_to_following(self, end: str) -> Iterator[tuple[str, str]]:
        if self.deletes_itself:
            yield (
                "delete_after",
                f"each new primary would run the shovel again; write never, or name a region in `{end}`",
            )

    def validate_in_vhost(self, vhost: Vhost) -> Iterator[Finding]:
        """Source and destination have to be declared, and fit the mode."""
        for end in ("source", "destination"):
            for what in ("queue", "exchange"):
                name, declared = getattr(getattr(self, end), what), getattr(vhost, f"{what}s")
                own = what == "exchange" and find_exchange(vhost, name or "") is not None
                if name is not None and name not in declared and not own:
                    yield (
                        (end, what),
                        describe_undeclared(what, name, declared, f" in vhost '{self.vhost}'"),
                    )
        if self.source.queue in vhost.queues:
            yield from self._validate_source_queue(vhost, self.source.queue)
        if self.on_restart is not None and self.source.offset is None:
            yield "on_restart", "has no effect unless the source is a stream; remove it"
        source = find_exchange(vhost, self.source.exchange or "")
        if source is not None:
            yield from self._validate_source_exchange(
                vhost, self.source.exchange or "", source.type
            )
        target = find_exchange(vhost, self.destination.exchange or "")
        if target is not None and target.internal:
            yield (
                ("destination", "exchange"),
                f"'{self.destination.exchange}' is internal, so a shovel can't publish to it; write another "
                "exchange",
            )

    def _validate_source_queue(self, vhost: Vhost, name: str) -> Iterator[Finding]:
        stream = vhost.queues[name].type == "stream"
        if stream and self.mode == "move":
            yield (
                "mode",
                f"'{name}' is a stream, from which consuming removes nothing; write mode: copy",
            )
        if not stream and self.mode == "copy":
            yield (
                "mode",
                f"'{name}' is a queue, from which consuming removes the messages; write mode: "
                "move, or the exchange that fills the queue as source.exchange",
            )
        if stream and self.source.offset is None:
            yield (
                ("source", "offset"),
                "missing; write where to start in the stream: first, next, an age ...",
            )
        if not stream and self.source.offset is not None:
            yield ("source", "offset"), f"'{name}' is not a stream; remove it"
        if stream and self.delete_after == "queue-length":
            yield (
                "delete_after",
                "not supported for a stream; write a number of messages, or never",
            )
        if stream and self.ack_mode == "no-ack":
            yield "ack_mode", "not supported for a stream; write on-confirm"
        if isinstance(self.delete_after, int) and self.ack_mode == "no-ack":
            yield "ack_mode", "RabbitMQ does not count messages with no-ack; write on-confirm"
        if not stream and (why := find_consumer_hazard(vhost, name)) is not None:
            yield ("source", "queue"), why

    def _validate_source_exchange(self, vhost: Vhost, name: str, kind: str) -> Iterator[Finding]:
        if self.mode == "move":
            yield (
                "mode",
                f"'{name}' is an exchange, from which a shovel can only copy; write mode: copy",
            )
        if kind in DISTRIBUTING_EXCHANGE_TYPES:
            yield (
                ("source", "exchange"),
                f"'{name}' is an exchange of type {kind}, and the copy would take messages away "
                f"from its queues. Publish to a fanout exchange that is bound to '{name}', and "
                "copy that one",
            )
        elif kind == "direct" and not bindings_from(vhost, name):
            yield (
                ("source", "exchange"),
                f"'{name}' is a direct exchange without bindings, so there is nothing to copy; add "
                "a binding",
            )
        if self.source.offset is not None:
            yield ("source", "offset"), "not valid for an exchange; remove it"
        if self.deletes_itself:
            yield (
                "delete_after",
                "not supported for an exchange, whose outbound queue would stay behind; write "
                "never, and remove the link when you no longer need it",
            )

    def source_exchanges(self, vhost: Vhost) -> Sequence[str]:
        """Returns the copied exchange, which its user may not read."""
        del vhost
        return [self.source.exchange] if self.source.exchange is not None else []

    def readable_names(self, vhost: Vhost) -> Sequence[str]:
        """Returns its source, or the outbound queue of a copied exchange."""
        del vhost
        return [self.source.queue or self.outbound_queue]

    def drained_queues(self, vhost: Vhost) -> Sequence[str]:
        return [name for name in self.readable_queues(vhost) if self.mode == "move"]

    def readable_queues(self, vhost: Vhost) -> Sequence[str]:
        del vhost
        return [self.source.queue] if self.source.queue is not None else []

    def destination_queues(self, vhost: Vhost) -> Sequence[str]:
        del vhost
        return [self.destination.queue] if self.destination.queue is not None else []

    def list_routes(self, vhost: Vhost) -> Sequence[LinkRoute]:
        del vhost
        return [
            LinkRoute(
                _routing_node(self.source.queue, self.source.exchange),
                _routing_node(self.destination.queue, self.destination.exchange),
                None,
                f"shovel {self.name_}",
            )
        ]

    def count_backlog_queues(self, vhost: Vhost) -> int:
        """A copied exchange has an outbound queue."""
        del vhost
        return 0 if self.source.exchange is None else 1

    def count_connections(self, vhost: Vhost) -> int:
        del vhost
        return 1


def _routing_node(queue: str | None, exchange: str | None) -> tuple[str, str]:
    return ("queue", queue) if queue is not None else ("exchange", exchange or "")
