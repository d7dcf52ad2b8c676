"""A team's stack: its own vhost, queue and user in the clusters of `platform_stack.py`."""

import pulumi
from pulumi_kubernetes import Provider

from warren.components import ClusterReference, VirtualHost

references = pulumi.StackReference(pulumi.Config().require("platform")).require_output("reference")
east = ClusterReference("east", references["east"], provider=Provider("east", context="east"))
west = ClusterReference("west", references["west"], provider=Provider("west", context="west"))
billing = VirtualHost(
    "billing",
    clusters=[east, west],
    queues={"invoices": {}, "drafts": {}},
    users={"clerk": {"role": "application", "permissions": {"write": ".*", "read": ".*"}}},
)
pulumi.export("credentials", billing.credentials("clerk", east))
