"""One stack for each region: the stacks `east` and `west` share this program, and no state.

Deploy east without `peers`, then west with east's output `peers`, then east with west's. docs/layouts.md
has the commands, and those of a failover.
"""

import pulumi
from pulumi_kubernetes import Provider

import warren.components as mq

config = pulumi.Config()
region = pulumi.get_stack()

dr = None
if peers := config.get_object("peers"):
    roles = config.require_object("dr")
    dr = mq.Failover(
        primary=roles["primary"],
        standby=roles["standby"],
        epoch=roles.get("epoch", 1),
        lost=roles.get("lost", []),
        peers=peers,
    )
cluster = mq.RabbitMQCluster(
    region,
    failover=dr,
    authority=mq.CertificateAuthority(
        "ca",
        certificate=config.require("caCertificate"),
        private_key=config.require_secret("caKey"),
    ),
    allowed_sources=["10.0.0.0/8"],
    opts=pulumi.ResourceOptions(provider=Provider(region, context=region)),
)
shop = mq.VirtualHost(
    "shop",
    clusters=[cluster],
    queues={"orders.work": {"type": "quorum"}},
    users={"shop": {"role": "application", "permissions": {"write": ".*", "read": ".*"}}},
    passwords={"shop": config.require_secret("password")},
)
pulumi.export("peers", {region: cluster.peer})
