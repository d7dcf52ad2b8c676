"""A newcomer's cluster on one node, and the mistakes that are made with it by plain `pulumi up`."""

import contextlib
import json

import yaml

from tests.lab.waiting import poll_until
from tests.pulumi.interruptions import start_update
from tests.pulumi.own_stacks import OwnStack, consume, name_messages, publish
from tests.support.patience import PATIENCE
from warren.brokers.brokers import Brokers
from warren.clients.kubernetes import Cluster

_PROGRAM = """
import pulumi
import pulumi_kubernetes as kubernetes

import warren.components as mq

east = mq.RabbitMQCluster(
    "east", allowed_sources=["10.0.0.0/8"], service={{"deregistration_delay": "0s"}}, **{arguments},
    opts=pulumi.ResourceOptions(provider=kubernetes.Provider("east", context="east"), protect=False),
)
rights = dict.fromkeys(("configure", "write", "read"), "^orders$")
shop = mq.VirtualHost(
    "shop",
    clusters=[east],
    exchanges={{"orders": {{"type": "fanout"}}}},
    queues={{name: {{}} for name in {queues}}},
    bindings=[{{"exchange": "orders", "queue": name}} for name in {queues}],
    users={{"app": {{"role": "application", "permissions": {{"shop": rights}}}}}},
)
pulumi.export("credentials", shop.credentials("app", east))
"""
THREE = {"replicas": 3, "placement": {"host": "preferred"}}
TO_ONE = {"replicas": 1, "accept_loss": ["brokers/east"]}


class Newcomer:
    """`good` has the arguments of the last good program. Those of a single update are added to them."""

    def __init__(self, site, **good):
        self.site = site
        self.good = good
        self.queues = ["orders"]
        self.last_lines = ""
        self.stack = OwnStack(site, "shop")
        cluster = Cluster(site.environment["KUBECONFIG"], "east", site.directory)
        self.brokers = Brokers("east", cluster, "rabbitmq", print, PATIENCE)

    def write_program(self, **arguments):
        program = _PROGRAM.format(arguments=self.good | arguments, queues=self.queues)
        self.stack.write_text(program + self.last_lines)

    def update(self, *, fails=False, **arguments):
        self.write_program(**arguments)
        return self.stack.up(fails=fails)

    def start_update(self, *, is_killed=False, **arguments):
        self.write_program(**arguments)
        return start_update(self.stack.directory, self.site.environment, is_killed=is_killed)

    def await_warning(self, text):
        poll_until(lambda: text in self.site.kubectl("east", "get", "events"))

    def list_pods(self):
        return {pod["metadata"]["uid"] for pod in self.brokers.fetch_pods().values()}

    def read_object(self, name):
        return json.loads(self.site.kubectl("east", "get", name, "--output", "json"))

    def add_class(self, name):
        copy = self.read_object("storageclass/lab-local") | {"metadata": {"name": name}}
        file = self.site.directory / "class.yaml"
        file.write_text(yaml.safe_dump(copy))
        self.site.kubectl("east", "create", "--filename", file)

    def set_disk_limit(self, limit):
        self.brokers.run_command("rabbitmq-1", "rabbitmqctl", "set_disk_free_limit", limit)

    def raise_alarm(self):
        self.set_disk_limit("1000000GB")
        poll_until(lambda: self.brokers.fetch_cluster_state().alarms)

    @contextlib.contextmanager
    def keep_messages(self):
        """After the block, the cluster is healthy and has the messages that were confirmed before it."""
        bodies = name_messages("order")
        publish(self.stack.read_outputs()["credentials"], "east", "orders", "", bodies)
        yield
        self.stack.await_healthy()
        consume(self.stack.read_outputs()["credentials"], "east", "orders", bodies)
