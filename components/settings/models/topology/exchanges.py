"""Which exchanges rights and links can use: declared ones, and RabbitMQ's own such as `amq.topic`.

Every vhost has RabbitMQ's own exchanges, so nobody declares them. One counts as declared in a vhost if a
binding there has it as its source: then producers may publish to it. A pattern of a
link covers it only if the pattern has its full name, such as `^amq[.]topic$`: `.*` covers
declared exchanges alone.

The default exchange is none of them: it has no bindings, so nothing can be copied from it.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping

from warren.components.settings.models.topology.vhost import (
    BUILT_IN_EXCHANGE_TYPES,
    Exchange,
    Vhost,
)
from warren.components.settings.rabbitmq.names import build_name_pattern
from warren.components.settings.rabbitmq.patterns import matches_pattern

DISTRIBUTING_EXCHANGE_TYPES = ("x-consistent-hash", "x-local-random", "x-modulus-hash", "x-random")
"""Exchange types that route each message to one of their queues only."""

BUILT_IN_EXCHANGES: Mapping[str, Exchange] = {
    name: Exchange.model_validate({"type": kind})
    for name, kind in BUILT_IN_EXCHANGE_TYPES.items()
    if name != "amq.rabbitmq.trace"  # internal
}
"""RabbitMQ's own exchanges that clients may publish to."""


def find_exchange(vhost: Vhost, name: str) -> Exchange | None:
    """Returns a declared exchange, or one of RabbitMQ's own; None if there is none."""
    return vhost.exchanges.get(name) or BUILT_IN_EXCHANGES.get(name)


def exchanges_in_use(vhost: Vhost) -> dict[str, Exchange]:
    """Returns the declared exchanges, and those of RabbitMQ's own that count as declared."""
    sources = {binding.exchange for binding in vhost.bindings}
    return {
        **vhost.exchanges,
        **{name: BUILT_IN_EXCHANGES[name] for name in BUILT_IN_EXCHANGES if name in sources},
    }


def match_exchanges(vhost: Vhost, pattern: str) -> list[str]:
    """Returns the exchanges that a pattern of a link covers, in order."""
    without_escapes = re.sub(r"[\\\[\]]", "", pattern)
    named = (name for name in BUILT_IN_EXCHANGES if name in without_escapes)
    return sorted(name for name in (*vhost.exchanges, *named) if matches_pattern(pattern, name))


def build_exact_pattern(names: Iterable[str]) -> str:
    """Returns a pattern that covers these exchanges and no others."""
    unique_names = set(names)
    parts = [
        build_name_pattern(unique_names - set(BUILT_IN_EXCHANGES)),
        *(re.escape(name) for name in sorted(unique_names & set(BUILT_IN_EXCHANGES))),
    ]
    return f"^({'|'.join(part for part in parts if part)})$"
