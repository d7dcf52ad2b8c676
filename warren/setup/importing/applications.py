"""Notes what imported applications need besides AMQP: the management API, and NServiceBus' own policies."""

from __future__ import annotations

from warren.components.shared.json_types import JsonObject
from warren.setup.importing.notes import Notes
from warren.setup.importing.policies import NO_DELIVERY_LIMIT_POLICY

_API_TAGS = frozenset(("management", "policymaker", "monitoring"))

_OPEN_API = (
    "write broker.service.management_api: true for those in the brokers' cluster, or "
    "regions.<name>.management for others"
)


def note_application_needs(topology: JsonObject, notes: Notes) -> None:
    """Notes what would stop applications at their start."""
    for name, user in topology.get("users", {}).items():
        if user["role"] == "application" and _API_TAGS & set(user.get("tags", ())):
            notes.add_change(
                ("topology", "users", name, "tags"),
                "applications can't reach the management API; if they need it, as NServiceBus does, "
                f"{_OPEN_API}",
            )
    for name, vhost in topology.get("vhosts", {}).items():
        if NO_DELIVERY_LIMIT_POLICY in vhost.get("policies", ()):
            # `BrokerVerifier` of NServiceBus.RabbitMQ.
            notes.add_change(
                ("topology", "vhosts", name, "policies", NO_DELIVERY_LIMIT_POLICY),
                "NServiceBus' transport 10.1.5 and later does not start with delivery-limit -1; for its "
                "queues, write 100000 in the added policies",
            )
        if any(key.startswith("nsb.") for key in vhost.get("exchanges", ())):
            notes.add_change(
                ("topology", "vhosts", name),
                f"NServiceBus' transport 10 and later needs the management API to start, and a user with "
                f"the tag policymaker. For its endpoints, {_OPEN_API}",
            )
