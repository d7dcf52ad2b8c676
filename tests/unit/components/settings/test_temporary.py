"""Queues and exchanges that do not last: which RabbitMQ takes, and what can't depend on them."""

from __future__ import annotations

from typing import Any

from tests.support.dev_values import (
    collect_errors,
    dev_with_changes,
    stack_with_shape,
)
from warren.components.settings import parse
from warren.components.settings.models.dr import list_application_exchanges
from warren.components.settings.rules.warnings import list_warnings

SHOP = "topology/vhosts/shop"
PERMIT = "deprecated_features.permit.transient_nonexcl_queues"


def transient(version: str, **additional: Any) -> dict[str, Any]:
    values = dev_with_changes(f"{SHOP}/queues/other", {"type": "classic", "durable": False})
    values["broker"] |= {"version": version, "image": f"r.example.com/rabbitmq:{version}"}
    values["broker"].setdefault("configuration", {})["additional"] = additional
    return values


def test_a_transient_queue_is_refused_by_the_series_that_refuse_it() -> None:
    lines = collect_errors(transient("4.3"))
    assert len(lines) == 2, "one for each region"
    assert lines[0].startswith(
        "warren:topology.vhosts.shop.queues.other.durable: region 'east' runs RabbitMQ 4.3"
    )
    for values in (transient("4.2"), transient("4.3", **{PERMIT: True})):
        assert not parse(values, "dev").topology.vhosts["shop"].queues["other"].durable


def test_link_refuses_auto_delete_objects() -> None:
    values = dev_with_changes(f"{SHOP}/exchanges/orders", {"auto_delete": True})
    (line,) = collect_errors(values)
    assert line.startswith("warren:topology.vhosts.shop.exchanges.orders.auto_delete: links[0]")


def test_shape_skips_auto_delete_exchanges() -> None:
    values = stack_with_shape()
    shop = values["topology"]["vhosts"]["shop"]
    shop["exchanges"]["passing"] = {"auto_delete": True}
    shop["queues"]["passing"] = {"type": "classic", "auto_delete": True}
    shop["bindings"].append({"exchange": "passing", "queue": "passing"})
    settings = parse(values, "dev")
    assert "passing" not in list_application_exchanges(settings.topology.vhosts["shop"])
    assert not any("passing" in text for text in list_warnings(settings))
