"""Name servers and monitoring for two clusters that a federation link joins."""

import pulumi
from pulumi_kubernetes import Provider

import warren.components as mq
from warren.components import coredns

ca = mq.CertificateAuthority("ca")


def create_brokers(name: str) -> mq.RabbitMQCluster:
    return mq.RabbitMQCluster(
        name,
        authority=ca,
        domain="mq.example.com",
        allowed_sources=["10.0.0.0/8"],
        opts=pulumi.ResourceOptions(provider=Provider(name, context=name)),
    )


east = create_brokers("east")
west = create_brokers("west")
shop = mq.VirtualHost(
    "shop",
    clusters=[east, west],
    exchanges={"orders": {"type": "topic"}},
    queues={"orders.work": {}},
    bindings=[{"exchange": "orders", "queue": "orders.work"}],
    users={"shop": {"role": "producer"}, "worker": {"role": "consumer"}},
)
mq.FederationLink("orders", source=east, target=west, vhost=shop, exchanges="^orders$")

names = coredns.Dns("names", clusters=[east, west])
# After the vhost and the link, so that their queues and states get alerts.
monitoring = mq.Monitoring("west", cluster=west)

pulumi.export("name_servers", names.name_servers)
pulumi.export("prometheus", monitoring.prometheus)
