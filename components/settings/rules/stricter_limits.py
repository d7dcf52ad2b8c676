"""Warnings about what an update puts into effect on queues that exist."""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Iterator, Mapping
from typing import Any

from warren.components.settings.models.topology.vhost import Vhost, compute_queue_settings
from warren.components.settings.rabbitmq.document_policies import index_policies, read_queue_type
from warren.components.settings.rabbitmq.policy_selection import DEFAULT_DELIVERY_LIMIT, Keys
from warren.components.settings.rules.protection import format_names

_SECONDS = {"Y": 365 * 86_400, "M": 30 * 86_400, "D": 86_400, "h": 3600, "m": 60, "s": 1}

_DROPS_OLDEST = "messages beyond this limit are {fate} at once, the oldest first"
_CONSEQUENCES = {
    "max-length": _DROPS_OLDEST,
    "max-length-bytes": _DROPS_OLDEST,
    "message-ttl": "waiting messages of that age, in milliseconds, are {fate}",
    "max-age": "older messages are dropped",
    "expires": "a queue that is unused for that many milliseconds is deleted with its messages",
    "delivery-limit": "a message that is returned more often is {fate}",
}

_AT_CREATION = ("stream-max-segment-size-bytes", "initial-cluster-size", "queue-leader-locator")
"""Keys that RabbitMQ reads only when it creates a queue (`rabbit_stream_coordinator:update_config/2`)."""


def list_limit_warnings(name: str, vhost: Vhost, deployed: Mapping[str, Any]) -> Iterator[str]:
    """Yields the new limits that can drop waiting messages, and the keys that come too late for a queue.

    Args:
        vhost: what one region declares in the vhost of this name.
        deployed: the definitions document that the region was given last.
    """
    policies = index_policies([deployed])[name]
    queues_by_change = defaultdict[tuple[str, str], list[str]](list)
    for queue in deployed.get("queues", ()):
        if queue["vhost"] == name and queue["name"] in vhost.queues:
            before = policies.compute_settings(queue)
            after = compute_queue_settings(vhost, queue["name"])
            for change in _describe_changes(read_queue_type(queue), before, after):
                queues_by_change[change].append(queue["name"])
    for (change, consequence), queues in queues_by_change.items():
        yield f"{change} on {format_names('queue', sorted(queues))} in vhost '{name}': {consequence}"


def _describe_changes(kind: str, before: Keys, after: Keys) -> Iterator[tuple[str, str]]:
    fate = "dead-lettered" if "dead-letter-exchange" in after else "dropped"
    for key, consequence in _CONSEQUENCES.items():
        if _measure_limit(kind, after, key) < _measure_limit(kind, before, key):
            value = after.get(key, DEFAULT_DELIVERY_LIMIT)
            yield f"{key} {value} takes effect", consequence.format(fate=fate)
    for key in _AT_CREATION:
        if key in after and after[key] != before.get(key):
            yield (
                f"{key} {after[key]} has no effect",
                "RabbitMQ reads this key only when it creates a queue",
            )


def _measure_limit(kind: str, in_effect: Keys, key: str) -> float:
    """Returns the limit beyond which a queue gives up messages; infinity if this key sets none."""
    if key == "delivery-limit" and kind == "quorum":
        limit = in_effect.get(key, DEFAULT_DELIVERY_LIMIT)
        return math.inf if limit < 0 else limit
    if key not in in_effect or (key.startswith("max-length") and _rejects(kind, in_effect)):
        return math.inf
    value = in_effect[key]
    return int(value[:-1]) * _SECONDS[value[-1]] if key == "max-age" else value


def _rejects(kind: str, in_effect: Keys) -> bool:
    overflow = in_effect.get("overflow")
    return overflow == "reject-publish" or (kind, overflow) == ("classic", "reject-publish-dlx")
