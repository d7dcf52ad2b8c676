"""Lists a region's queues and connections, as the management API has counted them."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

from warren.clients.rabbitmq import Management
from warren.clients.stack.queues import NO_LEADER, read_message_count
from warren.clients.stack.region import LiveRegion, api_path
from warren.components.shared.json_types import JsonMapping
from warren.errors import WarrenError
from warren.maintain.queues.calls import call_in_broker
from warren.project.progress import Progress
from warren.project.suggestions import suggest_command

_QUEUES = (
    "/api/queues?columns=vhost,name,type,state,arguments,messages,messages_unacknowledged,consumers"
)
_CONNECTIONS = (
    "/api/connections?columns=name,user,vhost,protocol,state,peer_host,peer_port,client_properties"
)
_OWN_PREFIXES = ("warren.", "warren-load-", "federation: ")
_OWN_USERS = ("link:", "warren.", "warren-load-")
_BROKER_ITSELF = "none"


@dataclass(frozen=True)
class Queue:
    """A queue. A number is None if RabbitMQ does not know it.

    Attributes:
        type: quorum, converted, classic or stream.
        messages: ready and unacknowledged ones.
        oldest_seconds: the age of its oldest message, which only quorum and converted queues know.
    """

    vhost: str
    name: str
    type: str
    state: str
    messages: int | None
    unacknowledged: int | None
    consumers: int | None
    oldest_seconds: float | None = None


@dataclass(frozen=True)
class Connection:
    """A connection.

    Attributes:
        peer: the client's address and port; "" for one inside the broker.
        client: the name that the client has given the connection, or else its product.
    """

    user: str
    vhost: str
    protocol: str
    state: str
    peer: str
    client: str


def list_queues_and_connections(
    region: LiveRegion, vhost: str | None, progress: Progress, *, includes_own: bool = False
) -> tuple[list[Queue], list[Connection]]:
    """Lists those of one vhost, or of all.

    Args:
        includes_own: also those of warren and of links.

    Raises:
        WarrenError: there is no such vhost, or the region does not answer.
    """
    with region.management() as management:
        _refuse_unknown_vhost(management, region.name, vhost)
        queues = [_parse_queue(item) for item in management.get(_QUEUES) or ()]
        connections = [_parse_connection(item) for item in management.get(_CONNECTIONS) or ()]
    queues = [
        queue
        for queue in sorted(queues, key=lambda queue: (queue.vhost, queue.name))
        if vhost in (None, queue.vhost)
        and (includes_own or not (is_own_name(queue.vhost) or is_own_name(queue.name)))
    ]
    connections = [
        one
        for one in sorted(connections, key=lambda one: (one.user, one.vhost, one.peer))
        if vhost in (None, one.vhost)
        and (includes_own or not (one.user == _BROKER_ITSELF or one.user.startswith(_OWN_USERS)))
    ]
    return _add_ages(region, queues, progress), connections


def is_own_name(name: str) -> bool:
    """Returns whether a vhost or queue is warren's, or that of a link."""
    return name.startswith(_OWN_PREFIXES)


def _refuse_unknown_vhost(management: Management, region: str, vhost: str | None) -> None:
    if vhost is not None and (not vhost or management.get(api_path("vhosts", vhost)) is None):
        raise WarrenError(
            f"There is no vhost '{vhost}' in {region}.",
            f"`{suggest_command('warren queues')}` lists the queues of all vhosts.",
            2,
        )


def _parse_queue(item: JsonMapping) -> Queue:
    def read_number(key: str) -> int | None:
        return item[key] if isinstance(item.get(key), int) and has_leader else None

    has_leader = item.get("state") not in NO_LEADER
    is_converted = "x-warren-converted" in (item.get("arguments") or ())
    return Queue(
        item["vhost"],
        item["name"],
        "converted" if is_converted else item.get("type", ""),
        item.get("state", ""),
        read_message_count(item) if has_leader else None,
        read_number("messages_unacknowledged"),
        read_number("consumers"),
    )


def _parse_connection(item: JsonMapping) -> Connection:
    properties: JsonMapping = item.get("client_properties") or {}
    names = (properties.get(key) for key in ("connection_name", "client_id", "product"))
    port = item.get("peer_port")
    return Connection(
        str(item.get("user", "")),
        str(item.get("vhost", "")),
        str(item.get("protocol", "")),
        str(item.get("state", "")),
        f"{item.get('peer_host')}:{port}" if isinstance(port, int) else "",
        str(next(filter(None, names), "")),
    )


def _add_ages(region: LiveRegion, queues: Sequence[Queue], progress: Progress) -> list[Queue]:
    """The management API has no ages. The list is of use without them, as for somebody who may not exec."""
    names = [
        (queue.vhost, queue.name)
        for queue in queues
        if queue.messages and queue.type in ("quorum", "converted")
    ]
    try:
        measured = call_in_broker(region, "reader", "measure_ages", names) if names else []
    except WarrenError as error:
        progress(f"the ages are unknown. {error.message}")
        return list(queues)
    ages = {name: age / 1000 for name, age in zip(names, measured, strict=True) if age is not None}
    return [replace(queue, oldest_seconds=ages.get((queue.vhost, queue.name))) for queue in queues]


def find_vhost(region: LiveRegion, queue: str, vhost: str | None) -> str:
    """Returns the vhost of a queue: the given one, or else the only one that has such a queue.

    Raises:
        WarrenError: there is none, or there are several.
    """
    with region.management() as management:
        _refuse_unknown_vhost(management, region.name, vhost)
        listed = management.get("/api/queues?disable_stats=true&columns=vhost,name") or ()
    vhosts = sorted(
        item["vhost"] for item in listed if item["name"] == queue and vhost in (None, item["vhost"])
    )
    if not vhosts:
        where = region.name if vhost is None else f"vhost {vhost} of {region.name}"
        raise WarrenError(
            f"There is no queue '{queue}' in {where}.",
            f"`{suggest_command('warren queues')}` lists the queues.",
            2,
        )
    if len(vhosts) > 1:
        raise WarrenError(
            f"Several vhosts have a queue '{queue}': {', '.join(vhosts)}.",
            "Choose one with --vhost.",
            2,
        )
    return vhosts[0]
