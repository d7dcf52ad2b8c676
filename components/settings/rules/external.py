"""Rules between external clusters, the vhosts' shovels and upstreams, and the migration."""

from __future__ import annotations

from collections.abc import Iterator

from warren.components.settings.models.external import MAX_FEDERATED_QUEUES
from warren.components.settings.models.links.base import find_consumer_hazard
from warren.components.settings.models.stack import Settings
from warren.components.settings.models.topology.exchanges import find_exchange
from warren.components.settings.models.topology.parameters import (
    UPSTREAM_KEY,
    UPSTREAM_PATTERN_KEY,
    ShovelEnd,
    VhostShovel,
)
from warren.components.settings.models.topology.permissions import (
    ALL_BUT_LINK_OBJECTS,
    find_matching_link_object,
)
from warren.components.settings.models.topology.policies import Policy
from warren.components.settings.models.topology.routing import RoutingNode, reachable_nodes
from warren.components.settings.models.topology.topology import is_in_region
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.settings.rabbitmq.patterns import find_pattern_error as wrong_pattern
from warren.components.settings.rabbitmq.patterns import matches_pattern, validate_match_time
from warren.components.settings.validation.model import Finding, chain_findings, prefix_findings
from warren.components.settings.validation.suggestions import describe_undeclared
from warren.components.shared.names.external import MIGRATION_UPSTREAM


def validate_shovels_and_upstreams(settings: Settings) -> Iterator[Finding]:
    """Reports shovels and upstreams that refer to nothing, or would harm messages."""
    for name, vhost in settings.topology.vhosts.items():
        loc = ("topology", "vhosts", name)
        for key, upstream in vhost.upstreams.items():
            end = ShovelEnd(external=upstream.external, vhost=upstream.vhost)
            yield from prefix_findings(
                (*loc, "upstreams", key), _validate_shovel_end(settings, name, end, [])
            )
            if key.removesuffix(".queues") in settings.regions:
                yield (*loc, "upstreams", key), "links use the names of regions; write another"
        for key, policy in vhost.policies.items():
            if UPSTREAM_PATTERN_KEY in policy.definition and (
                why := _find_upstream_pattern_error(settings, vhost, policy)
            ):
                yield (*loc, "policies", key, "definition", UPSTREAM_PATTERN_KEY), why
        for key, shovel in vhost.shovels.items():
            yield from prefix_findings(
                (*loc, "shovels", key), chain_findings(_validate_shovel(settings, name, shovel))
            )


def _find_upstream_pattern_error(settings: Settings, vhost: Vhost, policy: Policy) -> str | None:
    pattern = str(policy.definition[UPSTREAM_PATTERN_KEY])
    if UPSTREAM_KEY in policy.definition:
        return f"RabbitMQ refuses it together with {UPSTREAM_KEY}; remove one of them"
    if (why := wrong_pattern(pattern)) is not None:
        return why
    ours = [
        MIGRATION_UPSTREAM,
        *(f"{region}{end}" for region in settings.regions for end in ("", ".queues")),
    ]
    if any(matches_pattern(pattern, name) for name in ours):
        return "also matches upstreams of links; write full names, such as ^(one|other)$"
    if not any(matches_pattern(pattern, name) for name in vhost.upstreams):
        return "matches none of the vhost's upstreams; declare one under upstreams"
    return None


def _validate_cluster_reference(
    settings: Settings, name: str, key: str = "external"
) -> Iterator[Finding]:
    if name not in settings.external:
        yield key, describe_undeclared("cluster", name, settings.external, " under warren:external")


