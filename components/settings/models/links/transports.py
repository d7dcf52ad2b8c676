"""RabbitMQ's runtime parameters that carry messages between regions, and their unsafe settings.

Policies and comparisons use them through the registry of kinds. The messages follow the name of the
parameter.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any
from urllib.parse import parse_qs, urlsplit

Value = Mapping[str, Any]


@dataclass(frozen=True)
class LinkTransport:
    """A runtime parameter of RabbitMQ that carries messages from one region to another.

    Attributes:
        component: component of the parameter ("federation-upstream").
        title: its name in messages ("upstream").
        uri_keys: keys of its value with URIs; each has a URI or a list of them.
        plugin: RabbitMQ's plugin that runs it ("federation").
        status_path: path of the management API with the state of each.
        metric: Prometheus metric that counts them by `status`.
        queue_key: key of its value with the queue that it consumes; "" if policies choose what it carries.
        find_own_faults: finds settings in its value, other than URIs and `ack-mode`, that may lose messages.
    """

    component: str
    title: str
    uri_keys: tuple[str, ...]
    plugin: str
    status_path: str
    metric: str
    queue_key: str = ""
    find_own_faults: Callable[[Value], Iterator[str]] = lambda _: iter(())

    def list_remote_uris(self, value: Value) -> Iterator[str]:
        """Yields its URIs of another region. A URI without a host connects inside the broker."""
        for key in self.uri_keys:
            given = value.get(key, [])
            uris = [given] if isinstance(given, str) else [str(uri) for uri in given]
            yield from (uri for uri in uris if not uri.startswith("amqp:///"))

    def find_unsafe_settings(self, value: Value) -> Iterator[str]:
        """Yields settings that may lose messages, or expose them."""
        yield from self.find_own_faults(value)
        if value.get("ack-mode", "on-confirm") != "on-confirm":
            yield "messages may be lost in transit (ack-mode)"
        for uri in self.list_remote_uris(value):
            yield from _find_uri_faults(uri)


def _find_uri_faults(uri: str) -> Iterator[str]:
    parts = urlsplit(uri)
    if parts.scheme != "amqps":
        yield "the connection is not encrypted (use amqps)"
    elif parse_qs(parts.query).get("verify") != ["verify_peer"]:
        yield "the other region's certificate is not verified (verify_peer)"
    if parts.password:
        yield "its URI contains a password"


def _find_upstream_faults(value: Value) -> Iterator[str]:
    """Yields settings of an upstream that may lose messages (RabbitMQ, "Federation Reference").

    An upstream for queues has a consumer-tag, and creates no queue. The TTL of waiting messages is set by
    policies, since an argument of the queue could never change.
    """
    queues = "consumer-tag" in value
    if not queues and value.get("queue-type") != "quorum":
        yield "its queue is not replicated (queue-type is not quorum)"
    if not queues and value.get("resource-cleanup-mode") != "never":
        yield "a failed link deletes its queue with all messages (resource-cleanup-mode)"


UPSTREAM = LinkTransport(
    component="federation-upstream",
    title="upstream",
    uri_keys=("uri",),
    find_own_faults=_find_upstream_faults,
    plugin="federation",
    status_path="/api/federation-links",
    metric="rabbitmq_federation_links",
)
SHOVEL = LinkTransport(
    component="shovel",
    title="shovel",
    uri_keys=("src-uri", "dest-uri"),
    plugin="shovel",
    status_path="/api/shovels",
    metric="rabbitmq_shovel_dynamic",
    queue_key="src-queue",
)
