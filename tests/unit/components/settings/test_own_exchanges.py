"""RabbitMQ's own exchanges: which patterns, rights and replays know them, and what the default one may do."""

from __future__ import annotations

from typing import Any

import pytest

from tests.support.dev_values import collect_errors, dev, dev_with_changes
from warren.components.settings import parse
from warren.components.settings.models.dr import list_application_exchanges
from warren.components.settings.models.topology.exchanges import (
    BUILT_IN_EXCHANGES,
    build_exact_pattern,
    exchanges_in_use,
    match_exchanges,
)
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.settings.rabbitmq.patterns import matches_pattern
from warren.components.topology.permissions import (
    define_permissions,
)

BOUND = {
    "exchanges": {"orders": {}},
    "queues": {"work": {}},
    "bindings": [{"exchange": "amq.topic", "queue": "work", "routing_key": "a.*"}],
}


def vhost(**more: Any) -> Vhost:
    return Vhost.model_validate(BOUND | more)


@pytest.mark.parametrize(
    ("pattern", "names"),
    [
        (".*", ["orders"]),
        ("^(amq|ord)", ["orders"]),
        ("^amq[.]topic$", ["amq.topic"]),
        (r"^amq\.topic$", ["amq.topic"]),
        ("^(orders|amq[.]match)$", ["amq.match", "orders"]),
        ("^amq[.]topics$", []),
        ("^amq[.]rabbitmq[.]trace$", []),
    ],
)
def test_pattern_covers_a_builtin_exchange_only_by_full_name(
    pattern: str, names: list[str]
) -> None:
    assert match_exchanges(vhost(), pattern) == names


def test_long_name_pattern_covers_builtin_exchanges() -> None:
    names = ["amq.topic", "amq.fanout", *(f"many.{number}" for number in range(300))]
    many = vhost(
        exchanges={name: {} for name in names if name not in BUILT_IN_EXCHANGES} | {"other": {}}
    )
    assert match_exchanges(many, build_exact_pattern(names)) == sorted(names)


def test_builtin_exchange_counts_as_declared_if_it_is_a_bindings_source() -> None:
    assert list(exchanges_in_use(vhost())) == ["orders", "amq.topic"]
    assert list_application_exchanges(vhost()) == ["amq.topic"]
    ends = [{"exchange": "orders", "to_exchange": "amq.topic"}]
    assert list(exchanges_in_use(vhost(bindings=ends))) == ["orders"]


def test_producer_may_write_only_to_bound_builtin_exchanges() -> None:
    user = dev()["topology"] | {"users": {"till": {"role": "producer"}}, "vhosts": {"v": BOUND}}
    topology = parse({**dev(), "links": [], "topology": user}, "dev").topology
    (right,) = define_permissions("till", topology.users["till"], topology)
    names = ("orders", "amq.topic", "amq.direct", "amq.default", "warren.x")
    assert [name for name in names if matches_pattern(right["write"], name)] == [
        "orders",
        "amq.topic",
    ]


def test_every_link_kind_accepts_a_builtin_exchange() -> None:
    values = dev()
    shop = values["topology"]["vhosts"]["shop"]
    shop["bindings"].append({"exchange": "amq.topic", "queue": "orders.work"})
    ends = {"from": "east", "to": "west", "vhost": "shop"}
    shovel = {"kind": "shovel", "mode": "copy", "source": {"exchange": "amq.fanout"}}
    values["links"] = [
        {**ends, "exchanges": "^amq[.]topic$"},
        {**ends, **shovel, "name": "one", "destination": {"exchange": "amq.headers"}},
    ]
    links = parse(values, "dev").links
    vhost = parse(values, "dev").topology.vhosts["shop"]
    assert [list(link.source_exchanges(vhost)) for link in links] == [["amq.topic"], ["amq.fanout"]]


def test_default_exchange_is_a_valid_dead_letter_exchange() -> None:
    retry = {"dead_letter_exchange": "", "message_ttl": "30s"}
    argued = {"arguments": {"x-dead-letter-exchange": ""}}
    values = dev_with_changes("topology/vhosts/shop/queues/wait", retry)
    shop = values["topology"]["vhosts"]["shop"]
    shop["queues"]["argued"] = argued
    definition = {"dead-letter-exchange": "", "dead-letter-routing-key": "orders.work"}
    shop["policies"] = {"Retry later": {"pattern": "^later", "definition": definition}}
    assert parse(values, "dev").topology.vhosts["shop"].queues["wait"].dead_letter_exchange == ""


@pytest.mark.parametrize("end", ["exchange", "to_exchange"])
def test_a_binding_of_the_default_exchange_is_refused_as_rabbitmq_does(end: str) -> None:
    ends = {"exchange": "orders", "to_exchange": "orders", end: ""}
    (line,) = collect_errors(dev_with_changes("topology/vhosts/shop/bindings/0", ends))
    assert line.startswith(f"warren:topology.vhosts.shop.bindings[0].{end}: RabbitMQ refuses")
    assert "operation not permitted on the default exchange" in line


def test_default_exchange_is_refused_as_alternate_exchange() -> None:
    policy = {"pattern": "x", "apply_to": "exchanges", "definition": {"alternate-exchange": ""}}
    (line,) = collect_errors(dev_with_changes("topology/vhosts/shop/policies/mine", policy))
    assert "no exchange ''" in line
