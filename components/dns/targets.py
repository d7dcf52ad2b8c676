"""The clusters that a `Dns` names."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import cast

from warren.components.failover.failover import Failover
from warren.components.failover.group import FailoverGroup
from warren.components.rabbitmq_cluster import RabbitMQCluster
from warren.components.regions.region import RegionResources
from warren.components.settings.keywords.as_stack_file import (
    DEFAULT_DOMAIN,
)
from warren.components.settings.keywords.validation import refuse_arguments
from warren.components.settings.models.peer_record import PeerRecord
from warren.components.settings.models.region import RegionBase
from warren.components.settings.validation.model import Finding
from warren.components.shared.internals import get_internals


@dataclass(frozen=True)
class Targets:
    """The clusters of a zone.

    Attributes:
        clusters: those of this program, by name, the preferred one first.
        peers: those of other stacks.
        regions: the settings of both.
        failover: the group whose primary the global name follows.
    """

    clusters: Mapping[str, RegionResources]
    peers: Mapping[str, PeerRecord]
    regions: Mapping[str, RegionBase]
    failover: FailoverGroup | None


def parse_targets(
    component: str, name: str, clusters: Sequence[RabbitMQCluster], failover: Failover | None
) -> Targets:
    """Returns the given clusters and the members of `failover`, or raises an `ArgumentError`."""
    refuse_arguments(component, name, _validate_failover(failover, clusters))
    group = get_internals(failover) if failover else None
    clusters = _add_members(clusters, group)
    refuse_arguments(component, name, _validate_clusters(clusters, failover))
    local = {cluster.region: cluster for cluster in map(get_internals, clusters)}
    regions = {key: cluster.settings.regions[key] for key, cluster in local.items()}
    if group is None:
        return Targets(local, {}, regions, None)
    peers = {key: peer for key, peer in group.peers.items() if key not in local}
    return Targets(local, peers, group.describe_regions() | regions, group)


def _add_members(
    clusters: Sequence[RabbitMQCluster], failover: FailoverGroup | None
) -> Sequence[RabbitMQCluster]:
    if failover is None or not isinstance(clusters, list | tuple):
        return clusters
    members = cast("Iterable[RabbitMQCluster]", failover.clusters.values())
    return [*(member for member in members if member not in clusters), *clusters]


def _validate_failover(failover: object, clusters: object) -> Iterator[Finding]:
    if failover is None:
        return
    if not isinstance(failover, Failover):
        yield "failover", "should be the Failover of the clusters"
        return
    group = get_internals(failover)
    if group.missing:
        yield "failover", f"lacks {' and '.join(group.missing)} so far; create the members first"
    elif not (clusters or group.clusters) and not any(
        peer.domain not in (None, DEFAULT_DOMAIN) for peer in group.peers.values()
    ):
        yield (
            "failover",
            "its peers have no domain; give the members the zone's, and export them again",
        )


def _validate_clusters(clusters: object, failover: Failover | None) -> Iterator[Finding]:
    if not isinstance(clusters, list | tuple) or not (clusters or failover):
        yield "clusters", "has no cluster; write a list of RabbitMQCluster, the preferred one first"
        return
    seen: list[RegionResources] = []
    for number, given in enumerate(cast("Sequence[object]", clusters)):
        loc = ("clusters", number)
        if not isinstance(given, RabbitMQCluster):
            yield loc, "should be a RabbitMQCluster of this program"
            continue
        cluster = get_internals(given)
        if cluster.is_in_estate:
            yield loc, f"{cluster.region} is a region of an Estate; write the estate's `naming`"
        elif given.failover is not None and failover is None:
            yield (
                loc,
                f"{cluster.region} has a Failover, and the global name would not follow the primary; pass "
                "that as `failover`",
            )
        elif cluster in seen:
            yield loc, f"{cluster.region} is listed twice; remove one"
        elif cluster.context.domain == DEFAULT_DOMAIN:
            yield (
                loc,
                (
                    f"the certificate of {cluster.region} would not have the names; give "
                    f'RabbitMQCluster({cluster.region!r}) the zone\'s domain, such as domain="mq.example.com"'
                ),
            )
        elif seen and seen[0].context.domain != cluster.context.domain:
            yield (
                loc,
                f"{cluster.region} needs the domain of {seen[0].region}, {seen[0].context.domain}",
            )
        else:
            seen.append(cluster)
