"""Resources of a linked estate that keeps the policies."""

from tests.unit.policies.cases import SET, workload
from warren.policies import RegisteredResource


def broker(name, inputs=None, protect=True):
    return RegisteredResource(
        f"urn:{name}", SET, name, inputs=inputs or workload(), protect=protect
    )


def budget(namespace="rabbitmq"):
    selector = {"matchLabels": {"app.kubernetes.io/component": "broker"}}
    inputs = {"metadata": {"namespace": namespace}, "spec": {"selector": selector}}
    return RegisteredResource(
        "urn:budget", "kubernetes:policy/v1:PodDisruptionBudget", "b", inputs=inputs
    )


URI = "amqps://198.51.100.1:5671/orders?verify=verify_peer&auth_mechanism=external"
SAFE = {"queue-type": "quorum", "resource-cleanup-mode": "never", "ack-mode": "on-confirm"}
UPSTREAM = {"component": "federation-upstream", "name": "use1", "value": {**SAFE, "uri": URI}}
QUORUM = {"x-queue-type": "quorum"}
ESTATE = {"parameters": [UPSTREAM], "queues": [{"name": "orders", "arguments": QUORUM}]}
OTHERS = (broker("use1"), broker("weu"), budget())
LINK = {"name": "link:use1.weu:1", "password_hash": ""}
RIGHTS = {"user": LINK["name"], "vhost": "v", "configure": "^$", "write": "^$", "read": "^$"}
LINKED = {"users": [LINK], "permissions": [RIGHTS]}
ORDERS = {**LINKED, "queues": [{"vhost": "v", "name": "orders", "arguments": QUORUM}]}
