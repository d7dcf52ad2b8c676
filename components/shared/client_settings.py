"""Connection settings for clients: endpoints, CA, and how to reconnect and publish.

The stack's outputs, applications' Secrets and `warren client` use the same format. This module does not
import Pulumi.

The defaults are warren's own where RabbitMQ's guides give a range ("Reliability Guide", "Publisher Confirms",
"Heartbeats").
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, field
from typing import Any
from urllib.parse import quote

_STOCK_HEARTBEAT = 60

SCHEMA = "warren.client/1"
CLIENT_KEY = "client.json"
"""Key of `document` in a user's Secret."""
PUBLIC_CA = "public"
"""Stands for a CA in the client's own trust store; a `document` has null for it."""


@dataclass(frozen=True)
class Endpoint[Text]:
    """Where a client connects.

    Attributes:
        host: DNS name or IP address; resolve it for each attempt.
        port: the AMQPS port.
        server_name: name to verify in the server's certificate, whatever the address.
        heartbeat: the heartbeat timeout in seconds, the same as the brokers'.
        protocols: ports of other protocols than AMQP, by name; None if
            there are none.
    """

    host: Text
    port: int
    server_name: str
    heartbeat: int
    protocols: Mapping[str, int] | None = None


@dataclass(frozen=True)
class Retry:
    """Exponential backoff for reconnects: a random delay of up to `initial`, whose maximum grows by
    `multiplier` after each failure.

    Attributes:
        initial: seconds. Short, since other brokers accept connections while one restarts.
        maximum: seconds. Clients reconnect to a recovered region within this time, and thousands of them
            cause little load.
        multiplier: growth of the maximum delay after each failure.
        jitter: `full`: the whole delay is random, so that disconnected clients do not reconnect all at once.
    """

    initial: float = 0.5
    maximum: float = 30
    multiplier: float = 2
    jitter: str = "full"


@dataclass(frozen=True)
class Publish:
    """How to publish without losing messages.

    Attributes:
        confirms: use publisher confirms. Without them, a lost connection loses an unknown number of messages.
        confirm_timeout: seconds after which to publish an unconfirmed message again on a new connection:
            longer than a leader election of a quorum queue. It may then be delivered again; use the same
            message_id.
        in_flight: maximum number of unconfirmed messages.
        mandatory: unroutable messages are returned, and not silently dropped.
        persistent: delivery mode 2.
    """

    confirms: bool = True
    confirm_timeout: float = 30
    in_flight: int = 256
    mandatory: bool = True
    persistent: bool = True


@dataclass(frozen=True)
class ClientOutputs[Text]:
    """Everything that clients need to connect, except for username and password.

    Attributes:
        global_: the name that follows the primary.
        vhosts: vhosts that each application's user has permissions in, by user.
        name_servers: addresses of the domain's name servers, if it is not delegated to them.
        connection_timeout: seconds for TCP, TLS and AMQP together. Short, so that the next attempt resolves
            the name again soon.
        retry: backoff for reconnects.
        global_ca: CA certificates (PEM) of `global_`, or `PUBLIC_CA`; None for the stack's CA, which the
            regions' endpoints always have.
    """

    global_: Endpoint[Text]
    regions: Mapping[str, Endpoint[Text]]
    vhosts: Mapping[str, Sequence[str]]
    name_servers: Sequence[Text] = ()
    connection_timeout: float = 10
    retry: Retry = field(default_factory=Retry)
    publish: Publish = field(default_factory=Publish)
    global_ca: str | None = None


def build_amqp_uri(
    endpoint: Endpoint[str], user: str, password: str | None, vhost: str | None
) -> str:
    """Returns an AMQP URI by RabbitMQ's specification.

    amqp-tools refuses any query, so the URI names only a heartbeat that differs from RabbitMQ's. Some clients
    would ignore the one that the brokers propose.
    """
    host = f"[{endpoint.host}]" if ":" in endpoint.host else endpoint.host
    secret = "" if password is None else f":{quote(password, safe='')}"
    path = "" if vhost is None else f"/{quote(vhost, safe='')}"
    query = "" if endpoint.heartbeat == _STOCK_HEARTBEAT else f"?heartbeat={endpoint.heartbeat}"
    return f"amqps://{quote(user, safe='')}{secret}@{host}:{endpoint.port}{path}{query}"


