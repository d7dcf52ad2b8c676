"""The Pulumi program. `warren docs components` teaches the classes; the stack files have what differs."""

from importlib import import_module

import clusters
import pulumi

import warren.components as mq

config = pulumi.Config("mq")
regions = config.require_object("regions")

# The roles are in warren:dr, where `warren failover` and the workflows write them.
dr = mq.Failover.from_config() if len(regions) > 1 else None
ca = mq.CertificateAuthority("ca")
brokers = [
    mq.RabbitMQCluster(
        name,
        authority=ca,
        failover=dr,
        # A region on another cloud names its module: warren docs own-project
        **import_module(region.get("module", "clusters")).place_brokers(name, **region["cluster"]),
        **config.require_object("brokers") | region.get("brokers", {}),
    )
    for name, region in regions.items()
]

shop = mq.VirtualHost(
    "shop",
    clusters=brokers,
    exchanges={"orders": {"type": "topic"}},
    queues={
        "orders.work": {"type": "quorum", "max_length": 1_000_000, "overflow": "reject-publish"}
    },
    bindings=[{"exchange": "orders", "queue": "orders.work", "routing_key": "#"}],
    users={"producer": {"role": "producer"}, "consumer": {"role": "consumer"}},
)

if (dns := config.get_object("dns")) is not None:
    names = clusters.create_dns(clusters=brokers, failover=dr, **dns)
    pulumi.export("global_name", names.name)
    pulumi.export("name_servers", names.name_servers)  # delegate the domain to these
if (monitoring := config.get_object("monitoring")) is not None:
    for name, cluster in zip(regions, brokers, strict=True):
        mq.Monitoring(name, cluster=cluster, **monitoring)

pulumi.export("credentials", shop.user_credentials)
