"""Operations that a client of the brokers may try, and how the broker's answer is understood."""

from __future__ import annotations

import base64
import contextlib
import http.client
import json
import re
import ssl
import tempfile
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Literal

import pika
from pika import credentials, exceptions
from pika.adapters.blocking_connection import BlockingChannel

from tests.lab.kube import region_cluster
from tests.lab.messaging import EXCHANGE, QUEUE, VHOST, Estate
from tests.support.patience import PATIENCE
from warren.clients.objects import ObjectRef
from warren.clients.rabbitmq import PORT
from warren.clients.streams import forward_port

Outcome = Literal["done", "refused"]

SCRATCH = "matrix.scratch"
CARRIED = f"federation: {EXCHANGE} -> warren-dev-west"
"""What the link from east to west keeps in east."""
OTHERS = f"federation: {EXCHANGE} -> warren-dev-north"
"""What a link to another region would keep there."""

_REFUSED = {403, 530}
"""ACCESS_REFUSED, and NOT_ALLOWED for a connection (AMQP 0-9-1, reply codes)."""
_PERMITTED = {406, 540}
"""PRECONDITION_FAILED and NOT_IMPLEMENTED: said only to who has the right; it harms nothing."""


@dataclass(frozen=True)
class Identity:
    """Who tries: a user with a password, or a certificate with its key (PEM)."""

    user: str = ""
    password: str = ""
    certificate: str = ""
    key: str = ""


def identity_from_secret(estate: Estate, region: str, secret: str, file: str, key: str) -> Identity:
    """What somebody would have who had taken a region's Secret."""
    ref = ObjectRef("v1", "Secret", estate.outputs.namespace, f"rabbitmq-{secret}")
    held = region_cluster(estate, region).get(ref)
    assert held is not None
    data = {name: base64.b64decode(held["data"][name]).decode() for name in (file, key)}
    return Identity(certificate=data[file], key=data[key])


class External(credentials.ExternalCredentials):
    """Logs in with the certificate."""

    def response_for(self, start: Any) -> tuple[str | None, bytes | None]:
        if b"EXTERNAL" not in start.mechanisms.split():
            return None, None
        return "EXTERNAL", b""


def connect(estate: Estate, identity: Identity, vhost: str = VHOST) -> pika.BlockingConnection:
    """A connection to east's public load balancer."""
    spec = estate.outputs.regions["east"]
    context = ssl.create_default_context(cadata=estate.outputs.ca)
    if identity.certificate:
        with tempfile.TemporaryDirectory() as name:
            file = Path(name) / "both.pem"
            file.touch(0o600)
            file.write_text(f"{identity.certificate}\n{identity.key}")
            context.load_cert_chain(file)
    return pika.BlockingConnection(
        pika.ConnectionParameters(
            spec.host,
            spec.port,
            vhost,
            External()
            if identity.certificate
            else pika.PlainCredentials(identity.user, identity.password),
            ssl_options=pika.SSLOptions(context, spec.host),
            socket_timeout=5,
            stack_timeout=10,
        )
    )


def publish_operation(exchange: str, key: str) -> Callable[[BlockingChannel], Any]:
    def publish(channel: BlockingChannel) -> None:
        channel.confirm_delivery()
        channel.basic_publish(exchange, key, b"matrix")

    return publish


def get_operation(queue: str) -> Callable[[BlockingChannel], Any]:
    """Gets a message and puts it back."""

    def get(channel: BlockingChannel) -> None:
        method, _, _ = channel.basic_get(queue)
        if method is not None:
            channel.basic_nack(method.delivery_tag, requeue=True)

    return get


def _consume_and_cancel(channel: BlockingChannel) -> None:
    channel.basic_cancel(channel.basic_consume(QUEUE, lambda *_: None))


AMQP: dict[str, Callable[[BlockingChannel], Any]] = {
    "connect": lambda _: None,
    "declare a queue": lambda c: c.queue_declare(
        SCRATCH, durable=True, arguments={"x-queue-type": "quorum"}
    ),
    "declare another region's upstream queue": lambda c: c.queue_declare(OTHERS, durable=True),
    "declare an exchange": lambda c: c.exchange_declare(SCRATCH, "fanout"),
    "redeclare the exchange": lambda c: c.exchange_declare(EXCHANGE, "topic", durable=True),
    "delete the exchange": lambda c: c.exchange_delete(EXCHANGE, if_unused=True),
    # A quorum queue that is asked to be empty says, to who may delete it, that it can't be asked so.
    "delete the queue": lambda c: c.queue_delete(QUEUE, if_empty=True),
    "purge the queue": lambda c: c.queue_purge(QUEUE),
    "get from the queue": get_operation(QUEUE),
    "consume from the queue": _consume_and_cancel,
    "bind the queue": lambda c: c.queue_bind(QUEUE, EXCHANGE, SCRATCH),
    "unbind the queue": lambda c: c.queue_unbind(QUEUE, EXCHANGE, SCRATCH),
    "bind the exchange": lambda c: c.exchange_bind(EXCHANGE, "amq.topic", SCRATCH),
    "publish": publish_operation(EXCHANGE, SCRATCH),
    "publish by the default exchange": publish_operation("", QUEUE),
    "publish by amq.topic": publish_operation("amq.topic", SCRATCH),
    "get what the link keeps": get_operation(CARRIED),
    "bind what the link keeps": lambda c: c.queue_bind(CARRIED, EXCHANGE, SCRATCH),
    "unbind what the link keeps": lambda c: c.queue_unbind(CARRIED, EXCHANGE, SCRATCH),
}
"""What is tried over AMQPS from outside, by name. Those that succeed leave the estate as it was, but for
what `SCRATCH` and `OTHERS` name."""

