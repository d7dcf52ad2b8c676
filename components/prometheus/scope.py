"""What is declared for a region, as the input of its Prometheus rules.

A missing object has no series, so rules can only alert on it if they know that it should exist.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from warren.components.link_definitions.stack import list_watched_outside_links
from warren.components.prometheus.dead_letters import Waiting, find_waiting_queues
from warren.components.rabbitmq.broker.names import BrokerNames
from warren.components.settings import Settings
from warren.components.settings.models.broker.broker import QUORUM_GROUP_SIZE
from warren.components.settings.models.fence import build_fence, fenced_regions
from warren.components.settings.models.links import registry
from warren.components.settings.models.links.transports import SHOVEL
from warren.components.settings.models.monitoring import AlertChange, Thresholds
from warren.components.settings.models.topology.deployed_policies import compute_queue_settings
from warren.components.settings.models.topology.limits import UNLIMITED
from warren.components.settings.models.topology.parameters import VhostShovel
from warren.components.settings.models.topology.topology import (
    Topology,
    list_parameters_in_region,
    needs_template,
    topology_in_region,
    vhost_limits,
)
from warren.components.shared.context import Context
from warren.components.shared.link_monitoring import REPLICATION, WatchedLink
from warren.components.shared.names.cluster import DEFAULT_CLUSTER_DOMAIN

_SIZE_ARGUMENT = "x-quorum-initial-group-size"


@dataclass(frozen=True)
class WatchedQueue:
    """A declared queue.

    Attributes:
        type: quorum, classic or stream.
        members: the number of members of a quorum queue; 1 for other types.
        max_length: its limit of messages; None without one.
        waiting: why messages wait in it on purpose; None for a queue of work.
    """

    vhost: str
    name: str
    type: str
    members: int
    max_length: int | None = None
    waiting: Waiting | None = None


@dataclass(frozen=True)
class RegionScope:
    """A region, as its Prometheus rules need to know it.

    Attributes:
        brokers: the names of the declared brokers' pods.
        autoscaled_brokers: the names of the pods that an autoscaler may add.
        links: the links that begin or end in this region.
        max_connections: the sum of all vhosts' connection limits; 0 if one has no limit.
        counts_links: whether the brokers count their links (RabbitMQ 4.1 and later).
        thresholds: the values at which alerts fire.
        runbooks: address of the page with a section for each alert.
        fenced: whether it is closed to applications while it is not primary.
        role_sources: the regions whose role arrives here by a shovel.
        observer_shovels: for each shovel here that carries a role to or from an observer, the other region.
        alert_overrides: the stack's overrides of alerts, by alert.
        primary: the declared primary.
        lost: the regions of `dr.lost`; links to and from them raise no alerts.
        shovels: number of the vhosts' own shovels that always run here, and are not among the links.
        shovels_while_open: number of those that run only while the region is open.
        backed_up: whether it takes backups on a schedule.
        votes: whether it is a voter of the automatic failover.
        synchronous: whether it has synchronous queues while it is primary.
    """

    stack: str
    region: str
    namespace: str
    brokers: Sequence[str]
    autoscaled_brokers: Sequence[str] = ()
    queues: Sequence[WatchedQueue] = ()
    links: Sequence[WatchedLink] = ()
    max_connections: int = 0
    counts_links: bool = True
    thresholds: Thresholds = field(default_factory=Thresholds)
    runbooks: str = "docs/alerts.md"
    fenced: bool = False
    role_sources: Sequence[str] = ()
    observer_shovels: Sequence[str] = ()
    primary: str = ""
    lost: Sequence[str] = ()
    alert_overrides: Mapping[str, AlertChange] = field(default_factory=dict[str, AlertChange])
    shovels: int = 0
    shovels_while_open: int = 0
    backed_up: bool = False
    votes: bool = False
    synchronous: bool = False
    cluster_domain: str = DEFAULT_CLUSTER_DOMAIN

    @property
    def default_members(self) -> int:
        """Returns the number of members of a quorum queue that declares no size, such as a link's."""
        return min(QUORUM_GROUP_SIZE, len(self.brokers))

    @property
    def majority(self) -> int:
        """Returns how many brokers the metadata store needs, without autoscaling."""
        return len(self.brokers) // 2 + 1

    def live_links(self) -> list[WatchedLink]:
        """Returns the links of which neither end is lost."""
        return [link for link in self.links if not {link.source, link.target} & set(self.lost)]

    def incoming_links(self) -> list[WatchedLink]:
        """Returns the live links that end in this region."""
        return [link for link in self.live_links() if link.target == self.region]

    def outgoing_links(self) -> list[WatchedLink]:
        """Returns the live links that begin in this region."""
        return [link for link in self.live_links() if link.source == self.region]

    def heartbeat_links(self) -> list[WatchedLink]:
        """Returns the links whose lag this region's agent measures by heartbeats, or by a replica's
        rounds.
        """
        return [
            link
            for link in self.incoming_links()
            if link.kind == REPLICATION
            or any(beat.target == self.region for beat in link.watch.beats)
        ]

    def backlog_links(self) -> list[WatchedLink]:
        """Returns the links whose lag this region's agent measures by their waiting messages."""
        return [
            link
            for link in self.outgoing_links()
            if any(item.region == self.region for item in link.watch.backlog)
        ]

    def count_expected_links(self, *, is_open: bool = True) -> Mapping[tuple[str, str], int]:
        """Returns how many federation links and shovels should run here, by plugin and peer region. Those
        that delete themselves are not counted.
        """
        plugins = {
            carrier.status_path: carrier.plugin
            for carrier in registry.transports_by_component().values()
        }
        counts: dict[tuple[str, str], int] = {}
        for link in self.live_links():
            other = link.source if link.target == self.region else link.target
            for state in link.watch.states if is_open or not link.watch.only_while_open else ():
                if state.region == self.region and not state.ends and state.path in plugins:
                    key = (plugins[state.path], other)
                    counts[key] = counts.get(key, 0) + 1
        # RabbitMQ counts the shovels of roles together with those of links, so they are expected too.
        for other in (*self.role_sources, *self.observer_shovels):
            key = (SHOVEL.plugin, other)
            counts[key] = counts.get(key, 0) + 1
        if own := self.shovels + is_open * self.shovels_while_open:
            counts[SHOVEL.plugin, self.region] = own
        return counts


