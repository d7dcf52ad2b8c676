"""Rules of the replication: the links that it makes, what it leaves out, and what it can't stand beside."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import permutations

from warren.components.settings.models.backup import Backup
from warren.components.settings.models.dr import NEEDS_STANDBY, Dr, OrderedQueues, list_exclusions
from warren.components.settings.models.links.base import LinkBase, enumerate_links
from warren.components.settings.models.links.replication import ReplicationLink
from warren.components.settings.models.stack import Settings
from warren.components.settings.models.topology.parameters import (
    UPSTREAM_KEY,
    UPSTREAM_PATTERN_KEY,
)
from warren.components.settings.models.topology.policies import Policy
from warren.components.settings.models.topology.topology import Topology, is_in_region
from warren.components.settings.models.topology.vhost import Vhost, VhostObject
from warren.components.settings.rabbitmq.patterns import (
    find_pattern_error,
    matches_pattern,
    may_match_pattern,
    validate_match_time,
)
from warren.components.settings.rules.primary_links import has_primary_end
from warren.components.settings.validation.model import Finding
from warren.components.shared.argument_names import is_stack_shaped, name_key


def make_replication_links(dr: Dr, backup: Backup | None) -> list[ReplicationLink]:
    """Returns a link each way between all regions that can become primary."""
    backed_up = None if backup is None else backup.queues
    pairs = permutations(dr.candidates, 2) if dr.replicates_queues else ()
    return [ReplicationLink.from_regions(source, target, backed_up) for source, target in pairs]


def validate_replication(settings: Settings) -> Iterator[Finding]:
    """Finds keys that have no effect without the replication, or that contradict it."""
    dr = settings.dr
    selections = {
        ("exclude",): dr.exclude,
        ("ordered",): dr.ordered,
        ("synchronous", "queues"): dr.synchronous.queues if dr.synchronous else [],
    }
    if not dr.replicates_queues:
        for key, items in selections.items():
            if items:
                yield ("dr", key[0]), f"{NEEDS_STANDBY}, or remove it"
        return
    if dr.synchronous is not None and dr.shape == "active-active":
        yield (
            ("dr", "synchronous"),
            "needs one primary with standbys; write dr.shape: active-passive, or remove it",
        )
    for key, items in selections.items():
        for number, item in enumerate(items):
            vhost = settings.topology.vhosts.get(item.vhost or "/")
            names = ("orders.work", *(vhost.queues if vhost else ()))
            yield from validate_match_time(("dr", *key, number, "queues"), item.queues or "", names)
            if isinstance(item, OrderedQueues) and _is_excluded(item, dr):
                yield (
                    ("dr", *key, number),
                    f"has no effect, since {name_key('dr.exclude')} leaves these queues out of the "
                    "replication; remove them from one of the two",
                )
    yield from _find_fed_standbys(settings)


def _is_excluded(item: OrderedQueues, dr: Dr) -> bool:
    return any(one.vhost == item.vhost and one.queues in (None, item.queues) for one in dr.exclude)


def find_unsafe_exclusions(settings: Settings) -> Iterator[Finding]:
    """Reports exclusions without a vhost that end all replication, or that of synchronous queues."""
    dr = settings.dr
    synchronous = dr.synchronous.queues if dr.synchronous else []
    for number, item in enumerate(dr.exclude):
        if item.vhost is not None:
            continue
        if item.matches_every_name:
            yield (
                ("dr", "exclude", number),
                "selects every queue of every vhost, so a standby would get no message; write the vhost "
                "that stays out, such as vhost: /, or a narrower pattern in queues",
            )
        elif any(other.queues == item.queues for other in synchronous):
            yield (
                ("dr", "exclude", number),
                f"also leaves out the queues of {name_key('dr.synchronous')}, since it holds in all vhosts; "
                "write the vhost that it is for, such as vhost: /",
            )
        elif lost := next(_list_synchronous_queues(settings, item.queues or ""), None):
            yield (
                ("dr", "exclude", number),
                f"also leaves out the synchronous queue {lost}, since it holds in all vhosts; write the "
                "vhost that it is for, such as vhost: /",
            )


def _list_synchronous_queues(settings: Settings, pattern: str) -> Iterator[str]:
    """Yields the declared queues of `dr.synchronous` that match a pattern."""
    synchronous = settings.dr.synchronous
    selection = synchronous.queues if synchronous else []
    for key, vhost in settings.topology.vhosts.items():
        patterns = [item.queues or "" for item in selection if item.vhost in (None, key)]
        for name, queue in vhost.queues.items():
            is_selected = any(may_match_pattern(one, name) for one in patterns)
            if queue.type == "quorum" and is_selected and may_match_pattern(pattern, name):
                yield f"'{name}' of vhost '{key}'"


def _find_fed_standbys(settings: Settings) -> Iterator[Finding]:
    """Reports whatever fills a standby's queues: the primary would get those messages back as duplicates."""
    dr = settings.dr
    exclusions = list_exclusions(dr, Topology())
    whole = {name for name, patterns in exclusions.items() if patterns is None}
    without_replica = (
        ". For links alone, without a replica, write dr.shape: none"
        if is_stack_shaped() and "shape" not in dr.model_fields_set
        else ""
    )
    for number, link in enumerate_links(settings.links):
        follows = link.primary_end == "to" or has_primary_end(settings, link)
        if not follows and link.to in dr.candidates and link.vhost not in whole:
            yield (
                ("links", number),
                f"puts messages into the queues of '{link.to}', from where the replication "
                f"would move them to the primary as duplicates; {_suggest_following(dr, link)}add {{vhost: "
                f"{link.vhost}}} to {name_key('dr.exclude')}, or remove the link{without_replica}",
            )
    for name, vhost in settings.topology.vhosts.items():
        if dr.shape == "active-passive" and name not in whole:
            for place in _list_feeders(settings, vhost):
                yield (
                    ("topology", "vhosts", name, *place),
                    "runs in a standby too, so with the replication its messages would come "
                    "twice; write regions: "
                    f"[primary]{' for its upstreams' if place[0] == 'policies' else ''}, or add {{vhost: "
                    f"{name}}} to {name_key('dr.exclude')}",
                )


