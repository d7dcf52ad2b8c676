"""Settings of exchange federation."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Literal

from pydantic import Field

from warren.components.settings.models.link_options import FederationOptions
from warren.components.settings.models.links.base import LinkRoute
from warren.components.settings.models.links.declared import DeclaredLink
from warren.components.settings.models.topology.exchanges import (
    BUILT_IN_EXCHANGES,
    find_exchange,
    match_exchanges,
)
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.settings.validation.model import Finding
from warren.components.settings.values import MAX_NAME_BYTES, Regex

HEARTBEAT_QUEUE = "warren.heartbeats"
"""The queue in the downstream region that receives its links' heartbeats."""

UNFETCHED_POLICY = "warren.unfetched"
"""The policy in each region for the queues of removed links. The topology Job refers to it by name."""


class FederationLink(FederationOptions, DeclaredLink):
    """Exchange federation: republishes messages of an exchange in `from` to the same exchange in `to`.

    The downstream region (`to`) connects to the upstream (`from`) over AMQPS with a client certificate.
    """

    kind: Literal["federation"] = "federation"  # pyright: ignore[reportIncompatibleVariableOverride]
    exchanges: Regex = Field(
        description="Regular expression on exchange names. No queue may have the name of one of them. It "
        "covers an exchange of RabbitMQ's own only if it has the full name, such as ^amq[.]topic$."
    )

    @property
    def name(self) -> str:
        """Pair and vhost. For compatibility, this kind is not part of its name."""
        return f"{self.pair}:{self._escaped_vhost}"

    def names_by_pattern_key(self, vhost: Vhost) -> Mapping[str, Collection[str]]:
        return {"exchanges": [*vhost.exchanges, *BUILT_IN_EXCHANGES]}

    def validate_in_vhost(self, vhost: Vhost) -> Iterator[Finding]:
        """The pattern has to match exchanges that can be federated."""
        if not self.readable_exchanges(vhost):
            yield "exchanges", self.describe_no_match("exchanges", vhost)
        for name in self.readable_exchanges(vhost):
            exchange = find_exchange(vhost, name)
            if exchange is not None and exchange.internal:
                yield (
                    "exchanges",
                    f"'{name}' is internal and can't be federated; exclude it from the pattern",
                )

    def readable_exchanges(self, vhost: Vhost) -> Sequence[str]:
        """Returns the exchanges that it federates."""
        return match_exchanges(vhost, self.exchanges)

    def exchanges_with_policy(self, vhost: Vhost) -> Sequence[str]:
        return self.readable_exchanges(vhost)

    def count_backlog_queues(self, vhost: Vhost) -> int:
        return len(self.readable_exchanges(vhost))

    def validate_name_lengths(self, vhost: Vhost, cluster: str) -> Iterator[Finding]:
        """AMQP names have up to 255 bytes; the internal exchange has the queue's name with ` A` or ` B`."""
        for name in self.readable_exchanges(vhost):
            length = len(f"federation: {name} -> {cluster} A".encode())
            if length > MAX_NAME_BYTES:
                yield (
                    "exchanges",
                    f"the federation queue of '{name[:40]}...' for '{self.to}' would have a name "
                    f"of {length} bytes, and AMQP allows {MAX_NAME_BYTES}; shorten the name of the "
                    "exchange, the region or the stack, or exclude the exchange",
                )

    def count_auxiliary_queues(self, vhost: Vhost) -> int:
        """Counts the queue for heartbeats."""
        del vhost
        return 1

    def count_connections(self, vhost: Vhost) -> int:
        """A primary also fetches from the queues that other regions had while they were primary."""
        return self.count_backlog_queues(vhost) * len(self.targets) + 1

    def list_routes(self, vhost: Vhost) -> Sequence[LinkRoute]:
        """Returns a route from each exchange to the one with the same name."""
        return [
            LinkRoute(("exchange", name), ("exchange", name), self.max_hops, "federation")
            for name in self.readable_exchanges(vhost)
        ]

    def own_downstream_queues(self, vhost: Vhost) -> Sequence[str]:
        """Returns the queue that receives heartbeats, one for all upstream regions."""
        del vhost
        return [HEARTBEAT_QUEUE]
