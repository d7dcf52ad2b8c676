"""How to monitor a link, as data: stored in the stack's outputs, and used by `warren status` and the agents.

Each kind describes where to find its queues and its state, so that monitoring is the same for all kinds.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import asdict, dataclass
from typing import Any, Final

REPLICATION: Final = "replication"
"""The kind of the links that replicate queues. Their target's agents report their state."""


@dataclass(frozen=True)
class BacklogQueue:
    """A queue of messages that wait for the link."""

    region: str
    vhost: str
    queue: str


@dataclass(frozen=True)
class LinkStateProbe:
    """Where RabbitMQ's management API reports the state of a part of a link.

    Attributes:
        region: the region whose brokers are queried.
        path: the API's path, which returns a list ("/api/federation-links").
        match: fields by which to find its items in the list. There may be one for each node.
        field: the field with the item's state.
        good: the healthy state.
        thing: its name in messages ("exchange orders").
        also_good: other healthy states.
        ends: whether it may be missing, since it deletes itself when it is done.
    """

    region: str
    path: str
    match: Mapping[str, str]
    field: str
    good: str
    thing: str
    also_good: tuple[str, ...] = ()
    ends: bool = False


@dataclass(frozen=True)
class RequiredBinding:
    """The bindings that a queue of the link needs: without them the link runs, but carries no messages.

    Attributes:
        exchange: where messages are published.
        queue: the queue that a binding, or a chain of them, must lead to.
        thing: the `thing` of the link that creates the bindings when it starts; empty if the topology Job
            creates and repairs them.
    """

    region: str
    vhost: str
    exchange: str
    queue: str
    thing: str = ""


@dataclass(frozen=True)
class HeartbeatRoute:
    """The route of a heartbeat: where the upstream's agent publishes it, and where the downstream's consumes
    it. It takes the same route as the link's messages.

    Attributes:
        source: region that sends it.
        exchange: the exchange that it is published to; "" is the default exchange.
        routing_key: its routing key, which is the queue's name for the default exchange.
        target: region that receives it.
        queue: the queue or stream that it is consumed from.
        stream: whether the queue is a stream, which is read from its end.
    """

    source: str
    vhost: str
    exchange: str
    routing_key: str
    target: str
    queue: str
    stream: bool = False


@dataclass(frozen=True)
class LinkMonitoring:
    """All monitoring data of a link.

    Attributes:
        things: what the states refer to, in the plural ("exchanges").
        backlog: the queues of waiting messages. The link's lag is their total, and the age of the oldest.
        states: the states of its parts, which all have to be healthy.
        feeds: the bindings that all have to exist for the link to carry messages.
        beats: heartbeats; the slowest one is the link's lag in seconds.
        only_while_open: whether the link runs only while its downstream region is the open primary.
    """

    things: str
    backlog: tuple[BacklogQueue, ...] = ()
    states: tuple[LinkStateProbe, ...] = ()
    feeds: tuple[RequiredBinding, ...] = ()
    beats: tuple[HeartbeatRoute, ...] = ()
    only_while_open: bool = False

    def to_data(self) -> dict[str, Any]:
        """Serializes it for the stack's outputs."""
        data = asdict(self)
        if not self.only_while_open:
            del data["only_while_open"]
        return {
            **data,
            **{key: list(data[key]) for key in ("backlog", "feeds", "beats")},
            "states": [
                {**item, "match": dict(item["match"]), "also_good": list(item["also_good"])}
                for item in data["states"]
            ],
        }

    @classmethod
    def from_data(cls, data: Mapping[str, Any]) -> LinkMonitoring:
        """Parses it from the stack's outputs."""
        return cls(
            data["things"],
            tuple(BacklogQueue(**item) for item in data["backlog"]),
            tuple(
                LinkStateProbe(**_convert_to_tuple(item, "also_good")) for item in data["states"]
            ),
            tuple(RequiredBinding(**item) for item in data.get("feeds", ())),
            tuple(HeartbeatRoute(**item) for item in data.get("beats", ())),
            data.get("only_while_open", False),
        )


def _convert_to_tuple(item: Mapping[str, Any], key: str) -> dict[str, Any]:
    """Converts the list under `key` to a tuple; an empty one if a stored record lacks the key."""
    return {**item, key: tuple(item.get(key, ()))}


@dataclass(frozen=True)
class WatchedLink:
    """A link of the stack, with its monitoring data.

    Attributes:
        source: upstream region.
        target: downstream region.
        watch: its monitoring data.
    """

    name: str
    kind: str
    source: str
    target: str
    watch: LinkMonitoring
