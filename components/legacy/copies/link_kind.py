"""The links of kind `copy`: their model, and their entry in the registry of kinds."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Literal

from pydantic import Field

from warren.components.settings.models.copies import CopyTerms
from warren.components.settings.models.links.base import LinkBase
from warren.components.settings.models.links.registry import LinkKind
from warren.components.settings.models.links.transports import SHOVEL
from warren.components.settings.models.topology.exchanges import (
    BUILT_IN_EXCHANGES,
    DISTRIBUTING_EXCHANGE_TYPES,
    find_exchange,
    match_exchanges,
)
from warren.components.settings.models.topology.routing import bindings_from
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.settings.rabbitmq.names import stream_name_excess
from warren.components.settings.validation.model import Finding
from warren.components.settings.values import (
    MAX_NAME_BYTES,
    Regex,
    parse_quantity,
)

STORING_EXCHANGE_TYPES = ("x-delayed-message", "x-recent-history")
"""Exchange types that keep messages themselves: until their delay is over, or for queues that are bound
later."""


def copy_stream_name(source: str, exchange: str) -> str:
    """Returns the name of the stream in the downstream region, of the exchange bound to it, and of the shovel
    that fills it. A region's name has no dot, so names are unique."""
    return f"warren.copy.{source}.{exchange}"


def find_copy_obstacle(vhost: Vhost, name: str) -> str | None:
    """Returns why an exchange can't be copied, and what to do instead; None if it can."""
    exchange = find_exchange(vhost, name)
    kind = exchange.type if exchange is not None else ""
    if name.startswith("shovel:"):
        return (
            f"'{name}' can't be copied, since its outbound queue would have the name of a shovel's. "
            f"Publish to a fanout exchange that is bound to '{name}', and copy that one"
        )
    if exchange is not None and exchange.auto_delete:
        return (
            f"'{name}' can't be copied, since RabbitMQ may delete it (auto_delete). Write auto_delete: "
            "false, or exclude it from the pattern"
        )
    if kind in STORING_EXCHANGE_TYPES:
        return (
            f"'{name}' is an exchange of type {kind} and can't be copied, since it keeps messages that a "
            f"copy would lack or get twice. Publish to a fanout exchange that is bound to '{name}', and "
            "copy that one"
        )
    if kind in DISTRIBUTING_EXCHANGE_TYPES:
        return (
            f"'{name}' is an exchange of type {kind} and can't be copied, since the copy would "
            "take messages away from its queues. Publish to a fanout exchange that is bound to "
            f"'{name}', and copy that one"
        )
    if kind == "direct" and not bindings_from(vhost, name):
        return (
            f"'{name}' is a direct exchange without bindings, so its copy would be empty. Add a "
            "binding, or exclude it from the pattern"
        )
    return None


class CopyLink(CopyTerms, LinkBase):
    """Standby copy: keeps the messages that are published in `from` in a stream in `to`, for a failover.

    Nothing consumes the stream until a replay. `to` runs a shovel that consumes an outbound queue bound to
    the exchange in `from`, over AMQPS with a client certificate, and acknowledges what the stream has
    confirmed. `dr.shape` creates all copies that a failover needs. Deprecated for RabbitMQ 4.3 and later:
    write `dr.replicate: queues` (docs/replay.md).
    """

    kind: Literal["copy"] = "copy"  # pyright: ignore[reportIncompatibleVariableOverride]
    exchanges: Regex = Field(
        description="Regular expression on exchange names. Of an exchange with an alternate exchange, only "
        "messages that its declared bindings route are copied. It covers an exchange of RabbitMQ's own "
        "only if it has the full name, such as ^amq[.]topic$."
    )

    def names_by_pattern_key(self, vhost: Vhost) -> Mapping[str, Collection[str]]:
        return {"exchanges": [*vhost.exchanges, *BUILT_IN_EXCHANGES]}

    def validate_in_vhost(self, vhost: Vhost) -> Iterator[Finding]:
        """The pattern has to match exchanges that can be copied."""
        if not self.copied_exchanges(vhost):
            yield "exchanges", self.describe_no_match("exchanges", vhost)
        for name in self.copied_exchanges(vhost):
            reason = find_copy_obstacle(vhost, name)
            if reason is not None:
                yield "exchanges", reason

    def copied_exchanges(self, vhost: Vhost) -> Sequence[str]:
        return match_exchanges(vhost, self.exchanges)

    def source_exchanges(self, vhost: Vhost) -> Sequence[str]:
        """Returns the copied exchanges, which its user may not read."""
        return self.copied_exchanges(vhost)

    def count_backlog_queues(self, vhost: Vhost) -> int:
        """Counts an outbound queue for each exchange."""
        return len(self.copied_exchanges(vhost))

    def validate_name_lengths(self, vhost: Vhost, cluster: str) -> Iterator[Finding]:
        """Reports exchanges whose name makes those of the copy's queues and stream too long."""
        del cluster
        for name in self.copied_exchanges(vhost):
            stream = copy_stream_name(self.from_, name)
            queues = (stream, f"warren.holes.{self.to}.{name}")
            over = max(
                max(len(queue.encode()) for queue in queues) - MAX_NAME_BYTES,
                stream_name_excess(self.vhost, stream),
            )
            if over > 0:
                yield (
                    "exchanges",
                    f"the name of '{name[:40]}...' is {over} too long for those of its copy's queues, which "
                    f"contain it, and of which RabbitMQ takes {MAX_NAME_BYTES} bytes; shorten the "
                    "name of the exchange, the vhost or the region, or leave the exchange out",
                )

    def count_auxiliary_queues(self, vhost: Vhost) -> int:
        """Counts, for each exchange, the queue that counts dropped messages."""
        return len(self.copied_exchanges(vhost))

    def count_connections(self, vhost: Vhost) -> int:
        """Counts a shovel for each exchange."""
        return len(self.copied_exchanges(vhost))

    def own_downstream_queues(self, vhost: Vhost) -> Sequence[str]:
        """Returns the streams that hold the copies."""
        return [copy_stream_name(self.from_, name) for name in self.copied_exchanges(vhost)]

    def count_streams(self, vhost: Vhost) -> int:
        return len(self.copied_exchanges(vhost))

    def max_disk_bytes(self, vhost: Vhost, region: str, backlog: int, stream: int) -> int:
        """A stream may exceed its limit by a segment, a tenth of it."""
        if region != self.to:
            return super().max_disk_bytes(vhost, region, backlog, stream)
        own = int(parse_quantity(self.max_bytes)) if self.max_bytes is not None else stream
        return (own + own // 10) * self.count_streams(vhost)


KIND = LinkKind(
    "copy",
    CopyLink,
    "warren.components.legacy.copies.link",
    transports=(SHOVEL,),
    declared_prefixes=("warren.tee.", "warren.copy."),
    readable_prefixes=("warren.tee.",),
    removal_consequence=(
        "{to} gets no copies of new messages from {source}, so a failover can't recover them. "
        "The existing copy stays; messages that were not copied yet are deleted from the "
        "outbound queue."
    ),
    removal_summary="the outbound queue is deleted, the copy stays",
)
