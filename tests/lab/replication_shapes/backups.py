"""Two regions with backups on an S3 server, and a history of messages in them."""

import json

import pika

from tests.lab.conftest import warren
from tests.lab.fenced import ARGUMENTS, Roles
from tests.lab.kube import region_cluster
from tests.lab.messaging import EXCHANGE, VHOST
from tests.lab.replication_shapes.s3_server import BUCKET, s3_server
from warren.clients.objects import make_reference
from warren.clients.stack.region import LiveRegion, list_queues
from warren.lab.images import DEFAULT_RABBITMQ
from warren.lab.restic import RESTIC

URGENT = "urgent é/orders"
"""Gets every tenth message, by a headers exchange behind the topic exchange. Nobody consumes it."""

UNACKNOWLEDGED = {*range(3000, 4000, 2), *range(4000, 10_000)}
"""Of the 10,000 messages in the work queue, at the time to restore to."""

BY_HAND = {
    "vhosts": [{"name": "by hand"}],
    "users": [{"name": "ann", "password": "of ann", "tags": ["management"]}],
    "permissions": [{"user": "ann", "vhost": "by hand", "configure": "", "write": "", "read": "q"}],
    "global_parameters": [{"name": "team", "value": {"on call": "ann"}}],
    "policies": [{"vhost": "by hand", "name": "p", "pattern": "", "definition": {"max-length": 5}}],
    "exchanges": [
        {"vhost": "by hand", "name": "x", "type": "direct", "durable": True, "internal": True}
    ],
    "queues": [{"vhost": "by hand", "name": "q", "durable": True}],
    "bindings": [
        {
            "vhost": "by hand",
            "source": "x",
            "destination": "q",
            "destination_type": "queue",
            "routing_key": "k",
        }
    ],
}


def build_message(number):
    """Routing key, properties and body."""
    headers = {
        "urgent": number % 10 == 0,
        "number": number,
        "city": "Zürich",
        "x-trace": {"hops": ["a", 2]},
    }
    properties = pika.BasicProperties(
        content_type="application/octet-stream",
        content_encoding="identity",
        headers=headers,
        delivery_mode=2,
        priority=4,
        correlation_id=f"c-{number}",
        reply_to="answers",
        expiration="86400000" if number % 7 == 0 else None,
        message_id=str(number),
        timestamp=1_800_000_000 + number,
        type="order",
        user_id="producer",
        app_id="shop",
    )
    return f"order.{number % 3}", properties, b"confidential\xff\0%d" % number


class BackedUp(Roles):
    """`moment` is the time to restore to, and `definitions` those of east then."""

    def __init__(self, directory, cleanup):
        super().__init__(directory)
        self.lab.up(["east", "west"], [DEFAULT_RABBITMQ, RESTIC.tag])
        s3, self.keys = cleanup.enter_context(s3_server(self.lab, directory / "s3"))
        self.bucket = directory / "s3" / "data" / BUCKET
        self.backup = {"to": {"s3": s3}, "schedule": None}

    def adapt(self, config):
        config["warren:lab"]["restic"] = True
        image = {"image": "lab.local/restic:1", "image_pull_policy": "Never"}
        config["warren:backup"] = self.backup | image
        shop = config["warren:topology"]["vhosts"][VHOST]
        shop["exchanges"]["by.header"] = {"type": "headers", "internal": True}
        shop["queues"][URGENT] = {}
        shop["bindings"] += [
            {"exchange": EXCHANGE, "to_exchange": "by.header", "routing_key": "order.*"},
            {"exchange": "by.header", "queue": URGENT, "arguments": {"urgent": True}},
        ]
        rights = {VHOST: {"read": "^(orders.work|urgent .*|beside)$"}}
        config["warren:topology"]["users"]["auditor"] = {
            "role": "application",
            "permissions": rights,
        }

    def apply(self, region, kind, name, **content):
        metadata = {"name": name, "namespace": self.outputs.namespace}
        body = {"apiVersion": "v1", "kind": kind, "metadata": metadata, **content}
        region_cluster(self, region).apply(make_reference(body), body)

    def run(self, *command):
        return warren(*command, *ARGUMENTS, cwd=self.directory)

    def answer(self, *command):
        done = self.run(*command, "--json")
        assert done.returncode == 0, done.stdout + done.stderr
        print(done.stderr)
        return json.loads(done.stdout)

    def management(self, region="east"):
        return LiveRegion(self.outputs, region, self.directory).management()

    def held(self):
        with self.management() as management:
            return {item["name"]: item.get("messages") for item in list_queues(management)}

    def exported(self, region="east"):
        """Normalised: in order, and without what belongs to one life of a cluster."""
        with self.management(region) as management:
            found = management.get("/api/definitions")
        return {
            section: sorted(
                json.dumps(item, sort_keys=True)
                for item in items
                if not item.get("name", "").startswith(("warren_", "internal_", "imported_"))
            )
            for section, items in found.items()
            if isinstance(items, list)
        }

    def send(self, numbers):
        with self.connect("east", "producer") as connection:
            channel = connection.channel()
            channel.tx_select()
            for number in numbers:
                key, properties, body = build_message(number)
                channel.basic_publish(EXCHANGE, key, body, properties)
                if number % 500 == 0:
                    channel.tx_commit()
            channel.tx_commit()

    def take(self, queue, count, acknowledging=lambda _: True):
        """The next messages of a queue."""
        found = []
        with self.connect("east", "auditor") as connection:
            channel = connection.channel()
            channel.basic_qos(prefetch_count=1000)
            deliveries = channel.consume(queue, inactivity_timeout=120)
            for _, (method, properties, body) in zip(range(count), deliveries, strict=False):
                assert method, f"only {len(found)} messages came"
                found.append((method.routing_key, properties, body))
                if acknowledging(int(properties.message_id)):
                    channel.basic_ack(method.delivery_tag)
        return found
