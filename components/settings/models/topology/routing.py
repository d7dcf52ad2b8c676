"""How messages are routed within a vhost, by its declaration."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from functools import lru_cache

from warren.components.settings.models.topology.vhost import Binding, Vhost
from warren.components.settings.rabbitmq.policy_selection import EXCHANGE, select_definition

RoutingNode = tuple[str, str]
"""An exchange or a queue: "exchange" or "queue", and its name."""


def bindings_from(vhost: Vhost, exchange: str) -> Sequence[Binding]:
    return _index_by_source(_BindingsCacheKey(vhost.bindings)).get(exchange, ())


class _BindingsCacheKey:
    """A vhost's bindings as a cache's key, by identity: settings never change, but lists have no hash."""

    def __init__(self, bindings: Sequence[Binding]) -> None:
        self.bindings = bindings

    def __hash__(self) -> int:
        return id(self.bindings)

    def __eq__(self, other: object) -> bool:
        return isinstance(other, _BindingsCacheKey) and other.bindings is self.bindings


@lru_cache(maxsize=8)
def _index_by_source(key: _BindingsCacheKey) -> Mapping[str, Sequence[Binding]]:
    index: dict[str, list[Binding]] = {}
    for item in key.bindings:
        index.setdefault(item.exchange, []).append(item)
    return index


def find_alternate_exchange(vhost: Vhost, exchange: str) -> str | None:
    """Returns the alternate exchange of an exchange, from its own argument or the policy that applies."""
    declared = vhost.exchanges.get(exchange)
    if declared is not None and declared.alternate_exchange is not None:
        return declared.alternate_exchange
    named = select_definition(vhost.policies, EXCHANGE, exchange).get("alternate-exchange")
    return named if isinstance(named, str) else None


def dead_letter_targets(vhost: Vhost) -> set[str]:
    """Returns the exchanges that get dead-lettered messages."""
    named: list[object] = []
    for queue in vhost.queues.values():
        named += [queue.dead_letter_exchange, queue.arguments.get("x-dead-letter-exchange")]
    named += [policy.definition.get("dead-letter-exchange") for policy in vhost.policies.values()]
    return {item for item in named if isinstance(item, str)}


def reachable_queues(vhost: Vhost, exchange: str, stop_at: Collection[str] = ()) -> list[str]:
    """Returns the queues that a message published to an exchange may reach, not through those in
    `stop_at`."""
    nodes = reachable_nodes(vhost, ("exchange", exchange), stop_at)
    return sorted(name for kind, name in nodes if kind == "queue")


def reachable_nodes(
    vhost: Vhost, start: RoutingNode, stop_at: Collection[str] = ()
) -> set[RoutingNode]:
    """Returns the exchanges and queues that a message may reach from one of them, which is included.

    Alternate exchanges are followed. Dead lettering is not, since queues decide about it.
    """
    visited, todo = {start}, [start]
    while todo:
        kind, name = todo.pop()
        if kind == "queue":
            continue
        ahead = [
            ("queue", item.queue) if item.queue is not None else ("exchange", str(item.to_exchange))
            for item in bindings_from(vhost, name)
        ]
        other = find_alternate_exchange(vhost, name)
        ahead += [("exchange", other)] if other is not None else []
        new = set(ahead) - visited - {("exchange", stop) for stop in stop_at}
        visited |= new
        todo += new
    return visited
