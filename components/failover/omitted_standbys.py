"""Finds the clusters that can become primary for a vhost, and that its `VirtualHost` does not list."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence

import pulumi

from warren.components.failover.group import FailoverGroup
from warren.components.rabbitmq.cluster_reference import ClusterFacts
from warren.components.settings.models.dr import list_exclusions
from warren.components.settings.models.topology.topology import Topology
from warren.components.settings.validation.model import Finding

_CONSEQUENCE = "which can become primary, so no update could change the vhost after a failover"


class OmittedMembers:
    """The members of `Failover`s that a replicated vhost lacks.

    Args:
        clusters: the names of the vhost's clusters.
        failovers: that of each cluster that is a member.

    Attributes:
        elsewhere: those that other stacks deploy, each with the same vhost.
    """

    def __init__(
        self, vhost: str, clusters: Collection[str], failovers: Iterable[FailoverGroup]
    ) -> None:
        self.elsewhere: list[str] = []
        self._here: list[str] = []
        for failover in dict.fromkeys(failovers):
            candidates = failover.dr.candidates
            is_excluded = list_exclusions(failover.dr, Topology()).get(vhost, []) is None
            if is_excluded or not {*candidates} & {*clusters}:
                continue
            for name in sorted({*candidates} - {*clusters}):
                (self.elsewhere if name in failover.peers else self._here).append(name)

    def find_errors(self) -> Iterator[Finding]:
        for name in self._here:
            yield (
                "clusters",
                f"lacks {name}, {_CONSEQUENCE}; add {name}, or exclude the vhost in the Failover",
            )


def warn_of_omitted_regions(
    facts: Sequence[pulumi.Output[ClusterFacts]], vhost: pulumi.Resource
) -> None:
    """Warns of an estate's standby that gets a vhost from the primary alone."""

    def warn(known: Sequence[ClusterFacts]) -> None:
        candidates = {name for cluster in known for name in cluster.candidates}
        for name in sorted(candidates - {cluster.region for cluster in known}):
            pulumi.log.warn(f"clusters lacks {name}, {_CONSEQUENCE}; add {name}", vhost)

    pulumi.Output.all(*facts).apply(warn)
