"""Dynamic shovels as RabbitMQ's runtime parameters.

A shovel runs in the downstream region, consumes an upstream queue over the link's URI, and publishes in its
own region. Keys: `rabbit_shovel_parameters.erl`, `rabbit_amqp091_shovel.erl` (4.0 to 4.3). Every key with a
wrong or disputed default is set.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any, Literal
from urllib.parse import quote

from warren.components.settings.models.links.transports import SHOVEL
from warren.components.shared.json_types import Definition
from warren.components.shared.link_monitoring import LinkStateProbe

AckMode = Literal["on-confirm", "on-publish", "no-ack"]


@dataclass(frozen=True)
class SourceEndpoint:
    """The source of a shovel.

    Attributes:
        uri: the upstream's URI, or one for each of its addresses.
        prefetch: unacknowledged messages in transit; limits the rate to prefetch / round trip time. A stream
            needs more than 0.
        offset: where to start in a stream: "first", "last", "next", an age such as "37s", or a numeric
            offset; None for a queue. A restarted shovel starts there again, so an age skips messages, and
            a numeric offset repeats them.
        delete_after: the number of messages after which the shovel deletes itself; a restart resets the
            count. "queue-length" is the length at its start, and can end it too early with a prefetch
            above 1.
    """

    uri: str | list[str]
    queue: str
    prefetch: int = 1000
    offset: int | str | None = None
    delete_after: int | Literal["never", "queue-length"] = "never"


@dataclass(frozen=True)
class DestinationEndpoint:
    """The destination of a shovel: an existing exchange or queue in the region that runs it.

    Attributes:
        exchange: its name. It may not be internal, since shovels publish like clients.
        routing_key: routing key; None keeps that of each message.
        queue: its name, instead of an exchange. Each message's routing key is lost.
    """

    vhost: str
    exchange: str | None = None
    routing_key: str | None = None
    queue: str | None = None


def local_uri(vhost: str) -> str:
    """Returns the URI of the local node: without a host, network, password or certificate.

    Such a direct connection has all permissions in the vhost, and can publish messages with any `user-id`
    (`rabbit_direct`, `rabbit_auth_backend_dummy`); it counts against the vhost's `max-connections`.
    """
    return f"amqp:///{quote(vhost, safe='')}"


def define_shovel(
    name: str,
    source: SourceEndpoint,
    destination: DestinationEndpoint,
    *,
    reconnect_delay: int,
    ack_mode: AckMode = "on-confirm",
) -> Definition:
    """Returns the parameter of a shovel, in the vhost of its destination.

    Args:
        name: the shovel's name, which must be unique in its vhost.
        reconnect_delay: seconds before it starts again after a failure of either end; 0 is never.
        ack_mode: when a message is acknowledged at the source. Only `on-confirm` loses none: unconfirmed
            messages are delivered again.

    Raises:
        ValueError: not exactly one of exchange and queue. This is a bug, not an error of the stack.
    """
    if (destination.exchange is None) == (destination.queue is None):
        raise ValueError(f"shovel {name}: give it an exchange or a queue")
    value: dict[str, Any] = {
        "src-protocol": "amqp091",
        "src-uri": source.uri,
        "src-queue": source.queue,
        # Otherwise it would declare a missing queue as classic, without permission for it.
        "src-predeclared": True,
        "src-prefetch-count": source.prefetch,
        "src-delete-after": source.delete_after,
        "dest-protocol": "amqp091",
        "dest-uri": local_uri(destination.vhost),
        "dest-predeclared": True,
        # These would change each message.
        "dest-add-forward-headers": False,
        "dest-add-timestamp-header": False,
        "ack-mode": ack_mode,
        # The server's default is 5, the documentation says 1, and 0 never starts it again.
        "reconnect-delay": reconnect_delay,
    }
    if source.offset is not None:
        value["src-consumer-args"] = {"x-stream-offset": source.offset}
    if destination.queue is not None:
        value["dest-queue"] = destination.queue
    else:
        value["dest-exchange"] = destination.exchange
        # Without this key messages keep their routing key.
        if destination.routing_key is not None:
            value["dest-exchange-key"] = destination.routing_key
    return {"vhost": destination.vhost, "component": "shovel", "name": name, "value": value}


def shovel_state_probe(
    region: str, vhost: str, name: str, label: str, *, ends: bool = False
) -> LinkStateProbe:
    """Returns where to query the state of a shovel (`rabbit_shovel_mgmt_util.erl`).

    `flow` is a normal state, in which the destination is slower than the source; `blocked` is an alarm there.
    """
    return LinkStateProbe(
        region=region,
        path=SHOVEL.status_path,
        match={"vhost": vhost, "name": name},
        field="state",
        good="running",
        thing=label,
        also_good=("flow",),
        ends=ends,
    )
