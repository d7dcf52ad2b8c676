"""A primary and a standby, each on a cluster with one node and without a load balancer."""

import pulumi
from pulumi_kubernetes import Provider

import warren.components as mq

AMQPS_PORT = 30671
PRIMARY_PORT = 30672

config = pulumi.Config()
ca = mq.CertificateAuthority("ca", opts=pulumi.ResourceOptions(protect=False))
dr = mq.Failover(primary="east", standby=["west"], epoch=1)


def create_brokers(name: str) -> mq.RabbitMQCluster:
    return mq.RabbitMQCluster(
        name,
        failover=dr,
        authority=ca,
        replicas=1,
        resources={"cpu_request": "100m", "memory": "1Gi"},
        service={"type": "NodePort", "node_port": AMQPS_PORT, "primary_node_port": PRIMARY_PORT},
        advertise={"host": config.require(name), "port": AMQPS_PORT, "primary_port": PRIMARY_PORT},
        allowed_sources=["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16"],
        opts=pulumi.ResourceOptions(provider=Provider(name, context=f"kind-{name}"), protect=False),
    )


mq.VirtualHost(
    "shop",
    clusters=[create_brokers("east"), create_brokers("west")],
    exchanges={"orders": {"type": "topic"}},
    queues={"orders.work": {"type": "quorum"}},
    bindings=[{"exchange": "orders", "queue": "orders.work", "routing_key": "#"}],
    users={"shop": {"role": "producer"}, "worker": {"role": "consumer"}},
)
