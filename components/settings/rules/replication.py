"""Rules of `dr.replicate`: the links that it makes, what it leaves out, and what it can't stand beside."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from itertools import permutations
from typing import Any, cast

from warren.components.settings.models.backup import Backup
from warren.components.settings.models.dr import Dr
from warren.components.settings.models.links.copy import CopyLink
from warren.components.settings.models.links.replication import ReplicationLink
from warren.components.settings.models.stack import Settings
from warren.components.settings.models.topology.parameters import (
    UPSTREAM_KEY,
    UPSTREAM_PATTERN_KEY,
    VhostShovel,
)
from warren.components.settings.models.topology.policies import Policy
from warren.components.settings.models.topology.topology import is_in_region
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.settings.rabbitmq.patterns import validate_match_time
from warren.components.settings.validation.model import Finding


def add_default_replication(values: Mapping[str, Any]) -> dict[str, Any] | None:
    """Returns a stack's values with `dr.replicate: both`; None if they say what goes to other regions.

    The copies stay: the stack may be running, and a failover needs them until its replicas are complete.
    """
    dr, links = values.get("dr"), values.get("links")
    if not isinstance(dr, Mapping):
        return None
    given = cast("Mapping[str, Any]", dr)
    declares_copy = isinstance(links, list) and any(
        isinstance(link, Mapping) and cast("Mapping[str, Any]", link).get("kind") == "copy"
        for link in cast("list[Any]", links)
    )
    if given.get("replicate") or given.get("shape", "none") == "none":
        return None
    if given.get("copies") or declares_copy:
        return None
    return {**values, "dr": {**given, "replicate": "both"}}


def make_replication_links(dr: Dr, backup: Backup | None) -> list[ReplicationLink]:
    """Returns a link each way between all regions that can become primary."""
    backed_up = None if backup is None else backup.queue_pattern
    pairs = permutations(dr.candidates, 2) if dr.replicates_queues and dr.shape != "none" else ()
    return [ReplicationLink.from_regions(source, target, backed_up) for source, target in pairs]


def validate_replication(settings: Settings) -> Iterator[Finding]:
    """Finds keys that have no effect with `dr.replicate`, or that contradict it."""
    dr = settings.dr
    selections = {"exclude": dr.exclude, "ordered": dr.ordered}
    if not dr.replicates_queues:
        for key, items in selections.items():
            if items:
                yield (
                    ("dr", key),
                    "has no effect without dr.replicate: queues; add that, or remove it",
                )
        return
    if dr.shape == "none":
        yield (
            ("dr", "replicate"),
            "has no effect with dr.shape: none; write dr.shape: active-passive",
        )
    if dr.replicate == "queues" and dr.copies:
        yield (
            ("dr", "copies"),
            "has no effect with dr.replicate: queues, which replicates all vhosts; name what has to "
            "stay out in dr.exclude, and remove dr.copies",
        )
    for key, items in selections.items():
        for number, item in enumerate(items):
            vhost = settings.topology.vhosts.get(item.vhost)
            names = ("orders.work", *(vhost.queues if vhost else ()))
            yield from validate_match_time(("dr", key, number, "queues"), item.queues or "", names)
    yield from _find_ordered_exclusions(dr)
    yield from _find_fed_standbys(settings)


def _find_ordered_exclusions(dr: Dr) -> Iterator[Finding]:
    for number, item in enumerate(dr.ordered):
        if any(one.vhost == item.vhost and one.queues in (None, item.queues) for one in dr.exclude):
            yield (
                ("dr", "ordered", number),
                "has no effect, since dr.exclude leaves these queues out of the replication; remove them "
                "from one of the two",
            )


def _find_fed_standbys(settings: Settings) -> Iterator[Finding]:
    """Reports whatever fills a standby's queues: the primary would get those messages back as duplicates."""
    dr = settings.dr
    whole = {item.vhost for item in dr.exclude if item.queues is None}
    for number, link in enumerate(settings.links):
        fills_queues = not isinstance(link, CopyLink)
        if fills_queues and link.to in dr.candidates and link.vhost not in whole:
            yield (
                ("links", number),
                f"puts messages into the queues of '{link.to}', from where dr.replicate would move them "
                f"to the primary as duplicates; add {{vhost: {link.vhost}}} to dr.exclude, or remove "
                "the link",
            )
    for name, vhost in settings.topology.vhosts.items():
        if dr.shape == "active-passive" and name not in whole:
            for place in _list_feeders(settings, vhost):
                yield (
                    ("topology", "vhosts", name, *place),
                    "runs in a standby too, so with dr.replicate its messages would come twice; write "
                    f"regions: [{dr.primary}], or add {{vhost: {name}}} to dr.exclude",
                )


def _list_feeders(settings: Settings, vhost: Vhost) -> Iterator[tuple[str, str]]:
    """Yields the keys of what moves the same messages in several regions that can become primary."""

    def is_everywhere(item: Policy | VhostShovel) -> bool:
        return sum(is_in_region(item, region) for region in settings.dr.candidates) > 1

    for key, policy in vhost.policies.items():
        is_federated = {UPSTREAM_KEY, UPSTREAM_PATTERN_KEY} & policy.definition.keys()
        if is_federated and policy.apply_to in ("exchanges", "all") and is_everywhere(policy):
            yield "policies", key
    for key, shovel in vhost.shovels.items():
        source = settings.topology.vhosts.get(shovel.source.vhost or "", vhost)
        queue = source.queues.get(shovel.source.queue or "")
        if shovel.has_external_source:
            doubles = bool(shovel.regions) and shovel.source.queue is None
        else:
            doubles = queue is not None and queue.type == "stream"
        if doubles and is_everywhere(shovel):
            yield "shovels", key


def validate_replication_fence(settings: Settings) -> Iterator[Finding]:
    """Refuses a replication without fencing, which decides whose queues count."""
    dr = settings.dr
    if dr.replicates_queues and dr.shape != "none" and not dr.fence:
        yield (
            ("dr", "replicate"),
            "needs fencing, and so RabbitMQ 4.3 or later; write dr.fence: true, or replicate: exchanges",
        )
