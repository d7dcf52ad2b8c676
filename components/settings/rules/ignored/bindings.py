"""Arguments and keys of exchanges and bindings that the exchange's type does not read (its `route/3`)."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from warren.components.settings.models.topology.exchanges import find_exchange
from warren.components.settings.models.topology.routing import bindings_from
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

_PARTITION = "x-stream-partition-order"
"""The argument by which the stream plugin orders the bindings of a super stream."""

_WITHOUT_KEYS = ("fanout", "headers", "x-random", "x-modulus-hash", "x-recent-history")
"""Exchange types that read no binding key."""


def find_ignored_routing(vhost: Vhost, region: str) -> Iterator[Ignored]:
    """Yields the findings about the exchanges and bindings that a vhost has in a region."""
    for name, exchange in vhost.exchanges.items():
        if is_in_region(exchange, region):
            yield from _find_foreign_arguments(vhost, name, exchange)
    weights: dict[tuple[str, ...], int] = {}
    for number, binding in enumerate(vhost.bindings):
        exchange = find_exchange(vhost, binding.exchange)
        if exchange is None or not is_in_region(binding, region):
            continue
        kind, ends = exchange.routing_type, _identify_ends(binding)
        yield from _find_unread(number, binding, kind)
        yield from _find_unmatchable(number, binding, kind)
        if kind != _RING:
            continue
        weight = int(binding.routing_key)
        if weights.setdefault(ends, weight) != weight:
            yield Ignored(
                ("bindings", number),
                f"'{ends[-1]}' is bound to '{binding.exchange}' with the weight {weights[ends]} too, and a "
                "consistent-hash exchange counts only one binding of each destination; keep one",
                "second weight",
                is_unsafe=True,
            )


def _identify_ends(binding: Binding) -> tuple[str, ...]:
    if binding.queue is None:
        return binding.exchange, "exchange", str(binding.to_exchange)
    return binding.exchange, "queue", binding.queue


def _find_foreign_arguments(vhost: Vhost, name: str, exchange: Exchange) -> Iterator[Ignored]:
    has_weights = any(binding.routing_key.isdigit() for binding in bindings_from(vhost, name))
    for argument, kind in _TYPES_BY_ARGUMENT.items():
        if argument in exchange.arguments and kind not in (exchange.type, exchange.routing_type):
            yield Ignored(
                ("exchanges", name, "arguments", argument),
                f"only an exchange of type {kind} reads it; write type: {kind}, or remove the argument. A "
                "deployed exchange needs a new name for either",
                "foreign argument",
                is_unsafe=kind == _RING and has_weights,
            )


def list_unread_parts(kind: str, key: str, arguments: Collection[str]) -> list[str]:
    """Returns which of a binding's `routing_key` and `arguments` an exchange of this type does not read."""
    has_key = kind in _WITHOUT_KEYS and key not in ("", "#")
    has_arguments = kind != "headers" and any(name != _PARTITION for name in arguments)
    return [*(["routing_key"] if has_key else []), *(["arguments"] if has_arguments else [])]


def _find_unread(number: int, binding: Binding, kind: str) -> Iterator[Ignored]:
    for part in list_unread_parts(kind, binding.routing_key, binding.arguments):
        reader = "headers" if part == "arguments" else "direct or topic"
        # Client libraries bind with the queue's name as the key, and mean no filter by it.
        is_custom = binding.routing_key == _identify_ends(binding)[-1] or (
            kind == "headers" and bool(binding.arguments)
        )
        yield Ignored(
            ("bindings", number, part),
            f"the {kind} exchange '{binding.exchange}' does not read this, and so filters no messages by it; "
            f"remove {part}, or bind to a {reader} exchange",
            "unread",
            is_unsafe=part == "arguments" or not is_custom,
        )


def _find_unmatchable(number: int, binding: Binding, kind: str) -> Iterator[Ignored]:
    """RabbitMQ confirms a message that no binding matches, and drops it."""
    if kind == "direct" and "routing_key" not in binding.model_fields_set:
        yield Ignored(
            ("bindings", number, "routing_key"),
            f"missing, and the direct exchange '{binding.exchange}' has no key that matches all messages; "
            f"write the key that publishers use, such as routing_key: {_identify_ends(binding)[-1]}",
            "no key",
            is_unsafe=True,
        )
    match = str(binding.arguments.get("x-match", "all"))
    if kind == "headers" and match.startswith("any") and len(binding.arguments) == 1:
        yield Ignored(
            ("bindings", number, "arguments"),
            f"with x-match: {match} and no header, the binding matches no message; add a header, or write "
            "x-match: all",
            "no header",
            is_unsafe=True,
        )
