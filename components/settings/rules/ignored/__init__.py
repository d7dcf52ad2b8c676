"""Finds what a vhost declares, and RabbitMQ accepts and then drops, overrides, downgrades or picks by chance.

What has a clear meaning is repaired instead, by `rabbitmq/safe_policies.py`. Of the rest, `rules/unsafe.py`
refuses what would lose or misroute messages, and `guards/in_effect.py` warns of all else.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator

from warren.components.settings.models.broker.broker import Broker
from warren.components.settings.models.topology.topology import Topology, vhost_in_region
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.settings.rules.ignored.bindings import find_ignored_routing
from warren.components.settings.rules.ignored.dead_letter_routes import find_unrouted_dead_letters
from warren.components.settings.rules.ignored.finding import Ignored
from warren.components.settings.rules.ignored.policies import find_ignored_policies
from warren.components.settings.rules.ignored.queues import find_ignored_queue_keys
from warren.components.settings.validation.model import Finding, Loc

__all__ = ["Ignored", "find_ignored", "find_unsafe_declarations"]


def find_ignored(vhost: Vhost, region: str, broker: Broker | None = None) -> Iterator[Ignored]:
    """Yields the findings of one region. Without `broker`, those that depend on its settings are left out."""
    regional = vhost_in_region(vhost, region)
    yield from find_ignored_policies(regional)
    yield from find_ignored_queue_keys(regional, broker)
    yield from find_unrouted_dead_letters(regional)
    yield from find_ignored_routing(vhost, region)


def find_unsafe_declarations(topology: Topology, regions: Collection[str]) -> Iterator[Finding]:
    """Yields the findings that would lose or misroute messages, once for each key and cause."""
    for name, vhost in topology.vhosts.items():
        is_regional = any(item.regions for _, item in vhost.list_objects())
        texts: dict[tuple[Loc, str], str] = {}
        for region in regions if is_regional else list(regions)[:1]:
            for finding in find_ignored(vhost, region):
                if finding.is_unsafe:
                    texts.setdefault((finding.loc, finding.cause), finding.text)
        yield from ((("topology", "vhosts", name, *loc), text) for (loc, _), text in texts.items())