def _validate_shovel(settings: Settings, vhost: str, shovel: VhostShovel) -> Iterator[Finding]:
    source, target = shovel.source, shovel.destination
    regions = shovel.regions or (
        [settings.dr.primary] if shovel.has_external_source else [*settings.regions]
    )
    errors = [
        *prefix_findings(("source",), _validate_shovel_end(settings, vhost, source, regions)),
        *prefix_findings(("destination",), _validate_shovel_end(settings, vhost, target, regions)),
    ]
    yield from errors
    if errors or source.external is not None:
        return
    declared = settings.topology.vhosts[source.vhost or vhost]
    if (
        source.queue is not None
        and (why := find_consumer_hazard(declared, source.queue)) is not None
    ):
        yield ("source", "queue"), why
    same = target.external is None and (target.vhost or vhost) == (source.vhost or vhost)
    # With a routing key of its own, a message may well take another way.
    if same and target.routing_key is None:
        start = _routing_node_of_end(target)
        if start is None or _routing_node_of_end(source) in reachable_nodes(declared, start):
            yield (
                "destination",
                "leads back to the source, so messages could circle for ever; write another "
                "destination, or a routing_key that does not lead there",
            )


def _routing_node_of_end(end: ShovelEnd) -> RoutingNode | None:
    if end.queue is not None:
        return "queue", end.queue
    return None if end.exchange is None else ("exchange", end.exchange)


def _validate_shovel_end(
    settings: Settings, own: str, end: ShovelEnd, regions: list[str]
) -> Iterator[Finding]:
    if end.external is not None:
        yield from _validate_cluster_reference(settings, end.external)
        return
    name, vhosts = end.vhost or own, settings.topology.vhosts
    if name not in vhosts:
        yield "vhost", describe_undeclared("vhost", name, vhosts)
    elif (place := _routing_node_of_end(end)) is not None:
        (kind, key), vhost = place, vhosts[name]
        declared = vhost.queues.get(key) if kind == "queue" else find_exchange(vhost, key)
        if declared is None:
            yield (
                kind,
                describe_undeclared(kind, key, getattr(vhost, f"{kind}s"), f" in vhost '{name}'"),
            )
        elif not all(is_in_region(declared, region) for region in regions):
            yield kind, f"'{key}' is not in all regions of the shovel; write the same regions"


def validate_federation_policies(settings: Settings) -> Iterator[Finding]:
    """Reports policies with an upstream that also match what belongs to links."""
    for name, vhost in settings.topology.vhosts.items():
        for key, policy in vhost.policies.items():
            if not {UPSTREAM_KEY, UPSTREAM_PATTERN_KEY} & policy.definition.keys():
                continue
            loc = ("topology", "vhosts", name, "policies", key, "pattern")
            links = [link for link in settings.links if link.vhost == name]
            own = find_matching_link_object(policy.pattern)
            if own is not None:
                yield (
                    loc,
                    f"would also federate '{own}', which belongs to a link; begin the pattern with ^ and a "
                    f"name, or with {ALL_BUT_LINK_OBJECTS}",
                )
            federated = [
                *(item for link in links for item in link.exchanges_with_policy(vhost)),
                *(
                    way.target[1]
                    for link in links
                    for way in link.list_routes(vhost)
                    if way.on_demand
                ),
            ]
            for item in federated:
                if matches_pattern(policy.pattern, item):
                    yield (
                        loc,
                        f"matches '{item}', which a link federates, and only one policy applies; exclude "
                        "it, or use a shovel",
                    )


def validate_migration(settings: Settings) -> Iterator[Finding]:
    """Reports a migration without its old cluster, or with too many links."""
    migration = settings.migration
    if migration is None:
        return
    yield from prefix_findings(
        ("migration",), _validate_cluster_reference(settings, migration.from_, "from")
    )
    old = settings.external.get(migration.from_)
    if old is not None and old.management is None:
        yield (
            ("external", migration.from_, "management"),
            "missing; `warren migrate` asks it what the old cluster still holds. Write the URL of its "
            "management UI",
        )
    if old is not None and old.user is None:
        yield (
            ("external", migration.from_, "user"),
            "missing; `warren migrate` logs in to the management API with a user and a password. Write "
            "the user",
        )
    names = [queue for vhost in settings.topology.vhosts.values() for queue in vhost.queues]
    yield from validate_match_time(("migration", "federated"), migration.federated, names)
    count = len(list(migration.list_federated_queues(settings.topology, settings.links)))
    if count > MAX_FEDERATED_QUEUES:
        yield (
            ("migration", "federated"),
            f"matches {count} queues, and each needs a connection from every region; write a pattern for "
            f"{MAX_FEDERATED_QUEUES} at most, and move the others afterwards",
        )
