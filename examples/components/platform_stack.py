"""A platform's stack: a primary and a standby, to which teams add their vhosts."""

import pulumi
from pulumi_kubernetes import Provider

from warren.components import Estate

config = pulumi.Config()
primary = config.get("primary", "east")

estate = Estate(
    "platform",
    domain="mq.example.com",
    regions={"east": {"cloud": "existing"}, "west": {"cloud": "existing"}},
    providers={name: Provider(name, context=name) for name in ("east", "west")},
    broker={"service": {"allowed_sources": ["10.0.0.0/8"]}},
    dr={
        "primary": primary,
        "standby": ["west" if primary == "east" else "east"],
        "epoch": config.get_int("epoch", 1),
        "lost": config.get_object("lost", []),
    },
    topology={"vhosts": {"platform": {"queues": {"audit": {}}}}},
)
pulumi.export("reference", estate.reference)