_USER = {"password": SCRATCH, "tags": "administrator"}
_GET = {"count": 1, "ackmode": "ack_requeue_true", "encoding": "auto"}
_MESSAGE = {"properties": {}, "routing_key": SCRATCH, "payload": "x", "payload_encoding": "string"}

MANAGEMENT: dict[str, tuple[str, str, Mapping[str, Any] | None]] = {
    "who am I": ("GET", "/api/whoami", None),
    "see nodes": ("GET", "/api/nodes", None),
    "list queues": ("GET", f"/api/queues/{VHOST}", None),
    "see users": ("GET", "/api/users", None),
    "export definitions": ("GET", "/api/definitions", None),
    "import definitions": ("POST", "/api/definitions", {"users": []}),
    "make an administrator": ("PUT", f"/api/users/{SCRATCH}", _USER),
    "remove the administrator": ("DELETE", f"/api/users/{SCRATCH}", None),
    "make a queue": ("PUT", f"/api/queues/{VHOST}/{SCRATCH}", {"durable": True}),
    "remove a queue": ("DELETE", f"/api/queues/{VHOST}/{SCRATCH}", None),
    "set a policy": (
        "PUT",
        f"/api/policies/{VHOST}/{SCRATCH}",
        {"pattern": "^none$", "definition": {"max-length": 1}, "apply-to": "queues"},
    ),
    "remove a policy": ("DELETE", f"/api/policies/{VHOST}/{SCRATCH}", None),
    "read a message": ("POST", f"/api/queues/{VHOST}/{QUEUE}/get", _GET),
    "publish a message": ("POST", f"/api/exchanges/{VHOST}/{EXCHANGE}/publish", _MESSAGE),
}
"""What is tried at the management API, through the region's Kubernetes API."""


def connect_when_below_limit(estate: Estate, identity: Identity) -> pika.BlockingConnection:
    """The same, as soon as the broker has counted out connections of the user that ended before: being at its
    limit is no answer to what is tried."""
    end = time.monotonic() + PATIENCE
    while True:
        try:
            return connect(estate, identity)
        except exceptions.ProbableAccessDeniedError as error:
            # A limit of none is an answer.
            at_limit = re.search(r"connection limit \([1-9]", str(error))
            if not at_limit or time.monotonic() > end:
                raise
            time.sleep(0.5)


def amqp_outcome(
    estate: Estate, identity: Identity, operation: str | Callable[[BlockingChannel], Any]
) -> Outcome:
    """Tries one operation, by its name in `AMQP` or itself, over AMQPS on a connection of its own.

    Raises:
        Exception: an answer that is neither success nor refusal: the cell proves nothing.
    """
    try:
        connection = connect_when_below_limit(estate, identity)
        try:
            attempt = AMQP[operation] if isinstance(operation, str) else operation
            attempt(connection.channel())
        finally:
            if connection.is_open:
                connection.close()
    except (
        exceptions.ProbableAuthenticationError,
        exceptions.ProbableAccessDeniedError,
        exceptions.AuthenticationError,
    ):
        return "refused"
    except (exceptions.ChannelClosedByBroker, exceptions.ConnectionClosedByBroker) as error:
        if error.reply_code in _REFUSED:
            return "refused"
        if error.reply_code in _PERMITTED:
            return "done"
        raise
    except exceptions.AMQPConnectionError as error:
        # Before the tune is over pika wraps what the broker said.
        inner = error.args[0] if error.args else None
        if isinstance(inner, exceptions.ConnectionClosedByBroker) and inner.reply_code in _REFUSED:
            return "refused"
        raise
    return "done"


def management_outcome(estate: Estate, identity: Identity, operation: str) -> Outcome:
    """Tries one operation at east's management API.

    Raises:
        AssertionError: an answer that is neither success nor refusal.
    """
    method, path, body = MANAGEMENT[operation]
    status, text = call_management_api(estate, identity, method, path, body)
    if status in (200, 201, 204):
        return "done"
    # 401 says both "who are you" and "you may not"; of a direct connection the broker says 400.
    if status in (401, 403) or (status == 400 and "not_allowed" in text.lower()):
        return "refused"
    raise AssertionError(f"{operation}: HTTP {status} {text}")


def call_management_api(
    estate: Estate,
    identity: Identity,
    method: str,
    path: str,
    body: Mapping[str, Any] | None = None,
) -> tuple[int, str]:
    """East's answer: HTTP status and text."""
    context = ssl.create_default_context(cadata=estate.outputs.ca)
    name = estate.outputs.regions["east"].server_name
    token = base64.b64encode(f"{identity.user}:{identity.password}".encode()).decode()
    headers = {"Authorization": f"Basic {token}", "Content-Type": "application/json"}
    api = region_cluster(estate, "east")
    with forward_port(api, estate.outputs.namespace, "rabbitmq-0", PORT) as raw:
        connection = http.client.HTTPConnection(name, PORT, timeout=10)
        connection.sock = context.wrap_socket(raw, server_hostname=name)
        content = json.dumps(body) if body is not None else None
        with contextlib.closing(connection):
            connection.request(method, path, content, headers)
            answer = connection.getresponse()
            return answer.status, answer.read().decode(errors="replace")
