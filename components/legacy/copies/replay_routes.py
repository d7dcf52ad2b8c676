"""The routes by which a replay gets messages from a copy into each queue.

Each queue has its own acknowledgement watermark, so its replay begins at its own position, and must not reach
other queues. It uses temporary copies ("twins") of the exchanges, with only the bindings that lead to this
queue, so that RabbitMQ routes the messages as before. The agents create them when a replay begins, and delete
them afterwards.

This does not work for an exchange that routes each message to one of its queues only, since the choice is not
known, nor for one that keeps messages, which would be lost with its twin. Their messages are replayed once,
through the exchange itself, for all of its queues together.
"""

from __future__ import annotations

import hashlib
from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence

from warren.components.legacy.copies.link_kind import STORING_EXCHANGE_TYPES
from warren.components.settings.models.topology.exchanges import (
    DISTRIBUTING_EXCHANGE_TYPES,
    find_exchange,
)
from warren.components.settings.models.topology.routing import (
    bindings_from,
    find_alternate_exchange,
    reachable_queues,
)
from warren.components.settings.models.topology.vhost import Binding, Vhost, exchange_type
from warren.components.shared.json_types import Definition


def build_replay_routes(
    source: str, exchange: str, queues: Collection[str], vhost: Vhost, copied: Collection[str]
) -> list[Definition]:
    """Returns a route for each queue, or for all queues of an exchange that distributes messages among
    them.

    Args:
        source: region whose exchange is copied; part of the twins' names.
        queues: queues to replay into; those that are not in the region are ignored.
        vhost: the vhost in the region with the copy.
        copied: exchanges of the same source that have their own copies there, which contain all messages that
            pass them.
    """
    if find_exchange(vhost, exchange) is None:
        return []
    copied_elsewhere = set(copied) - {exchange}
    graph = _ExchangeGraph(vhost, exchange, copied_elsewhere)
    local_queues = [queue for queue in sorted(queues) if queue in vhost.queues]
    routes = [
        _build_route(source, graph, queue, into="queue")
        for queue in local_queues
        if graph.to_queue[queue]
    ]
    for name in graph.sharing:
        behind = [
            queue
            for queue in reachable_queues(vhost, name, copied_elsewhere)
            if queue in local_queues
        ]
        if behind:
            routes.append({**_build_route(source, graph, name, into="exchange"), "queues": behind})
    return routes


class _ExchangeGraph:
    """The exchanges and bindings that a message can pass from one exchange, looked up once for all queues.

    Attributes:
        visited: exchanges that it may pass, in order; it stops at those that distribute messages.
        sharing: exchanges that distribute messages among their queues, or keep them.
        predecessors: exchanges that lead to an exchange, by a binding or as its alternate.
    """

    def __init__(self, vhost: Vhost, exchange: str, beyond: Collection[str]) -> None:
        self.vhost = vhost
        self.visited: list[str] = []
        self.sharing: list[str] = []
        self.alternates: dict[str, str | None] = {}
        self.bindings: dict[str, Sequence[Binding]] = {}
        self.to_queue: defaultdict[str, list[Binding]] = defaultdict(list)
        self.to_exchange: defaultdict[str, list[Binding]] = defaultdict(list)
        self.predecessors: defaultdict[str, set[str]] = defaultdict(set)
        seen = [exchange]
        for here in seen:
            if exchange_type(vhost, here) in (
                *DISTRIBUTING_EXCHANGE_TYPES,
                *STORING_EXCHANGE_TYPES,
            ):
                self.sharing.append(here)
                continue
            seen += [
                name
                for name in dict.fromkeys(self._visit(here))
                if name not in seen and name not in beyond
            ]

    def _visit(self, exchange: str) -> list[str]:
        """Records an exchange, and returns those that it leads to."""
        self.visited.append(exchange)
        self.alternates[exchange] = find_alternate_exchange(self.vhost, exchange)
        self.bindings[exchange] = bindings_from(self.vhost, exchange)
        for item in self.bindings[exchange]:
            if item.queue is not None:
                self.to_queue[item.queue].append(item)
            elif item.to_exchange is not None:
                self.to_exchange[item.to_exchange].append(item)
        next_ = [item.to_exchange for item in self.bindings[exchange]] + [self.alternates[exchange]]
        successors = [
            name for name in next_ if name is not None and find_exchange(self.vhost, name)
        ]
        for name in successors:
            self.predecessors[name].add(exchange)
        return successors

    def find_exchanges_leading_to(self, to: str, *, into: str) -> list[str]:
        """Returns the exchanges from which a message can reach the target, in order."""
        ends = (
            {item.exchange for item in self.to_queue[to]}
            if into == "queue"
            else self.predecessors[to]
        )
        todo = list(ends)
        ancestors = set(ends)
        while todo:
            more = self.predecessors[todo.pop()] - ancestors
            ancestors |= more
            todo += more
        return [name for name in self.visited if name in ancestors]


def _build_route(source: str, graph: _ExchangeGraph, to: str, *, into: str) -> Definition:
    exchange = graph.visited[0]
    passed = graph.find_exchanges_leading_to(to, into=into)
    digest = hashlib.sha256("\n".join((source, exchange, into, to)).encode()).hexdigest()[:16]
    twins = {name: f"warren.replay.{digest}.{number}" for number, name in enumerate(passed)}
    sink = f"warren.replay.{digest}.sink"
    others = twins if into == "queue" else {**twins, to: to}
    bindings: list[Definition] = []
    for name in passed:
        for item in _select_bindings(graph, name, to, others, into=into):
            if into == "queue" and item.queue == to:
                kind, destination = "queue", to
            else:
                kind, destination = "exchange", others.get(item.to_exchange or "", sink)
            bindings.append(
                {
                    "source": twins[name],
                    "destination": destination,
                    "destination_type": kind,
                    "routing_key": item.routing_key,
                    "arguments": dict(item.arguments),
                }
            )
    exchanges = [
        {
            "name": twins[name],
            "type": exchange_type(graph.vhost, name),
            "arguments": _build_twin_arguments(graph, name, others),
        }
        for name in passed
    ]
    if any(item["destination"] == sink for item in bindings):
        exchanges.append({"name": sink, "type": "fanout", "arguments": {}})
    return {
        "queues": [to],
        "entry": twins[exchange],
        # Exchanges that others refer to come first.
        "exchanges": exchanges[::-1],
        "bindings": bindings,
    }


def _select_bindings(
    graph: _ExchangeGraph, name: str, to: str, others: Mapping[str, str], *, into: str
) -> Sequence[Binding]:
    """Returns the bindings of an exchange that lead to the target. If its alternate exchange leads there,
    all bindings, so that only unroutable messages take that route.
    """
    if graph.alternates[name] in others:
        return graph.bindings[name]
    ends = graph.to_queue[to] if into == "queue" else ()
    return [
        *(item for item in ends if item.exchange == name),
        *(item for other in others for item in graph.to_exchange[other] if item.exchange == name),
    ]


def _build_twin_arguments(
    graph: _ExchangeGraph, name: str, others: Mapping[str, str]
) -> Definition:
    """Returns the arguments of an exchange, without its alternate exchange."""
    declared = find_exchange(graph.vhost, name)
    own = {
        key: value
        for key, value in (declared.arguments if declared is not None else {}).items()
        if key != "alternate-exchange"
    }
    other = graph.alternates[name]
    if other is None or other not in others:
        return own
    return {**own, "alternate-exchange": others[other]}