_URIS = {
    "mqtts": "mqtts://{login}@{host}:{port}",
    "web-mqtt": "wss://{host}:{port}/ws",
    "stomps": "stomp+ssl://{login}@{host}:{port}",
    "web-stomp": "wss://{host}:{port}/ws",
    "streams": "rabbitmq-stream+tls://{login}@{host}:{port}/{vhost}",
}


def _describe_protocols(
    endpoint: Endpoint[str], user: str, password: str | None, vhost: str | None
) -> dict[str, dict[str, Any]]:
    """Returns port, URI and username of each protocol besides AMQP. MQTT has no vhosts, so RabbitMQ reads
    the vhost from the username.
    """
    protocols: dict[str, dict[str, Any]] = {}
    for name, port in (endpoint.protocols or {}).items():
        as_user = f"{vhost}:{user}" if vhost is not None and "mqtt" in name else user
        secret = "" if password is None else f":{quote(password, safe='')}"
        protocols[name] = {
            "port": int(port),
            "username": as_user,
            "uri": _URIS[name].format(
                login=f"{quote(as_user, safe='')}{secret}",
                host=f"[{endpoint.host}]" if ":" in endpoint.host else endpoint.host,
                port=int(port),
                vhost=quote(vhost or "", safe=""),
            ),
        }
    return protocols


def build_client_document(
    client: ClientOutputs[str],
    user: str,
    password: str | None,
    ca: str,
    *,
    region: str | None = None,
    vhost: str | None = None,
) -> dict[str, Any]:
    """Returns a user's connection settings as JSON. An entry of `regions` has its own `ca` if that
    differs.

    Args:
        user: the name of an application's user.
        password: None for a document without secrets.
        ca: the stack's CA certificate (PEM).
        region: a region to connect to whichever is primary; None to follow the primary.
        vhost: one of the user's vhosts; the first by default.
    """
    vhosts = list(client.vhosts[user])
    chosen_vhost = vhost if vhost is not None else next(iter(vhosts), None)

    def describe_endpoint(endpoint: Endpoint[str]) -> dict[str, Any]:
        fields = {**asdict(endpoint), "uri": build_amqp_uri(endpoint, user, password, chosen_vhost)}
        del fields["protocols"]
        others = _describe_protocols(endpoint, user, password, chosen_vhost)
        return {**fields, "protocols": others} if others else fields

    trusted_ca = ca if region is not None else client.global_ca or ca
    regional_ca = {} if trusted_ca == ca else {"ca": ca}
    return {
        "schema": SCHEMA,
        "user": user,
        "password": password,
        "virtual_host": chosen_vhost,
        "virtual_hosts": vhosts,
        "ca": None if trusted_ca == PUBLIC_CA else trusted_ca,
        **describe_endpoint(client.global_ if region is None else client.regions[region]),
        "regions": {
            name: describe_endpoint(endpoint) | regional_ca
            for name, endpoint in client.regions.items()
        },
        "name_servers": list(client.name_servers),
        "connection_timeout": client.connection_timeout,
        "retry": asdict(client.retry),
        "publish": asdict(client.publish),
    }


def parse_client_document(data: Mapping[str, Any]) -> ClientOutputs[str]:
    """Reads a `build_client_document`.

    Raises: KeyError, TypeError: it has another format.
    """

    def parse_endpoint(item: Mapping[str, Any]) -> Endpoint[str]:
        others = {name: other["port"] for name, other in item.get("protocols", {}).items()}
        return Endpoint(
            item["host"], item["port"], item["server_name"], item["heartbeat"], others or None
        )

    has_own_ca = any("ca" in item for item in data["regions"].values())
    return ClientOutputs(
        parse_endpoint(data),
        {name: parse_endpoint(item) for name, item in data["regions"].items()},
        {data["user"]: data["virtual_hosts"]},
        data["name_servers"],
        data["connection_timeout"],
        Retry(**data["retry"]),
        Publish(**data["publish"]),
        (data["ca"] or PUBLIC_CA) if has_own_ca else None,
    )
