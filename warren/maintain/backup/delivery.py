"""Reaches a region's queues by AMQP, through its Kubernetes API."""

from __future__ import annotations

import contextlib
import secrets
from collections.abc import Generator

import pika
from pika.adapters.blocking_connection import BlockingChannel
from pika.adapters.utils.connection_workflow import AMQPConnectorException
from pika.exceptions import AMQPError, ChannelClosedByBroker

from warren.clients.stack.region import LiveRegion, api_path, translate_failures
from warren.clients.stack.temporary import create_user, delete_afterwards
from warren.clients.streams import forward_local_port
from warren.clients.tls import create_tls_context
from warren.errors import WarrenError

AGAIN = "Some messages may be restored already: run the command again with --replace."

_PORT = 5671


def make_scratch_name(purpose: str) -> str:
    return f"warren.{purpose}.{secrets.token_hex(4)}"


@contextlib.contextmanager
def open_channel(region: LiveRegion, vhost: str) -> Generator[BlockingChannel]:
    """Opens an AMQP channel as a temporary user, since the administrator may not connect by AMQP.

    Raises:
        WarrenError: the connection failed, or a queue refused messages.
    """
    user = make_scratch_name("restore")
    with delete_afterwards(region, [api_path("users", user)]), translate_failures(region.name):
        with region.management() as management:
            # An impersonator may keep the messages' user_id.
            password = create_user(
                management,
                user,
                [vhost],
                tags="impersonator",
                read="^warren[.]verify[.]",
                write="^warren[.]restore[.]",
            )
        trust = create_tls_context(region.login.ca)
        with forward_local_port(region.cluster, region.namespace, region.pods[0], _PORT) as port:
            parameters = pika.ConnectionParameters(
                "127.0.0.1",
                port,
                vhost,
                pika.PlainCredentials(user, password),
                ssl_options=pika.SSLOptions(trust, region.login.server_name),
                heartbeat=300,
                stack_timeout=60,
                blocked_connection_timeout=300,
            )
            try:
                with pika.BlockingConnection(parameters) as connection:
                    yield connection.channel()
            except ChannelClosedByBroker as error:
                raise WarrenError(
                    f"{region.name} refused messages: {error.reply_text}.",
                    f"If a queue is full, raise its limit or restore with --into. {AGAIN}",
                ) from None
            except AMQPError, AMQPConnectorException:
                raise WarrenError(
                    f"The connection to {region.name} failed, or an alarm blocked it.", AGAIN
                ) from None


def decode_properties(encoded: bytes) -> pika.BasicProperties:
    """Decodes the properties of a message, as far as Python has types for them."""
    properties = pika.BasicProperties()
    with contextlib.suppress(ValueError, OverflowError, AMQPError):
        properties.decode(encoded)
    return properties
