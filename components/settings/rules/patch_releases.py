"""Finds what RabbitMQ has accepted until a patch release, and now refuses in the middle of an update."""

from __future__ import annotations

from collections.abc import Iterator

from warren.components.settings.models.stack import Settings
from warren.components.settings.models.topology.exchanges import find_exchange
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.settings.rabbitmq.arguments import MIN_SEGMENT_BYTES
from warren.components.settings.validation.model import Finding, Loc, prefix_findings

_SEGMENT = "stream-max-segment-size-bytes"

_MAX_HASHES = 2
"""`MAX_HASH_WILDCARDS` of `rabbit_exchange_type_topic`."""


def find_refused_by_patch_releases(settings: Settings) -> Iterator[Finding]:
    """Reports those declarations, unless all regions are known to run an earlier release."""
    for since, rule in (((4, 3, 5), _find_many_hashes), ((4, 3, 8), _find_small_segments)):
        if all(region.broker.is_older_than(since) for region in settings.regions.values()):
            continue
        for name, vhost in settings.topology.vhosts.items():
            for loc, text in prefix_findings(("topology", "vhosts", name), rule(vhost)):
                yield loc, f"since {'.'.join(map(str, since))}, RabbitMQ refuses {text}"


def _find_many_hashes(vhost: Vhost) -> Iterator[Finding]:
    for number, binding in enumerate(vhost.bindings):
        exchange = find_exchange(vhost, binding.exchange)
        is_topic = exchange is not None and exchange.routing_type == "topic"
        if is_topic and binding.routing_key.split(".").count("#") > _MAX_HASHES:
            yield (
                ("bindings", number, "routing_key"),
                f"more than {_MAX_HASHES} '#' in a topic binding; write '*' for single words, or several "
                "bindings",
            )


def _find_small_segments(vhost: Vhost) -> Iterator[Finding]:
    sizes: dict[Loc, object] = {}
    for name, queue in vhost.queues.items():
        sizes["queues", name, "arguments", f"x-{_SEGMENT}"] = queue.arguments.get(f"x-{_SEGMENT}")
    for name, policy in vhost.policies.items():
        sizes["policies", name, "definition", _SEGMENT] = policy.definition.get(_SEGMENT)
    for loc, size in sizes.items():
        if isinstance(size, int) and size < MIN_SEGMENT_BYTES:
            yield loc, f"segments below {MIN_SEGMENT_BYTES} bytes; write that or more"
