"""Finds loops, duplicates and competing consumers in the graph of all links.

Follows a message from object to object, by bindings within a region and by links between regions. Binding
keys are only considered where a common topology would otherwise be refused.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from warren.components.settings.models.links.base import LinkBase, LinkRoute, enumerate_links
from warren.components.settings.models.stack import Settings
from warren.components.settings.models.topology.routing import (
    RoutingNode,
    bindings_from,
    reachable_nodes,
)
from warren.components.settings.models.topology.topology import Topology, topology_in_region
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.settings.rabbitmq.patterns import matches_pattern
from warren.components.settings.validation.model import Finding, Loc, prefix_findings
from warren.components.shared.argument_names import name_key


@dataclass(frozen=True)
class _Step:
    """A route and its link."""

    number: int
    link: LinkBase
    route: LinkRoute


@dataclass(frozen=True)
class _Message:
    """A message that reached an exchange or queue in a region.

    Attributes:
        token: identifies the copy of the message: moving keeps the token, copying creates a new one.
        hops: number of federation links that it crossed.
        visited_regions: regions in its federation header.
        steps: the steps that it took.
    """

    region: str
    node: RoutingNode
    token: tuple[object, ...]
    hops: int
    visited_regions: frozenset[str]
    steps: tuple[_Step, ...]


def validate_link_routes(settings: Settings) -> Iterator[Finding]:
    """Reports competing consumers, loops and duplicate deliveries among the links of each vhost."""
    primaries = {link.required_primary for link in settings.links} - {None}
    reported: dict[Loc, str | None] = {}
    for primary in sorted(primaries, key=lambda name: (name != settings.dr.primary, name)) or [
        None
    ]:
        links = [
            (number, link)
            for number, link in enumerate_links(settings.links)
            if link.required_primary in (None, primary)
        ]
        for finding in prefix_findings((), _validate_routes(settings, links)):
            # The same fault with another primary is no news.
            if reported.setdefault(finding[0], primary) == primary:
                yield finding


def _describe_vhost(settings: Settings, region: str, name: str) -> Vhost:
    """Nothing is known of the bindings in a broker outside."""
    if region not in settings.regions:
        return Vhost()
    return topology_in_region(settings.topology, region).vhosts[name]


def _validate_routes(
    settings: Settings, links: Sequence[tuple[int, LinkBase]]
) -> Iterator[Finding]:
    topology = settings.topology
    for name in topology.vhosts:
        steps = [
            _Step(number, link, route)
            for number, link in links
            if link.vhost == name
            for route in link.list_routes(topology.vhosts[name])
        ]
        regions = sorted({end for step in steps for end in (step.link.from_, step.link.to)})
        graph = _Graph(
            steps, {region: _describe_vhost(settings, region, name) for region in regions}
        )
        yield from graph.find_competing_consumers(topology, name)
        looping = list(graph.find_loops())
        yield from looping
        if not looping:
            yield from graph.find_duplicate_deliveries()


class _Graph:
    """The links of one vhost, and the vhost's objects in each region."""

    def __init__(self, steps: Sequence[_Step], vhosts: Mapping[str, Vhost]) -> None:
        self._steps = steps
        self._vhosts = vhosts

    def find_competing_consumers(self, topology: Topology, vhost: str) -> Iterator[Finding]:
        """Reports shovels on a queue with other consumers."""
        for step in self._steps:
            kind, queue = step.route.source
            if (
                step.route.on_demand
                or kind != "queue"
                or queue not in step.link.drained_queues(self._vhosts[step.link.from_])
            ):
                continue
            source_queue = f"queue '{queue}' of {step.link.from_}"
            for other in self._steps:
                if (
                    other.number != step.number
                    and other.link.from_ == step.link.from_
                    and queue in other.link.drained_queues(self._vhosts[other.link.from_])
                    and (other.route.source == step.route.source)
                    and (other.route.on_demand or other.number > step.number)
                ):
                    yield (
                        ("links", step.number),
                        f"{step.route.transport} and {other.route.transport} "
                        f"({name_key('links', other.number)}) both consume {source_queue}, so each message "
                        f"goes to either {step.link.to} or {other.link.to}, at random. Remove one of them, "
                        "or copy the exchange that fills the queue (mode: copy)",
                    )
            users = list_queue_readers(topology, vhost, queue)
            if users and step.link.needs_exclusive_source:
                yield (
                    ("links", step.number),
                    f"{step.route.transport} consumes {source_queue}, which {', '.join(users)} may "
                    "also consume, so "
                    f"each message goes to either {step.link.to} or one of them, at random. Write "
                    "shared: true if that is intended, or copy the exchange that fills the queue "
                    "(mode: copy)",
                )

    def find_loops(self) -> Iterator[Finding]:
        """Reports shovels whose messages return to their source, since nothing stops them."""
        for step in self._steps:
            if step.route.max_hops is not None or step.route.on_demand:
                continue
            back = self._find_return_path(step)
            if back is not None:
                (kind, name), (ends, end) = step.route.source, step.route.target
                route = " -> ".join([step.link.from_, step.link.to, *(one.link.to for one in back)])
                others = ", ".join(
                    name_key("links", hop.number) for hop in back if hop.number != step.number
                )
                yield (
                    ("links", step.number),
                    f"what {step.route.transport} publishes to {ends} '{end}' of {step.link.to} returns to "
                    f"{kind} '{name}' of {step.link.from_} ({route}{f', by {others}' if others else ''}): "
                    "an endless loop that delivers each message again and again. Write a destination "
                    "that has no route back",
                )

    def _find_return_path(self, step: _Step) -> list[_Step] | None:
        """Returns the steps from the target of a step back to its source; None if there are none."""
        start = (step.link.to, step.route.target)
        todo: deque[tuple[tuple[str, RoutingNode], list[_Step]]] = deque([(start, [])])
        seen = {start}
        while todo:
            (region, place), by = todo.popleft()
            places = self._reachable_nodes(region, place)
            if region == step.link.from_ and step.route.source in places:
                return by
            for other in self._steps:
                ahead = (other.link.to, other.route.target)
                if (
                    other.link.from_ == region
                    and other.route.source in places
                    and ahead not in seen
                ):
                    seen.add(ahead)
                    todo.append((ahead, [*by, other]))
        return None

    def find_duplicate_deliveries(self) -> Iterator[Finding]:
        """Reports exchanges whose messages reach a queue or exchange of a region by two routes."""
        # Those of RabbitMQ's own and of brokers outside too, if a link carries them.
        carried = {
            step.route.source[1] for step in self._steps if step.route.source[0] == "exchange"
        }
        for region, vhost in self._vhosts.items():
            for exchange in dict.fromkeys([*vhost.exchanges, *sorted(carried)]):
                duplicate = self._find_duplicate_delivery(region, exchange)
                if duplicate is not None:
                    yield duplicate

    def _find_duplicate_delivery(self, origin: str, exchange: str) -> Finding | None:
        """Returns the error if messages of an exchange would be delivered twice, or None."""
        first = _Message(origin, ("exchange", exchange), (), 0, frozenset(), ())
        todo = deque([first])
        entered: list[_Message] = []
        seen: set[tuple[str, RoutingNode, tuple[object, ...]]] = set()
        while todo:
            message = todo.popleft()
            for ahead in self._forward_message(message):
                key = (ahead.region, ahead.node, ahead.token)
                if ahead.region == origin or key in seen:
                    continue  # not a duplicate: federation stops it, and loops are reported before
                seen.add(key)
                for other in entered:
                    place = self._find_meeting_node(origin, ahead, other)
                    if place is not None:
                        return _describe_duplicate_delivery(exchange, origin, other, ahead, place)
                entered.append(ahead)
                todo.append(ahead)
        return None

    def _forward_message(self, message: _Message) -> Iterator[_Message]:
        places = self._reachable_nodes(message.region, message.node)
        for step in self._steps:
            route = step.route
            if step.link.from_ != message.region or route.source not in places:
                continue
            hops, been = message.hops, message.visited_regions
            if route.max_hops is not None:
                if hops >= route.max_hops or step.link.to in been:
                    continue
                hops, been = hops + 1, been | {message.region}
            copied = route.source[0] == "exchange" or route.source[
                1
            ] not in step.link.drained_queues(self._vhosts[message.region])
            token = message.token
            if copied:
                token = (*token, step.number, route.source)
            elif message.node != route.source:
                token = (*token, route.source)
            yield _Message(step.link.to, route.target, token, hops, been, (*message.steps, step))

    def _find_meeting_node(self, origin: str, one: _Message, other: _Message) -> RoutingNode | None:
        """Returns the queue or exchange of a region that two copies of a message both reach, or None."""
        if one.region != other.region or _is_same_copy(one.token, other.token):
            return None
        queues = [item.steps[0].route.source for item in (one, other)]
        if all(kind == "queue" for kind, _ in queues) and not self._can_reach_both(
            origin, queues[0][1], queues[1][1]
        ):
            return None
        if one.node in self._reachable_nodes(other.region, other.node):
            return one.node
        return other.node if other.node in self._reachable_nodes(one.region, one.node) else None

    def _can_reach_both(self, region: str, one: str, other: str) -> bool:
        """Returns whether a message can certainly reach both queues."""
        vhost = self._vhosts[region]
        for exchange, declared in vhost.exchanges.items():
            bound = bindings_from(vhost, exchange)
            for first in (item for item in bound if item.queue == one):
                for second in (item for item in bound if item.queue == other):
                    same = first.routing_key == second.routing_key
                    if (
                        declared.type == "fanout"
                        or (same and first.arguments == second.arguments)
                        or (
                            declared.type == "topic"
                            and "#" in (first.routing_key, second.routing_key)
                        )
                    ):
                        return True
        return False

    def _reachable_nodes(self, region: str, place: RoutingNode) -> set[RoutingNode]:
        return reachable_nodes(self._vhosts[region], place)


