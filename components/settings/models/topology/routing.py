"""How messages are routed within a vhost, by its declaration."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from functools import lru_cache

from warren.components.settings.models.topology.deployed_policies import select_safe_policies
from warren.components.settings.models.topology.vhost import Binding, Vhost, exchange_type
from warren.components.settings.rabbitmq.policy_selection import EXCHANGE
from warren.components.shared.identity_key import IdentityKey

RoutingNode = tuple[str, str]
"""An exchange or a queue: "exchange" or "queue", and its name."""


def bindings_from(vhost: Vhost, exchange: str) -> Sequence[Binding]:
    return _index_by_source(IdentityKey(vhost.bindings)).get(exchange, ())


@lru_cache(maxsize=8)
def _index_by_source(key: IdentityKey[list[Binding]]) -> Mapping[str, Sequence[Binding]]:
    index: dict[str, list[Binding]] = {}
    for item in key.value:
        index.setdefault(item.exchange, []).append(item)
    return index


def find_alternate_exchange(vhost: Vhost, exchange: str) -> str | None:
    """Returns the alternate exchange of an exchange, from its own argument or the policy that applies."""
    declared = vhost.exchanges.get(exchange)
    if declared is not None and declared.alternate_exchange is not None:
        return declared.alternate_exchange
    named = select_safe_policies(vhost, EXCHANGE, exchange)[0].declared.get("alternate-exchange")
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


def list_fellow_queues(vhost: Vhost, exchange: str, queue: str, key: str | None) -> list[str]:
    """Returns the other queues that one exchange gives the same messages as this queue.

    Args:
        exchange: where the messages are published, with this routing key or else with any.
    """
    fellows: set[str] = set()
    for kind, name in reachable_nodes(vhost, ("exchange", exchange)):
        type_ = exchange_type(vhost, name)
        bindings = [
            binding
            for binding in (bindings_from(vhost, name) if kind == "exchange" else ())
            if key is None or _can_match(type_, binding.routing_key, key)
        ]
        fellows |= {
            other.queue
            for own in bindings
            if own.queue == queue
            for other in bindings
            if other.queue is not None and _share_messages(type_, own, other)
        }
    return sorted(fellows - {queue})


def _share_messages(kind: str | None, one: Binding, other: Binding) -> bool:
    """Returns False where the declarations don't show it, as for the exchanges of plugins."""
    if kind == "headers":
        return one.arguments == other.arguments
    if kind == "topic":
        return _have_common_key(*(tuple(item.routing_key.split(".")) for item in (one, other)))
    return kind == "fanout" or (kind == "direct" and one.routing_key == other.routing_key)


@lru_cache(maxsize=4096)
def _have_common_key(one: tuple[str, ...], other: tuple[str, ...]) -> bool:
    """Returns whether a routing key matches both patterns, which are given as their words."""
    if not one or not other:
        return {*one, *other} <= {"#"}
    if "#" in (one[0], other[0]):
        return _have_common_key(one[1:], other) or _have_common_key(one, other[1:])
    is_match = one[0] == other[0] or "*" in (one[0], other[0])
    return is_match and _have_common_key(one[1:], other[1:])


def route_dead_letters(vhost: Vhost, start: object, key: object) -> frozenset[str]:
    """Returns the declared queues that an exchange may route to, by this key or else by any."""
    if not isinstance(start, str):
        return frozenset()
    if start == "":
        return frozenset(name for name in vhost.queues if name == key)
    queues: set[str] = set()
    visited, todo = {start}, [start]
    while todo:
        exchange = todo.pop()
        kind = exchange_type(vhost, exchange)
        bindings = [
            binding
            for binding in bindings_from(vhost, exchange)
            if key is None or _can_match(kind, binding.routing_key, str(key))
        ]
        queues |= {binding.queue for binding in bindings if binding.queue in vhost.queues}
        ahead = {binding.to_exchange for binding in bindings}
        if not bindings or (key is None and kind != "fanout"):
            ahead.add(find_alternate_exchange(vhost, exchange))
        new = {name for name in ahead if name is not None} - visited
        visited |= new
        todo += new
    return frozenset(queues)


def _can_match(kind: str | None, binding_key: str, key: str) -> bool:
    if kind == "topic":
        return _is_topic_match(binding_key.split("."), key.split("."))
    return kind != "direct" or binding_key == key


def _is_topic_match(pattern: Sequence[str], words: Sequence[str]) -> bool:
    matched = {0}  # the numbers of words that the pattern so far can stand for
    for part in pattern:
        if part == "#" and matched:
            matched = set(range(min(matched), len(words) + 1))
        else:
            matched = {n + 1 for n in matched if n < len(words) and part in ("*", words[n])}
    return len(words) in matched
