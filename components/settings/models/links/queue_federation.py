"""Settings of queue federation."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Literal

from pydantic import Field

from warren.components.settings.models.links.base import LinkRoute, find_consumer_hazard
from warren.components.settings.models.links.declared import DeclaredLink
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.settings.rabbitmq.patterns import matches_pattern
from warren.components.settings.validation.model import Finding
from warren.components.settings.values import Regex


class QueueFederationLink(DeclaredLink):
    """Queue federation: moves messages to the region with free consumers.

    A queue in `to` with free consumers gets messages from the queue with the same name in `from`. Consumers
    in `from` have priority. A region without consumers, such as a standby, gets no messages. Two regions may
    federate each other's queues.
    """

    kind: Literal["queue-federation"] = "queue-federation"  # pyright: ignore[reportIncompatibleVariableOverride]
    queues: Regex = Field(
        description="Regular expression on queue names. Messages are moved, not copied. Only quorum and "
        "classic queues, without a single active consumer."
    )

    def names_by_pattern_key(self, vhost: Vhost) -> Mapping[str, Collection[str]]:
        return {"queues": vhost.queues}

    def validate_in_vhost(self, vhost: Vhost) -> Iterator[Finding]:
        """The pattern has to match queues that can be federated."""
        if not self.drained_queues(vhost):
            yield "queues", self.describe_no_match("queues", vhost)
        for name in self.drained_queues(vhost):
            if vhost.queues[name].type == "stream":
                yield (
                    "queues",
                    f"'{name}' is a stream, and RabbitMQ only federates quorum and classic queues; "
                    "exclude it, and use a shovel with mode: copy",
                )
            elif (why := find_consumer_hazard(vhost, name)) is not None:
                yield "queues", why

    def drained_queues(self, vhost: Vhost) -> Sequence[str]:
        """Returns the declared queues that it federates."""
        return sorted(name for name in vhost.queues if matches_pattern(self.queues, name))

    def destination_queues(self, vhost: Vhost) -> Sequence[str]:
        return self.drained_queues(vhost)

    def list_routes(self, vhost: Vhost) -> Sequence[LinkRoute]:
        """Returns a route from each queue to the one with the same name."""
        return [
            LinkRoute(("queue", name), ("queue", name), None, "queue federation", on_demand=True)
            for name in self.drained_queues(vhost)
        ]

    def count_connections(self, vhost: Vhost) -> int:
        return len(self.drained_queues(vhost))
