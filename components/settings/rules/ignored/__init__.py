"""Finds what a vhost declares, and RabbitMQ accepts and then drops, overrides, downgrades or picks by chance.

These are no errors of the settings, since releases accept them. `guards/in_effect.py` warns of them, and
`policies/rules/definitions.py` reports them to teams that want a refusal.
"""

from __future__ import annotations

from collections.abc import Iterator

from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.topology.topology import vhost_in_region
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.settings.rules.ignored.bindings import find_ignored_routing
from warren.components.settings.rules.ignored.finding import Ignored
from warren.components.settings.rules.ignored.policies import find_ignored_policies
from warren.components.settings.rules.ignored.queues import find_ignored_queue_keys

__all__ = ["Ignored", "find_ignored"]


def find_ignored(vhost: Vhost, region: str, broker: Broker | None = None) -> Iterator[Ignored]:
    """Yields the findings of one region. Without `broker`, those that depend on its settings are left out."""
    regional = vhost_in_region(vhost, region)
    yield from find_ignored_policies(regional)
    yield from find_ignored_queue_keys(regional, broker)
    yield from find_ignored_routing(vhost, region)
