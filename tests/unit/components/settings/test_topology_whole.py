"""Permissions, topics, operator policies, given passwords and differences between regions: what a broker
would refuse, or what would reach links' queues, is refused by its place and with a remedy."""

from __future__ import annotations

from typing import Any

import pytest

from tests.support.dev_values import (
    build_values_with_west_objects,
    collect_errors,
    dev_with_changes,
)
from warren.components.settings import parse
from warren.components.settings.models.topology.topology import topology_in_region

SHOP = "topology/vhosts/shop"
LEGACY = "topology/users/legacy"


def test_exact_permission_patterns_are_accepted() -> None:
    permission = {"configure": "^$", "write": "^orders$", "read": "^orders[.]work$"}
    user = {"role": "application", "permissions": {"shop": permission}, "password": "given"}
    parse(dev_with_changes(LEGACY, user), "dev")


def test_wildcard_permission_is_accepted_without_links() -> None:
    values = dev_with_changes(
        LEGACY, {"role": "application", "permissions": {"shop": dict.fromkeys(("read",), ".*")}}
    )
    values["links"] = []
    parse(values, "dev")


def test_policy_key_of_a_newer_series_is_refused() -> None:
    values = dev_with_changes(
        f"{SHOP}/operator_policies/retry",
        {"pattern": "^orders", "definition": {"delayed-retry-max": 5000}},
    )
    values["broker"]["version"] = "4.0"
    values["broker"]["image"] = "lab.local/rabbitmq:4.0"
    assert any(
        "operator_policies.retry.definition.delayed-retry-max: needs RabbitMQ 4.3" in line
        for line in collect_errors(values)
    )


def test_a_region_has_what_is_declared_for_it() -> None:
    topology = parse(build_values_with_west_objects(), "dev").topology
    west, east = (topology_in_region(topology, name).vhosts["shop"] for name in ("west", "east"))
    assert west == topology.vhosts["shop"]
    for section in ("exchanges", "queues", "policies", "operator_policies"):
        extra = set(getattr(west, section)) - set(getattr(east, section))
        assert len(extra) == 1, section
    assert len(west.bindings) == len(east.bindings) + 1


@pytest.mark.parametrize(
    ("place", "value", "said"),
    [
        ("bindings", None, "bindings[{last}].exchange: 'reports' is not declared in region 'east'"),
        (
            "bindings",
            None,
            "bindings[{last}].queue: 'reports.work' is not declared in region 'east'",
        ),
        (
            "queues/orders.work/dead_letter_exchange",
            "reports",
            "queues.orders.work.dead_letter_exchange: 'reports' is not declared in region 'east'",
        ),
        (
            "exchanges/orders/alternate_exchange",
            "reports",
            "exchanges.orders.alternate_exchange: 'reports' is not declared in region 'east'",
        ),
    ],
)
def test_reference_to_an_object_of_another_region_is_refused(
    place: str, value: Any, said: str
) -> None:
    values = build_values_with_west_objects()
    shop = values["topology"]["vhosts"]["shop"]
    if place == "bindings":
        del shop["bindings"][-1]["regions"]
    else:
        section, name, key = place.split("/")
        shop[section][name][key] = value
    wanted = said.format(last=len(shop["bindings"]) - 1)
    assert any(
        line.startswith(f"warren:topology.vhosts.shop.{wanted}") for line in collect_errors(values)
    ), collect_errors(values)


def test_linked_exchange_must_exist_in_both_regions() -> None:
    values = build_values_with_west_objects()
    values["links"] = [
        {
            "kind": "federation",
            "from": "east",
            "to": "west",
            "vhost": "shop",
            "exchanges": "^reports$",
        }
    ]
    assert any(
        line.startswith("warren:links[0]: it needs exchange 'reports' in region 'east'")
        for line in collect_errors(values)
    )