def build_region_scope(
    region: str, context: Context, settings: Settings, links: Sequence[WatchedLink]
) -> RegionScope:
    """Returns what a region's rules need to know. `links` are those of the whole stack."""
    broker = settings.regions[region].broker
    topology = topology_in_region(settings.topology, region)
    fence = build_fence(settings.dr, settings.links, settings.regions)
    pods = [
        f"{BrokerNames(context.namespace).name}-{number}" for number in range(broker.max_replicas)
    ]
    are_templates = [
        needs_template(item, can_be_primary=region in settings.dr.candidates)
        for _, _, item in list_parameters_in_region(topology, region, settings.dr.primary)
        if isinstance(item, VhostShovel) and not item.is_outside_link
    ]
    links = [*links, *list_watched_outside_links(settings)]
    return RegionScope(
        stack=context.stack,
        region=region,
        namespace=context.namespace,
        cluster_domain=broker.cluster_domain,
        brokers=pods[: broker.replicas],
        autoscaled_brokers=pods[broker.replicas :],
        queues=list(list_watched_queues(topology, broker.replicas)),
        links=[link for link in links if region in (link.source, link.target)],
        max_connections=total_connection_limit(topology),
        counts_links=broker.is_at_least(4, 1),
        thresholds=settings.monitoring.thresholds,
        runbooks=settings.monitoring.runbooks,
        fenced=region in fenced_regions(settings.dr),
        votes=settings.dr.automatic is not None and region in settings.dr.voters,
        synchronous=settings.dr.synchronous is not None and region in settings.dr.candidates,
        role_sources=sorted(set(fence.inbound_links(region)) - set(settings.dr.lost))
        if fence
        else (),
        observer_shovels=[
            route.link.from_
            for route in (fence.observer_routes if fence else ())
            if route.link.to == region and route.link.from_ not in settings.dr.lost
        ],
        primary=settings.dr.primary,
        lost=settings.dr.lost,
        alert_overrides=settings.monitoring.alerts,
        backed_up=settings.backup is not None and settings.backup.schedule is not None,
        shovels=are_templates.count(False),
        shovels_while_open=are_templates.count(True),
    )


def list_watched_queues(topology: Topology, brokers: int) -> Iterator[WatchedQueue]:
    """Yields the declared queues of a region, given its topology and its number of brokers."""
    for vhost, declared in topology.vhosts.items():
        waiting = find_waiting_queues(declared)
        for name, queue in declared.queues.items():
            declared_size = queue.arguments.get(_SIZE_ARGUMENT)
            size = declared_size if isinstance(declared_size, int) else QUORUM_GROUP_SIZE
            members = min(size, brokers) if queue.type == "quorum" else 1
            limit = compute_queue_settings(declared, name).get("max-length") or None
            yield WatchedQueue(vhost, name, queue.type, members, limit, waiting.get(name))


def total_connection_limit(topology: Topology) -> int:
    """Returns the sum of all vhosts' connection limits; 0 if one has no limit."""
    limits = [vhost_limits(topology, name).max_connections for name in topology.vhosts]
    return 0 if UNLIMITED in limits else sum(limits)
