"""Two regions that replicate queues, with no topology in the stack file but an empty vhost and one user."""

from __future__ import annotations

import contextlib
import json
from typing import Any

import pika

from tests.lab.conftest import warren
from tests.lab.fenced import ARGUMENTS, Roles
from tests.lab.kube import region_cluster, run_in_broker
from tests.lab.messaging import VHOST
from tests.lab.waiting import poll_until
from warren.clients.objects import make_reference
from warren.clients.stack.region import LiveRegion, api_path, list_queues
from warren.components.shared.client_settings import build_client_document

USER = "app"
EVERYTHING = {"configure": ".*", "write": ".*", "read": ".*"}
QUORUM = {"x-queue-type": "quorum"}
STREAM = {"x-queue-type": "stream"}
BACKUPS = "backups"


class Replicated(Roles):
    """Three brokers in east, one in west."""

    def adapt(self, config: dict[str, Any]) -> None:
        config["warren:regions"]["east"]["broker"] = {"replicas": 3}
        config["warren:broker"]["plugins"] = ["rabbitmq_mqtt", "rabbitmq_stream"]
        additional = {"mqtt.durable_queue_type": "quorum", "mqtt.vhost": VHOST}
        config["warren:broker"]["configuration"]["additional"] = additional
        config["warren:lab"]["restic"] = True
        config["warren:backup"] = {
            "to": {"volume": {"claim": BACKUPS}},
            "schedule": None,
            "image": "lab.local/restic:1",
            "image_pull_policy": "Never",
        }
        config["warren:dr"]["exclude"] = [{"vhost": VHOST, "queues": "^local[.]"}]
        config["warren:topology"] = {
            "vhosts": {VHOST: {"convert_classic_queues": True}},
            "users": {USER: {"role": "application", "permissions": {VHOST: EVERYTHING}}},
        }

    def run(self, *arguments: str, code: int = 0) -> str:
        done = warren(*arguments, *ARGUMENTS, cwd=self.directory)
        print(done.stderr, done.stdout)
        assert done.returncode == code, done.stderr[-3000:] + done.stdout[-1000:]
        return done.stdout

    def reset(self) -> None:
        for region in self.lab.state().cut:
            self.lab.heal(region)
        poll_until(lambda: self.hears("east", "west") and self.hears("west", "east"))
        if self.sides()[0] == "west":
            self.switch_over("east")
        with self.management("east") as management:
            for name in self.count_messages("east"):
                management.delete(api_path("queues", VHOST, name))
        poll_until(lambda: not self.count_messages("west"), lambda: self.count_messages("west"))
        poll_until(lambda: self.status_now()["verdict"] == "healthy", self.status_now)

    def describe_client(self, region: str, protocol: str) -> dict[str, Any]:
        """What the stack's outputs tell a client of a protocol."""
        outputs = self.outputs
        found = build_client_document(
            outputs.client, USER, outputs.users[USER], outputs.ca, region=region
        )
        return {
            "host": found["host"],
            "password": found["password"],
            **found["protocols"][protocol],
        }

    def ctl(self, region: str, *arguments: str) -> str:
        return run_in_broker(self, region, "rabbitmqctl", "-q", *arguments)

    def management(self, region: str):
        return LiveRegion(self.outputs, region, self.directory).management()

    def get(self, region: str, kind: str, *names: str) -> Any:
        with self.management(region) as management:
            return management.get(api_path(kind, *names))

    def count_messages(self, region: str) -> dict[str, int | None]:
        """Of each application's queue, as of some seconds ago."""
        with self.management(region) as management:
            rows = list_queues(management)
        return {row["name"]: row.get("messages") for row in rows if row["vhost"] == VHOST}

    def lose(self, lost: str, to: str, *more: str) -> dict[str, Any]:
        """Cuts the primary off, and fails over."""
        self.lab.cut(lost)
        poll_until(lambda: not self.hears(to, lost))
        return self.failover(to, lost, *more)

    def wait_for_stream(self, region: str, name: str, bodies: list[bytes]) -> None:
        """Until a stream of an open region has these messages and no others, in any order."""

        def read() -> list[bytes]:
            with self.channel(region) as channel:
                return sorted(body for _, _, body in read_stream(channel, name))

        poll_until(lambda: read() == sorted(bodies), lambda: f"{len(read())} of {len(bodies)}")

    def wait_until_empty(self, region: str) -> None:
        poll_until(
            lambda: all(count == 0 for count in self.count_messages(region).values()),
            lambda: self.count_messages(region),
        )

    @contextlib.contextmanager
    def channel(self, region: str, user: str = USER, password: str | None = None):
        """A channel with confirms."""
        connection = poll_until(lambda: self.connect(region, user, password))
        try:
            channel = connection.channel()
            channel.confirm_delivery()
            yield channel
        finally:
            with contextlib.suppress(pika.exceptions.AMQPError, OSError):
                connection.close()

    def hears(self, region: str, other: str) -> bool:
        peers = (self.report(region).get("role") or {}).get("peers", {})
        return bool(peers.get(other, {}).get("heard"))

    def switch_over(self, to: str, command: str = "switchover") -> dict[str, Any]:
        """Makes a region primary as soon as nothing is in the way."""
        change = (command, "--to", to)
        poll_until(lambda: not self.in_the_way(*change), lambda: self.in_the_way(*change))
        return json.loads(self.run(*change, "--yes", "--json"))


def create_volumes(stack):
    for region in stack.outputs.regions:
        claim = {
            "apiVersion": "v1",
            "kind": "PersistentVolumeClaim",
            "metadata": {"name": BACKUPS, "namespace": stack.outputs.namespace},
            "spec": {
                "accessModes": ["ReadWriteOnce"],
                "resources": {"requests": {"storage": "1Gi"}},
            },
        }
        region_cluster(stack, region).apply(make_reference(claim), claim)


def consume_all(channel, queue: str) -> list[tuple[Any, Any, bytes]]:
    """Acknowledges and returns all that a queue holds."""
    count = channel.queue_declare(queue, passive=True).method.message_count
    found = []
    channel.basic_qos(prefetch_count=500)
    if count:
        for method, properties, body in channel.consume(queue, inactivity_timeout=60):
            assert method is not None, f"only {len(found)} of {count} messages of {queue} came"
            found.append((method, properties, body))
            channel.basic_ack(method.delivery_tag)
            if len(found) == count:
                break
    channel.cancel()
    return found


def read_stream(channel, name: str) -> list[tuple[Any, Any, bytes]]:
    """Returns all that a stream holds."""
    found = []
    channel.basic_qos(prefetch_count=500)
    deliveries = channel.consume(name, arguments={"x-stream-offset": "first"}, inactivity_timeout=2)
    for method, properties, body in deliveries:
        if method is None:
            break
        found.append((method, properties, body))
        channel.basic_ack(method.delivery_tag)
    channel.cancel()
    return found