def _is_same_copy(one: tuple[object, ...], other: tuple[object, ...]) -> bool:
    """Returns whether both tokens are of the same copy, perhaps moved on by a queue."""
    short, long = sorted((one, other), key=len)
    return long[: len(short)] == short and all(
        isinstance(item, tuple) for item in long[len(short) :]
    )


def _describe_duplicate_delivery(
    exchange: str, origin: str, one: _Message, other: _Message, place: RoutingNode
) -> Finding:
    kind, name = place
    federated = all(step.route.max_hops is not None for item in (one, other) for step in item.steps)
    remedy = (
        "In a full mesh write max_hops: 1; if one of a link's exchanges is bound to another of "
        "them, exclude one from its pattern"
        if federated
        else "Remove one of them"
    )
    return (
        ("links", other.steps[-1].number),
        f"a message published to exchange '{exchange}' of {origin} would be delivered twice to {kind} "
        f"'{name}' of {other.region}: by {_describe_path(one)}, and by {_describe_path(other)}. {remedy}",
    )


def _describe_path(message: _Message) -> str:
    regions = " -> ".join([message.steps[0].link.from_, *(step.link.to for step in message.steps)])
    names = dict.fromkeys(
        f"{step.route.transport} of {step.route.source[0]} '{step.route.source[1]}'"
        for step in message.steps
    )
    return f"{' and '.join(names)} ({regions})"


def list_queue_readers(topology: Topology, vhost: str, queue: str) -> list[str]:
    """Returns the names of the users that may consume the queue, by their role or permissions."""
    user_names: list[str] = []
    for name, user in topology.users.items():
        if user.vhosts is not None and vhost not in user.vhosts:
            continue
        permission = user.find_permission(vhost)
        if user.role in ("consumer", "service") or (
            permission is not None and matches_pattern(permission.read, queue)
        ):
            user_names.append(name)
    return sorted(user_names)
