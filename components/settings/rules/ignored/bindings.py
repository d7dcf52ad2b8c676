"""Arguments and keys of exchanges and bindings that the exchange's type does not read (its `route/3`)."""

from __future__ import annotations

from collections.abc import Iterator

from warren.components.settings.models.topology.exchanges import find_exchange
from warren.components.settings.models.topology.topology import is_in_region
from warren.components.settings.models.topology.vhost import Binding, Exchange, Vhost
from warren.components.settings.rabbitmq.exchange_types import DELAYED, DELAYED_TYPE
from warren.components.settings.rules.ignored.finding import Ignored

_RING = "x-consistent-hash"

_TYPES_BY_ARGUMENT = {
    "hash-header": _RING,
    "hash-property": _RING,
    "x-recent-history-length": "x-recent-history",
    DELAYED_TYPE: DELAYED,
}

_WITHOUT_KEYS = ("fanout", "headers", "x-random", "x-modulus-hash", "x-recent-history")
"""Exchange types that read no binding key."""


def find_ignored_routing(vhost: Vhost, region: str) -> Iterator[Ignored]:
    """Yields the findings about the exchanges and bindings that a vhost has in a region."""
    for name, exchange in vhost.exchanges.items():
        if is_in_region(exchange, region):
            yield from _find_foreign_arguments(name, exchange)
    weights: dict[tuple[str, ...], int] = {}
    for number, binding in enumerate(vhost.bindings):
        exchange = find_exchange(vhost, binding.exchange)
        if exchange is None or not is_in_region(binding, region):
            continue
        kind, ends = exchange.routing_type, _identify_ends(binding)
        yield from _find_unread(number, binding, kind)
        if kind == "headers":
            yield from _find_unmatched_headers(number, binding)
        if kind != _RING:
            continue
        weight = int(binding.routing_key)
        if weights.setdefault(ends, weight) != weight:
            yield Ignored(
                ("bindings", number),
                f"'{ends[-1]}' is bound to '{binding.exchange}' with the weight {weights[ends]} too, and a "
                "consistent-hash exchange counts only one binding of each destination; keep one",
                "second weight",
            )


def _identify_ends(binding: Binding) -> tuple[str, ...]:
    if binding.queue is None:
        return binding.exchange, "exchange", str(binding.to_exchange)
    return binding.exchange, "queue", binding.queue


def _find_foreign_arguments(name: str, exchange: Exchange) -> Iterator[Ignored]:
    for argument, kind in _TYPES_BY_ARGUMENT.items():
        if argument in exchange.arguments and kind not in (exchange.type, exchange.routing_type):
            yield Ignored(
                ("exchanges", name, "arguments", argument),
                f"only an exchange of type {kind} reads it; write that type, or remove the argument",
                "foreign argument",
            )


def _find_unread(number: int, binding: Binding, kind: str) -> Iterator[Ignored]:
    """Client libraries bind with such keys and arguments, and mean no filter by them."""
    if kind in _WITHOUT_KEYS and binding.routing_key not in ("", "#"):
        yield Ignored(
            ("bindings", number, "routing_key"),
            f"the {kind} exchange '{binding.exchange}' does not read it, so it selects no messages; remove "
            "it, or bind to a direct or topic exchange",
            "unread",
            is_violation=False,
        )
    if kind != "headers" and binding.arguments:
        yield Ignored(
            ("bindings", number, "arguments"),
            f"the {kind} exchange '{binding.exchange}' does not read them, so they select no messages; "
            "remove them, or bind to a headers exchange",
            "unread",
            is_violation=False,
        )


def _find_unmatched_headers(number: int, binding: Binding) -> Iterator[Ignored]:
    match = str(binding.arguments.get("x-match", "all"))
    headers = [name for name in binding.arguments if name != "x-match"]
    for name in () if match.endswith("-with-x") else headers:
        if name.startswith("x-"):
            yield Ignored(
                ("bindings", number, "arguments", name),
                f"with x-match: {match}, RabbitMQ compares no header that begins with x-; write x-match: "
                f"{match}-with-x",
                "skipped header",
            )
    if match.startswith("any") and not headers:
        yield Ignored(
            ("bindings", number, "arguments"),
            f"with x-match: {match} and no header, the binding matches no message; add a header, or write "
            "x-match: all",
            "no header",
        )