def _suggest_following(dr: Dr, link: LinkBase) -> str:
    is_possible = dr.shape == "active-passive" and link.from_ not in dr.candidates
    remedy = "write to: primary" if is_stack_shaped() else "pass the Failover as the target"
    return f"{remedy}, or " if is_possible else ""


def _is_exchange_federation(policy: Policy) -> bool:
    has_upstream = UPSTREAM_KEY in policy.definition or UPSTREAM_PATTERN_KEY in policy.definition
    return has_upstream and policy.apply_to in ("exchanges", "all")


def _is_in_several_candidates(dr: Dr, item: VhostObject) -> bool:
    return sum(is_in_region(item, region) for region in dr.candidates) > 1


def list_duplicating_upstreams(dr: Dr, vhost: Vhost, policy: Policy) -> list[str]:
    """Returns the upstreams by which a policy fills exchanges in several regions that can become primary.

    An external upstream without `regions` is in the primary alone.
    """
    if not _is_exchange_federation(policy):
        return []
    pattern = policy.definition.get(UPSTREAM_PATTERN_KEY)
    is_pattern = isinstance(pattern, str) and find_pattern_error(pattern) is None
    return [
        name
        for name, upstream in vhost.upstreams.items()
        if name == policy.definition.get(UPSTREAM_KEY)
        or (is_pattern and matches_pattern(str(pattern), name))
        if not upstream.follows_primary and (upstream.regions or not upstream.has_external_source)
        if _is_in_several_candidates(dr, policy) and _is_in_several_candidates(dr, upstream)
    ]


def _list_feeders(settings: Settings, vhost: Vhost) -> Iterator[tuple[str, str]]:
    """Yields the keys of what moves the same messages in several regions that can become primary."""
    for key, policy in vhost.policies.items():
        if list_duplicating_upstreams(settings.dr, vhost, policy):
            yield "policies", key
    yield from (("shovels", key) for key in list_duplicating_shovels(settings, vhost))


def list_duplicating_shovels(settings: Settings, vhost: Vhost) -> Iterator[str]:
    """Yields the shovels that read the same messages in several regions that can become primary."""
    for key, shovel in vhost.shovels.items():
        source = settings.topology.vhosts.get(shovel.source.vhost or "", vhost)
        queue = source.queues.get(shovel.source.queue or "")
        if shovel.has_external_source:
            doubles = bool(shovel.regions) and shovel.source.queue is None
        else:
            doubles = queue is not None and queue.type == "stream"
        if (
            doubles
            and not shovel.follows_primary
            and _is_in_several_candidates(settings.dr, shovel)
        ):
            yield key
