"""Definitions documents: what is declared, and what brokers then hold of it."""

from __future__ import annotations

import copy
import random
from collections.abc import Callable
from typing import Any

from warren.observe.status.drift import MEMORY, list_internal_exchanges

Document = dict[str, list[dict[str, Any]]]

HASHING = "rabbit_password_hashing_sha256"


def user_entry(name: str, *tags: str, hashed: str | None = None) -> dict[str, Any]:
    return {
        "name": name,
        "password_hash": f"hash-of-{name}" if hashed is None else hashed,
        "hashing_algorithm": HASHING,
        "tags": list(tags),
    }


def permission_entry(user: str, vhost: str, read: str = "^$") -> dict[str, Any]:
    return {"user": user, "vhost": vhost, "configure": "^$", "write": "^$", "read": read}


def policy_entry(
    name: str, apply_to: str, definition: dict[str, Any], vhost: str
) -> dict[str, Any]:
    matches = {"pattern": "^(orders)$", "apply-to": apply_to, "priority": 100}
    return {"vhost": vhost, "name": name, **matches, "definition": definition}


def _lasting(name: str, vhost: str) -> dict[str, Any]:
    return {"vhost": vhost, "name": name, "durable": True, "auto_delete": False}


def exchange_entry(
    name: str, vhost: str, arguments: Any, *, internal: bool = False
) -> dict[str, Any]:
    kind = {"type": "topic", "internal": internal, "arguments": arguments}
    return {**_lasting(name, vhost), **kind}


def queue_entry(name: str, vhost: str, kind: str, arguments: Any) -> dict[str, Any]:
    return {**_lasting(name, vhost), "arguments": {"x-queue-type": kind, **arguments}}


def binding_entry(to: str, name: str, vhost: str, key: str, arguments: Any) -> dict[str, Any]:
    ends = {"source": "orders", "destination": name, "destination_type": to}
    return {"vhost": vhost, **ends, "routing_key": key, "arguments": arguments}


def parameter_entry(component: str, name: str, vhost: str, value: Any) -> dict[str, Any]:
    return {"vhost": vhost, "component": component, "name": name, "value": value}


def declared() -> Document:
    """A document as the topology job imports it."""
    return {
        "vhosts": [
            {"name": name, "metadata": {"default_queue_type": "quorum"}}
            for name in ("shop", "other")
        ],
        "users": [
            user_entry("admin", "administrator"),
            user_entry("monitoring", "monitoring"),
            user_entry("shop_in"),
            user_entry("link-a-b", hashed=""),
        ],
        "permissions": [
            permission_entry("shop_in", "shop"),
            permission_entry("shop_in", "other"),
            permission_entry("link-a-b", "shop", "^(a)$"),
        ],
        "parameters": [
            parameter_entry(
                "federation-upstream",
                "a",
                "shop",
                {"uri": "amqps://a/shop", "prefetch-count": 1000},
            ),
            parameter_entry("federation-upstream-set", "a", "shop", [{"upstream": "a"}]),
        ],
        "policies": [
            policy_entry(
                "warren.federation.orders", "exchanges", {"federation-upstream-set": "a"}, "shop"
            ),
            policy_entry("warren.queue.orders", "queues", {"max-length": 1000}, "shop"),
        ],
        "exchanges": [
            exchange_entry("orders", "shop", {}),
            exchange_entry("inner", "shop", {}, internal=True),
        ],
        "queues": [
            queue_entry("orders", "shop", "quorum", {}),
            queue_entry("audit", "shop", "stream", {"x-max-age": "1D"}),
            queue_entry("jobs", "other", "quorum", {}),
        ],
        "bindings": [
            binding_entry("queue", "orders", "shop", "a.#", {}),
            binding_entry("queue", "audit", "shop", "#", {"x-match": "all"}),
            binding_entry("exchange", "inner", "shop", "#", {}),
        ],
    }


def held(document: Document, seed: int = 0) -> Document:
    """What a broker exports that has imported this, as RabbitMQ 4.3 does it."""
    live = copy.deepcopy(document)
    for vhost in live["vhosts"]:
        vhost["metadata"] |= {"description": "", "tags": []}
        vhost["limits"] = {}
    for user in live["users"]:
        user["limits"] = {}
    live["exchanges"] = [
        {key: value for key, value in item.items() if key != "internal"}
        for item in live["exchanges"]
        if not item["internal"]
    ] + [dict(item) for item in list_internal_exchanges(document)]
    for queue in live["queues"]:
        queue["type"] = queue["arguments"]["x-queue-type"]
    for binding in live["bindings"]:
        binding["arguments"] = binding["arguments"] or []
    live["global_parameters"] = [
        {"name": MEMORY, "value": {}},
        {"name": "cluster_tags", "value": []},
    ]
    live["topic_permissions"] = []
    for section in live.values():
        random.Random(seed).shuffle(section)  # noqa: S311 - an order, not a secret
    return live


def find(document: Document, section: str, **fields: Any) -> dict[str, Any]:
    return next(
        item
        for item in document[section]
        if all(item.get(key) == value for key, value in fields.items())
    )


def without(section: str, **fields: Any) -> Callable[[Document], None]:
    def change(live: Document) -> None:
        live[section].remove(find(live, section, **fields))

    return change


def with_(section: str, key: str, value: Any, **fields: Any) -> Callable[[Document], None]:
    def change(live: Document) -> None:
        find(live, section, **fields)[key] = value

    return change
