"""A vhost with workers and their dead letters, for the tests of `warren queues`."""

import json

import pika
from typer.testing import CliRunner

from tests.brokers.waiting import wait_for_value, wait_until
from warren.cli.app import app

QUORUM = {"x-queue-type": "quorum"}


class Shop:
    """A vhost with the queue `dead`, which gets the dead letters that have a key `order.*`."""

    def __init__(self, cluster, vhost, channel):
        self.cluster, self.vhost, self.channel = cluster, vhost, channel
        channel.confirm_delivery()
        for name in ("orders", "dlx"):
            channel.exchange_declare(name, "topic", durable=True)

    def declare(self, name, arguments=QUORUM, exchange="", key="order.*"):
        self.channel.queue_declare(name, durable=True, arguments=arguments)
        if exchange:
            self.channel.queue_bind(name, exchange, key)

    def declare_worker(self, name, key="order.*", **more):
        arguments = {"x-" + word.replace("_", "-"): value for word, value in more.items()}
        self.declare(name, QUORUM | {"x-dead-letter-exchange": "dlx"} | arguments, "orders", key)

    def publish(self, exchange, key, bodies, **properties):
        for body in bodies:
            self.channel.basic_publish(exchange, key, body, pika.BasicProperties(**properties))

    def count(self, name):
        return self.channel.queue_declare(name, passive=True).method.message_count

    def take(self, name, count, *, rejects=False):
        """Waits until exactly so many are ready, and removes them."""
        wait_for_value(lambda: self.count(name), count)
        taken = []
        if count:
            for delivery in self.channel.consume(name):
                taken.append(delivery)
                if len(taken) == count:
                    break
            self.channel.cancel()
            settle = self.channel.basic_nack if rejects else self.channel.basic_ack
            settle(taken[-1][0].delivery_tag, True, *[False] * rejects)
        return taken

    def take_bodies(self, name, count):
        return [body for _, _, body in self.take(name, count)]

    def kill(self, queue, bodies, key="order.new", **properties):
        """Has a consumer reject new messages into `dead`."""
        before = self.count("dead")
        self.publish("orders", key, bodies, **properties)
        self.take(queue, len(bodies), rejects=True)
        wait_for_value(lambda: self.count("dead"), before + len(bodies))

    def kill_by_crashes(self):
        """Has one message reach `dead` with 4 deliveries, from the queue `crashing`, which is then gone."""
        before = self.count("dead")
        self.declare_worker("crashing", "order.crash", delivery_limit=3)
        self.publish("orders", "order.crash", [b"poison"])
        for _ in range(4):
            method = wait_until(lambda: self.channel.basic_get("crashing")[0])
            self.channel.basic_reject(method.delivery_tag)
        wait_for_value(lambda: self.count("dead"), before + 1)
        self.channel.queue_delete("crashing")

    def run(self, *arguments):
        return CliRunner().invoke(app, ["queues", *arguments, "--vhost", self.vhost])

    def run_json(self, *arguments):
        done = self.run(*arguments, "--json")
        assert done.stdout, done.exception
        return json.loads(done.stdout)


def read_kept(result):
    return {(kept["reason"], kept["queue"]): kept["messages"] for kept in result["kept"]}
