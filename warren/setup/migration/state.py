"""How far a migration is: the messages and clients on each side, and what carries messages between them."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Literal

from warren.clients.rabbitmq import Management, ManagementError
from warren.clients.stack.region import read_parameter
from warren.components.shared.json_types import JsonMapping
from warren.components.shared.names.external import MIGRATION_UPSTREAM
from warren.observe.status.parameters import explain_fault
from warren.setup.migration.clusters import MigrationClusters
from warren.setup.migration.links import (
    CONSUMER_ARGUMENT,
    UPSTREAM_SET,
    Direction,
    connection_name,
    list_federated_vhosts,
    list_migration_shovels,
    shovel_name,
)

FINISHED_PARAMETER = "warren_migrated"
"""Global parameter with the name of the cluster whose migration is finished."""

Phase = Literal["stopped", "started", "returning", "finished"]
QueueKind = Literal["federated", "drained", "stream", "temporary", "missing"]
Carrier = Literal["", "federation", "shovel", "shovel back"]
_Key = tuple[str, str]

_LENGTH_LIMITS = ("max-length", "max-length-bytes")


@dataclass(frozen=True)
class QueueCounts:
    """The counts of a queue in one cluster.

    Attributes:
        messages: Ready and unacknowledged messages; None if RabbitMQ has no figure that can be trusted.
        consumers: The consumers of applications, without those of links.
    """

    messages: int | None
    consumers: int


@dataclass(frozen=True)
class MigratingQueue:
    """A queue of the old cluster.

    Attributes:
        kind: How its messages move: by federation or by `drain`; or why they can't: it is a stream, ends with
            its consumers, or is not in the primary.
        old: Its counts in the old cluster.
        new: Its counts in the primary; None if it is not there.
        link: What carries its messages now.
        fault: Why that does not run; "" if it does.
        lossy: The directions in which a shovel would lose messages if its destination is full.
    """

    vhost: str
    name: str
    kind: QueueKind
    old: QueueCounts
    new: QueueCounts | None
    link: Carrier
    fault: str
    lossy: Sequence[Direction] = ()

    def __str__(self) -> str:
        return f"{self.vhost.removesuffix('/')}/{self.name}"

    @property
    def is_movable(self) -> bool:
        """Whether a shovel can move its messages."""
        return self.kind in ("federated", "drained")

    @property
    def needs_drain(self) -> bool:
        """Whether consumers in the primary get nothing, or nobody takes what waits in the old cluster."""
        if not self.is_movable or self.new is None or self.link == "shovel":
            return False
        if self.new.consumers:
            return self.kind == "drained"
        return bool(self.old.messages) and not self.old.consumers


@dataclass(frozen=True)
class MigrationState:
    """The state of both clusters at one moment. RabbitMQ's figures are up to ten seconds old.

    Attributes:
        old: Name of the old cluster.
        primary: The region that applications move to.
        vhosts: The vhosts that both clusters have. The fields below cover only these.
        other_vhosts: The old cluster's vhosts that have queues, and are not in the stack.
        queues: The old cluster's queues.
        clients: Applications' connections to the old cluster, by "user from address".
        published: RabbitMQ's count of the messages that were published to the old cluster.
        delayed: The old cluster's exchanges that delay messages, with those that wait in them on the broker
            that answered. Each broker keeps its own.
    """

    old: str
    primary: str
    phase: Phase
    vhosts: Sequence[str]
    other_vhosts: Sequence[str]
    queues: Sequence[MigratingQueue]
    clients: Mapping[str, int]
    published: int
    delayed: Mapping[str, int] = field(default_factory=dict[str, int])

    def describe_remaining_use(self) -> Iterator[str]:
        """Why the old cluster is still needed. A queue without a figure may hold messages."""
        if not self.vhosts:
            yield "it has none of the stack's vhosts"
        for client, count in self.clients.items():
            yield f"{client} has {count} connection{'s' * (count > 1)}"
        for queue in self.queues:
            if queue.kind != "stream" and queue.old.messages != 0:
                yield f"{queue} holds {queue.old.messages or 'an unknown number of'} messages"
            elif queue.old.consumers:
                yield f"{queue} has consumers"
        for exchange, count in self.delayed.items():
            if count:
                yield f"exchange {exchange} delays at least {count} messages"


def fetch_migration_state(sides: MigrationClusters) -> MigrationState:
    """Reads the state of the migration from the old cluster and the primary.

    Raises:
        WarrenError: One of them does not answer.
    """
    with sides.old.management() as management:
        vhosts = {
            x["name"]: x for x in _fetch_list(management, "vhosts") if x["name"] in sides.old.uris
        }
        old, connections = _fetch_queues(management), _fetch_list(management, "connections")
        exchanges = _fetch_list(management, "exchanges")
    with sides.primary.management() as management:
        new, federating_vhosts, declared_shovels = (
            _fetch_queues(management),
            list_federated_vhosts(management),
            list_migration_shovels(management),
        )
        finished = read_parameter(management, FINISHED_PARAMETER) == sides.old.name
        running = {(x.get("vhost"), x["name"]): x for x in _fetch_list(management, "shovels")}
        links = _fetch_federation_links(management)
    federated = {
        (item["vhost"], item["name"].removeprefix("warren.queue."))
        for item in sides.primary.declared.document["policies"]
        if item["definition"].get(UPSTREAM_SET) == MIGRATION_UPSTREAM
    }

    def describe_queue(key: _Key) -> MigratingQueue:
        (vhost, name), (item, side) = key, old[key]
        kind = _classify_queue(item, present=key in new, federated=key in federated)
        carrier: tuple[Carrier, str] = ("", "")
        if (shovel := (vhost, shovel_name("in", name))) in declared_shovels:
            carrier = "shovel", explain_fault(running.get(shovel))
        elif (shovel := (vhost, shovel_name("back", name))) in declared_shovels:
            carrier = "shovel back", explain_fault(running.get(shovel))
        elif kind == "federated" and vhost in federating_vhosts:
            carrier = "federation", explain_fault(links.get(key))
        if key not in new:
            return MigratingQueue(vhost, name, kind, side, None, *carrier)
        (other, counts) = new[key]
        ends: dict[Direction, bool] = {
            "in": _drops_rejected(item, other),
            "back": _drops_rejected(other, item),
        }
        lossy: list[Direction] = [direction for direction, drops in ends.items() if drops]
        return MigratingQueue(vhost, name, kind, side, counts, *carrier, lossy)

    queues = [describe_queue(key) for key in sorted(old) if key[0] in vhosts]
    phase: Phase = "started" if federating_vhosts else "finished" if finished else "stopped"
    return MigrationState(
        old=sides.old.name,
        primary=sides.primary.name,
        phase="returning" if any(item.link == "shovel back" for item in queues) else phase,
        vhosts=sorted(vhosts),
        other_vhosts=sorted({vhost for vhost, _ in old} - set(vhosts)),
        queues=queues,
        clients=_count_clients([item for item in connections if item.get("vhost") in vhosts]),
        published=sum((x.get("message_stats") or {}).get("publish", 0) for x in vhosts.values()),
        delayed={
            f"{x['vhost'].removesuffix('/')}/{x['name']}": x.get("messages_delayed", 0)
            for x in exchanges
            if x["vhost"] in vhosts and x.get("type") == "x-delayed-message"
        },
    )


def _fetch_list(management: Management, kind: str) -> Sequence[JsonMapping]:
    items = management.get(f"/api/{kind}")
    if not isinstance(items, list):
        raise ManagementError(f"RabbitMQ has no list of {kind}", 404)
    return items


def _fetch_queues(management: Management) -> dict[_Key, tuple[JsonMapping, QueueCounts]]:
    consumers = Counter(
        (item["queue"]["vhost"], item["queue"]["name"])
        for item in _fetch_list(management, "consumers")
        if item["consumer_tag"] != MIGRATION_UPSTREAM
        and CONSUMER_ARGUMENT not in (item.get("arguments") or ())
    )
    by_key: dict[_Key, tuple[JsonMapping, QueueCounts]] = {}
    for item in _fetch_list(management, "queues"):
        key, runs = (item["vhost"], item["name"]), item.get("state") in ("running", "idle", "flow")
        by_key[key] = item, QueueCounts(item.get("messages") if runs else None, consumers[key])
    return by_key


def _fetch_federation_links(management: Management) -> dict[_Key, JsonMapping]:
    """Returns each link's newest report: a broker keeps the old one when a link moves with its leader."""
    ours = [
        item
        for item in _fetch_list(management, "federation-links")
        if item["upstream"] == MIGRATION_UPSTREAM
    ]
    ours.sort(key=lambda item: item.get("timestamp", ""))
    return {(item["vhost"], item["queue"]): item for item in ours}


