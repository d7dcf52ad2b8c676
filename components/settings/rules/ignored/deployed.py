"""Reads a vhost back from its definitions, so that the policy pack applies the same rules to it."""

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
from warren.components.settings.rabbitmq.policy_selection import select_definition

_Object = Mapping[str, Any]
_RESERVED = ("warren.", "federation: ")
"""Only the names of warren's own objects begin with these."""


def read_deployed_vhost(document: _Object, name: str) -> Vhost:
    """Returns the queues, exchanges, bindings and policies that a user has declared, without validation."""

    def select(section: str, *keys: str) -> Iterator[_Object]:
        for item in document.get(section, ()):
            if item["vhost"] == name and not any(item[key].startswith(_RESERVED) for key in keys):
                yield item

    policies = index_policies([document])[name]
    shared = {
        key: Policy.model_construct(**vars(policy))
        for key, policy in policies.shared.items()
        if not key.startswith(_RESERVED)
    }
    return Vhost.model_construct(
        queues={
            item["name"]: _read_queue(item, policies, shared) for item in select("queues", "name")
        },
        exchanges={item["name"]: _read_exchange(item) for item in select("exchanges", "name")},
        bindings=[_read_binding(item) for item in select("bindings", "source", "destination")],
        policies=shared,
        operator_policies={
            key: OperatorPolicy.model_construct(**vars(policy))
            for key, policy in policies.operator.items()
        },
    )


def _read_queue(item: _Object, policies: VhostPolicies, shared: Mapping[str, Policy]) -> Queue:
    """A queue's settings are the keys of its own policy that do not repeat the user's policy."""
    kind, own = read_queue_type(item), policies.own.get(f"{OWN_POLICY}{item['name']}")
    repeated = select_definition(shared, kind, item["name"])
    keys = {
        key.replace("-", "_"): value
        for key, value in (own.definition if own else {}).items()
        if value != repeated.get(key)
    }
    if "message_ttl" in keys:
        keys["message_ttl"] = f"{min(keys['message_ttl'], MAX_TTL_MS)}ms"
    settings: dict[str, Any] = {key: keys[key] for key in keys.keys() & Queue.model_fields.keys()}
    settings |= {"type": kind, "arguments": item.get("arguments", {})}
    return Queue.model_construct(**settings)


def _read_exchange(item: _Object) -> Exchange:
    arguments = item.get("arguments", {})
    return Exchange.model_construct(
        type=item["type"],
        arguments=arguments,
        alternate_exchange=arguments.get("alternate-exchange"),
    )


def _read_binding(item: _Object) -> Binding:
    is_queue = item["destination_type"] == "queue"
    return Binding.model_construct(
        exchange=item["source"],
        queue=item["destination"] if is_queue else None,
        to_exchange=None if is_queue else item["destination"],
        routing_key=item["routing_key"],
        arguments=item.get("arguments", {}),
    )
