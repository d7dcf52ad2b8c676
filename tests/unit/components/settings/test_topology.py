"""What the broker would refuse or ignore is refused here, by its place and with a remedy."""

from __future__ import annotations

from typing import Any

import pytest

from tests.support.dev_values import collect_errors, dev_with_changes
from warren.components.settings import parse
from warren.components.settings.rabbitmq.arguments import POLICY_KEYS, QUEUE_ARGUMENTS

SHOP = "topology/vhosts/shop"


@pytest.mark.parametrize(
    ("binding", "key", "remedy"),
    [
        ({"exchange": "amq.banana"}, "exchange", "declared: "),
        ({"exchange": "ordres"}, "exchange", "did you mean 'orders'"),
        ({"exchange": "hash"}, "routing_key", 'such as "1"'),
        ({"exchange": "hash", "routing_key": "0"}, "routing_key", "weight"),
        ({"exchange": "hash", "routing_key": "1000000000"}, "routing_key", "weight"),
        ({"exchange": "local"}, "routing_key", 'write routing_key: ""'),
        ({"exchange": "local", "queue": "slow", "routing_key": ""}, "queue", "type: classic"),
        (
            {"exchange": "local", "queue": None, "to_exchange": "orders", "routing_key": ""},
            "to_exchange",
            "bind a classic queue",
        ),
        ({"exchange": "amq.headers", "arguments": {"x-match": "some"}}, "arguments.x-match", "any"),
        ({"exchange": "orders", "routing_key": "x" * 256}, "routing_key", "255"),
    ],
)
def test_binding_invalid_for_its_exchange_is_refused(
    binding: dict[str, Any], key: str, remedy: str
) -> None:
    values = dev_with_changes(f"{SHOP}/exchanges/hash", {"type": "x-consistent-hash"})
    shop = values["topology"]["vhosts"]["shop"]
    shop["exchanges"]["local"] = {"type": "x-local-random"}
    shop["queues"] |= {"fast": {"type": "classic"}, "slow": {"type": "quorum"}}
    shop["bindings"] = [{"queue": "fast", **binding}]
    lines = collect_errors(values)
    path = f"warren:topology.vhosts.shop.bindings[0].{key}: "
    assert any(line.startswith(path) and remedy in line for line in lines), lines


def test_unusual_but_valid_topology_is_accepted() -> None:
    values = dev_with_changes(f"{SHOP}/exchanges/hash", {"type": "x-consistent-hash"})
    shop = values["topology"]["vhosts"]["shop"]
    shop["exchanges"]["local"] = {"type": "x-local-random"}
    shop["bindings"] += [
        {"exchange": "hash", "queue": "orders.work", "routing_key": "10"},
        {"exchange": "local", "queue": "fast", "routing_key": ""},
        {"exchange": "amq.topic", "queue": "orders.work", "routing_key": "a.#"},
        {"exchange": "amq.match", "queue": "orders.work", "arguments": {"x-match": "any", "a": 1}},
    ]
    shop["queues"] |= {
        "log": {"type": "stream", "max_length_bytes": 10**9, "arguments": {"x-max-age": "7D"}},
        "fast": {"type": "classic", "max_priority": 5, "arguments": {"x-expires": 60000}},
        "slow": {"delivery_limit": -1, "arguments": {"x-dead-letter-strategy": "at-least-once"}},
        "wide": {"arguments": {"x-quorum-target-group-size": 5}},
    }
    shop["policies"] = {"p": {"pattern": "^slow$", "definition": {"max-length": 5}}}
    assert len(parse(values, "dev").topology.vhosts["shop"].queues) == 5


def test_key_tables_name_only_known_queue_types() -> None:
    for table in (QUEUE_ARGUMENTS, POLICY_KEYS):
        assert {kind for key in table.values() for kind in key.types} == {
            "classic",
            "quorum",
            "stream",
        }