def _classify_queue(item: JsonMapping, *, present: bool, federated: bool) -> QueueKind:
    if item.get("type") == "stream":
        return "stream"
    if item.get("exclusive") or item.get("auto_delete"):
        return "temporary"
    if not present:
        return "missing"
    return "federated" if federated else "drained"


def _drops_rejected(source: JsonMapping, destination: JsonMapping) -> bool:
    """A shovel tries a rejected message again at once, and each attempt counts as a delivery."""

    def read_setting(queue: JsonMapping, key: str) -> object:
        arguments = dict[str, object](queue.get("arguments") or {})
        policy = dict[str, object](queue.get("effective_policy_definition") or {})
        return arguments.get(f"x-{key}", policy.get(key))

    # RabbitMQ reports its default limit from 4.0 on.
    limit = source.get("delivery_limit", read_setting(source, "delivery-limit"))
    return (
        source.get("type") == "quorum"
        and isinstance(limit, int)
        and limit >= 0
        and read_setting(source, "dead-letter-exchange") is None
        and str(read_setting(destination, "overflow")).startswith("reject-publish")
        and any(read_setting(destination, key) is not None for key in _LENGTH_LIMITS)
    )


def _count_clients(connections: Sequence[JsonMapping]) -> dict[str, int]:
    counts = Counter(
        f"{item.get('user')} from {item.get('peer_host') or 'a shovel or link of its own'}"
        for item in connections
        if MIGRATION_UPSTREAM not in connection_name(item)
    )
    return dict(sorted(counts.items()))
