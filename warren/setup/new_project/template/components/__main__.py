"""The program of warren's README, with what differs between the stacks in their config.

`warren docs components` teaches the classes.
"""

from importlib import import_module

import clusters
import pulumi
from pulumi_kubernetes.core.v1 import Secret
from stack_config import Brokers, Monitoring, read_section

import warren.components as mq

config = pulumi.Config("mq")
regions = config.require_object("regions")

# The roles are in warren:dr, where `warren failover` and the workflows write them.
dr = mq.Failover.from_config() if len(regions) > 1 else None
ca = mq.CertificateAuthority("ca")


def create_brokers(name: str) -> mq.RabbitMQCluster:
    region = regions[name]
    # A region on another cloud names its module: warren docs own-project
    cloud = import_module(region["module"]) if "module" in region else clusters
    kubernetes, opts = cloud.prepare_cluster(name, region["cluster"])
    values = config.require_object("brokers") | region.get("brokers", {})
    settings = read_section(Brokers, f"mq:brokers, mq:regions.{name}.brokers", values)
    return mq.RabbitMQCluster(
        name,
        kubernetes=kubernetes,
        authority=ca,
        failover=dr,
        domain=settings.domain,
        service=settings.service,
        namespace=settings.namespace,
        image=settings.image,
        version=settings.version,
        image_pull_policy=settings.image_pull_policy,
        replicas=settings.replicas,
        storage=settings.storage,
        resources=settings.resources,
        configuration=settings.configuration,
        placement=settings.placement,
        pods=settings.pods,
        drain_timeout=settings.drain_timeout,
        accept_loss=settings.accept_loss,
        storage_class=settings.storage_class,
        egress=settings.egress,
        advertise=settings.advertise,
        existing_namespace=settings.existing_namespace,
        cluster_domain=settings.cluster_domain,
        resolvers=settings.resolvers,
        opts=opts,
    )


brokers = [create_brokers(name) for name in regions]

shop = mq.VirtualHost(
    "shop",
    clusters=brokers,
    exchanges={"orders": {"type": "topic"}},
    queues={"orders.work": {"type": "quorum", "max_length": 1_000_000}},
    bindings=[{"exchange": "orders", "queue": "orders.work", "routing_key": "#"}],
    users={"shop": {"role": "producer"}, "worker": {"role": "consumer"}},
)

# An application's Secret in each cluster. The options leave a lost cluster's objects alone.
if (namespace := config.get("application_namespace")) is not None:
    for name, cluster in zip(regions, brokers, strict=True):
        Secret(
            f"worker-{name}",
            metadata={"name": "rabbitmq", "namespace": namespace},
            string_data=shop.credentials("worker", cluster),
            opts=cluster.resource_options(),
        )

if (dns := config.get_object("dns")) is not None:
    names = clusters.create_dns(brokers, dr, dns)
    pulumi.export("global_name", names.name)
    pulumi.export("name_servers", names.name_servers)  # delegate the domain to these

if (section := config.get_object("monitoring")) is not None:
    monitoring = read_section(Monitoring, "mq:monitoring", section)
    for name, cluster in zip(regions, brokers, strict=True):
        mq.Monitoring(
            name,
            cluster=cluster,
            kind=monitoring.kind,
            prometheus=monitoring.prometheus,
            alertmanager=monitoring.alertmanager,
            image_pull_policy=monitoring.image_pull_policy,
        )

pulumi.export("credentials", shop.user_credentials)
