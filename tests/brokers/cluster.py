"""A cluster of bare brokers, and what tests do with it as its clients and its administrator."""

from __future__ import annotations

import base64
import contextlib
import http.client
import json
import secrets
import shutil
import socket
import subprocess
from pathlib import Path
from typing import Any
from urllib.parse import quote

import pika

from tests.brokers.broker import HOST, RELEASE, Broker, find_free_port
from tests.brokers.image import build_command
from tests.brokers.waiting import SECONDS, wait_until
from warren.lab.images import DEBIAN_SERIES, DEFAULT_RABBITMQ

_COUNT = """
case rabbit_amqqueue:lookup(rabbit_misc:r(Vhost, queue, Name)) of
    {ok, Queue} ->
        case amqqueue:get_pid(Queue) of
            {_, _} = Server ->
                case ra:consistent_query(Server, {rabbit_fifo, query_messages_total, []}) of
                    {ok, Count, _} -> Count;
                    _ -> null
                end;
            Writer -> try maps:get(committed_offset, osiris:get_stats(Writer)) + 1 catch _:_ -> null end
        end;
    _ -> null
end
"""


def make_bodies(prefix: str, count: int, size=0) -> list[bytes]:
    return [f"{prefix}-{number:07}".encode().ljust(size) for number in range(count)]


class Cluster:
    """`plain` brokers have no plugin of ours. The administrator is `guest`."""

    stream_login = ("/", "guest", "guest")

    def __init__(self, name: str, directory: Path, size=1, *, plain=False, release=None) -> None:
        self.name, self.directory = name, directory / name
        self.directory.mkdir()
        (self.directory / "cookie").write_text(secrets.token_hex())
        port = find_free_port()
        self._epmd = subprocess.Popen(
            build_command(self.directory, "epmd", "-address", HOST, "-port", str(port))
        )
        self.brokers = [
            Broker(
                f"{name}{number}", self.directory / str(number), port, plain=plain, release=release
            )
            for number in range(size)
        ]

    @property
    def broker(self) -> Broker:
        """One that runs, if any does."""
        return max(self.brokers, key=lambda broker: broker.is_running)

    def start(self) -> None:
        # The plugin of an earlier release knows no later series.
        is_earlier = any(broker.release not in (None, RELEASE) for broker in self.brokers)
        for broker in self.brokers:
            broker.series = broker.series or (DEBIAN_SERIES if is_earlier else DEFAULT_RABBITMQ)
            if not broker.is_running:
                broker.start()

    def wait_until_started(self) -> None:
        for broker in self.brokers:
            broker.wait_until_started()
        for broker in self.brokers[1:]:
            broker.evaluate(
                "Node = binary_to_atom(First), "
                "lists:member(Node, rabbit_nodes:list_members()) "
                "orelse (ok = rabbit_db_cluster:join(Node, disc))",
                First=self.brokers[0].node,
            )

    def kill(self) -> None:
        for broker in self.brokers:
            broker.kill()

    def copy_disks(self, source: str, target: str) -> None:
        """Kills the brokers, and copies a folder of each over another. They run on the one named `data`."""
        self.kill()
        for broker in self.brokers:
            shutil.rmtree(broker.directory / target, ignore_errors=True)
            shutil.copytree(broker.directory / source, broker.directory / target)

    def close(self) -> None:
        self.kill()
        self._epmd.kill()
        self._epmd.wait()

    def evaluate(self, expressions: str, **variables: Any) -> Any:
        return self.broker.evaluate(expressions, **variables)

    def request(self, method: str, *path: str, body=None, user="guest") -> tuple[int, Any]:
        """Returns the status and the JSON of the management API's answer. A password is its user's name."""
        login = base64.b64encode(f"{user}:{user}".encode()).decode()
        headers = {"authorization": f"Basic {login}", "content-type": "application/json"}
        headers["user-agent"] = "test"
        url = "/api/" + "/".join(quote(part, safe="") for part in path)
        connection = http.client.HTTPConnection(HOST, self.broker.ports["http"], timeout=SECONDS)
        with contextlib.closing(connection):
            content = body if isinstance(body, bytes | None) else json.dumps(body)
            connection.request(method, url, content, headers)
            response = connection.getresponse()
            return response.status, json.loads(response.read() or "null")

    def get(self, *path: str) -> Any:
        """Returns None for what does not exist."""
        status, answer = self.request("GET", *path)
        assert status in (200, 404), answer
        return answer if status == 200 else None

    def put(self, *path: str, **body: Any) -> None:
        status, answer = self.request("PUT", *path, body=body)
        assert status < 300, answer

    def connect(self, vhost="/") -> pika.BlockingConnection:
        return pika.BlockingConnection(self.broker.describe_client(vhost))

    def connect_to_streams(self) -> socket.socket:
        return socket.create_connection((HOST, self.broker.ports["stream"]), SECONDS)

    @contextlib.contextmanager
    def channel(self, vhost="/"):
        connection = self.connect(vhost)
        try:
            yield connection.channel()
        finally:
            with contextlib.suppress(pika.exceptions.AMQPError):
                connection.close()

    def declare(self, *names: str, **arguments: Any) -> None:
        """Declares quorum queues; `max_length=1` is the argument `x-max-length`."""
        table = {"x-" + key.replace("_", "-"): value for key, value in arguments.items()}
        with self.channel() as channel:
            for name in names:
                channel.queue_declare(
                    name, durable=True, arguments={"x-queue-type": "quorum"} | table
                )

    def publish(self, key: str, bodies, exchange="", **properties: Any) -> None:
        """Returns when the broker has confirmed all."""
        with self.channel() as channel:
            channel.tx_select()
            for number, body in enumerate(bodies, 1):
                channel.basic_publish(exchange, key, body, pika.BasicProperties(**properties))
                if number % 1000 == 0 or len(body) > 2**19:
                    channel.tx_commit()
            channel.tx_commit()

    def count(self, name: str, vhost="/") -> int | None:
        """Returns all messages of a quorum queue or the offsets of a stream; None if it does not answer."""
        return self.evaluate(_COUNT, Vhost=vhost, Name=name)

    def consume(self, name: str, count: int | None = None) -> list[bytes]:
        """Acknowledges so many of a queue's messages, or all that it has, and returns their bodies."""
        wait_until(lambda: self.count(name) is not None)
        count, bodies = self.count(name) if count is None else count, []
        with self.channel() as channel:
            channel.basic_qos(prefetch_count=min(count, 500))
            deliveries = channel.consume(name, inactivity_timeout=SECONDS)
            while len(bodies) < count:
                method, _, body = next(deliveries)
                assert method, f"only {len(bodies)} of {count} messages came"
                channel.basic_ack(method.delivery_tag)
                bodies.append(body)
            channel.cancel()
        return bodies

    def read_stream(self, name: str, vhost="/") -> list[bytes]:
        """Returns the bodies of a stream as of now; none if it does not exist."""
        end, bodies = self.count(name, vhost), []
        if not end:
            return bodies
        with self.channel(vhost) as channel:
            channel.basic_qos(prefetch_count=500)
            first = {"x-stream-offset": "first"}
            # The last offset may be one of RabbitMQ's own, which is not delivered.
            for method, properties, body in channel.consume(
                name, arguments=first, inactivity_timeout=5
            ):
                if method:
                    channel.basic_ack(method.delivery_tag)
                    bodies.append(body)
                if not method or properties.headers["x-stream-offset"] >= end - 1:
                    break
        return bodies
