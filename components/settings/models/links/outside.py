"""A vhost's shovels and upstreams with a broker outside, in the shape of links between regions.

The broker outside takes the place of a region, so the rules and the monitoring of links serve both.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from warren.components.settings.models.links.base import LinkBase, LinkRoute
from warren.components.settings.models.links.federation import FederationLink
from warren.components.settings.models.links.shovel import (
    ShovelDestination,
    ShovelLink,
    ShovelSource,
)
from warren.components.settings.models.topology.parameters import (
    ShovelEnd,
    VhostShovel,
    VhostUpstream,
)
from warren.components.settings.models.topology.routing import RoutingNode
from warren.components.settings.models.topology.vhost import Vhost, exchange_type
from warren.components.settings.rabbitmq.names import build_name_pattern
from warren.components.settings.validation.model import Finding
from warren.components.shared.argument_names import is_stack_shaped


class OutsideLink(LinkBase):
    """One region's link with a broker outside. Its settings are valid already, so use `model_construct`.

    Attributes:
        region: the end that the stack deploys, and that runs the link.
        broker: the name of the broker outside.
        parameter: the vhost and the name of the link's parameter in RabbitMQ.
        only_while_open: whether the region runs the link only as the primary.
    """

    region: str
    broker: str
    parameter: tuple[str, str]
    only_while_open: bool

    @property
    def is_inbound(self) -> bool:
        return self.to == self.region

    @property
    def required_primary(self) -> str | None:
        return self.region if self.only_while_open else None

    @property
    def identity(self) -> tuple[str, str, str]:
        """The kind, vhost and name, which the link has in all its regions."""
        return (self.kind, *self.parameter)

    @property
    def routing_keys(self) -> set[str]:
        """The routing keys that the link selects or sets; none if it carries any key unchanged."""
        return set()

    def list_declared_ends(self, vhost: Vhost) -> set[RoutingNode]:
        routes = self.list_routes(vhost)
        return {route.target if self.is_inbound else route.source for route in routes}


class OutsideShovel(OutsideLink):
    """A shovel from or to a broker outside."""

    kind: str = "shovel"
    shovel: VhostShovel

    @property
    def outbound_queue(self) -> str | None:
        return self.shovel.name_outbound_queue(*self.parameter)

    @property
    def max_backlog(self) -> str | None:
        return self.shovel.max_backlog

    @property
    def routing_keys(self) -> set[str]:
        keys = (self.shovel.source.routing_key, self.shovel.destination.routing_key)
        return {key for key in keys if key is not None and key != "#"}

    def list_routes(self, vhost: Vhost) -> Sequence[LinkRoute]:
        source = _find_node(self.shovel.source) or ("queue", "")
        # Without a destination, a message goes to the exchange that it was published to.
        bindings = [] if self.is_inbound else vhost.bindings
        feeding = {item.exchange for item in bindings if ("queue", item.queue) == source}
        originals = [source, *(("exchange", name) for name in sorted(feeding))]
        destination = _find_node(self.shovel.destination)
        targets = [destination] if destination else originals
        return [LinkRoute(source, node, None, f"shovel {self.parameter[1]}") for node in targets]

    def drained_queues(self, vhost: Vhost) -> Sequence[str]:
        queue = self.shovel.source.queue
        return [] if queue is None or self._reads_stream(vhost) else [queue]

    def count_backlog_queues(self, vhost: Vhost) -> int:
        del vhost
        return int(self.outbound_queue is not None)

    def validate_in_vhost(self, vhost: Vhost) -> Iterator[Finding]:
        source = self.shovel.source
        is_direct = exchange_type(vhost, source.exchange or "") == "direct" and source.exchange
        if self.is_inbound and is_direct and source.routing_key is None:
            other_way = "write a routing_key" if is_stack_shaped() else "use a FederationLink"
            yield (
                ("source", "exchange"),
                f"'{source.exchange}' is a direct exchange here, and of such an exchange outside the "
                f"shovel would copy nothing; move a queue that is bound there, or {other_way}",
            )
        if self.is_inbound or not (is_direct and source.routing_key is not None):
            yield from self._describe_own_end(vhost).validate_in_vhost(vhost)

    def _reads_stream(self, vhost: Vhost) -> bool:
        if self.is_inbound:
            return "x-stream-offset" in self.shovel.consumer_arguments
        queue = vhost.queues.get(self.shovel.source.queue or "")
        return queue is not None and queue.type == "stream"

    def _describe_own_end(self, vhost: Vhost) -> ShovelLink:
        """Returns a shovel between regions whose other end is blank."""
        source = ShovelEnd() if self.is_inbound else self.shovel.source
        destination = self.shovel.destination if self.is_inbound else ShovelEnd()
        offset = "next" if self._reads_stream(vhost) else None
        return ShovelLink.model_construct(
            vhost=self.vhost,
            mode="move" if self.drained_queues(vhost) else "copy",
            source=ShovelSource.model_construct(
                queue=source.queue, exchange=source.exchange, offset=offset
            ),
            destination=ShovelDestination.model_construct(
                queue=destination.queue, exchange=destination.exchange
            ),
        )


def _find_node(end: ShovelEnd) -> RoutingNode | None:
    if end.exchange is not None:
        return "exchange", end.exchange
    name = end.queue or end.address
    return None if name is None else ("queue", name)


class OutsideFederation(OutsideLink):
    """An upstream in a broker outside, with the declared exchanges and queues that it federates."""

    kind: str = "federation"
    upstream: VhostUpstream
    exchanges: Sequence[str]
    queues: Sequence[str] = ()

    def list_routes(self, vhost: Vhost) -> Sequence[LinkRoute]:
        del vhost
        upstream = self.upstream
        routes: list[LinkRoute] = []
        for name in self.exchanges:
            source = ("exchange", upstream.exchange or name)
            routes.append(LinkRoute(source, ("exchange", name), upstream.max_hops, "federation"))
        for name in self.queues:
            source = ("queue", upstream.queue or name)
            routes.append(
                LinkRoute(source, ("queue", name), None, "queue federation", on_demand=True)
            )
        return routes

    def drained_queues(self, vhost: Vhost) -> Sequence[str]:
        del vhost
        return [self.upstream.queue or name for name in self.queues]

    def validate_name_lengths(self, vhost: Vhost, cluster: str) -> Iterator[Finding]:
        for name in self.exchanges:
            pattern = f"^{build_name_pattern([name])}$"
            own = FederationLink.model_construct(to=self.to, exchanges=pattern)
            yield from own.validate_name_lengths(vhost, cluster)
