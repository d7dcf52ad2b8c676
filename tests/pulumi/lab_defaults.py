"""Fits an example program to the lab: its images, and small brokers.

A project imports its copy of this module before it runs the example.
"""

import functools

import warren.components as mq
from warren.components import coredns
from warren.lab.images import DEFAULT_RABBITMQ

BROKER = {
    "image": f"lab.local/rabbitmq:{DEFAULT_RABBITMQ}",
    "version": DEFAULT_RABBITMQ,  # a generated project has that of its own image
    "image_pull_policy": "Never",
    "replicas": 1,
    "storage": "1Gi",
    "resources": {"cpu_request": "50m", "memory": "768Mi"},
    "configuration": {"disk_free_limit": "100M"},
    "drain_timeout": "60s",
}
SERVER = {"image": "lab.local/monitoring:1", "storage": "1Gi", "resources": {"cpu_request": "20m"}}


def add_defaults(component, **defaults):
    component.__init__ = functools.partialmethod(component.__init__, **defaults)


def fit_estates(create=mq.Estate.__init__):
    def create_small(self, name, *, broker, **arguments):
        create(self, name, broker=BROKER | broker, **arguments)

    mq.Estate.__init__ = create_small


def fit_to_lab():
    add_defaults(mq.RabbitMQCluster, **BROKER)
    add_defaults(coredns.Dns, image="lab.local/coredns:1", image_pull_policy="Never", replicas=1)
    add_defaults(mq.Monitoring, prometheus=SERVER, alertmanager=SERVER, image_pull_policy="Never")
    fit_estates()
