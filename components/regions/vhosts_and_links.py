"""What a program has added to one of its clusters so far."""

from __future__ import annotations

from dataclasses import dataclass, field

import pulumi

from warren.components.regions.firewall import Firewall
from warren.components.settings.models.links import LinkBase
from warren.components.settings.models.region import RegionBase
from warren.components.settings.models.topology.vhost import Vhost
from warren.components.shared.link_monitoring import WatchedLink


@dataclass
class Additions:
    """The vhosts and links of a cluster, by which conflicts are found and its monitoring is made.

    Attributes:
        vhosts: by their names in RabbitMQ.
        users: the names of the vhosts' users.
        links: the links that begin or end in the cluster.
        outgoing: the links to other clusters, whose backlogs share the brokers' disks.
        jobs: those that apply the vhosts here, and the links at both their ends.
        monitoring: the name of its `Monitoring`, once it has one.
        firewall: lets further ranges in, if the cluster has `kubernetes=`.
        cloud_region: its settings in a cloud's `Cluster` of which it has only the provider.
    """

    vhosts: dict[str, Vhost] = field(default_factory=dict[str, Vhost])
    users: set[str] = field(default_factory=set[str])
    links: list[WatchedLink] = field(default_factory=list[WatchedLink])
    outgoing: list[LinkBase] = field(default_factory=list[LinkBase])
    jobs: list[pulumi.Resource] = field(default_factory=list[pulumi.Resource])
    monitoring: str | None = None
    firewall: Firewall | None = None
    cloud_region: RegionBase | None = None

    def warn_if_unwatched(self, component: pulumi.Resource) -> None:
        """Warns of a vhost or a link that comes after the cluster's monitoring, which has no rules for it."""
        if self.monitoring is not None:
            pulumi.log.warn(
                f"Monitoring({self.monitoring!r}) has no alerts for {component.pulumi_resource_name}, since "
                "it was created first. Create it after all vhosts and links of its cluster",
                component,
            )
