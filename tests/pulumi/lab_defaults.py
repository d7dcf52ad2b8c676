"""Fits an example program to the lab: its images, small brokers, and a cluster in place of EKS.

A project imports its copy of this module before it runs the example.
"""

import functools
import sys
from types import SimpleNamespace

import pulumi
import pulumi_kubernetes as kubernetes
import pulumi_random

import warren.components as mq
from warren.components import coredns

BROKER = {
    "image": "lab.local/rabbitmq:4.3",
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


def make_cluster(name, **_):
    """Returns a cluster whose context is unknown until a resource of the program exists."""
    context = pulumi_random.RandomPet(name).id.apply(lambda _: name)
    provider = kubernetes.Provider(name, context=context)
    return SimpleNamespace(
        provider=provider, volume_key=None, egress=["10.0.0.0/8"], load_balancer_annotations={}
    )


def make_storage_class(name, *, iops, opts, **_):
    made = kubernetes.storage.v1.StorageClass(
        name,
        metadata={"name": name},
        provisioner="lab.warren.dev/local-path",
        volume_binding_mode="WaitForFirstConsumer",
        parameters={"iops": str(iops)},
        opts=opts,
    )
    return SimpleNamespace(name=made.metadata.name)


def fit_hosted_clusters(create=mq.RabbitMQCluster.__init__):
    def create_in_lab(self, name, *, kubernetes=None, **arguments):
        if kubernetes:
            opts = arguments["opts"] = pulumi.ResourceOptions(providers=[kubernetes.provider])
            arguments["storage_class"] = make_storage_class(
                "warren-brokers", iops=3000, opts=opts
            ).name
        create(self, name, **arguments)

    mq.RabbitMQCluster.__init__ = create_in_lab


def fit_to_lab():
    fit_hosted_clusters()
    add_defaults(mq.RabbitMQCluster, **BROKER)
    add_defaults(coredns.Dns, image="lab.local/coredns:1", image_pull_policy="Never", replicas=1)
    add_defaults(mq.Monitoring, prometheus=SERVER, alertmanager=SERVER, image_pull_policy="Never")
    fit_estates()
    mq.aws = sys.modules["warren.components.aws"] = SimpleNamespace(
        Cluster=make_cluster, StorageClass=make_storage_class
    )
