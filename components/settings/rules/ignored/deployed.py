"""Reads a deployed vhost back from its definitions, so that the same rules find what it already has."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from warren.components.settings.models.topology.policies import OperatorPolicy, Policy
from warren.components.settings.models.topology.queues import Queue
from warren.components.settings.models.topology.vhost import Binding, Exchange, Vhost
from warren.components.settings.rabbitmq.arguments import MAX_TTL_MS
from warren.components.settings.rabbitmq.document_policies import (
    OWN_POLICY,
    VhostPolicies,
    index_policies,
    read_queue_type,
)

_Object = Mapping[str, Any]


def read_deployed_vhost(document: _Object, name: str) -> Vhost:
    """Returns the queues, exchanges, bindings and users' policies of a vhost, without validating them.

    A queue's settings include the keys that its own policy has from a user's policy.
    """

    def select(section: str) -> Iterator[_Object]:
        return (item for item in document.get(section, ()) if item["vhost"] == name)

    policies = index_policies([document])[name]
    return Vhost.model_construct(
        queues={item["name"]: _read_queue(item, policies) for item in select("queues")},
        exchanges={
            item["name"]: Exchange.model_construct(
                type=item["type"], arguments=item.get("arguments", {})
            )
            for item in select("exchanges")
        },
        bindings=[_read_binding(item) for item in select("bindings")],
        policies={
            key: Policy.model_construct(**vars(policy))
            for key, policy in policies.shared.items()
            if not key.startswith("warren.")
        },
        operator_policies={
            key: OperatorPolicy.model_construct(**vars(policy))
            for key, policy in policies.operator.items()
        },
    )


def _read_queue(item: _Object, policies: VhostPolicies) -> Queue:
    own = policies.own.get(f"{OWN_POLICY}{item['name']}")
    keys = {key.replace("-", "_"): value for key, value in (own.definition if own else {}).items()}
    if "message_ttl" in keys:
        keys["message_ttl"] = f"{min(keys['message_ttl'], MAX_TTL_MS)}ms"
    settings: dict[str, Any] = {key: keys[key] for key in keys.keys() & Queue.model_fields.keys()}
    settings |= {"type": read_queue_type(item), "arguments": item.get("arguments", {})}
    return Queue.model_construct(**settings)


def _read_binding(item: _Object) -> Binding:
    is_queue = item["destination_type"] == "queue"
    return Binding.model_construct(
        exchange=item["source"],
        queue=item["destination"] if is_queue else None,
        to_exchange=None if is_queue else item["destination"],
        routing_key=item["routing_key"],
        arguments=item.get("arguments", {}),
    )
