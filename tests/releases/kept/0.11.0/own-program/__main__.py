"""Two linked clusters, and a worker in west that gets the orders of both."""

import pulumi
from pulumi_kubernetes import Provider
from worker import deploy_worker

import warren.components as mq

ca = mq.CertificateAuthority("ca")
on_east = pulumi.ResourceOptions(provider=Provider("east", context="east"))
on_west = pulumi.ResourceOptions(provider=Provider("west", context="west"))
east = mq.RabbitMQCluster("east", authority=ca, allowed_sources=["10.0.0.0/8"], opts=on_east)
west = mq.RabbitMQCluster("west", authority=ca, allowed_sources=["10.0.0.0/8"], opts=on_west)
shop = mq.VirtualHost(
    "shop",
    clusters=[east, west],
    exchanges={"orders": {"type": "topic"}, "billing": {"type": "fanout"}},
    queues={"orders.work": {}, "invoices": {}},
    bindings=[{"exchange": "orders", "queue": "orders.work"}],
    users={"shop": {"role": "producer"}, "worker": {"role": "consumer"}},
)
mq.FederationLink("orders", source=east, target=west, vhost=shop, exchanges="^orders$")
mq.ShovelLink(
    "billing",
    source=west,
    target=east,
    vhost=shop,
    mode="copy",
    source_exchange="billing",
    destination_queue="invoices",
)
deploy_worker("worker", shop.credentials("worker", west), west.resource_options())
