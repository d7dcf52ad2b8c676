"""An application that was written for classic queues."""

from __future__ import annotations

import base64
import contextlib
import hmac
import json
import time

import pika
import pytest

from tests.brokers.cluster import Cluster
from tests.brokers.waiting import SECONDS, wait_for_value, wait_until

_KEY = b"the key of this test's tokens, long enough"
_ACCEPT_TOKENS = """
{ok, _} = application:ensure_all_started(jose),
Jwk = #{<<"alg">> => <<"HS256">>, <<"kty">> => <<"MAC">>, <<"value">> => Key},
Keys = [{default_key, <<"test">>}, {signing_keys, #{<<"test">> => {map, Jwk}}}],
Backend = [{resource_server_id, <<"rabbitmq">>}, {key_config, Keys}],
application:set_env([{rabbitmq_auth_backend_oauth2, Backend},
                     {rabbit, [{auth_backends, [rabbit_auth_backend_internal, rabbit_auth_backend_oauth2]}]}])
"""
_SET_TIMEOUT = "application:set_env(rabbit, consumer_timeout, Timeout)"


def sign_token(expiry: int, pattern="*") -> str:
    """Returns an OAuth 2 token with all permissions for the names that match."""

    def encode(data: bytes) -> bytes:
        return base64.urlsafe_b64encode(data).rstrip(b"=")

    scopes = [f"rabbitmq.{kind}:*/{pattern}" for kind in ("configure", "write", "read")]
    claims = {"sub": "application", "aud": "rabbitmq", "exp": expiry, "scope": scopes}
    text = b".".join(encode(json.dumps(part).encode()) for part in ({"alg": "HS256"}, claims))
    return (text + b"." + encode(hmac.digest(_KEY, text, "sha256"))).decode()


class Client:
    """Its queues are durable and have no type; `max_length=1` is the argument `x-max-length`."""

    def __init__(self, cluster: Cluster, vhost: str, token: str | None = None) -> None:
        self.cluster, self.vhost = cluster, vhost
        parameters = cluster.broker.describe_client(vhost)
        if token:
            cluster.evaluate(_ACCEPT_TOKENS, Key=_KEY.decode())
            parameters.credentials = pika.PlainCredentials("", token)
        self.connection = pika.BlockingConnection(parameters)
        self.channel = self.connection.channel()
        self.channel.confirm_delivery()

    def close(self) -> None:
        with contextlib.suppress(pika.exceptions.AMQPError):
            self.connection.close()

    def connect_again(self, token: str | None = None) -> contextlib.closing[Client]:
        return contextlib.closing(Client(self.cluster, self.vhost, token))

    def refresh_token(self, pattern="*") -> None:
        self.connection.update_secret(sign_token(int(time.time()) + 3600, pattern), "refreshed")

    @contextlib.contextmanager
    def shorten_consumer_timeout(self):
        """Gives the broker's new consumers a tenth of a second, in the place of half an hour."""
        self.cluster.evaluate(_SET_TIMEOUT, Timeout=100)
        try:
            yield
        finally:
            self.cluster.evaluate(_SET_TIMEOUT, Timeout=1_800_000)

    def outlast_consumer_timeout(self) -> None:
        """Returns when a quorum queue has taken back a message that it delivers now."""
        with self.connect_again() as other:
            other.declare("clock", queue_type="quorum")
            other.publish("", key="clock")
            other.wait_for_count(1, "clock")
            other.channel.basic_get("clock")
            other.wait_until_timed_out()
        self.channel.queue_delete("clock")

    def wait_until_timed_out(self) -> None:
        """Waits until the broker has closed the channel, which holds a message of basic.get."""
        with pytest.raises(pika.exceptions.ChannelClosedByBroker, match="timed out"):
            wait_until(self.connection.process_data_events)

    def receive(self, count: int, name="work") -> list[tuple[bytes, int | None]]:
        """Consumes without a prefetch, and holds the messages."""
        deliveries = self.channel.consume(name, inactivity_timeout=SECONDS)
        received = [next(deliveries) for _ in range(count)]
        return [(body, properties.priority) for _, properties, body in received]

    def attempt(self, method: str, *values, **options) -> int:
        """Calls a method on a new channel, which stays open. Returns the reply code."""
        try:
            getattr(self.connection.channel(), method)(*values, **options)
        except pika.exceptions.ChannelClosedByBroker as error:
            return error.reply_code
        return 200

    def declare(self, name="work", **arguments) -> int:
        table = {"x-" + key.replace("_", "-"): value for key, value in arguments.items()}
        return self.attempt("queue_declare", name, durable=True, arguments=table)

    def publish(self, *bodies, key="work", exchange="", **properties) -> int:
        """Returns how many were confirmed."""
        confirmed = 0
        for body in bodies:
            with contextlib.suppress(pika.exceptions.NackError):
                self.channel.basic_publish(
                    exchange, key, str(body), pika.BasicProperties(**properties)
                )
                confirmed += 1
        return confirmed

    def count_ready(self, name="work") -> int:
        return self.channel.queue_declare(name, passive=True).method.message_count

    def wait_for_count(self, count: int, name="work") -> None:
        wait_for_value(lambda: self.count_ready(name), count)

    def drain(self, name="work") -> list[tuple[bytes, int | None]]:
        gets = iter(lambda: self.channel.basic_get(name, auto_ack=True), (None, None, None))
        return [(body, properties.priority) for _, properties, body in gets]

    def read_type(self, name="work") -> str | None:
        """Returns None for a queue that does not exist, without using one that does."""
        return self.cluster.evaluate(
            "case rabbit_amqqueue:lookup(rabbit_misc:r(Vhost, queue, Name)) of "
            "{ok, Queue} -> rabbit_queue_type:short_alias_of(amqqueue:get_type(Queue)); _ -> null end",
            Vhost=self.vhost,
            Name=name,
        )
