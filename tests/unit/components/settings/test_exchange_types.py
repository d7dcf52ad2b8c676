"""Exchange types of plugins: taken where the plugin is on, and refused by its name elsewhere."""

from __future__ import annotations

from typing import Any

import pytest

from tests.support.dev_values import collect_errors, dev_with_changes
from warren.components.rabbitmq.broker.configuration import render_enabled_plugins
from warren.components.settings import parse
from warren.components.settings.models.broker import broker as broker_module
from warren.components.settings.models.broker.broker import Broker, find_missing_exchange_plugin

SHOP = "topology/vhosts/shop"
PATH = "warren:topology.vhosts.shop.exchanges.other.type: "


def of_type(kind: str, version: str = "4.3", **arguments: Any) -> dict[str, Any]:
    values = dev_with_changes(f"{SHOP}/exchanges/other", {"type": kind, "arguments": arguments})
    values["broker"] |= {"version": version, "image": f"r.example.com/rabbitmq:{version}"}
    return values


@pytest.mark.parametrize(
    ("kind", "version", "words"),
    [
        ("x-random", "4.3", "plugin rabbitmq_random_exchange, which region 'east' does not enable"),
        ("x-recent-history", "4.3", "rabbitmq_recent_history_exchange"),
        ("x-modulus-hash", "4.2", "needs the plugin rabbitmq_sharding"),
        ("x-delayed-message", "4.2", "write an image that has it"),
        ("x-delayed-message", "4.3", "it needs Mnesia"),
    ],
)
def test_a_type_whose_plugin_is_off_is_refused(kind: str, version: str, words: str) -> None:
    delayed = {"x-delayed-type": "direct"} if kind == "x-delayed-message" else {}
    lines = collect_errors(of_type(kind, version, **delayed))
    assert any(line.startswith(PATH) and words in line for line in lines), lines


def test_exchange_type_is_accepted_with_its_plugin_or_if_built_in(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    parse(of_type("x-modulus-hash"), "dev")
    on = {"rabbitmq_random_exchange", "rabbitmq_delayed_message_exchange"}
    monkeypatch.setattr(broker_module, "DEFAULT_PLUGINS", broker_module.DEFAULT_PLUGINS | on)
    assert find_missing_exchange_plugin("x-random", Broker()) is None
    parse(of_type("x-random"), "dev")
    parse(of_type("x-delayed-message", **{"x-delayed-type": "topic"}), "dev")
    # The type behind the delay has a plugin of its own.
    lines = collect_errors(of_type("x-delayed-message", **{"x-delayed-type": "x-recent-history"}))
    assert any("x-recent-history needs the plugin" in line for line in lines), lines


def test_a_binding_is_judged_by_the_type_behind_the_delay(monkeypatch: pytest.MonkeyPatch) -> None:
    on = {"rabbitmq_delayed_message_exchange"}
    monkeypatch.setattr(broker_module, "DEFAULT_PLUGINS", broker_module.DEFAULT_PLUGINS | on)
    values = of_type("x-delayed-message", **{"x-delayed-type": "x-consistent-hash"})
    binding = {"exchange": "other", "queue": "orders.work", "routing_key": "a"}
    values["topology"]["vhosts"]["shop"]["bindings"].append(binding)
    (line,) = collect_errors(values)
    assert "'a' is not a weight" in line


def test_known_plugins_match_the_enabled_plugins_file() -> None:
    file = render_enabled_plugins(Broker()).strip("[].\n").split(",")
    assert broker_module.enabled_plugins(Broker()) <= set(file)
    assert all(
        name.endswith("_prometheus") for name in set(file) - broker_module.enabled_plugins(Broker())
    )
